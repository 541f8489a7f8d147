package pagetest

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/native"
)

// These pages are followed from top to bottom, as a reader does, in a copy of the repository.
var frontPages = []string{
	"README.md", "docs/start/first-failure.md", "docs/servers/real-servers.md", "docs/tests/flaky-tests.md",
	"docs/servers/passing.md", "docs/servers/snapshots.md", "docs/tests/races.md", "docs/start/how-it-works.md",
	"docs/servers/tune-faults.md", "docs/servers/search.md", "docs/servers/write-faults.md", "docs/failures/folders.md",
	"docs/raft/raft-with-goroutines.md",
}

func TestFrontPagesHaveNoOtherCommands(t *testing.T) {
	for _, name := range frontPages {
		_, p := load(t, name)
		if len(p.commands) == 0 {
			t.Errorf("%s has no command", name)
		}
		for _, problem := range p.stray {
			t.Errorf("no test runs %s:%s", name, problem)
		}
	}
}

func TestCommandsOfTheFrontPages(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	for _, name := range frontPages {
		t.Run(filepath.Base(name), func(t *testing.T) {
			root, p := load(t, name)
			var r *reader
			for _, c := range p.commands {
				if reason := leftOut(c.text); reason != "" {
					t.Logf("%s:%d: %s: %s", name, c.line, c.text, reason)
					continue
				}
				if reason := cannotRun(c.text); reason != "" {
					t.Logf("%s:%d: %s: %s", name, c.line, c.text, reason)
					testlevel.NoteSkipped(t, reason)
					continue
				}
				if r == nil {
					r = newReader(t, root)
				}
				if err := r.follow(c); err != nil {
					t.Fatalf("%s:%d: %s\n%v", name, c.line, c.text, err)
				}
				if strings.Contains(c.text, " replay simrun-out/harm-") {
					r.checkPorcupineRejects(t, c)
				}
			}
		})
	}
}

// checkPorcupineRejects repeats a replay for its counters. Most histories of the map get their verdict without a search.
func (r *reader) checkPorcupineRejects(t *testing.T, replay command) {
	t.Helper()
	text, _, _ := strings.Cut(replay.text, "#")
	_, output := r.bash(text + " --format json")
	if !regexp.MustCompile(`"porcupine_no": 1,\s+"porcupine_steps": [1-9]\d*,\s+"porcupine_unknown": 0,\s+"porcupine_yes": 0,`).MatchString(output) {
		t.Errorf("the page says that Porcupine rejects this history:\n%s", output)
	}
}

// leftOut names the script that runs a command in place of this test, or is "".
func leftOut(command string) string {
	switch {
	case strings.HasPrefix(command, "go test ./... "):
		return ".ci/run runs it"
	case needsEtcd(command) && !testlevel.Night():
		return ".ci/nightly runs it"
	}
	return ""
}

// cannotRun says why this machine cannot run a command, or is "".
func cannotRun(command string) string {
	realServers := needsEtcd(command) || strings.Contains(command, "demo") || strings.HasPrefix(command, "simrun ")
	if realServers && native.Supported() != nil {
		return native.Supported().Error()
	}
	return ""
}

func needsEtcd(command string) bool {
	return strings.Contains(command, "examples/etcd") || strings.Contains(command, "bbolt")
}

// reader has a copy of the repository, and simrun in its PATH.
type reader struct {
	root string
	env  []string
}

func newReader(t *testing.T, root string) *reader {
	t.Helper()
	r, bin := &reader{root: t.TempDir()}, t.TempDir()
	if err := os.CopyFS(r.root, sources{os.DirFS(root)}); err != nil {
		t.Fatal(err)
	}
	r.takeReleasedFiles(t)
	// With -trimpath, Go's cache serves every copy.
	r.env = append(os.Environ(), "GOFLAGS=-trimpath -buildvcs=false", "GOWORK=off", "GOBIN="+bin,
		"GIT_CEILING_DIRECTORIES="+filepath.Dir(r.root), "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	if err := r.follow(command{text: "go install ./cmd/simrun"}); err != nil {
		t.Fatal(err)
	}
	return r
}

// follow runs a command. One without a stated result must succeed.
func (r *reader) follow(c command) error {
	shell := exec.Command("sh", "-c", c.text)
	shell.Dir, shell.Env = filepath.Join(r.root, c.folder), r.env
	output, err := shell.CombinedOutput()
	if c.result == "" && err == nil {
		return nil
	}
	return c.judge(shell.ProcessState.ExitCode(), string(output))
}

// sources is a repository without hidden files other than .ci, and without what the commands of the manual leave in it.
type sources struct{ fs.FS }

func (s sources) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(s.FS, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
		return e.Name()[0] == '.' && e.Name() != ".ci" || slices.Contains([]string{"simrun-out", "demo", "dist", "bin"}, e.Name())
	}), err
}

// Two pages have the files that their commands run.
func TestListingsOfTheFrontPages(t *testing.T) {
	for _, shown := range []struct{ page, language, file string }{
		{page: "docs/servers/real-servers.md", language: "toml", file: "scenarios/hosted/examples/hashicorp/http.toml"},
		{page: "docs/servers/write-faults.md", language: "txtar", file: "docs/servers/incident.seed"},
	} {
		root, p := load(t, shown.page)
		text, err := os.ReadFile(filepath.Join(root, shown.file))
		if err != nil {
			t.Fatal(err)
		}
		if listing := p.listings[shown.language][0]; strings.TrimSpace(listing) != strings.TrimSpace(string(text)) {
			t.Errorf("%s does not have the text of %s, but:\n%s", shown.page, shown.file, listing)
		}
	}
}

func TestListingsOfTheRaftWithGoroutines(t *testing.T) {
	root, p := load(t, "docs/raft/raft-with-goroutines.md")
	for i, file := range []string{"raft.go", "replicate.go"} {
		text, err := os.ReadFile(filepath.Join(root, "testdata/goraft", file))
		if err != nil {
			t.Fatal(err)
		}
		if listing := p.listings["go"][i]; !strings.Contains(string(text), listing) {
			t.Errorf("%s lacks this listing:\n%s", file, listing)
		}
	}
}
