package mutants

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const smallHeader = "row: A01\nviolates: ES\ntitle: t\nsource: s\n\n" // five lines

// diffOf is a patch of one file with one hunk.
const smallDiff = `--- a/p/a.go
+++ b/p/a.go
@@ -2,3 +2,3 @@
 two
-three
+THREE
 four
`

func tree(t *testing.T, files map[string]string) string {
	t.Helper()
	root := t.TempDir()
	for name, text := range files {
		path := filepath.Join(root, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func applied(t *testing.T, diff string, files map[string]string) (map[string]string, error) {
	t.Helper()
	p, err := ParsePatch("x.patch", []byte(smallHeader+diff))
	if err != nil {
		t.Fatal(err)
	}
	changes, err := p.Apply(tree(t, files))
	got := map[string]string{}
	for _, c := range changes {
		got[c.Name] = string(c.Content)
	}
	return got, err
}

func TestPatchIsApplied(t *testing.T) {
	const before, after = "one\ntwo\nthree\nfour\nfive\n", "one\ntwo\nTHREE\nfour\nfive\n"
	gitDiff := "diff --git a/p/a.go b/p/a.go\nindex 1..2 100644\n" + smallDiff
	for _, tc := range []struct{ name, diff, before, after string }{
		{"where it says", smallDiff, before, after},
		{"as git writes it", gitDiff, before, after},
		{"where its lines have moved to", smallDiff, "zero\nzero\n" + before, "zero\nzero\n" + after},
		{"where it says, though its lines stand elsewhere too", smallDiff, before + before, after + before},
		{"with the line ends of another system", smallDiff, strings.ReplaceAll(before, "\n", "\r\n"), after},
		{"as diff writes it for a backup", strings.NewReplacer("a/p/a.go", "p/a.go.orig\t2026-01-02 03:04:05.000000000 +0000", "b/p/a.go", "p/a.go\t2026-01-02 03:04:06.000000000 +0000").Replace(smallDiff), before, after},
		{"of a file whose lines end with spaces", smallDiff, strings.ReplaceAll(before, "o\n", "o \n"), strings.ReplaceAll(after, "o\n", "o \n")},
		{"in two places", smallDiff + "@@ -5 +5,2 @@\n five\n+six\n", before, after + "six\n"},
		{"in two places, the second one moved", smallDiff + "@@ -5 +5,2 @@\n five\n+six\n", strings.Replace(before, "five", "4.5\nfive", 1), strings.Replace(after, "five", "4.5\nfive\nsix", 1)},
	} {
		got, err := applied(t, tc.diff, map[string]string{"p/a.go": tc.before})
		if err != nil {
			t.Errorf("%s: %v", tc.name, err)
		} else if d := cmp.Diff(map[string]string{"p/a.go": tc.after}, got); d != "" {
			t.Errorf("%s: %s", tc.name, d)
		}
	}
	two := smallDiff + strings.ReplaceAll(smallDiff, "a.go", "b.go")
	got, err := applied(t, two, map[string]string{"p/a.go": before, "p/b.go": before, "p/c.go": before})
	if d := cmp.Diff(map[string]string{"p/a.go": after, "p/b.go": after}, got); err != nil || d != "" {
		t.Errorf("two files: %v %s", err, d)
	}
}

func TestPatchThatDoesNotApply(t *testing.T) {
	const second = "@@ -5 +5,2 @@\n five\n+six\n"
	for _, tc := range []struct{ name, diff, file, content, want string }{
		{"changed lines", smallDiff, "p/a.go", "one\ntwo\ndrei\nfour\n", `x.patch:8: hunk 1 does not apply to p/a.go: its line 3 is "drei", not "three"`},
		{"second hunk", smallDiff + second, "p/a.go", "one\ntwo\nthree\nfour\n", "x.patch:13: hunk 2 does not apply to p/a.go: the file has 4 lines, and the hunk begins at line 5"},
		{"two places", smallDiff, "p/a.go", strings.Repeat("one\ntwo\nthree\nfour\n", 2)[4:],
			"x.patch:8: hunk 1 does not apply to p/a.go: its old lines occur there at 2 places, and line 2 is not one of them"},
		{"no such file", smallDiff, "p/b.go", "", "x.patch:8: p/a.go: no such file"},
		{"file twice", smallDiff + strings.ReplaceAll(smallDiff, "three", "two"), "p/a.go", "one\ntwo\nthree\nfour\ntwo\ntwo\nfour\n",
			"x.patch:13: p/a.go has two diffs: use a single one, like that of git diff FIRST LAST"},
		{"nothing to find it by", "--- a/p/a.go\n+++ b/p/a.go\n@@ -1,0 +2 @@\n+one\n", "p/a.go", "one\n",
			"x.patch:8: a hunk needs lines to find its place by: use a diff with some around each change, like that of git diff -U3"},
		{"a new file that is there", "--- /dev/null\n+++ b/p/a.go\n@@ -0,0 +1 @@\n+one\n", "p/a.go", "two\n", "x.patch:6: the diff makes p/a.go, which the tree already has"},
	} {
		_, err := applied(t, tc.diff, map[string]string{tc.file: tc.content})
		if err == nil || err.Error() != tc.want {
			t.Errorf("%s: got %v\nwant %s", tc.name, err, tc.want)
		}
	}
}

// A diff whose names begin in a folder that it does not name is applied where it can be, if there
// is only one such place.
func TestFolderOfDiffIsFound(t *testing.T) {
	const text = "one\ntwo\nthree\nfour\n"
	diff := strings.ReplaceAll(smallDiff, "p/a.go", "a.go")
	files := map[string]string{"p/a.go": text, "q/a.go": "one\n", "q/r/b.go": text}
	if got, err := applied(t, diff, files); err != nil || !strings.Contains(got["p/a.go"], "THREE") {
		t.Errorf("one place: %v, %v", got, err)
	}
	files["a.go"] = "package main\n"
	if got, err := applied(t, diff, files); err != nil || !strings.Contains(got["p/a.go"], "THREE") {
		t.Errorf("the root has another file of that name: %v, %v", got, err)
	}
	files["q/a.go"] = text
	if _, err := applied(t, diff, files); err == nil || err.Error() != "x.patch:6: the diff applies in each of the folders p, q: make it without --relative" {
		t.Errorf("two places: got %v", err)
	}
}

func TestPatchIsChecked(t *testing.T) {
	const combined = "diff --cc a.go\nindex 1,2..3\n--- a/a.go\n+++ b/a.go\n@@@ -1,1 -1,1 +1,1 @@@\n"
	for _, tc := range []struct{ name, diff, want string }{
		{"no diff", "", "x.patch: no diff: a diff begins with diff --git, or with --- and +++"},
		{"nothing changes", "--- a/p/a.go\n+++ b/p/a.go\n@@ -1,2 +1,2 @@\n one\n two\n", "x.patch:8: the hunk changes nothing"},
		{"only the mode changes", "diff --git a/a.go b/a.go\nold mode 100644\nnew mode 100755\n", "x.patch:6: the diff changes no line of any file"},
		{"a hunk that ends too early", strings.Replace(smallDiff, "-2,3", "-2,7", 1), "x.patch:8: the header of the hunk announces 7 old and 3 new lines, but 3 and 3 follow"},
		{"a hunk that ends too late", strings.Replace(smallDiff, "-2,3", "-2,2", 1), "x.patch:8: the header of the hunk announces 2 old and 3 new lines, but 3 and 3 follow"},
		{"a huge hunk", "--- a/a.go\n+++ b/a.go\n@@ -1,999999999 +1,999999999 @@\n-a\n+b\n", "x.patch:8: the header of the hunk announces 999999999 old and 999999999 new lines, but 1 and 1 follow"},
		{"a number that is too large", strings.Replace(smallDiff, "-2,3", "-99999999999999999999,3", 1), "x.patch:8: 99999999999999999999 is more than a file has lines"},
		{"a hunk without a file", smallDiff[strings.Index(smallDiff, "@@"):], "x.patch:6: a hunk without the name of its file: the lines --- a/FILE and +++ b/FILE must stand before it"},
		{"outside", strings.ReplaceAll(smallDiff, "p/a.go", "../a.go"), `x.patch:6: "a/../a.go" is not a file of the source tree: the name must begin at its root`},
		{"a broken line", strings.Replace(smallDiff, "+THREE", "+THR\nEE", 1),
			`x.patch:12: a line of a hunk begins with a space, - or +, not "E" (a mail program may have broken the line before)`},
		{"a merge", combined, "x.patch:6: this is the combined diff of a merge: use one against a single commit, like that of git diff HEAD"},
		{"a binary file", "diff --git a/x.png b/x.png\nindex 1..2\nBinary files a/x.png and b/x.png differ\n", "x.patch:8: a binary file changes: leave it out, like with git diff -- '*.go'"},
	} {
		_, err := ParsePatch("x.patch", []byte(smallHeader+tc.diff))
		if err == nil || err.Error() != tc.want {
			t.Errorf("%s: got %v\nwant %s", tc.name, err, tc.want)
		}
	}
	_, err := ParsePatch("x.patch", []byte(strings.Replace(smallHeader, "row", "now", 1)+smallDiff))
	if err == nil || !strings.HasPrefix(err.Error(), "x.patch:1: ") {
		t.Errorf("a bad header: got %v", err)
	}
	for text, want := range map[string]string{
		" \r\n":               "x.patch: the file is empty: git diff leaves out staged and committed changes, and git diff HEAD committed ones",
		"\xff\xfe \x00\n\x00": "x.patch: the file is empty: git diff leaves out staged and committed changes, and git diff HEAD committed ones",
	} {
		if _, err := ParsePatch("x.patch", []byte(text)); err == nil || err.Error() != want {
			t.Errorf("%q: got %v\nwant %s", text, err, want)
		}
	}
}
