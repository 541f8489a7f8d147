package native

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/build"
)

// A C program prints the same on the real kernel, as a binary in the simulator, and there as a part of a Go program.
func TestCallsOfCAreThoseOfLinux(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	program := filepath.Join(t.TempDir(), "calls")
	compile := exec.Command("gcc", "-w", "-DALONE", "-static", "-pthread", "-o", program, "testdata/calls/calls.c", "testdata/calls/aio.c", "testdata/calls/fork.c")
	if out, err := compile.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	const common = "transfers timeouts hangups interruptions masks timers frames machine locks addresses ends aioTransfers aioRefusals aioWaits transferFlags"
	t.Run("binary", func(t *testing.T) {
		compareCalls(t, program, build.Source{Binary: program}, common+" process last strings")
	})
	t.Run("cgo", func(t *testing.T) { compareCalls(t, program, build.Source{Dir: "testdata/calls", Cgo: true}, common) })
	t.Run("faults of AIO", func(t *testing.T) { checkFaultsOfAIO(t, mustBuild(t, build.Source{Binary: program})) })
	t.Run("idle fork", func(t *testing.T) { checkIdleFork(t, program) })
}

func compareCalls(t *testing.T, program string, source build.Source, parts string) {
	binary, err := buildAndOpen(t.Context(), source)
	check(t, err)
	start := func(t *testing.T, seed uint64, part string) *machine {
		w := newWorld(t, seed)
		w.binary = binary
		if part == "bare" {
			w.n1.config.Patience = time.Second / 2
		}
		return w.n1.start(part)
	}
	for part := range strings.FieldsSeq(parts) {
		t.Run(part, func(t *testing.T) {
			want, exit := onRealKernel(t, program, part)
			var digests []string
			for _, seed := range []uint64{1, 1, 2, 3} {
				m := start(t, seed, part)
				if diff := cmp.Diff(want, m.finish(exit)); diff != "" {
					t.Fatalf("seed %d (-real +simulated):\n%s", seed, diff)
				}
				digests = append(digests, fmt.Sprint(*m.config.Digest))
			}
			if digests[0] != digests[1] {
				t.Error("one seed gives two runs")
			}
		})
	}
	if source.Cgo {
		if got := start(t, 1, "go").finish(Exit{}); got != "true true kept\n" {
			t.Errorf("the mappings of Go code: %q", got)
		}
	}
	t.Run("a missing part has a name", func(t *testing.T) {
		for part, want := range map[string]string{
			"urgent": "sendto with MSG_OOB", "profile": "setitimer with CPU time", "inherit": "futex with priority inheritance",
			"change": "FUTEX_WAKE_OP", "bare": "cannot preempt C", "grow": "needs more than",
			"hinted": "needs more than", "copies": "needs more than", "stacks": "needs more than",
			"source": "write with a buffer", "target": "read with a buffer", "aioPoll": "io_submit for more than",
		} {
			m := start(t, 1, part)
			m.w.pass(time.Second)
			if got := fmt.Sprint(m.process.Exit().Err); !strings.Contains(got, want) {
				t.Errorf("%s: %s", part, got)
			}
		}
		m := start(t, 1, "transferFlags")
		m.finish(Exit{})
		if got := fmt.Sprint(m.process.Refused()); !strings.Contains(got, "pwritev2 (flags 0x") {
			t.Errorf("refused: %s", got)
		}
		if got := binary.Refused(); !slices.Contains(got, "io_uring_setup") {
			t.Errorf("refused: %v", got)
		}
	})
	t.Run("a handler that ends the program hides no fault", func(t *testing.T) {
		for part, want := range map[string]bool{"aborts": true, "exits": true, "recovers": false} {
			m := start(t, 1, part)
			m.w.pass(time.Second)
			if out := m.finish(m.process.Exit()); strings.Contains(out, "SIGSEGV") != want {
				t.Errorf("%s: %.300s", part, out)
			}
		}
	})
	for _, part := range []string{"sleeps", "waits"} {
		t.Run(part+" for the wall clock", func(t *testing.T) { checkClockSteps(t, start(t, 1, part)) })
	}
	t.Run("an operator's signal reaches the handler", func(t *testing.T) {
		m := start(t, 1, "stopped")
		m.w.pass(time.Second)
		m.process.Signal(SIGTERM)
		m.poke()
		m.finish(Exit{})
	})
}

func checkClockSteps(t *testing.T, m *machine) {
	m.w.pass(time.Second)
	for _, m.step = range []time.Duration{-time.Hour, time.Hour} {
		m.poke()
		m.w.pass(time.Minute)
		if waits := m.process.alive(); waits != (m.step < 0) {
			t.Errorf("after a step of %v, it waits: %v", m.step, waits)
		}
	}
}

func onRealKernel(t *testing.T, program, part string) (string, Exit) {
	command := exec.Command("env", "--default-signal", program, part) // under nohup, the program would inherit that it ignores SIGHUP
	command.Dir = t.TempDir()
	out, err := command.CombinedOutput()
	if len(out) == 0 {
		t.Fatalf("the program prints nothing: %v", err)
	}
	if status := command.ProcessState.Sys().(syscall.WaitStatus); status.Signaled() {
		return string(out), Exit{Signal: Signal(status.Signal())}
	}
	check(t, err)
	return string(out), Exit{}
}
