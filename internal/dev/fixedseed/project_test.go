package fixedseed_test

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

var (
	usesRapid = regexp.MustCompile(`"pgregory.net/rapid"|/statemachinetest"`)
	unseeded  = regexp.MustCompile(`"testing/quick"|maphash\.MakeSeed|\bc?rand\.(N|Read|Text|Perm|Shuffle|(Int|Uint|Float|Norm|Exp)\w*)\(|` +
		`rand\.New\w+\(.*time\.Now`)
)

// byChance lists the tests of all modules that would make other draws in each process.
func byChance(t *testing.T, root fs.FS) (found []string) {
	var drawing, covered []string
	err := fs.WalkDir(root, ".", func(file string, entry fs.DirEntry, err error) error {
		// Users copy docs/counter, so it cannot import this package: .ci/run gives it RAPID_SEED.
		if err == nil && (entry.Name() == "testdata" || file == ".git" || file == "docs/counter" || file == "internal/dev/fixedseed") {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(file, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(root, file)
		if draw := unseeded.Find(source); draw != nil {
			found = append(found, file+": "+string(draw)+" needs a fixed seed")
		}
		if usesRapid.Match(source) {
			drawing = append(drawing, path.Dir(file))
		}
		if strings.Contains(string(source), `"raftsim/internal/dev/fixedseed"`) {
			covered = append(covered, path.Dir(file))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(drawing)
	for _, folder := range slices.Compact(drawing) {
		if !slices.Contains(covered, folder) {
			found = append(found, folder+": the tests use rapid, so one must import raftsim/internal/dev/fixedseed")
		}
	}
	return found
}

func TestNoTestDrawsByChance(t *testing.T) {
	for _, problem := range byChance(t, os.DirFS("../../..")) {
		t.Error(problem)
	}

	got := byChance(t, fstest.MapFS{
		"a/a_test.go": {Data: []byte(`"pgregory.net/rapid"; rand.New(rand.NewPCG(1, 2))`)},
		"a/b_test.go": {Data: []byte(`_ "raftsim/internal/dev/fixedseed"`)},
		"b/a_test.go": {Data: []byte(`"pgregory.net/rapid"; rand.IntN(3)`)},
	})
	want := []string{"b/a_test.go: rand.IntN( needs a fixed seed", "b: the tests use rapid, so one must import raftsim/internal/dev/fixedseed"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("in a sample (-want +got):\n%s", diff)
	}
}
