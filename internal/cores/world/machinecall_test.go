package world

import (
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/raft/statemachine"
	"raftsim/scenarios/workload"
)

// brittle is the map of this project with one method that panics at its third call.
type brittle struct {
	*statemachine.KV
	part  string
	calls *int
}

func (m brittle) fails(part string) {
	if m.part == part {
		if *m.calls++; *m.calls == 3 {
			panic("it broke")
		}
	}
}

func (m brittle) Apply(index uint64, command, dst []byte) []byte {
	m.fails("Apply")
	return m.KV.Apply(index, command, dst)
}

func (m brittle) Query(query, dst []byte) []byte {
	m.fails("Query")
	return m.KV.Query(query, dst)
}

func (m brittle) Restore(b []byte) error {
	m.fails("Restore")
	return m.KV.Restore(b)
}

type brittleApplication struct {
	workload.KV
	part  string
	calls *int
}

func (a brittleApplication) NewMachine() statemachine.StateMachine {
	return brittle{a.KV.NewMachine().(*statemachine.KV), a.part, a.calls}
}

// A panic of a state machine names the input, and the place in the machine alone.
func TestPanicOfAMachineNamesItsInput(t *testing.T) {
	for _, tc := range []struct {
		part  string
		calls int
		want  string
	}{
		{"Apply", 0, "it broke; while applying entry "},
		{"Query", 0, "it broke; while answering the query: get k"},
		{"Restore", 2, "it broke; while restoring a snapshot of "},
	} {
		t.Run(tc.part, func(t *testing.T) {
			p := newPlay(t, nil, "blackout #0 = at 1s for 100ms side n2")
			p.config.Noisy = tc.part == "Query" // so that clients choose reads
			p.config.Plan.Reads = workload.Reads{Log: 1, Leader: 3}
			p.config.Server.SnapshotEntries = 10
			p.config.Application = brittleApplication{part: tc.part, calls: &tc.calls}
			o, err := p.Run(playVocabulary(t), p.config)
			if err != nil {
				t.Fatal(err)
			}
			for _, v := range o.Violations {
				if v.Property != checker.Crash {
					continue
				}
				if !strings.HasPrefix(v.Detail, tc.want) || strings.Contains(v.Detail, "called by world.(*recorder)") || strings.Contains(v.Detail, "called by world.readRecorder") ||
					!strings.Contains(v.Detail, "world.brittle."+tc.part+" (machinecall_test.go:") {
					t.Errorf("got %s", v.Detail)
				}
				t.Log(v.Detail)
				return
			}
			t.Errorf("no crash: %v", o.Violations)
		})
	}
}

// forgetful is the map without what its snapshot held.
type forgetful struct{ *statemachine.KV }

func (m forgetful) Restore([]byte) error { return nil }

type forgetfulApplication struct{ workload.KV }

func (a forgetfulApplication) NewMachine() statemachine.StateMachine {
	return forgetful{a.KV.NewMachine().(*statemachine.KV)}
}

// Where the state machine is the user's own, different states name the methods to look at.
func TestDifferentStatesNameWhatToLookAt(t *testing.T) {
	p := newPlay(t, nil, "blackout #0 = at 1s for 100ms side n2")
	p.config.Server.SnapshotEntries = 10
	p.config.Application = workload.Guard(forgetfulApplication{})
	const want = "; the likely cause is AppendSnapshot or Restore of the state machine"
	for _, v := range p.run().outcome.Violations {
		if v.Signature() == "SMS/snapshot-differs" && strings.HasSuffix(v.Detail, want) {
			return
		}
	}
	t.Errorf("%v", p.outcome.Violations)
}
