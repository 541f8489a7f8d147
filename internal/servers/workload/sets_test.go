package workload

import (
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

func TestSetAcceptsAnyOrderAndErrorsOfAllKinds(t *testing.T) {
	for _, reads := range []string{workplan.Linearizable, workplan.Monotonic, workplan.Stale} {
		b, s := newBench(t, workplan.Settings{Model: workplan.SetModel, Reads: reads}), newStore()
		o := b.play(func(o messages.Op) messages.Message {
			switch o.Number % 11 {
			case 3:
				return messages.Message{Is: "failed"}
			case 5:
				s.serve(o)
				return messages.Message{Is: "unknown"}
			case 7:
				return messages.Message{Is: "unknown"}
			}
			slices.Reverse(s.logs[o.Key])
			return s.serve(o)
		})
		wantPass(t, b, o)
		if o.CutOff != "" || o.Judgement.Stages.OperationsJudged < 50 {
			t.Errorf("%s: %q, %+v", reads, o.CutOff, o.Judgement.Stages)
		}
	}
}

func TestSetFindsEachHarm(t *testing.T) {
	type mistake func(s *store, o messages.Op) messages.Message
	loses := func(*store, messages.Op) messages.Message { return ok(nil) }
	for _, c := range []struct {
		reads, want string
		mistake     mistake // at one early add
	}{
		{workplan.Linearizable, "LIN/not-linearizable: a write was lost without a restart", loses},
		{workplan.Stale, "DUR/write-lost: without a restart", loses},
		{workplan.Stale, "LIN/dropped-took-effect: read", func(s *store, o messages.Op) messages.Message {
			s.serve(o)
			return messages.Message{Is: "failed"}
		}},
		{workplan.Stale, "LIN/not-linearizable: read saw a value that no client wrote to its key", func(s *store, o messages.Op) messages.Message {
			s.logs[o.Key] = append(s.logs[o.Key], "other")
			return s.serve(o)
		}},
		{workplan.Stale, "LIN/not-linearizable: read saw an append twice", func(s *store, o messages.Op) messages.Message {
			s.serve(o)
			return s.serve(o)
		}},
	} {
		s, adds := newStore(), 0
		o := newBench(t, workplan.Settings{Model: workplan.SetModel, Reads: c.reads}).play(func(o messages.Op) messages.Message {
			if o.Name == "add" {
				adds++
			}
			if o.Name == "add" && adds == 5 {
				return c.mistake(s, o)
			}
			return s.serve(o)
		})
		if len(o.Violations) != 1 || o.Violations[0].Identity() != c.want {
			t.Errorf("want %q; got %v", c.want, o.Violations)
		}
	}
}

func TestAKnownLossOfASetHidesNoLaterOne(t *testing.T) {
	b, s, adds := newBench(t, workplan.Settings{Model: workplan.SetModel, Reads: workplan.Stale, Keys: 1}), newStore(), 0
	o := b.play(func(o messages.Op) messages.Message {
		if o.Name != "add" {
			return s.serve(o)
		}
		adds++
		if adds == 5 {
			b.ServerEnds(true)
		}
		if adds == 3 || adds == 9 {
			return ok(nil)
		}
		return s.serve(o)
	})
	for _, want := range []string{"after a power loss", "without a restart"} {
		if !slices.ContainsFunc(o.Violations, func(v checker.Violation) bool { return v.Mark == want }) {
			t.Errorf("no loss %s: %v", want, o.Violations)
		}
	}
}

func TestSetWithoutAFinalReadHasNoPass(t *testing.T) {
	for _, reads := range []string{workplan.Linearizable, workplan.Stale} {
		for _, areExcused := range []bool{false, true} {
			b, s := newBench(t, workplan.Settings{Model: workplan.SetModel, Reads: reads}), newStore()
			b.excused = func(sim.ProcID) bool { return areExcused }
			o := b.play(func(o messages.Op) messages.Message {
				if o.Final && o.Name == "read" && o.Key == "k0" {
					return messages.Message{Is: "failed"}
				}
				return s.serve(o)
			})
			if !strings.Contains(o.CutOff, "no final read of the set k0") || !areExcused && len(o.Violations) == 0 {
				t.Errorf("%s, excused %v: %q, %v", reads, areExcused, o.CutOff, o.Violations)
			}
		}
	}
}
