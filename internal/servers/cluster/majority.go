package cluster

import (
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

// The methods of view in this file implement majority.Cluster.

func (v view) Works(id sim.ProcID) bool      { return v.node(id).mayRun() && v.Ready(id) }
func (v view) Disk(id sim.ProcID) *disk.Disk { return v.node(id).Disk }
func (v view) StruckFamilies() []string      { return v.struckFamilies() }
func (v view) HasLostMember() bool           { return len(v.memberships) > 0 }
func (v view) PlaysSetup() bool              { return v.setups.playing != nil }
func (v view) LastProgress() sim.Time        { return v.workload.Progress.LastProgress() }

func (v view) OtherMachines() (all []sim.ProcID) {
	for _, n := range v.nodes[v.config.Servers:] {
		all = append(all, n.Proc)
	}
	return all
}

// noteOutage records what the servers wait for, in the step in which the run breaks the demand of the key progress.
func (w *world) noteOutage() {
	isWanted := w.stage.Events != nil && w.file.Progress > 0 && !w.hasNotedOutage
	if !isWanted || !w.workload.Progress.FoundOutage() {
		return
	}
	w.hasNotedOutage = true
	for _, n := range w.servers() {
		if n.up() {
			n.recordWaits(n.life.stacks())
		}
	}
}
