package command

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Folders can have blanks in their names.
func TestTestedDirectories(t *testing.T) {
	folder := enterModule(t, map[string]string{"a_test.go": "package mine\n", "b/b_test.go": "package b\n"})
	all, err := testedDirectories([]string{"./..."})
	if want := []Package{{"mine", folder, folder}, {"mine/b", filepath.Join(folder, "b"), folder}}; err != nil || !slices.Equal(all, want) {
		t.Errorf("%q, %v", all, err)
	}
}

// Flags may have one dash, and stand between packages. A value stays as it is.
func TestGoSpellingOfFlags(t *testing.T) {
	got := withTwoDashes(newTest(nil), strings.Fields("-v ./a -run -short --skip -v -seed=3 -short ./b -unknown"))
	if want := strings.Fields("--v ./a --run -short --skip -v --seed=3 --short ./b --unknown"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	t.Chdir(t.TempDir())
	simrun(t, 0, "test -h", "--runs", "simulated Linux")
	simrun(t, 0, "help test", "--runs")
	simrun(t, 2, "test --timeuot 3", "did you mean --timeout?")
	simrun(t, 2, "test -count=1", "unknown flag: --count")
	simrun(t, 2, "test -runs 0", "must be above 0")
	simrun(t, 2, "--cluster . test", "test takes no --cluster")
}
