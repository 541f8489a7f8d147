package cluster

// The setup take-holders.

import (
	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// followValues begins to look for the moment of that setup, if the run has its line.
func (w *world) followValues() {
	s := &w.setups
	if s.support != nil || !w.nemesis.FollowsValues() {
		return
	}
	s.support = w.workload.FollowValues(workload.SupportConfig{
		Voters: w.firstVoters, IsDue: w.nemesis.AwaitsHolders, Lacks: w.aimAtHolders,
		Disk: func(server sim.ProcID) *disk.Disk { return w.node(server).Disk },
	})
	for _, n := range w.servers() {
		n.Disk.WatchDurable(func(changed []byte) { s.support.Stores(n.Proc, changed) })
	}
}

// firstVoters returns those of the Raft cluster that has elected first.
func (w *world) firstVoters() faults.Side {
	if len(w.leaders.Groups()) == 0 {
		return 0
	}
	return w.leaders.VotersWith(w.leaders.Groups()[0].Leader)
}

// lookForLoss is called after the durable files of a node may have changed.
func (n *node) lookForLoss() {
	if w := n.world; w.setups.support != nil && w.nemesis.FollowsValues() && !n.isClient() {
		w.setups.support.MayHaveLost(n.Proc)
	}
}

func (w *world) aimAtHolders(u workload.Unsupported) {
	if lines := w.nemesis.LacksSupport(); lines != nil {
		w.note(0, kind.SetupStep, u.Text, "mark", 1)
		w.setups.unsupported, w.setups.before = u, w.eventsSoFar()
		w.queue(lines)
	}
}

// eventsSoFar returns evidence.Counts.BeforeHolders.
func (w *world) eventsSoFar() evidence.Work {
	faults := w.faultsSoFar()
	c := evidence.Counts{Struck: faults, WritesAtRisk: faults, LeaderChanges: w.leaders.Changes(), CheckedTerms: w.leaders.CheckedTerms(), Followed: 1}
	c.Snapshots.Done, c.Snapshots.WithCode = w.counts.snapshots, evidence.One(w.counts.hadSnapshot)
	return c.Work()
}

// takeHolders reports whether a leader without the value has responded to a read. It ends the other faults, which could keep the
// others from an election.
func (p *player) takeHolders() bool {
	u := p.setups.unsupported
	p.group = 0
	p.say(0, "the other faults end")
	p.stopFaults()
	p.restoreCalm()
	p.cut(u.Holders)
	isElected := p.elected(u.Holders)
	for _, server := range p.after(0, p.voters()&^u.Holders) { // it may have the value in its memory
		if p.node(server).Disk.HasUnsyncedBytes() || !nemesis.Permits(p.file, faults.PurposeCrashAt) {
			p.restart(server, faults.PurposePowerAt)
		} else {
			p.restart(server, faults.PurposeCrashAt)
		}
	}
	return p.wait(p.recovery(), isElected) && p.ask(workload.Request{Key: u.Key, Server: p.leader()})
}
