package conformance

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/run/contract"
	"raftsim/raft/client"
	"raftsim/scenarios"
	"raftsim/sim"
)

// listener is every listener that a run can have.
type listener struct {
	steps, lines, answers uint64
	faults                []string // by name
	asked                 []sim.Key
}

func (l *listener) Step(uint64, sim.Event, []byte, uint64) { l.steps++ }
func (l *listener) Tell([]byte)                            { l.lines++ }
func (l *listener) Asked(k sim.Key, _ sim.Time, _ uint64)  { l.asked = append(l.asked, k) }
func (l *listener) Ended(client.Counters)                  {}
func (l *listener) Stopped() bool                          { return true }

func (l *listener) Disturbed(_ sim.Time, line []byte) {
	l.faults = append(l.faults, strings.Fields(string(line))[0])
}

func (l *listener) Operation(o contract.Metered) {
	if !o.Unknown {
		l.answers++
	}
}

// listeners checks that each listener is called, and that none of them changes the run.
func (r *trial) listeners(t *testing.T) {
	l := new(listener)
	res := r.run(t, r.c, scenarios.RunOptions{Tracer: l, Narrator: l, Subjects: l, Record: true, RecordCalm: true})
	if res.Digest != r.plain.Digest {
		t.Error("listeners change the digest")
	}
	if l.steps != res.Steps || l.lines == 0 || !slices.Contains(l.faults, r.Decides) {
		t.Errorf("the tracer has %d of %d steps and the faults %v; the narrator has %d lines", l.steps, res.Steps, l.faults, l.lines)
	}
	if len(res.Recorded) < len(r.c.Overrides) {
		t.Errorf("%d of %d disturbances are recorded", len(res.Recorded), len(r.c.Overrides))
	}
	for _, d := range r.c.Overrides {
		if !slices.Contains(l.asked, d.Key) {
			t.Errorf("the listener for subjects was not told %s", r.vocabulary.Line(d))
		}
	}
	if r.run(t, r.c, scenarios.RunOptions{NoDigest: true}).Digest == r.plain.Digest {
		t.Error("the run computes its digest in spite of NoDigest")
	}
}

func (r *trial) meter(t *testing.T) {
	l := new(listener)
	res, err := r.runner.Run(r.c, scenarios.RunOptions{Meter: l})
	must(t, err)
	if !r.system.Meters {
		if l.answers > 0 {
			t.Error("the system calls the meter, but its description says that it does not")
		}
		return
	}
	if want := res.Counts.Operations.Completed; l.answers != want || want == 0 {
		t.Errorf("the meter has %d of %d answers", l.answers, want)
	}
}

// ends checks the two ways to end a run early. They must not end the next run.
func (r *trial) ends(t *testing.T) {
	if res := r.run(t, r.c, scenarios.RunOptions{Until: r.Rule}); res.Signature != r.Rule || res.Steps != r.broken.Step {
		t.Errorf("with Until, the run has %d steps and breaks %q; want %d and %s", res.Steps, res.Signature, r.broken.Step, r.Rule)
	}
	if res := r.run(t, r.c, scenarios.RunOptions{}); res.Steps <= r.broken.Step {
		t.Errorf("the run after one with Until ends at step %d", res.Steps)
	}
	long := *r.c // a run asks only from time to time
	long.Options.Run.Window = time.Hour
	if _, err := r.runner.Run(&long, scenarios.RunOptions{Stop: new(listener)}); !errors.As(err, new(*sim.StoppedError)) {
		t.Errorf("with Stop, the run ends with the error %v", err)
	}
}
