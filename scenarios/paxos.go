package scenarios

import (
	"raftsim/faults"
	"raftsim/internal/paxos"
	"raftsim/internal/paxos/cluster"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// paxosProtocol is EPaxos or SDPaxos.
type paxosProtocol struct{ cluster.Protocol }

// paxos returns the protocol of the options, if it is one of the two.
func (o *Options) paxos() (p cluster.Protocol, ok bool) {
	for _, p := range [...]cluster.Protocol{cluster.EPaxos, cluster.SDPaxos} {
		if o.Workload.Application == p.String() {
			return p, true
		}
	}
	return 0, false
}

// mostServers returns the limit of cluster.nodes.
func (o *Options) mostServers() int64 {
	if _, ok := o.paxos(); ok {
		return paxos.MaxServers
	}
	return serversMax
}

// Name implements Protocol.
func (p paxosProtocol) Name() string { return p.String() }

// Describe implements Describer.
func (p paxosProtocol) Describe() Description {
	aim := "the server that began the last recovery"
	options := []Option{
		{Key: "cluster.nodes", Doc: "number of servers, 1 to 7"},
		{Key: "cluster.election_timeout", Doc: "shortest time after which a server recovers a command, or replaces a silent sequencer"},
		{Key: "cluster.heartbeat_interval", Doc: "time after which a server asks again; below election_timeout"},
		{Key: "cluster.max_uncommitted", Doc: "most commands of one server from its oldest unexecuted one on"},
		{Key: "cluster.retain_entries", Doc: "executed commands that each log keeps; a server that is further behind gets a snapshot"},
		{Key: "network.lost_kinds", Doc: `kinds of messages that lost is about, like "accept, commit"; or all`},
		{Key: "cluster.segment_bytes", Doc: "bytes by which a file grows before a checkpoint replaces it, at least 64"},
	}
	if p.Protocol == cluster.SDPaxos {
		aim, options = "the sequencer", append(options, Option{Key: "cluster.initial_leader", Doc: "number of the first sequencer; 0: n1"})
	}
	for _, fault := range [...][2]string{{"isolate", "isolations"}, {"crash", "crashes"}, {"power", "power losses"}, {"pause", "pauses"}, {"stall", "stalls of the disk"}} {
		options = append(options, Option{Key: "faults.aim_" + fault[0], Doc: fault[1] + " of " + aim + ", as COUNT x CHANCE"})
	}
	return Description{ListsOperations: true, Meters: true, Rules: cluster.Rules(p.Protocol), Options: options}
}

// Take implements Protocol. The clients have one operation under way at a time, and read through the logs.
func (p paxosProtocol) Take(o *Options) {
	registerProtocol{}.Take(o)
	c, w, f := &o.Cluster, &o.Workload, &o.Faults
	c.HeartbeatInterval, c.MaxUncommitted, c.RetainEntries = 0, 0, 0
	if p.Protocol == cluster.SDPaxos {
		c.InitialLeader = 0
	}
	o.Network = Network{QueuePolicy: o.Network.QueuePolicy}
	w.Classes, w.Sticky, o.Run.DecodeDisks = nil, false, false
	for _, s := range paxosSlots(f) {
		*s = faults.Slots{}
	}
	f.ClockDrift, f.RateMax, f.StepMin, f.StepMax = 0, 0, 0, 0
}

// paxosSlots returns the faults that these protocols have and the register does not.
func paxosSlots(f *faults.Knobs) []*faults.Slots {
	return []*faults.Slots{&f.AimIsolate, &f.AimCrash, &f.AimPower, &f.AimPause, &f.AimStall, &f.ClockStep, &f.ClockRate, &f.Partition, &f.Hold, &f.CrashLoop, &f.Rotation}
}

// NewVocabulary implements Protocol.
func (paxosProtocol) NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	return cluster.NewVocabulary(extra...)
}

// CheckDisturbance implements Protocol.
func (paxosProtocol) CheckDisturbance(v *sim.Vocabulary, d sim.Disturbance, o *Options) error {
	return cluster.CheckDisturbance(v, d, o.Cluster.Nodes, workload.Plan{Clients: o.Workload.Clients, Keys: o.Workload.Keys})
}

// Counters implements Protocol.
func (p paxosProtocol) Counters() []counters.OwnCount { return cluster.Counters(p.Protocol) }

// NewWorld implements Protocol.
func (p paxosProtocol) NewWorld() World { return paxosWorld{cluster.NewWorld(p.Protocol)} }

// paxosWorld translates tasks for cluster.World.
type paxosWorld struct{ *cluster.World }

// Run implements World.
func (w paxosWorld) Run(v *sim.Vocabulary, t Task) (*contract.Outcome, error) {
	return w.World.Run(v, t.Cores())
}
