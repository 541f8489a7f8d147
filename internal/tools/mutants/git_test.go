package mutants

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Diffs of git are read correctly with any configuration of git, and after typical changes by mail
// programs and editors. Applied to the old tree, a diff gives the new tree.
func TestGitDiffIsApplied(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed: ", err)
	}
	const long = "package p\n\n// One comment.\nconst one = 1\n\nconst two = 2\n\n// A last comment.\nconst three = 3\n"
	before := map[string]string{
		"main.go": "package main\n\nfunc main() {\n\n}\n", "p/a.go": long, "p/q/a.go": strings.ReplaceAll(long, "=", "= 1 +"), "p/gone.go": "package p\n",
		"p/old.go": strings.ReplaceAll(long, "const ", "var x"), "p/with space.go": "package p\n\nvar y = 1", "p/same.go": "package p\n",
	}
	after := maps.Clone(before)
	after["main.go"] = "package main\n\nfunc main() {\n\tprintln()\n}\n"
	after["p/a.go"] = strings.NewReplacer("= 1", "= 11", "= 3\n", "= 33\n\nconst four = 4\n").Replace(long)
	after["p/with space.go"] = "package p\n\nvar y = 2\n"
	after["p/new.go"] = "package p\n\nconst n = 1\n"
	after["p/name.go"] = strings.Replace(before["p/old.go"], "= 2", "= 22", 1)
	delete(after, "p/gone.go")
	delete(after, "p/old.go")
	inP := maps.Clone(after)
	inP["main.go"] = before["main.go"]

	root := tree(t, before)
	git := func(folder string, args ...string) string {
		t.Helper()
		cmd := exec.Command("git", args...)
		cmd.Dir = filepath.Join(root, folder)
		cmd.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "GIT_") }),
			"GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1", "LC_ALL=C",
			"GIT_AUTHOR_NAME=a", "GIT_AUTHOR_EMAIL=a@localhost", "GIT_COMMITTER_NAME=a", "GIT_COMMITTER_EMAIL=a@localhost")
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("git %s: %v", args, err)
		}
		return string(out)
	}
	git("", "init", "-q")
	git("", "add", "-A")
	git("", "commit", "-q", "-m", "before")
	old := tree(t, before)
	for name := range before {
		if err := os.Remove(filepath.Join(root, filepath.FromSlash(name))); err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range after {
		if err := writeSource(filepath.Join(root, filepath.FromSlash(name)), []byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	git("", "add", "-A")
	plain := git("", "diff", "--cached")
	lineEnd := regexp.MustCompile(`(?m)[ \t]*$`)
	cases := []struct {
		name, diff, folder string
		want               map[string]string
	}{
		{"plain", plain, "", after},
		{"without the prefixes of names", git("", "diff", "--cached", "--no-prefix"), "", after},
		{"with prefixes that say what is compared", git("", "-c", "diff.mnemonicPrefix=true", "diff", "--cached"), "", after},
		{"with prefixes of words", git("", "diff", "--cached", "--src-prefix=old/", "--dst-prefix=new/"), "", after},
		{"without renames", git("", "diff", "--cached", "--no-renames"), "", after},
		{"with copies", git("", "diff", "--cached", "-C", "-C"), "", after},
		{"with little context", git("", "diff", "--cached", "-U1"), "", after},
		{"with colours", git("", "diff", "--cached", "--color=always"), "", after},
		{"from a folder", git("p", "diff", "--cached", "--relative"), "p", inP},
		{"from a folder, used elsewhere", git("p", "diff", "--cached", "--relative"), "", inP},
		{"from a folder without the prefixes of names", git("p", "diff", "--cached", "--relative", "--no-prefix"), "", inP},
		{"with a byte-order mark", "\ufeff" + plain, "", after},
		{"with the line ends of another system", strings.ReplaceAll(plain, "\n", "\r\n"), "", after},
		{"without spaces at the ends of lines", lineEnd.ReplaceAllString(plain, ""), "", after},
		{"without the last line end", strings.TrimSuffix(plain, "\n"), "", after},
		{"with a header", "violates: ES\n\n" + plain, "", after},
	}
	git("", "commit", "-q", "-m", "note: this is\n\nnot a header")
	cases = append(cases, cases[0], cases[0])
	cases[len(cases)-2].name, cases[len(cases)-2].diff = "of a commit", git("", "show")
	cases[len(cases)-1].name, cases[len(cases)-1].diff = "as a mail", git("", "format-patch", "--stdout", "-1")
	for _, tc := range cases {
		p, err := ParsePatch("x.diff", []byte(tc.diff))
		if err != nil {
			t.Errorf("%s: %v", tc.name, err)
			continue
		}
		changes, err := p.applyFrom(old, tc.folder)
		if err != nil {
			t.Errorf("%s: %v\n%s", tc.name, err, tc.diff)
			continue
		}
		if d := cmp.Diff(tc.want, changed(before, changes)); d != "" {
			t.Errorf("%s: %s", tc.name, d)
		}
		if len(tc.want) != len(after) || tc.want["main.go"] != after["main.go"] {
			continue
		}
		back, err := p.reversed().applyFrom(root, tc.folder)
		if err != nil {
			t.Errorf("%s, taken back: %v", tc.name, err)
		} else if d := cmp.Diff(before, changed(after, back)); d != "" && !strings.Contains(tc.name, "copies") {
			t.Errorf("%s, taken back: %s", tc.name, d)
		}
	}
}

func changed(files map[string]string, changes []Change) map[string]string {
	files = maps.Clone(files)
	for _, c := range changes {
		if files[c.Name] = string(c.Content); c.Removed {
			delete(files, c.Name)
		}
	}
	return files
}
