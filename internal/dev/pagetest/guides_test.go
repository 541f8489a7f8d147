package pagetest

// Outside the tutorials, a page shows commands without "$ ", for the reader's own files and with hours of work. These tests give
// them files and a small budget, and check their exit codes and stated results. guidelist_test.go says how.

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// guide says how to follow the commands of a page, in a copy of the repository. The keys of its maps are parts of commands.
type guide struct {
	prepare string            // a script that runs first
	folder  string            // in which each block of commands begins
	before  map[string]string // a script that runs before a command, in its shell
	replace []string          // pairs for a strings.Replacer
	exits   map[string]int    // the default is 0
	leftOut map[string]string // with the reason
	needs   string            // a program
	isShort bool              // the short form of the test follows it, too
}

// bareCommand matches the start of a command without "$ ".
var bareCommand = regexp.MustCompile(`(?m)^    ((\w+=\S+ )*((worker/)?simrun|sh|\.ci/\w+|go|git|cd|cp|mkdir|touch|sed|tar|sha256sum|export|jq|docker) )`)

// guideCommands returns the commands without "$ " of each page of the manual that has some, in blocks.
func guideCommands(t *testing.T) map[string][][]command {
	t.Helper()
	root := cmp.Or(Released(), "../../..")
	all := map[string][][]command{}
	for _, file := range Pages(root) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		name, err := filepath.Rel(filepath.Join(root, "docs"), file)
		if err != nil {
			t.Fatal(err)
		}
		name = filepath.ToSlash(name)
		for block := range strings.SplitSeq(strings.ReplaceAll(string(text), "\r", ""), "\n\n") {
			if !strings.Contains(block, "    $ ") && bareCommand.MatchString(block) {
				// With the second space, parse leaves cd to the shell.
				all[name] = append(all[name], parse(bareCommand.ReplaceAllString(block, "    $$  $1")).commands)
			}
		}
	}
	return all
}

func TestEachGuideIsListed(t *testing.T) {
	shown := guideCommands(t)
	for name := range shown {
		if _, listed := guides[name]; !listed {
			t.Errorf("no test runs the commands of %s: add it to guides", name)
		}
	}
	for name := range guides {
		if len(shown[name]) == 0 {
			t.Errorf("%s has no such commands: delete it from guides", name)
		}
	}
}

func TestCommandsOfTheGuides(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	if reason := cannotRun("simrun "); reason != "" {
		testlevel.Lacks(t, reason)
	}
	for name, blocks := range guideCommands(t) {
		g := guides[name]
		t.Run(filepath.Base(name), func(t *testing.T) {
			if !g.isShort && !testlevel.Night() {
				t.Skip(".ci/nightly manual follows this page")
			}
			if _, err := exec.LookPath(cmp.Or(g.needs, "bash")); err != nil {
				testlevel.Lacks(t, err.Error())
			}
			r := newReader(t, "../../..")
			if code, output := r.bash(g.prepare); code != 0 {
				t.Fatalf("the preparation exits with %d:\n%s", code, output)
			}
			for _, block := range blocks {
				g.follow(t, r, block)
			}
		})
	}
}

// follow runs the commands of one block. Each begins in the folder in which the last one has ended.
func (g guide) follow(t *testing.T, r *reader, block []command) {
	t.Helper()
	last := filepath.Join(t.TempDir(), "folder")
	enter := "cd ./" + g.folder
	for _, c := range block {
		if reason := valueFor(c, g.leftOut); reason != "" {
			t.Logf("left out:%s: %s", c.text, reason)
			continue
		}
		text := strings.NewReplacer(g.replace...).Replace(c.text)
		code, output := r.bash(fmt.Sprintf("trap 'pwd > %q' EXIT\n%s\n%s\n%s", last, enter, valueFor(c, g.before), text))
		if want := valueFor(c, g.exits); code != want {
			t.Fatalf("%s: exit code %d, want %d\n%s", text, code, want, output)
		}
		if err := c.judge(code, output); c.result != "" && err != nil {
			t.Errorf("%s: %v", text, err)
		}
		enter = fmt.Sprintf(`cd "$(cat %q)"`, last)
	}
}

// valueFor returns the value of the longest key that a command contains.
func valueFor[V any](c command, byPart map[string]V) V {
	longest := ""
	for part := range byPart {
		if len(part) > len(longest) && strings.Contains(c.text, part) {
			longest = part
		}
	}
	return byPart[longest]
}

// bash runs a script up to its first failure.
func (r *reader) bash(script string) (code int, output string) {
	shell := exec.Command("bash", "-ec", script)
	shell.Dir, shell.Env = r.root, r.env
	text, _ := shell.CombinedOutput() // after a failed start, the code is -1
	return shell.ProcessState.ExitCode(), string(text)
}
