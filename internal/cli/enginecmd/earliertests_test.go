//go:build linux && amd64

package enginecmd

import (
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

const causeAndVictim = `package mine

import (
	"testing"
	"time"
)

var dirty bool

func TestCause(t *testing.T) { dirty = true }

func TestVictim(t *testing.T) {
	time.Sleep(time.Second)
	if dirty {
		SYMPTOM
	}
}
`

// The failing test stays as it is, and passes. Only the test before it changes.
func TestSkippedCauseIsNoFix(t *testing.T) {
	buildsServers(t)
	for symptom, code := range map[string]int{"for {}": cli.ExitInternal, `t.Error("dirty")`: cli.ExitViolation} {
		t.Run(symptom, func(t *testing.T) {
			if code == cli.ExitInternal {
				testlevel.Repeats(t, "TestEndlessLoopEndsTheCommand")
			}
			enterModule(t, map[string]string{"a_test.go": causeAndVictim})
			edit("a_test.go", "SYMPTOM", symptom)
			const night = "test --hang 2s --shrink 0 --max-delay 0 --store store --night "
			replay := commandIn(t, simrun(t, code, night+"first"), "replay")

			edit("a_test.go", "{ dirty = true }", "{ t.Skip() }")
			simrun(t, cli.ExitInconclusive, replay, "may need TestCause,")
			simrun(t, cli.ExitPass, night+"skipped -count 10")
			simrun(t, cli.ExitPass, "report store -v", "1 gone", "the tests that a stored case runs", "TestCause,")

			edit("a_test.go", "{ t.Skip() }", "{}")
			simrun(t, cli.ExitPass, replay, "passes")
			simrun(t, cli.ExitPass, night+"mended -count 10")
			simrun(t, cli.ExitPass, "report store", "1 fixed")
		})
	}
}
