package bisect

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

// program is a command whose replay prints the content that the file OUTCOME had when it was built.
// It writes a file beside the seed file, as replay does if the violation has moved. If OUTCOME
// begins with "older: ", it does not know the option in the second line of the seed file.
const program = `package main

import (
	_ "embed"
	"fmt"
	"os"
	"strings"

	_ "library"
)

//go:embed OUTCOME
var outcome string

func main() {
	text, err := os.ReadFile(os.Args[2])
	if err != nil {
		panic(err)
	}
	if strings.Contains(string(text), "</details>") {
		fmt.Fprintln(os.Stderr, "tool: no seed file")
		os.Exit(2)
	}
	if told, err := os.ReadFile(os.Args[0] + ".outcome"); err == nil {
		outcome = string(told)
	}
	outcome, older := strings.CutPrefix(outcome, "older: ")
	if older && strings.Contains(string(text), "late = ") {
		fmt.Fprintf(os.Stderr, "tool: %s:2: unknown key \"network.late\"\n", os.Args[2])
		os.Exit(2)
	}
	if err := os.WriteFile(strings.TrimSuffix(os.Args[2], ".seed") + "-moved.seed", nil, 0o644); err != nil {
		panic(err)
	}
	fmt.Printf("{\"replay\": {\"outcome\": %q}}", strings.TrimSpace(outcome))
}
`

// git runs git in a folder, whatever repository the environment names.
func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd := exec.Command("git", args...)
	cmd.Dir = dir
	cmd.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "GIT_") }),
		"GIT_CONFIG_GLOBAL=/dev/null", "GIT_AUTHOR_NAME=a", "GIT_AUTHOR_EMAIL=a@example.com", "GIT_COMMITTER_NAME=a", "GIT_COMMITTER_EMAIL=a@example.com")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("git %v: %v\n%s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}

// buildsOnce returns a builder that compiles the program only once, into dir, and then puts the
// outcome of each commit beside it. It compiles all commits that are broken.
func buildsOnce(dir string) builder {
	kept := filepath.Join(dir, "program")
	return func(s *search, binary string) (problem string, err error) {
		outcome, err := os.ReadFile(filepath.Join(s.tree, s.module, "cmd", "tool", "OUTCOME"))
		if err != nil {
			return "", err
		}
		if _, err := os.Stat(kept); err != nil || bytes.HasPrefix(outcome, []byte("broken")) {
			if problem, err = goBuild(s, kept); problem != "" || err != nil {
				return problem, err
			}
		}
		_ = os.Link(kept, binary) // it may exist
		return "", os.WriteFile(binary+".outcome", outcome, 0o600)
	}
}

// repository makes a git repository with a commit for each outcome, in a module below its top. The
// module uses another one, which is beside the repository.
func repository(t *testing.T, outcomes []string) (module string, commits []string) {
	t.Helper()
	top := filepath.Join(t.TempDir(), "repository")
	module = filepath.Join(top, "code")
	git := func(args ...string) string { return git(t, top, args...) }
	write := func(name, text string) {
		t.Helper()
		path := filepath.Join(module, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("../../library/go.mod", "module library\n\ngo 1.24\n")
	write("../../library/library.go", "package library\n")
	write("go.mod", "module mine\n\ngo 1.24\n\nrequire library v0.0.0\n\nreplace library => ../../library\n")
	git("init", "--quiet")
	for i, o := range outcomes {
		text := program
		if o == "broken" {
			text = "package main\n\nfunc main() { unknown() }\n"
		}
		write("cmd/tool/main.go", text)
		write("cmd/tool/OUTCOME", o+"\n"+strings.Repeat(" ", i))
		git("add", ".")
		git("commit", "--quiet", "--message", fmt.Sprintf("change \x1b[31m%d", i))
		commits = append(commits, git("rev-parse", "HEAD"))
	}
	return module, commits
}

func TestFind(t *testing.T) {
	testlevel.Costly(t, "builds a program for each commit")
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("no git")
	}
	const good, bad, other, moved = "passes now", "reproduced", "different violation", "moved"
	once := buildsOnce(t.TempDir())
	for _, tc := range []struct {
		name     string
		outcomes []string
		want     []int // positions of the commit, or of all candidates
		err      string
		changed  bool // the option of the file does not have its default
	}{
		{name: "in the middle", outcomes: []string{good, other, good, good, bad, bad}, want: []int{4}},
		{name: "in a similar run", outcomes: []string{good, good, moved, moved, bad}, want: []int{2}},
		{name: "one does not build", outcomes: []string{good, "broken", good, bad, bad}, want: []int{3}},
		{name: "hidden behind one that does not build", outcomes: []string{good, "broken", bad}, want: []int{1, 2}},
		{name: "before another violation", outcomes: []string{good, bad, other, other, bad, bad}, want: []int{1}},
		{name: "hidden behind another violation", outcomes: []string{good, good, other, "undecided", "broken", moved, bad}, want: []int{2, 3, 4, 5}},
		{name: "hidden behind another finding", outcomes: []string{good, "the same rule, but another finding", bad}, want: []int{1, 2}},
		{name: "another violation at the good commit", outcomes: []string{other, good, bad}, want: []int{2}},
		{name: "no commit passes", outcomes: []string{other, bad, bad}, err: "the run breaks another rule instead; it passes at no later commit"},
		{name: "another violation at the bad commit", outcomes: []string{good, bad, other}, err: "at HEAD: the run breaks another rule instead"},
		{name: "an option is newer", outcomes: []string{"older: " + good, "older: " + good, "older: " + bad, bad}, want: []int{2}},
		{name: "a changed option is newer", outcomes: []string{"older: " + good, bad, bad}, changed: true,
			err: `tool: my.seed:2: unknown key "network.late" (a later good commit may work)`},
		{name: "fixed", outcomes: []string{good, bad, good}, err: "the file does not show its violation at HEAD"},
		{name: "older", outcomes: []string{bad, bad, bad}, err: "name an older commit"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			build := once
			if testlevel.Night() || tc.name == "another violation at the good commit" {
				build = goBuild
			}
			module, commits := repository(t, tc.outcomes)
			file := filepath.Join(t.TempDir(), "my.seed")
			if err := os.WriteFile(file, []byte("-- case.toml --\nlate = 0\n```\n\n</details>\n"), 0o644); err != nil {
				t.Fatal(err)
			}
			// As in a hook of git.
			top := filepath.Dir(module)
			t.Setenv("GIT_DIR", filepath.Join(top, ".git"))
			t.Setenv("GIT_WORK_TREE", top)
			t.Setenv("GIT_INDEX_FILE", filepath.Join(top, ".git", "index"))
			t.Setenv("GOWORK", filepath.Join(top, "go.work"))
			checkout := func() string { return git(t, top, "status", "--branch", "--porcelain=2") + git(t, top, "for-each-ref") }
			before := checkout()
			r, err := find(context.Background(), Config{
				Dir: module, Package: "mine/cmd/tool", File: file, Good: commits[0],
				Default: func(key string) bool { return key == "network.late" && !tc.changed },
			}, build)
			switch {
			case tc.err != "":
				if err == nil || !strings.Contains(err.Error(), tc.err) {
					t.Errorf("%v, want %q", err, tc.err)
				}
			case err != nil:
				t.Error(err)
			case len(tc.want) > 1:
				if r.Commit != "" || len(r.Skipped) != len(tc.want) || len(r.Candidates) != len(tc.want) {
					t.Fatalf("%+v", r)
				}
				for i, c := range r.Candidates {
					if last := i == len(tc.want)-1; c.Commit != commits[tc.want[i]] || last != (c.Problem == "") {
						t.Errorf("candidate %d: %+v, want commit %d of %v", i, c, tc.want[i], commits)
					}
				}
			case r.Commit != commits[tc.want[0]] || !strings.HasSuffix(r.Summary, fmt.Sprintf(`change \x1b[31m%d`, tc.want[0])):
				t.Errorf("%+v, want commit %d of %v", r, tc.want, commits)
			}
			if files, err := os.ReadDir(filepath.Dir(file)); err != nil || len(files) != 1 {
				t.Errorf("files beside the seed file: %v, %v", files, err)
			}
			if list := git(t, top, "worktree", "list"); strings.Contains(list, "\n") {
				t.Errorf("worktrees left: %s", list)
			}
			if after := checkout(); after != before {
				t.Errorf("the checkout was\n%s\nand is\n%s", before, after)
			}
		})
	}
}

func TestOnlyAPassIsGood(t *testing.T) {
	for _, tc := range []struct {
		outcome, verdict string
		exitCode         int
		want             outcome
	}{
		{"no longer reaches it", "pass", 3, passes},
		{"no longer reaches it", "inconclusive", 3, unjudged},
		{"passes now", "pass", exitNotDeterministic, unjudged},
		{"cannot tell", "pass", 3, unjudged},
		{"an outcome of a later version", "pass", 0, unjudged},
	} {
		r := report{Verdict: tc.verdict}
		r.Replay.Outcome = tc.outcome
		if got, problem := r.judge(tc.exitCode); got != tc.want || (problem == "") != (got == passes) {
			t.Errorf("%+v: %d, %q", tc, got, problem)
		}
	}
}

func TestWrongRevisions(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("no git")
	}
	module, commits := repository(t, []string{"passes now", "reproduced"})
	for want, revisions := range map[string][2]string{
		`git knows no commit "v9"`: {"v9", "HEAD"},
		"are the same commit":      {commits[1], "HEAD"},
		"is not an ancestor of":    {commits[1], commits[0]},
	} {
		_, err := Find(context.Background(), Config{Dir: module, Package: "mine/cmd/tool", File: "my.seed", Good: revisions[0], Bad: revisions[1]})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v, want %q", revisions, err, want)
		}
	}
}
