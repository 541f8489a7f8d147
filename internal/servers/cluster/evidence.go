package cluster

import (
	"slices"

	"raftsim/faults"
	"raftsim/internal/evidence"
	"raftsim/internal/servers/draw"
	"raftsim/internal/servers/requests"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// evidence returns what the run has tested.
func (w *world) evidence() evidence.Counts {
	formed := w.window.formed() && !w.window.formedLate
	c := evidence.Counts{
		Runs: 1, ManyServers: evidence.One(w.config.Servers > 1), Formed: evidence.One(formed), Waited: uint64(w.window.waited),
		WithFaults:    evidence.One(w.config.Faults.Timeout > 0),
		WatchedLeader: evidence.One(w.file.LogsLeader()), HadLeader: evidence.One(w.hasHadLeader), LeaderChanges: w.leaders.changes,
	}
	for i, count := range w.felt() {
		name, struck := allFamilies[i].name, formed && count > w.struckBefore[i]
		if struck || c.WithFaults > 0 && w.canStrike(name) {
			c.Faults.Add(name, evidence.One(struck))
		}
		if struck && name != "aimed" {
			c.Struck = 1
		}
	}
	c.WithOperator, c.Replaced = evidence.One(w.mayReplace()), w.counts.rejoined
	if permits(w.file, faults.PurposePowerAt) {
		c.DiskCalls = w.diskCalls
	}
	w.workload.AddEvidence(&c)
	for _, name := range []string{requests.TransferLeader, requests.TakeSnapshot} {
		if w.file.Operator != nil && w.config.Servers > 1 && c.Asked.Of(name) > 0 {
			c.Operated.Add(name, c.Answered.Of(name))
		}
	}
	return c
}

// canStrike reports whether the file permits a family of faults, and has what that needs.
func (w *world) canStrike(family string) bool {
	const fewestForRot = 3
	f := w.file
	switch {
	case !slices.Contains(f.Survives, family):
		return false
	case family == "upgrade":
		return f.Upgrades()
	case family == "torn":
		return permits(f, faults.PurposePowerAt)
	case family == "rot":
		return slices.Max(f.ServerCounts()) >= fewestForRot
	case family == "aimed":
		_, some := drawBlow(f, new(sim.Words), draw.NoFocus)
		return some
	}
	return true
}

// leaders counts how often another server has taken over in the formed cluster.
type leaders struct {
	last    sim.ProcID // it may be down
	changes uint64
}

func (w *world) countLeader(server sim.ProcID) {
	if l := &w.leaders; w.window.formed() && l.last != 0 && l.last != server {
		l.changes++
	}
	w.leaders.last = server
}

// mayReplace reports whether the run has an operator that can replace a server.
func (w *world) mayReplace() bool {
	f := w.file
	if f.Operator == nil || f.Operator.Requests.Operator.Remove == nil || w.config.Plan.Clients < len(f.Clients) {
		return false
	}
	return len(w.asked(stage.ClientBase+sim.ProcID(len(f.Clients)))) >= requests.FewestToReplace
}
