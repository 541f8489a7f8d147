package campaign

import (
	"errors"
	"runtime"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// A model that calls t.Fatal ends its goroutine. The campaign reports this at once.
func TestModelThatCallsFatal(t *testing.T) {
	cat := catalogue(t, scenarios.Scenario{Name: "fatal", Make: scenarios.MakeMixed, Application: &workload.Custom{
		AppName: "fatal",
		Machine: func() statemachine.StateMachine { return new(forgetful) },
		Choices: []workload.Choice{{
			Text: "touch", Weight: 1, Write: true,
			Command: func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, 't'), "t" },
			Output:  func(b []byte) (any, error) { return len(b), nil },
		}},
		Model: checker.PorcupineModel("fatal", porcupine.Model{
			Init: func() any { return 0 },
			Step: func(_, _, _ any) (bool, any) { runtime.Goexit(); return true, 0 },
		}),
	}})
	_, err := Do(t.Context(), Config{Catalogue: cat, Scenarios: []string{"fatal"}, Seeds: Range{1, 5}, Workers: 1, Hang: time.Minute})
	if !errors.Is(err, errEnded) {
		t.Errorf("a campaign: %v", err)
	}
	c, err := cat.Case("fatal", 1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Guarded(cat, c, scenarios.RunOptions{}, time.Minute); !errors.Is(err, errEnded) {
		t.Errorf("one run: %v", err)
	}
}
