//go:build linux && amd64

package enginecmd

import (
	"testing"

	"raftsim/cmd/simrun/cli"
)

const leftoverCrashes = `package mine

import (
	"os"
	"sync"
	"testing"
	"time"
)

func late(crash func()) { time.Sleep(10 * time.Second); crash() }
func giveUp()           { panic("no reply") }

func TestMain(m *testing.M) {
	if os.Getenv("MAIN") != "" {
		go late(giveUp)
	}
	m.Run()
}

func TestGenerations(t *testing.T) {
	go func() { time.AfterFunc(time.Second, func() { go late(giveUp) }) }()
}

func TestUnlocks(t *testing.T) { go late(new(sync.Mutex).Unlock) }

func TestRows(t *testing.T) {
	t.Run("leaves", func(*testing.T) { go late(giveUp) })
	t.Run("sleeps", func(*testing.T) { time.Sleep(time.Minute) })
}

func TestServes(t *testing.T) {
	go late(giveUp)
	t.Run("uses", func(*testing.T) { time.Sleep(time.Minute) })
}

func TestInnocent(t *testing.T) { t.Parallel(); time.Sleep(time.Minute) }
func TestParallel(t *testing.T) { t.Parallel(); go late(giveUp); time.Sleep(time.Minute) }
`

func TestCrashNamesTheTestOfItsGoroutine(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": leftoverCrashes})
	compileOnce(t)
	for flags, blamed := range map[string]string{
		"Unlocks|Innocent": "TestUnlocks", "Rows": "TestRows/leaves", "Serves": "TestServes/uses", "Innocent|Parallel": "TestParallel",
		"Innocent --env MAIN=1": "TestInnocent",
	} {
		simrun(t, cli.ExitViolation, "test --shrink 0 -run "+flags, "\n"+blamed+" of mine, in 1 of 1 seed")
	}
	// Without the innocent test, the program ends before the panic. So the small case must keep that test.
	out := simrun(t, cli.ExitViolation, "test --shrink 1h -run Generations|Innocent", "\nTestGenerations of mine", "during TestInnocent")
	simrun(t, cli.ExitViolation, commandIn(t, out, "replay"), "TestGenerations: panic: no reply", "this is the same run")
	simrun(t, cli.ExitPass, commandIn(t, out, "explain"), "TestGenerations")
}
