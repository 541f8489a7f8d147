package cluster

import (
	"raftsim/internal/servers/leaders"
	"raftsim/sim"
)

func (w *world) newLeaders() *leaders.Tracker {
	return leaders.New(view{w}, leaders.Config{
		Run: &w.stage, Journal: w.journal, File: w.file, Servers: w.config.Servers, IsSelfCheck: w.switches.Control,
	})
}

// MayHaveLostVotes implements leaders.Cluster. The logs do not say in which terms a server had voted, so it holds for the rest of the run.
func (v view) MayHaveLostVotes(id sim.ProcID) bool {
	n := v.node(id)
	return n.wasReplaced || n.exits.DamagedReads() > 0
}

// Won implements leaders.Cluster.
func (v view) Won(server sim.ProcID, isNew bool) {
	v.queue(v.nemesis.Leads(server))
	v.workload.Bulk.Leads(server)
	if v.leaders.Known() != 0 {
		v.holds.Won(server)
	}
	if isNew {
		v.led()
	}
}
