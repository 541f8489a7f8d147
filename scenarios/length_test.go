package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// If a run without violations needs more steps than allowed, it is inconclusive. The report names
// the option to change, and a value that is large enough.
func TestRunThatNeedsMoreSteps(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat := builtin(t)
	r := NewRunner(cat)
	for _, name := range []string{"mixed", "register"} {
		for seed := range uint64(4) {
			c := mustCase(t, cat, name, seed)
			c.Options.Run.Window, c.Options.Run.MaxSteps = 20*time.Second, 8000
			res, err := r.Run(c, RunOptions{})
			if err != nil {
				t.Fatal(err)
			}
			if res.Verdict == Pass && !res.Unfinished {
				continue // it needs fewer
			}
			_, value, found := strings.Cut(res.Undecided, "run.max_steps=")
			if res.Verdict != Inconclusive || !res.Unfinished || !found {
				t.Errorf("%s seed %d: %v %s %q", name, seed, res.Verdict, res.Signature, res.Undecided)
				continue
			}
			if _, err := fmt.Sscanf(value, "%d", &c.Options.Run.MaxSteps); err != nil {
				t.Fatal(err)
			}
			if res, err = r.Run(c, RunOptions{}); err != nil || res.Unfinished {
				t.Errorf("%s seed %d with run.max_steps=%d: %q, %v", name, seed, c.Options.Run.MaxSteps, res.Undecided, err)
			}
		}
	}
}

// Steps that neither clients nor heartbeats explain are a finding.
func TestRunThatIsOnlyBusy(t *testing.T) {
	for _, tc := range []struct {
		operations uint64
		attempt    time.Duration
		want       bool
	}{{10, time.Second, true}, {2000, time.Second, false}, {10, time.Microsecond, false}} {
		o := &contract.Outcome{
			Steps: 2_000_000, End: sim.Time(10 * time.Second), Counts: counters.Counts{Operations: workload.Operations{Invoked: tc.operations}},
			Unfinished: &sim.BoundError{Bound: sim.BoundSteps, Limit: 2_000_000, At: sim.Time(10 * time.Second)},
		}
		judgeLength(o, 50*time.Millisecond, tc.attempt)
		res, err := newResult(o, time.Minute)
		if err != nil || (res.Signature == "BOUND/steps-per-run") != tc.want || res.Unfinished == tc.want {
			t.Errorf("%d operations: %v %q %q, %v", tc.operations, res.Verdict, res.Signature, res.Undecided, err)
		}
	}
}

// If a run exceeds a limit of memory, the report names the option that makes it shorter.
func TestRunThatHasTooMuch(t *testing.T) {
	o := &contract.Outcome{End: sim.Time(time.Hour), Unfinished: &sim.BoundError{Bound: "subjects of one kind", Limit: 7}}
	res, err := newResult(o, 10*time.Hour)
	want := "the run ended at 1h0m0s of 10h0m0s of virtual time: it has more than 7 subjects of one kind. Use a shorter run.window"
	if err != nil || res.Verdict != Inconclusive || res.Undecided != want {
		t.Errorf("%v %q, %v", res.Verdict, res.Undecided, err)
	}
}
