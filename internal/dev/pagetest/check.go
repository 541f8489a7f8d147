package pagetest

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// Options say how to run commands. With the zero value, all commands run as the page has them.
type Options struct {
	// Long reports whether a command takes so long that it runs only if [testlevel.Night].
	Long func(command string) bool
	// CampaignFlags are added to each command with the word "campaign", such as "--shrink 0". They must
	// not change the stated result. Such a command also gets --out with a temporary folder.
	CampaignFlags string
}

// Released returns the folder with the source of a release, whose manual the tests read in place of today's, or "".
// .ci/released.sh sets it.
func Released() string { return os.Getenv("RAFTSIM_RELEASED") }

// manual has the pages of the manual: those in docs, and those that stand beside the code that they describe.
var manual = []string{
	"docs/*/*.md", "checker/recorded/README.md", "cmd/simrun/cli/README.md", "faults/README.md",
	"internal/*/README.md", "internal/*/*/README.md", "raft/server/*.md", "scenarios/README.md",
	"scenarios/hosted/examples/README.md", "scenarios/hosted/simclient/*.md", "internal/tools/measure/wan.md",
}

// Pages returns the files of the manual in a repository.
func Pages(root string) (files []string) {
	for _, pattern := range manual {
		matches, _ := filepath.Glob(filepath.Join(root, pattern)) // the patterns are valid
		files = append(files, matches...)
	}
	return files
}

// Check runs the commands that a page has for one folder, each in a shell and in a subtest "line-N".
// Both paths begin at the root of the repository. Write them as literals: [Complete] looks for the call.
func Check(t *testing.T, name, folder string, opts Options) {
	t.Helper()
	root, p := load(t, name)
	found := false
	for _, c := range p.commands {
		if c.folder != folder {
			continue
		}
		found = true
		if opts.Long != nil && opts.Long(c.text) && !testlevel.Night() {
			t.Logf("%s:%d runs only in the long form: %s", name, c.line, c.text)
			continue
		}
		t.Run(fmt.Sprint("line-", c.line), func(t *testing.T) {
			if err := c.run(root, t.TempDir(), opts); err != nil {
				t.Errorf("%s:%d: %s\n%v", name, c.line, c.text, err)
			}
		})
	}
	if !found {
		t.Errorf("%s has no command after \"$ cd %s\"", name, folder)
	}
}

// run runs the command and compares its output. Campaigns write their files to out.
func (c command) run(root, out string, opts Options) error {
	text := c.text
	if first, _, _ := strings.Cut(text, " && "); strings.Contains(first+" ", " campaign ") {
		text = first + ` --out "$1" ` + opts.CampaignFlags + text[len(first):]
	}
	shell := exec.Command("sh", "-c", text, "sh", out)
	shell.Dir = filepath.Join(root, c.folder)
	output, err := shell.CombinedOutput()
	if shell.ProcessState == nil { // a violation has an exit code of its own, so only a failed start counts
		return err
	}
	return c.compare(string(output))
}

// Complete fails if the page has a command that no test runs. That is a command in a sentence, a
// line of code without "$ ", or a command in a folder in which no test calls [Check] for this page.
func Complete(t *testing.T, name string) {
	t.Helper()
	root, p := load(t, name)
	for _, problem := range p.unchecked(os.DirFS(root), name) {
		t.Errorf("no test runs %s:%s", name, problem)
	}
}

func (p page) unchecked(root fs.FS, name string) []string {
	problems := p.stray
	for _, c := range p.commands {
		call := fmt.Sprintf("pagetest.Check(t, %q, %q,", name, c.folder)
		if !hasTestWith(root, c.folder, call) {
			problems = append(problems, fmt.Sprintf("%d: %s: a test in %s must call %s ...)", c.line, c.text, c.folder, call))
		}
	}
	return problems
}

// hasTestWith reports whether a test file in a folder, or below it, contains the text.
func hasTestWith(root fs.FS, folder, text string) (found bool) {
	_ = fs.WalkDir(root, folder, func(file string, _ fs.DirEntry, _ error) error {
		if !found && strings.HasSuffix(file, "_test.go") {
			source, _ := fs.ReadFile(root, file)
			found = bytes.Contains(source, []byte(text))
		}
		return nil
	})
	return found
}

// load reads a page. The root of the repository is the nearest folder above the test that has it.
func load(t *testing.T, name string) (root string, p page) {
	t.Helper()
	root, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for ; ; root = filepath.Dir(root) {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err == nil {
			return root, parse(string(text))
		}
		if root == filepath.Dir(root) {
			t.Fatalf("no folder above the test has the file %s", name)
		}
	}
}
