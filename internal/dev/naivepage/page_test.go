// Package naivepage_test checks scenarios/naive/README.md: its commands print what it says, with each
// mistake of the Raft that is not mended yet.
package naivepage_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// example is the folder of the Raft.
const example = "../../../scenarios/naive/"

func read(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func page(t *testing.T) string { return read(t, example+"README.md") }

// step is a command of the example. The page has mended this many mistakes before it.
type step struct {
	mended int
	args   []string
	parts  []string // of the output; the page leaves out what is between them
}

// namedRunOnly returns the arguments of a campaign that makes only the run whose violation the page
// shows. If the page shows anything else, it returns the arguments as they are.
func (s step) namedRunOnly() []string {
	named := regexp.MustCompile(`^\nfound in (\S+) seed (\d+): .+(\n  .*)*\s*$`).FindStringSubmatch(strings.Join(s.parts, ""))
	seeds := slices.Index(s.args, "--seeds")
	if named == nil || seeds < 0 {
		return s.args
	}
	return append([]string{"campaign", named[1], "--seeds", named[2]}, s.args[seeds+2:]...)
}

// nextFile stands between raft.go and adapter.go in the source of a stage.
const nextFile = "\f"

// steps returns the commands of the example, and the source as it is after each change.
func steps(t *testing.T) (all []step, stages []string) {
	t.Helper()
	source := read(t, example+"raft.go") + nextFile + read(t, example+"adapter.go")
	stages = append(stages, source)
	for _, block := range strings.Split(page(t), "\n\n") {
		if change, ok := strings.CutPrefix(block, "```diff\n"); ok {
			source = mend(t, source, strings.TrimSuffix(change, "```"))
			stages = append(stages, source)
		}
		command, output, _ := strings.Cut(block, "\n")
		if args, ok := strings.CutPrefix(command, "    $ go run . "); ok {
			output = strings.ReplaceAll("\n"+output, "\n    ", "\n")
			all = append(all, step{len(stages) - 1, strings.Fields(args), strings.Split(output, "\n...")})
		}
	}
	return all, stages
}

// mend carries out a change that the page shows.
func mend(t *testing.T, source, change string) string {
	t.Helper()
	var before, after strings.Builder
	for line := range strings.Lines(change) {
		if line[0] != '+' {
			before.WriteString(line[1:])
		}
		if line[0] != '-' {
			after.WriteString(line[1:])
		}
	}
	if n := strings.Count(source, before.String()); n != 1 {
		t.Fatalf("the source has these lines %d times, and not once:\n%s", n, before.String())
	}
	return strings.Replace(source, before.String(), after.String(), 1)
}

// build compiles one program with the stages that have commands. The environment variable STAGE
// selects one.
func build(t *testing.T, all []step, stages []string) (program string) {
	t.Helper()
	sources := map[int]string{}
	for _, s := range all {
		sources[s.mended] = stages[s.mended]
	}
	return buildWith(t, sources, `"raftsim/cmd/simrun/cli"; "raftsim/scenarios"`, "cli.Run(scenarios.With(newCore, can)...)")
}

// buildWith compiles a program whose main function has these statements, with newCore and can of the source that STAGE selects.
func buildWith(t *testing.T, sources map[int]string, imports, statements string) (program string) {
	t.Helper()
	here, err := filepath.Abs(".")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	add := func(folder, name, text string) {
		file := filepath.Join(dir, folder+"-"+name)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		overlay.Replace[filepath.Join(here, folder, name)] = file
	}
	cores := ""
	for _, i := range slices.Sorted(maps.Keys(sources)) {
		folder := fmt.Sprintf("stage%d", i)
		raft, adapter, _ := strings.Cut(sources[i], nextFile)
		for name, text := range map[string]string{
			"raft.go": raft, "adapter.go": adapter, "export.go": "package main\n\nvar NewCore, Can = newCore, can\n",
		} {
			add(folder, name, strings.Replace(text, "package main", "package "+folder, 1))
		}
		imports += fmt.Sprintf("\n\t%q", "raftsim/internal/dev/naivepage/"+folder)
		cores += fmt.Sprintf("\t\t\"%d\": {%s.NewCore, %[2]s.Can},\n", i, folder)
	}
	add("stages", "main.go", `package main

import (
	"os"

	"raftsim/raft/server"
	`+imports+`
)

func main() {
	stage := map[string]struct{ newCore server.NewCore; can server.Abilities }{
`+cores+`	}[os.Getenv("STAGE")]
	newCore, can := stage.newCore, stage.can
	`+statements+`
}
`)
	text, err := json.Marshal(overlay)
	if err != nil {
		t.Fatal(err)
	}
	list, program := filepath.Join(dir, "overlay.json"), filepath.Join(dir, "naive")
	if err := os.WriteFile(list, text, 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("go", "build", "-buildvcs=false", "-overlay", list, "-o", program, "raftsim/internal/dev/naivepage/stages").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return program
}

// Each command of the page finds what the page says, in the runs that it names. The short form
// leaves out the other runs of a campaign.
func TestCommandsOfThePage(t *testing.T) {
	all, stages := steps(t)
	if len(stages) <= 12 {
		t.Errorf("the page mends %d mistakes", len(stages)-1)
	}
	program := build(t, all, stages)
	for _, s := range all {
		t.Run(fmt.Sprintf("%d mended/%s", s.mended, strings.Join(s.args, " ")), func(t *testing.T) {
			args := s.args
			if args[0] == "campaign" {
				if !testlevel.Night() {
					args = s.namedRunOnly()
				}
				args = append(args, "--shrink", "0") // the page leaves out the smaller cases
			}
			cmd := exec.Command(program, args...)
			cmd.Dir = t.TempDir()
			cmd.Env = append(os.Environ(), fmt.Sprintf("STAGE=%d", s.mended))
			out, _ := cmd.Output() // a violation has an exit code of its own
			rest := "\n" + string(out)
			for _, part := range s.parts {
				_, after, ok := strings.Cut(rest, strings.TrimRight(part, "\n"))
				if !ok {
					t.Fatalf("the page says\n%s\nand the command prints\n%s", part, out)
				}
				rest = after
			}
		})
	}
}

// The patch of the tutorial has exactly the changes of the page.
func TestPatchHasAllFixes(t *testing.T) {
	_, stages := steps(t)
	source := stages[0]
	hunks := regexp.MustCompile(`(?m)^(@@|diff |index |--- |\+\+\+ ).*\n`).Split(read(t, example+"testdata/fixes.patch"), -1)
	for _, hunk := range hunks {
		if hunk != "" {
			source = mend(t, source, hunk)
		}
	}
	if source != stages[len(stages)-1] {
		t.Error("testdata/fixes.patch differs from the changes in README.md")
	}
}
