package nemesis

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/servers/clusterfile"
)

// Untried has setups that no seed of a file has, for one reason.
type Untried struct {
	Names []string // of their lines
	Help  string   // which key they need
}

// Text returns "the setup elect", or "the setups elect, take-holders".
func (u Untried) Text() string {
	if len(u.Names) == 1 {
		return "the setup " + u.Names[0]
	}
	return "the setups " + strings.Join(u.Names, ", ")
}

// UntriedSetups returns nothing for a file that can never elect a leader.
func UntriedSetups(f *clusterfile.File) (all []Untried) {
	if !canElect(f) {
		return nil
	}
	add := func(name string, n needs, withoutKey string) {
		help := cmp.Or(n.lackedFaults(f), withoutKey)
		switch last := len(all) - 1; {
		case n.fits(f):
		case last >= 0 && all[last].Help == help:
			all[last].Names = append(all[last].Names, name)
		default:
			all = append(all, Untried{Names: []string{name}, Help: help})
		}
	}
	keys := "set current_reads and writes under [workload]"
	switch {
	case f.Plan.WritesValues():
		keys = `needs reads = "linearizable"`
	case !f.Plan.HasOwnModel():
		keys = "needs a model with reads and writes"
	}
	add("ask-old-leader", oldLeader.needs, keys)
	add("elect", winners.needs, keys)
	if hasGoServer(f) {
		add("hold-goroutine", races.needs, keys)
	}
	add("take-holders", needsOfHolders, "needs the model kv, register or log, and one Raft group")
	return all
}

// lackedFaults says which families a file must also permit, or returns "".
func (n *needs) lackedFaults(f *clusterfile.File) string {
	permits := func(family string) bool { return slices.Contains(f.Survives, family) }
	lacked := slices.DeleteFunc(slices.Clone(n.needsAll), permits)
	if n.needsOne != nil && !slices.ContainsFunc(n.needsOne, permits) {
		lacked = append(lacked, n.needsOne[0])
	}
	if len(lacked) == 0 {
		return ""
	}
	return "permit " + strings.Join(lacked, " and ") + " under [faults]"
}
