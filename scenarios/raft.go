package scenarios

import (
	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/cores/world"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// raftProtocol is Raft with the application and the cores of a scenario. A nil Scenario.Protocol
// selects it.
type raftProtocol struct{ scenario *Scenario }

// Name implements Protocol.
func (p raftProtocol) Name() string { return p.scenario.application().Name() }

// Describe implements Describer.
func (raftProtocol) Describe() Description {
	return Description{ListsOperations: true, Meters: true}
}

// Take implements Protocol. Raft uses all options but those of real programs.
func (raftProtocol) Take(o *Options) {
	r := o.Run
	*o = Options{Run: RunLimits{Runtime: r.Runtime, Revision: r.Revision, Behaviour: r.Behaviour, FixedClock: r.FixedClock, OuterGodebug: r.OuterGodebug, SteerPast: r.SteerPast}}
}

// NewVocabulary implements Protocol.
func (p raftProtocol) NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	return world.NewVocabulary(p.scenario.application(), extra...)
}

// CheckDisturbance implements Protocol.
func (p raftProtocol) CheckDisturbance(v *sim.Vocabulary, d sim.Disturbance, o *Options) error {
	c := Case{Options: *o}
	return world.CheckDisturbance(v, p.scenario.application(), d, o.Cluster.Nodes+o.Cluster.Spares, o.Routing.fronts(), c.plan())
}

// Counters implements Protocol. Those of Raft are in counters.Counts.
func (raftProtocol) Counters() []counters.OwnCount { return nil }

// NewWorld implements Protocol.
func (p raftProtocol) NewWorld() World { return p.worldIn(new(world.World)) }

// worldIn returns a world that runs its cases in w. All Raft scenarios of a runner share one, because
// it takes much memory.
func (p raftProtocol) worldIn(w *world.World) *raftWorld {
	return &raftWorld{w, workload.Guard(p.scenario.application()).NewSession()}
}

// raftWorld adds the session of a scenario to each configuration.
type raftWorld struct {
	world   *world.World
	session workload.Session
}

// Run implements World.
func (r *raftWorld) Run(v *sim.Vocabulary, t Task) (*contract.Outcome, error) {
	c := t.Cores()
	c.Session = r.session
	o, err := r.world.Run(v, c)
	if err == nil && c.Watch != (facts.Selection{}) {
		o.Exemptions.Add(checker.ExemptSelectedJudges)
	}
	return o, err
}
