package cluster

import (
	"raftsim/internal/servers/leaders"
	"raftsim/sim"
)

func (w *world) newLeaders() *leaders.Tracker {
	return leaders.New(w, leaders.Config{
		Run: &w.stage, Journal: w.journal, File: w.file, Servers: w.config.Servers, IsSelfCheck: w.switches.Control,
	})
}

// MayHaveLostVotes implements leaders.Cluster. The logs do not say in which terms a server had voted, so it holds for the rest of the run.
func (w *world) MayHaveLostVotes(id sim.ProcID) bool {
	n := w.node(id)
	return n.wasReplaced || n.exits.DamagedReads() > 0
}

// Won implements leaders.Cluster.
func (w *world) Won(server sim.ProcID, isNew bool) {
	w.queue(w.nemesis.Leads(server))
	w.workload.Bulk.Leads(server)
	if w.leaders.Known() != 0 {
		w.holds.Won(server)
	}
	if isNew {
		w.led()
	}
}
