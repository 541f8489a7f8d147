//go:build linux && (amd64 || arm64)

package native

import (
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/sweep"
)

// The test program prints the same in the simulator as on the real kernel, where it runs in an empty folder.
func TestSameAsTheRealKernel(t *testing.T) {
	sweep.Costly(t, "builds programs")
	program := filepath.Join(t.TempDir(), "guest")
	if out, err := exec.Command("go", "build", "-buildvcs=false", "-o", program, "./testdata/guest").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	modes := []string{"remap", "proc", "notify", "listings", "batches", "refusals", "local", "pktinfo"}
	if l, err := net.Listen("tcp", "[::1]:0"); err == nil {
		l.Close()
		modes = append(modes, "pktinfo6")
	}
	if arch == &amd64 { // arm64 does not have these calls
		modes = append(modes, "older", "poll")
	}
	for _, mode := range modes {
		t.Run(mode, func(t *testing.T) {
			command := exec.Command(program, mode)
			command.Dir = t.TempDir()
			out, err := command.CombinedOutput()
			if err != nil {
				t.Fatalf("on the real kernel: %v\n%s", err, out)
			}
			want := append(strings.Split(string(out), "\n"), "the end")
			got := append(strings.Split(newWorld(t, 1).n1.start(mode).finish(Exit{}), "\n"), "the end")
			for i := range min(len(got), len(want)) {
				if got[i] != want[i] {
					t.Errorf("line %d:\nsimulated: %s\n     real: %s", i+1, got[i], want[i])
				}
			}
			if t.Log(len(want), "lines"); slices.Contains(want[:5], "") {
				t.Errorf("the program prints only %q", out)
			}
		})
	}
}
