package cluster

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/programs"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

// evidence returns what the run has tested.
func (w *world) evidence() evidence.Counts {
	formed := w.window.formed() && !w.window.formedLate
	c := evidence.Counts{
		Runs: 1, ManyServers: evidence.One(w.config.Servers > 1), Formed: evidence.One(formed), Waited: uint64(w.window.waited),
		WithFaults: evidence.One(w.config.Faults.Timeout > 0),
	}
	c.Leaderless = evidence.One(c.ManyServers > 0 && !w.file.FindsLeader())
	c.NoFailover = evidence.One(slices.ContainsFunc(w.servers(), func(n *node) bool { return n.role.NoFailover }))
	c.WithRace = evidence.One(w.file.Choices[clusterfile.FlagRace] == "true")
	for _, n := range w.nodes {
		if n.isClient() {
			continue
		}
		for _, b := range w.programs.Of(n.role) {
			c.WithC |= evidence.One(b.HasC())
			c.WithBinary |= evidence.One(b.Binary != "")
		}
	}
	begun := w.StruckFamilies()
	for i, count := range w.felt() {
		name, struck := nemesis.Families[i].Name, formed && count > w.struckBefore[i]
		if struck || c.WithFaults > 0 && slices.Contains(w.file.Survives, name) && obstacle(w.file, name) == "" {
			c.Faults.Add(name, evidence.One(struck))
		}
		if c.WithFaults == 0 && count == 0 && name != "aimed" && slices.Contains(begun, name) {
			c.Unfelt.Add(name, 1)
		}
		if struck && name != "aimed" {
			c.Struck = 1
		}
	}
	if c.WithFaults > 0 {
		addUntestable(w.built, &c)
	} else {
		c.Disturbed, c.UnreadEnds = evidence.One(w.FaultsSoFar() > 0), w.workload.UnreadEnds()
		for _, fault := range w.counts.spared {
			c.Unfelt.Add(fault.Name+" (the key except spares its server)", 1)
		}
		if w.nemesis.HasIdlePlan() {
			c.Unfelt.Add("depose", 1)
		}
	}
	if c.WithFaults > 0 && w.system.Permits(nemesis.PurposeUpgrade) {
		c.WithUpgrade, c.Upgraded = 1, evidence.One(w.counts.startedUpgrade)
	}
	c.WithOperator, c.Replaced = evidence.One(w.mayReplace()), w.counts.rejoined
	c.Unconfirmed = w.counts.unconfirmed
	c.WithoutFind = evidence.One(w.mayReplace() && !w.readsMembers())
	c.WithUnwatchedEnd = evidence.One(w.unwatchedEnd)
	c.DiskCalls, c.Holds = w.nemesis.CrashPoints(), w.nemesis.Gaps()
	w.writers.AddEvidence(&c)
	w.workload.AddEvidence(&c)
	w.addJumpEvidence(&c)
	w.setups.addEvidence(&c)
	if c.WithFaults > 0 {
		w.setups.addNeeds(&c)
	}
	w.addSnapshotCrashes(&c)
	if c.WithFaults > 0 && !w.workload.Bulk.HasGivenUp() {
		c.Snapshots.FirstLongSeed = nemesis.FirstLongHistory(w.file)
		c.Snapshots.FirstLargeSeed = nemesis.FirstLargeData(w.file)
	}
	c.Refused = w.counts.refused
	if most := w.file.MaxDown; most > 0 && most < int64(w.config.Servers) {
		text := fmt.Sprintf("faults that stop more than %s at once", evidence.Counted(int(most), "server"))
		c.AddNeed(evidence.Need{Name: "max-down", Text: text, Help: "max_down forbids them", Optional: true})
	}
	for _, r := range w.file.Roles {
		if r.Except != nil {
			text := fmt.Sprintf("%s at the servers %q", strings.Join(r.Except, ", "), r.Name)
			c.AddNeed(evidence.Need{Name: "spared", Text: text, Help: "their key except forbids that", Optional: true})
		}
	}
	for _, name := range []string{requests.TransferLeader, requests.TakeSnapshot} {
		if w.file.Operator != nil && w.config.Servers > 1 && c.Asked.Of(name) > 0 {
			c.Operated.Add(name, c.Answered.Of(name))
		}
	}
	return c
}

// noteRefusal is a native.Config.Refused.
func (w *world) noteRefusal(name string) {
	if r := &w.counts.refused; r.Of(name) == 0 && len(*r) < evidence.MostRefused {
		r.Add(name, 1)
	}
}

// obstacle returns why a family of faults can never strike the cluster, or "".
func obstacle(f *clusterfile.File, family string) string {
	const fewestForRot = 3
	switch {
	case !slices.ContainsFunc(f.Servers, func(r *clusterfile.Role) bool { return !slices.Contains(r.Except, family) }):
		return "each [[server]] has it in except"
	case family == "upgrade" && !f.Upgrades():
		return "needs the key upgrade or " + clusterfile.FlagUpgrade
	case family == "torn" && (!nemesis.Permits(f, faults.PurposePowerAt) || obstacle(f, "power") != ""):
		return "needs the fault power"
	case family == "rot" && slices.Max(f.ServerCounts()) < fewestForRot:
		return fmt.Sprintf("needs at least %d servers", fewestForRot)
	case family == "aimed" && !nemesis.CanAim(f):
		return "needs a fault that it can aim, such as kill"
	}
	return ""
}

// mayReplace reports whether the run has an operator that can replace a server.
func (w *world) mayReplace() bool {
	f := w.file
	if f.Operator == nil || f.Operator.Requests.Operator.Remove == nil || w.config.Plan.Clients < len(f.Clients) {
		return false
	}
	return len(w.asked(stage.ClientBase+sim.ProcID(len(f.Clients)))) >= requests.FewestToReplace
}

// addUntestable adds the faults that the user has asked for, and that no run can test.
func addUntestable(s *programs.Set, c *evidence.Counts) {
	f := s.File
	for _, name := range f.Survives {
		if why := obstacle(f, name); why != "" && slices.Contains(f.Named, name) {
			c.Unable.Add(name+" ("+why+")", 1)
		}
	}
	s.NoteSameBuilds(c)
}
