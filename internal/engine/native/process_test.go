//go:build linux && (amd64 || arm64)

package native

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/files"
)

func TestPrograms(t *testing.T) {
	for mode, want := range map[string]string{
		"busy":        "",
		"files":       "",
		"descriptors": "",
		"machine":     "n1 0 100 1 16384 /usr/bin/guest [A=b]\n[127.0.0.1/8 10.0.0.1/16 ::1/128] 1500\n",
	} {
		t.Run(mode, func(t *testing.T) {
			if got := newWorld(t, 1).n1.start(mode).finish(Exit{}); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

// The checksum is that of amd64. On arm64, the overlay computes the same hashes.
func TestMapsHaveOneOrderOnAllArchitectures(t *testing.T) {
	if got, want := newWorld(t, 1).n1.start("maps").finish(Exit{}), "eaf02623\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEachLifeHasItsOwnID(t *testing.T) {
	for restarts, want := range []string{"100 <nil>\n", "137 no such process\n"} {
		m := newWorld(t, 1).n1
		m.config.Restarts = uint64(restarts)
		if got := m.start("identity").finish(Exit{}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	seen := make(map[int64]bool)
	for restarts := range uint64(900) {
		id := (&Process{config: Config{Restarts: restarts}}).pid()
		if id < 100 || id > 999 || seen[id] {
			t.Fatalf("the id after %d restarts is %d", restarts, id)
		}
		seen[id] = true
	}
}

// trace returns the output and the digest of a run.
func trace(t *testing.T, seed uint64, change func(*Config)) string {
	w := newWorld(t, seed)
	change(&w.n1.config)
	return fmt.Sprint(w.n1.start("churn").finish(Exit{}), w.run.Kernel.Digest().Sum())
}

func TestSameSeedSameRun(t *testing.T) {
	withPauses := func(c *Config) { c.AtPlace = stallFirst(3) }
	want := trace(t, 1, withPauses)
	var done atomic.Bool
	var busy sync.WaitGroup
	for range 2 {
		busy.Go(func() {
			for !done.Load() {
			}
		})
	}
	t.Run("workers", func(t *testing.T) {
		for range 2 {
			t.Run("", func(t *testing.T) {
				t.Parallel()
				for range testlevel.Size(8, 250) {
					if got := trace(t, 1, withPauses); got != want {
						t.Fatalf("got %q, want %q", got, want)
					}
				}
			})
		}
	})
	done.Store(true)
	busy.Wait()
	if trace(t, 2, withPauses) == want {
		t.Error("another seed gives the same run")
	}
}

func TestARunInFIPSModeRepeats(t *testing.T) {
	withFIPS := func(c *Config) { c.Env = []string{"GODEBUG=fips140=on"} }
	first := trace(t, 1, withFIPS)
	if trace(t, 1, withFIPS) != first || trace(t, 1, func(*Config) {}) == first {
		t.Error("the run does not repeat, or the mode changes no random number")
	}
}

// stallFirst lets goroutines stand still at the first places of the test program.
func stallFirst(count int) func(*Place) (time.Duration, int64) {
	return func(p *Place) (time.Duration, int64) {
		if p.Package != "main" || count == 0 {
			return 0, never
		}
		count--
		return 3 * time.Millisecond, 0
	}
}

// The program has two locks, and a race shows if a goroutine stands still before the second one.
func TestAStallOpensARace(t *testing.T) {
	var names []string
	shows := func(stalled int) bool {
		m := newWorld(t, 1).n1
		names = nil
		m.config.AtPlace = func(p *Place) (stall time.Duration, again int64) {
			if !strings.HasPrefix(p.Name, "main.race.func1 (main.go:") {
				return 0, never
			}
			if names = append(names, p.Name); len(names) == stalled {
				stall = 5 * time.Millisecond
			}
			return stall, never
		}
		return m.start("race").finish(Exit{}) == "true\n"
	}
	if shows(0) || shows(1) || !shows(2) || len(names) != 2 || names[0] == names[1] {
		t.Errorf("the race must show only with a stall at the second of two places; the places are %q", names)
	}
}

func TestPlacesOfTheDisk(t *testing.T) {
	m, found := newWorld(t, 1).n1, false
	m.config.AtPlace = func(p *Place) (time.Duration, int64) {
		found = found || p.Disk && p.Package == "main"
		return 0, never
	}
	if m.start("churn").finish(Exit{}); !found {
		t.Error("no call of the disk was a place of the program")
	}
}

func TestTLSBetweenMachines(t *testing.T) {
	w := newWorld(t, 1)
	w.n1.start("server")
	w.pass(time.Second / 2)
	if got, want := w.n2.start("client").finish(Exit{}), "8388608 bytes from 10.0.0.2\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	w.n1.finish(Exit{})
}

func TestStepOfTheWallClock(t *testing.T) {
	m := newWorld(t, 1).n1.start("clocks")
	m.w.pass(time.Second)
	m.step = -time.Hour
	if got, want := m.finish(Exit{}), "10s 2026-12-31 23:00:10\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSignals(t *testing.T) {
	for mode, want := range map[string]Exit{"signal": {Code: 3}, "sleep": {Signal: SIGTERM}} {
		m := newWorld(t, 1).n1.start(mode)
		m.w.pass(time.Second)
		m.process.Signal(SIGTERM)
		m.poke()
		m.finish(want)
	}
}

func TestPanic(t *testing.T) {
	if got := newWorld(t, 1).n1.start("panic").finish(Exit{Code: 2}); !strings.Contains(got, "nil pointer dereference") {
		t.Errorf("got %q", got)
	}
}

func TestStacksDoNotChangeTheRun(t *testing.T) {
	var runs [2]string
	for i := range runs {
		m := newWorld(t, 1).n1.start("stuck")
		m.w.pass(time.Second / 2)
		if i == 1 {
			if stacks := m.process.Stacks(); !strings.HasPrefix(stacks, "goroutine 1 [sleep]") || !strings.Contains(stacks, "main.stuck()") {
				t.Errorf("got %q", stacks)
			}
		}
		runs[i] = fmt.Sprint(m.finish(Exit{}), m.config.Digest.Sum())
	}
	if runs[0] != runs[1] {
		t.Errorf("got %q", runs)
	}
}

func TestKillKeepsStoresInMappings(t *testing.T) {
	m := newWorld(t, 1).n1.start("store")
	m.w.pass(time.Second)
	m.process.Kill()
	m.config.Files.ProcessEnded()
	f, _ := m.config.Files.Open(nil, "/data/mapped", linux.O_RDONLY, 0)
	b := make([]byte, 4)
	if f.Read(b); string(b) != "kept" {
		t.Errorf("got %q", b)
	}
}

// A fault ends the process at each of its calls to the disk in turn, in both ways that Config.Alive allows.
func TestFaultInACall(t *testing.T) {
	for at, struck := 0, true; struck; at++ {
		m, seen := newWorld(t, 1).n1, 0
		m.moment = func(op files.Op) bool {
			if seen++; seen > at && (at%2 == 0 || op == files.OpSynced) { // OpSynced comes between calls
				m.process.Kill()
			}
			return seen <= at
		}
		m.config.Alive = func() bool { return seen <= at }
		m.start("files")
		m.w.pass(time.Minute)
		if struck = seen > at; struck {
			m.finish(Exit{Signal: SIGKILL})
		}
		if len(m.w.worker.guests) > 0 || m.output.Len() > 0 || !struck && at < 10 {
			t.Fatalf("call %d: %d guests are left; output %q", at, len(m.w.worker.guests), &m.output)
		}
	}
}

func BenchmarkRoundTrip(b *testing.B) {
	w := newWorld(b, 1)
	w.n1.start("echo")
	w.pass(time.Second)
	w.n2.start("ping", fmt.Sprint(b.N))
	b.ReportAllocs()
	b.ResetTimer()
	w.pass(time.Duration(b.N) * 3 * time.Millisecond)
	w.n2.finish(Exit{})
}

func BenchmarkStart(b *testing.B) {
	m := newWorld(b, 1).n1
	for b.Loop() {
		m.start("sleep")
		m.w.pass(time.Second)
		m.process.Kill()
	}
}
