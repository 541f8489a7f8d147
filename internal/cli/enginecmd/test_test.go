package enginecmd

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"

	"raftsim/internal/gotest"
)

// Folders can have blanks in their names.
func TestTestedDirectories(t *testing.T) {
	folder := enterModule(t, map[string]string{"a_test.go": "package mine\n", "b/b_test.go": "package b\n"})
	all, _, err := listPackages("", gotest.Flags{}, []string{"./..."})
	if want := []Package{{Name: "mine", Path: folder, Root: folder}, {Name: "mine/b", Path: filepath.Join(folder, "b"), Root: folder}}; err != nil || !slices.Equal(all, want) {
		t.Errorf("%q, %v", all, err)
	}
}

// Flags may have one dash, and stand between packages. A value stays as it is.
func TestGoSpellingOfFlags(t *testing.T) {
	c := &testCommand{cmd: new(cobra.Command)}
	c.flags.Add(c.cmd.Flags())
	must(0, c.parse(strings.Fields("-failfast ./a -run -short --skip -args -timeout=3s ./b -args -short")))
	want := gotest.Flags{FailFast: true, Run: "-short", Skip: "-args", Timeout: 3 * time.Second, HasTimeout: true, MaxDelay: c.flags.MaxDelay, Parallel: 8, CPU: 4, Shuffle: "off", Args: []string{"-short"}}
	if diff := cmp.Diff(want, c.flags); diff != "" || !slices.Equal(c.cmd.Flags().Args(), []string{"./a", "./b"}) {
		t.Errorf("packages %q\n%s", c.cmd.Flags().Args(), diff)
	}
	t.Chdir(t.TempDir())
	simrun(t, 0, "test -h", "--runs", "--env", "simulated Linux")
	simrun(t, 0, "help test", "--runs")
	simrun(t, 2, "test --timeuot 3", "did you mean --timeout?")
	simrun(t, 2, "test . -update", "unknown flag: --update", "after -args")
	if out := simrun(t, 2, "test -q", "unknown flag"); strings.Contains(out, "-args") {
		t.Error(out)
	}
	for _, flag := range strings.Fields("-cover -bench -fuzz -ldflags -gcflags -cpuprofile -memprofile -trace") {
		simrun(t, 2, "test "+flag+"=.", "does not support "+flag)
	}
	simrun(t, 2, "test -args -test.bench=.", "does not support -test.bench")
	simrun(t, 2, "test -args --test.fuzz Vote", "does not support -test.fuzz")
	simrun(t, 2, "test --seed random --shard 1/2", "each shard would choose other seeds")
	simrun(t, 2, "test --seed x", "a commit hash")
	simrun(t, 2, "test --seeds 1-3 -count 2", "different numbers of seeds")
	simrun(t, 2, "test --may-skip ./db", "import path")
	simrun(t, 2, "test -runs 0", "must be above 0")
	simrun(t, 2, "--cluster . test", "test takes no --cluster")
}
