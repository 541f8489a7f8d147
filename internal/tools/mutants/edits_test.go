package mutants

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The smallest case of a mutant is replayed in a tree with the mutant and one edit, for each edit.
func TestSmallestCaseAfterEdits(t *testing.T) {
	edit := func(file, from, to string) string {
		return "--- a/" + file + "\n+++ b/" + file + "\n@@ -3,1 +3,1 @@\n-" + from + "\n+" + to + "\n"
	}
	files := maps.Clone(tiny)
	files["r/a.go"] = "package r\n\n" + `const Outcome = "reproduced"` + "\n"
	files["cmd/simrun/main.go"] = `package main

import (
	"os"

	"raftsim/p"
	"raftsim/r"
)

func main() {
	switch os.Args[1] {
	case "campaign":
		os.Stdout.WriteString("{\"campaign\": {\"runs\": 1, \"stopped\": true, \"broken\": [{\"signature\": \"ES/" + p.Broken + "\", \"runs\": 1, \"first_run\": 1, \"first_seed\": \"1\"}]}}")
	case "shrink":
		os.Stdout.WriteString("{\"shrunk\": {\"finished\": true, \"runs\": 9, \"after\": {\"servers\": 3}}}")
	case "replay":
		os.Stdout.WriteString("{\"replay\": {\"outcome\": \"" + r.Outcome + "\"}}")
	}
}
`
	for name, outcome := range map[string]string{"calm": "reproduced", "near": "moved", "far": "passes now"} {
		files["testdata/edits/"+name+".patch"] = "title: " + name + "\n\n" + edit("r/a.go", `const Outcome = "reproduced"`, `const Outcome = "`+outcome+`"  `)
	}
	files["testdata/edits/same-line.patch"] = "title: the line of the mutant\n\n" + edit("p/a.go", "// Broken is empty.", "// Broken is the rule.")
	root := t.TempDir()
	for name, text := range files {
		if err := writeSource(filepath.Join(root, filepath.FromSlash(name)), []byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	c := tinyConfig(t, root, tinyDiff(`"two-votes-in-term"`))
	c.Shrink, c.Edits = true, true
	r, err := Score(context.Background(), c)
	if err != nil || len(r.Rows) != 1 || r.Rows[0].Err != nil || r.Rows[0].Unshrunk != nil {
		t.Fatalf("%+v, %v", r, err)
	}
	want := &Survival{Edits: 3, Reproduced: 1, Moved: 1, Gone: []string{"far"}, Unfit: []string{"same-line"}}
	if diff := cmp.Diff(want, r.Rows[0].Survival); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if sum, ok := r.Survived(); !ok || sum.Edits != 3 || !slices.Equal(sum.Gone, []string{"far"}) {
		t.Errorf("the sum is %+v", sum)
	}
}
