package origin

import (
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
)

func TestLinesParse(t *testing.T) {
	for _, o := range []Origin{{}, {Go: "go1.26.1"}, {Commit: "abc", Changed: true, Module: "a/b@v1.0.0", Raftsim: "(devel)"}} {
		if got := Parse(o.String()); got != o {
			t.Errorf("%#v became %#v", o, got)
		}
	}
}

func TestCheckouts(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	run := func(line string) string {
		out, err := git("main", strings.Fields("-c user.name=a -c user.email=a@example.com "+line)...)
		if err != nil {
			t.Fatal(line, err)
		}
		return strings.TrimSpace(out)
	}
	write := func(text string, names ...string) {
		for _, name := range names {
			_ = os.MkdirAll(filepath.Dir(name), 0o777) // WriteFile reports it
			if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
				t.Fatal(err)
			}
		}
	}
	want := func(dir, commit string, changed bool) {
		t.Helper()
		if o := Of(dir); o.Commit != commit || o.Changed != changed {
			t.Errorf("%s: %v", dir, o)
		}
	}
	write("ignored", "main/a b.txt", "main/.gitignore", "main/kept.seed", "main/ignored/a.go")
	run("init")
	want("main", "", false)
	run("add .")
	run("commit -m first")
	commit := run("rev-parse HEAD")
	run("worktree add --detach ../tree")
	run("clone --no-local --depth 1 . ../shallow")
	write("new", "main/kept.seed", "main/simrun-ci/a.go", "main/testdata/nights/night-1/a.dat", "main/junit.xml", "main/.go/a.go")
	t.Setenv("GIT_DIR", "elsewhere")
	for _, dir := range []string{"main", "main/testdata", "tree", "shallow"} {
		want(dir, commit, false)
	}
	want("main/ignored", "", false)
	if got := Untracked("main", []string{"a b.txt", "ignored/a.go", "ignored/b/c", ".env"}); strings.Join(got, " ") != ".env ignored" {
		t.Errorf("untracked: %q", got)
	}
	write("module a\ngo 1.26\nrequire b v0.0.0\nreplace b => ../../shallow\n", "main/ignored/go.mod")
	write("module b\n", "shallow/go.mod")
	replaces := &debug.BuildInfo{Deps: []*debug.Module{{Path: "b", Replace: &debug.Module{Version: noVersion}}}}
	hasChangedModule := func(info *debug.BuildInfo, dir string) bool {
		o := Origin{Commit: "a"}
		o.addCheckouts(info, dir)
		if o.Checkouts == "" || Parse(o.String()) != o {
			t.Errorf("%v lacks the other checkout", o)
		}
		return o.Changed
	}
	if !hasChangedModule(replaces, "main/ignored") || !hasChangedModule(&debug.BuildInfo{Path: "a.test"}, "main/ignored") {
		t.Error("a change of a replaced module does not count")
	}
	write("go.mod", "shallow/.git/info/exclude")
	if hasChangedModule(replaces, "main/ignored") {
		t.Error("a replaced module without changes counts")
	}
	write("new", "tree/a b.txt", "shallow/new/a.go")
	want("tree", commit, true)
	want("shallow", commit, true)
	write("*\n!*/\n!*.txt\n", "tree/.gitignore")
	want("tree", commit, true)
	t.Setenv("PATH", "")
	want("main", "", false)
}

func TestOnlyACleanCommitOrAReleaseNamesTheSameSource(t *testing.T) {
	then := Origin{Commit: "a", Module: "db@v1", Go: "go1.26", Raftsim: "v1"}
	now := Origin{Commit: "a", Module: "db@v1", Go: "go1.27", Raftsim: "v2"}
	if !then.HasSourceOf(now) {
		t.Error("other tools count as another source")
	}
	for _, other := range []Origin{{Commit: "b", Module: "db@v1"}, {Commit: "a", Module: "db@v1", Checkouts: "c"}, {Commit: "a", Module: "db@v2"}, {Commit: "a", Module: "db@v1", Changed: true}} {
		if then.HasSourceOf(other) {
			t.Errorf("%v counts as the same source", other)
		}
	}
	for _, unknown := range []Origin{{Go: "go1.27"}, {Commit: "a", Checkouts: "c+unknown"}, {Commit: "a", Changed: true}} {
		if unknown.HasSourceOf(unknown) {
			t.Errorf("%v cannot tell its source", unknown)
		}
	}
}
