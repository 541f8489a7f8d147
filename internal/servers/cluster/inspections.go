package cluster

// The key inspect of a [[client]] gives runs an inspector, see package workload. Only a case with the line
// "inspections" has it.

import (
	"raftsim/checker"
	"raftsim/internal/servers/workload"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// addInspector returns nil if the run has no inspections.
func (w *world) addInspector() *workload.Inspection {
	r := w.file.Inspector()
	if !w.switches.Inspections {
		if r != nil && w.config.Servers > 1 {
			w.stage.Exempt(checker.ExemptNoInspections)
		}
		return nil
	}
	w.addNode(workplan.Inspector)
	w.stage.Clients = w.stage.Clients[:w.config.Plan.Clients] // so that no fault cuts it off
	how := &workload.Inspection{Operation: r.Inspection.Operation, Every: w.file.Timeout, Life: w.lifeToInspect}
	if w.switches.LargeData > 0 { // a server may hash all of its state each time
		how.Every *= 4
	}
	how.Covers = func(server sim.ProcID) bool { return w.node(workplan.Inspector).asks(w.node(server)) }
	how.AwaitsReplicas = !w.switches.Control && !w.switches.ReadsAtOnce
	how.IsReady = w.Ready
	how.MayLag = func(server sim.ProcID) bool { return w.node(server).rejoins || w.node(server).role.NoLeader }
	if !w.file.LogsLeader() {
		how.LagAdvice = ". If these servers have no leader, and only requests repair a replica, add leads = false to [[server]] in " + w.file.Name()
	}
	how.MayRemove = func(client sim.ProcID) bool { return w.node(client).role.Requests == nil && !w.hasRetired }
	how.Leader = w.onlyLeader
	if r.Requests != nil {
		how.Read = r.Inspection.Read
	}
	return how
}

// onlyLeader is a workload.Inspection.Leader.
func (w *world) onlyLeader() sim.ProcID {
	if len(w.leaders.Groups()) > 1 {
		return 0
	}
	return w.leaders.Known()
}

// waitsForReplicas is for the last deadline. It gives the clients more time if they have waited for a replica.
func (w *world) waitsForReplicas() bool {
	if !w.workload.Replicas.DelaysClients() {
		return false
	}
	w.extendRecovery()
	return true
}

// lifeToInspect is a workload.Inspection.Life.
func (w *world) lifeToInspect(server sim.ProcID) uint64 {
	n := w.node(server)
	if !n.mayRun() || n.retired || !w.node(workplan.Inspector).asks(n) {
		return 0
	}
	return n.lives
}
