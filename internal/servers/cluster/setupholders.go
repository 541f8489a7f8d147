package cluster

// The setup take-holders.

import (
	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/support"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// followValues begins to look for the moment of the setup take-holders, if the run has its line.
func (d *director) followValues() {
	if d.support != nil || !d.nemesis.FollowsValues() {
		return
	}
	diskOf := func(server sim.ProcID) *disk.Disk { return d.node(server).Disk }
	d.support = d.workload.FollowValues(support.Config{Voters: d.firstVoters, IsDue: d.nemesis.AwaitsHolders, Lacks: d.aimAtHolders, Disk: diskOf})
	for _, server := range d.stage.Servers {
		diskOf(server).WatchDurable(func(changed []byte) { d.support.Stores(server, changed) })
	}
}

// firstVoters returns those of the Raft cluster that has elected first.
func (d *director) firstVoters() faults.Side {
	groups := d.leaders.Groups()
	if len(groups) == 0 {
		return 0
	}
	return d.leaders.VotersWith(groups[0].Leader)
}

// lookForLoss is called after the durable files of a machine may have changed.
func (d *director) lookForLoss(id sim.ProcID) {
	if d.support != nil && d.nemesis.FollowsValues() && id < stage.ClientBase {
		d.support.MayHaveLost(id)
	}
}

func (d *director) aimAtHolders(u support.Unsupported) {
	if lines := d.nemesis.LacksSupport(); lines != nil {
		d.note(0, kind.SetupStep, u.Text, "mark", 1)
		d.unsupported, d.before = u, d.workSoFar()
		d.queue(lines)
	}
}

// workSoFar returns what a further run must do to come as far.
func (w *world) workSoFar() evidence.Work {
	struck := w.FaultsSoFar()
	c := evidence.Counts{Struck: struck, WritesAtRisk: struck, LeaderChanges: w.leaders.Changes(), CheckedTerms: w.leaders.CheckedTerms(), Followed: 1}
	c.Snapshots.Done, c.Snapshots.WithCode = w.counts.snapshots, evidence.One(w.counts.hadSnapshot)
	return c.Work()
}

// takeHolders reports whether a leader without the value has responded to a read. It ends the other faults, which could keep the
// others from an election.
func (p *player) takeHolders() bool {
	u := p.unsupported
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
