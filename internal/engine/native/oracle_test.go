//go:build linux && (amd64 || arm64)

package native

import (
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/build"
)

// The test program prints the same in the simulator as on the real kernel, where it runs in an empty folder.
func TestSameAsTheRealKernel(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	program := filepath.Join(t.TempDir(), "guest")
	if out, err := exec.Command("go", "build", "-buildvcs=false", "-o", program, "./testdata/guest").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Run("past", func(t *testing.T) { compareFaults(t, program) })
	modes := []string{"remap", "gaps", "proc", "notify", "listings", "batches", "refusals", "local", "pktinfo", "advice", "times", "options", "marks", "chmod"}
	if l, err := net.Listen("tcp", "[::1]:0"); err == nil {
		l.Close()
		modes = append(modes, "pktinfo6", "marks6")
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

func TestACallOfGoFailsWithoutItsEffect(t *testing.T) {
	m := newWorld(t, 1).n1.start("lacks")
	m.finish(Exit{})
	if got, want := m.process.Refused(), []string{"madvise", "rt_sigprocmask", "rt_sigaction", "sendto", "fchmod"}; !slices.Equal(got, want) {
		t.Errorf("refused: %q", got)
	}
}

func TestCloseWaitsForThePeerAsLongAsLingerSays(t *testing.T) {
	w := newWorld(t, 1)
	w.n1.start("late-reader")
	w.pass(time.Second)
	if got, want := w.n2.start("linger").finish(Exit{}), "<nil> 0s\n<nil> 1s\n<nil> 3s\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func compareFaults(t *testing.T, program string) {
	const bus = "mapped, in the page at offset 8192 of 5 bytes\n{0 7 <nil>}"
	for part, want := range map[string]struct{ real, simulated string }{
		"load":    {real: "SIGBUS", simulated: bus},
		"store":   {real: "SIGBUS", simulated: bus},
		"write":   {real: "bad address", simulated: "write with a buffer"},
		"read":    {real: "bad address", simulated: "read with a buffer"},
		"protect": {real: "goes on", simulated: "mprotect with PROT_WRITE"},
		"private": {real: "goes on", simulated: "needs more than"},
	} {
		command := exec.Command(program, "past", part)
		command.Dir = t.TempDir()
		if out, _ := command.CombinedOutput(); !strings.Contains(string(out), want.real) {
			t.Errorf("%s on the real kernel: %s", part, out)
		}
		if got := outputAndExit(newWorld(t, 1).n1.start("past", part)); !strings.Contains(got, want.simulated) {
			t.Errorf("%s: %s", part, got)
		}
	}
}

func outputAndExit(m *machine) string {
	m.w.pass(time.Second)
	return fmt.Sprint(m.output.String(), m.process.Exit())
}

func TestProgramThatProtectsAndRecovers(t *testing.T) {
	w := newWorld(t, 1)
	var err error
	w.binary, err = buildAndOpen(t.Context(), build.Source{Dir: "testdata/protect"})
	check(t, err)
	if got := outputAndExit(w.n1.start()); !strings.HasPrefix(got, "kept\n") || !strings.Contains(got, "SetPanicOnFault") {
		t.Error(got)
	}
}
