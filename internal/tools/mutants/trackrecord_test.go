package mutants_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/mutants"
	"raftsim/internal/tools/mutants/combine"
	"raftsim/internal/tools/mutants/probe"
	"raftsim/scenarios"
	"raftsim/scenarios/simtest"
)

// The track record has the bugs that this project has fixed. Each has a row in testdata/seeds/README.md,
// and two files in testdata/seeds: NAME.patch puts the bug back, and NAME.seed shows it.
//
// To add a bug, save the reverse of its fix as NAME.patch, with a line "violates: RULE" before the diff. This finds its seed file:
//
//	simrun mutants --patch testdata/seeds/NAME.patch --shrink --keep
//
// If a later change makes that file lose its bug, shrink a new one, and move the old one to testdata/seeds/first.
//
// The patches of clients-rotate-past-each-other and heartbeat-to-a-former-member also take out a later fix, because that fix alone
// prevents the failure. If only the original fix is removed, only a Go test notices. The exemption lossy-links hides
// leader-without-answers in the case that first showed it.
const (
	root        = "../../.."
	pageFile    = root + "/docs/evidence/planted-bugs.md"
	seedsFolder = root + "/testdata/seeds"
)

// namesOf returns the names of the files of the track record with this ending, without it, sorted.
func namesOf(t *testing.T, ending string) (names []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(seedsFolder, "*"+ending))
	if err != nil || len(files) == 0 {
		t.Fatalf("%d files *%s in %s: %v", len(files), ending, seedsFolder, err)
	}
	for _, file := range files {
		names = append(names, strings.TrimSuffix(filepath.Base(file), ending))
	}
	slices.Sort(names)
	return names
}

// oldBug reads the patch of a bug of the track record. Its header must name one rule.
func oldBug(t *testing.T, name string) *mutants.Patch {
	t.Helper()
	p, err := mutants.ReadPatch(filepath.Join(seedsFolder, name+".patch"))
	if err != nil {
		t.Fatal(err)
	}
	if len(p.Rules) != 1 || len(p.Violates) > 0 {
		t.Fatalf("%s: the line violates: must name one rule, like LIVE/no-progress", p.File)
	}
	return p
}

func readText(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}

// trackRow matches the end of a row of the track record: the rule and the name of the files.
var trackRow = regexp.MustCompile("\\| `([^`]+)` \\| `([^`]+)` \\|$")

// Each bug has a seed file, a patch and a row, and all three name the same rule.
func TestTrackRecordIsComplete(t *testing.T) {
	seeds := namesOf(t, ".seed")
	if d := cmp.Diff(seeds, namesOf(t, ".patch")); d != "" {
		t.Fatalf("each seed file needs a patch with its bug (-seed files +patches):\n%s", d)
	}
	page := readText(t, seedsFolder+"/README.md")
	_, table, _ := strings.Cut(page, "|---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	var rows []string
	for line := range strings.SplitSeq(table, "\n") {
		m := trackRow.FindStringSubmatch(line)
		if m == nil {
			t.Errorf("this row does not end with a rule and a seed file: %s", line)
			continue
		}
		rule, name := m[1], m[2]
		rows = append(rows, name)
		if p := oldBug(t, name); p.Rules[0] != rule {
			t.Errorf("%s: the row names %s, and the patch %s", name, rule, p.Rules[0])
		}
		if human, _, _ := strings.Cut(readText(t, filepath.Join(seedsFolder, name+".seed")), "\n-- case.toml --"); !strings.Contains(human, rule) {
			t.Errorf("%s: the text of the seed file does not name %s", name, rule)
		}
	}
	if said := fmt.Sprintf("the %d bugs that this project has found in itself", len(rows)); !strings.Contains(page, said) {
		t.Errorf("the page does not say %q", said)
	}
	slices.Sort(rows)
	if d := cmp.Diff(seeds, rows); d != "" {
		t.Errorf("each seed file needs a row in the track record (-seed files +rows):\n%s", d)
	}
}

// answersOnly replaces the command. So the command line and the tools are not compiled.
const answersOnly = `package main

import "raftsim/internal/tools/mutants/probe"

func main() { probe.Start() }
`

// Each seed file of the track record breaks its rule with its bug, and passes without it. One program
// contains all bugs. The short form builds nothing: it only checks that all patches fit into that
// program. .ci/run makes the long form of this test.
func TestTrackRecordGuardsItsFixes(t *testing.T) {
	names := namesOf(t, ".seed")
	job := &probe.Job{Time: time.Minute, Memory: 1 << 30}
	var bugs [][]mutants.Change
	for _, name := range names {
		changes, err := oldBug(t, name).Apply(root)
		if err != nil {
			t.Fatal(err)
		}
		bugs, job.Files = append(bugs, changes), append(job.Files, filepath.Join(seedsFolder, name+".seed"))
	}
	changes, contains, err := combine.Files(root, bugs)
	if err != nil {
		t.Fatal(err)
	}
	if i := slices.Index(contains, false); i >= 0 {
		t.Fatalf("%s.patch does not fit into the program: it may only change bodies of functions, and add functions and fields", names[i])
	}
	if !testlevel.Long() {
		return
	}
	program := build(t, append(changes, mutants.Change{Name: "cmd/simrun/main.go", Content: []byte(answersOnly)}))
	for i, name := range names {
		t.Run(name, func(t *testing.T) {
			if a := ask(t, program, 0, job, i); a.Rule != "" || a.Undecided != "" {
				t.Errorf("without the bug, the seed file does not pass: %s %s%s", a.Rule, a.Detail, a.Undecided)
			}
			a, rule := ask(t, program, combine.Number(i), job, i), oldBug(t, name).Rules[0]
			if a.Rule != rule && !slices.Contains(a.Others, rule) {
				t.Errorf("with the bug, the seed file does not break %s (it breaks: %s). To search for a new case:\n"+
					"  simrun mutants --patch testdata/seeds/%s.patch --shrink --keep", rule, broken(&a), name)
			}
		})
	}
}

// The seed files in which campaigns first showed these bugs still open and pass.
func TestTrackRecordKeepsFirstFiles(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	simtest.Corpus(t, cat, filepath.Join(seedsFolder, "first"))
}

// build compiles the changed tree with the build cache of this test, and returns the program.
func build(t *testing.T, changes []mutants.Change) string {
	t.Helper()
	cache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	shop, err := mutants.OpenWorkshop(root, strings.TrimSpace(string(cache)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { shop.Close() })
	program, err := shop.Build(context.Background(), "together", changes)
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// ask makes one run of the job with the bug of this number; 0: without a bug.
func ask(t *testing.T, program string, bug int, job *probe.Job, run int) probe.Answer {
	t.Helper()
	p, err := probe.Begin(context.Background(), program, bug, job)
	if err != nil {
		t.Fatal(err)
	}
	defer p.End()
	a, err := p.Ask(uint64(run))
	if err != nil || a.Failed != "" {
		t.Fatalf("the run has no result: %s %v", a.Failed, err)
	}
	return a
}

func broken(a *probe.Answer) string {
	if a.Rule == "" {
		return "no rule"
	}
	return strings.Join(append([]string{a.Rule}, a.Others...), ", ")
}
