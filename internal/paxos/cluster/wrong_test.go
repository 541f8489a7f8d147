package cluster_test

import (
	"slices"
	"testing"

	"raftsim/checker"
	"raftsim/internal/paxos"
	"raftsim/internal/paxos/cluster"
	"raftsim/internal/paxos/epaxos"
	"raftsim/internal/run/contract"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/sim"
)

// wrong is a core of EPaxos with a mistake. The patches L01 to L29 in testdata/mutants break the other rules.
type wrong struct {
	epaxos.Core
	world   *cluster.World
	advance func(*wrong) (goOn bool)
	begins  func(*paxos.Instance) bool
}

func (w *wrong) Advance() {
	if w.advance == nil || w.advance(w) {
		w.Core.Advance()
	}
}

func (w *wrong) Begin(in *paxos.Instance) {
	if w.begins == nil || w.begins(in) {
		w.Core.Begin(in)
	}
}

// with is EPaxos whose last servers have a mistake.
type with struct {
	scenarios.Protocol
	from    int
	mistake wrong
}

func (p *with) Describe() scenarios.Description { return p.Protocol.(scenarios.Describer).Describe() }

func (p *with) NewWorld() scenarios.World {
	w := cluster.NewWorld(cluster.EPaxos)
	for server := p.from; server <= 3; server++ {
		w.Replace(server, &wrong{world: w, advance: p.mistake.advance, begins: p.mistake.begins})
	}
	return tasks{w}
}

type tasks struct{ *cluster.World }

func (w tasks) Run(v *sim.Vocabulary, t scenarios.Task) (*contract.Outcome, error) {
	return w.World.Run(v, t.Cores())
}

func TestJudgesBite(t *testing.T) {
	each := func(do func(w *wrong, in *paxos.Instance)) wrong {
		return wrong{advance: func(w *wrong) bool {
			for in := range w.Unexecuted() {
				do(w, in)
			}
			return true
		}}
	}
	otherValues := each(func(_ *wrong, in *paxos.Instance) {
		if in.Command.Op == statemachine.OpPut {
			in.Command.Body = statemachine.AppendPut(nil, in.Command.Key, []byte("other"))
		}
	})
	idle := wrong{advance: func(*wrong) bool { return false }}
	strangeFile := wrong{advance: func(w *wrong) bool {
		_, err := w.world.FS(w.Self).Create("notes")
		return err == nil
	}}
	for _, c := range []struct {
		rule    string
		from    int
		absent  bool
		mistake wrong
	}{
		{"", 3, true, wrong{}},
		{"SMS/executed-without-commit", 3, false, each(func(w *wrong, in *paxos.Instance) {
			if in.Phase == paxos.PreAccepted {
				w.Execute(in)
			}
		})},
		{"SMS/different-result", 3, false, otherValues},
		{"SMS/different-state", 3, false, otherValues},
		{"LIN/not-linearizable", 1, false, otherValues},
		{"LIVE/no-progress", 1, false, wrong{begins: func(*paxos.Instance) bool { return false }}},
		{"LIVE/operation-without-end", 1, false, wrong{begins: func(in *paxos.Instance) bool { return in.Command.Writes() }}},
		{"LIVE/stuck-under-load", 3, false, idle},
		{"LIVE/server-behind", 3, true, idle},
		{"DUR/replica-halted", 3, true, strangeFile},
		{"LIVE/server-missing", 3, true, strangeFile},
		{"CRASH/panic-of-replica", 3, false, wrong{advance: func(*wrong) bool { panic("wrong") }}},
	} {
		t.Run(c.rule, func(t *testing.T) {
			all := scenarios.Builtin()
			s := all[slices.IndexFunc(all, func(s scenarios.Scenario) bool { return s.Name == "epaxos" })]
			s.Protocol = &with{s.Protocol, c.from, c.mistake}
			cat, err := scenarios.NewCatalogue(s)
			if err != nil {
				t.Fatal(err)
			}
			made := &scenarios.Case{Scenario: s.Name, Options: scenarios.Defaults()}
			sets := []string{"workload.application=epaxos", "run.window=1s", "workload.pause=200ms", "cluster.retain_entries=1000"}
			if c.absent {
				sets = append(sets, "run.absent=n3")
			}
			for _, set := range sets {
				if err := made.Options.Set(set); err != nil {
					t.Fatal(err)
				}
			}
			res, err := scenarios.NewRunner(cat).Run(made, scenarios.RunOptions{})
			if err != nil {
				t.Fatal(err)
			}
			broken := slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return v.Signature() == c.rule })
			if broken != (c.rule != "") || c.rule == "" && res.Verdict != scenarios.Pass {
				t.Errorf("%v: %v", res.Verdict, res.Violations)
			}
		})
	}
}
