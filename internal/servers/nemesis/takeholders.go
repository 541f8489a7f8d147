package nemesis

// A value that a client has seen must be on the disks of a majority. If it is not, other replicas mostly repair that in time.
// The line take-holders waits for such a moment, and prevents the repair. It ends all other faults, so only some runs have it.

import (
	"fmt"
	"strings"
	"time"

	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

var needsOfHolders = needs{
	needsAll: []string{"aimed", "partition", "power"},
	suits:    func(f *clusterfile.File) bool { return canElect(f) && f.Plan.HasValues() && !f.LogsGroups() },
}

// planTakeHolders proposes that line for the rest of the run.
func (p *planner) planTakeHolders(now int64) {
	isChosen := p.focus.onlyChances || p.draw.onceIn("take holders", 2)
	suitsRun := p.config.Faults.Window > 0 && !p.focus.growsWindow && !p.focus.noTakeHolders
	if suitsRun && isChosen && needsOfHolders.fits(p.file) {
		p.addSetups(p.plan(nil, sim.MakeKey(PurposeTakeHolders, sim.Subject{}), sim.Value{At: now, N: 1}))
	}
}

// FollowsValues reports whether the run has that line, and it has not begun.
func (n *Nemesis) FollowsValues() bool { return !n.setups.holders.Value.Calm() && !n.ended }

// AwaitsHolders reports whether the time of that line has come, too.
func (n *Nemesis) AwaitsHolders() bool {
	return n.FollowsValues() && int64(n.cluster.Now()) >= n.setups.holders.Value.At
}

// LacksSupport is the event of a value that a client has seen, and that no majority stores.
func (n *Nemesis) LacksSupport() []sim.Disturbance {
	d, now := n.setups.holders, int64(n.cluster.Now())
	if !n.AwaitsHolders() {
		return nil
	}
	n.setups.holders = sim.Disturbance{}
	d.Value.At = now + 1
	return []sim.Disturbance{d}
}

func takeHoldersFault() ownFault {
	return ownFault{spec: sim.Spec{
		Purpose: PurposeTakeHolders, Name: "take-holders", Fault: true, Timed: true, Value: fromFormat{},
		Doc: "when a client has seen a value that no majority stores, its holders are cut off, the others elect a leader, and a client reads",
		Words: func(*sim.Vocabulary, sim.Disturbance) string {
			return planWords + "the few servers that store a value which a client has seen are cut off, and the others elect a leader"
		},
	}}
}

// fromFormat is "from 1.2s". It implements sim.ValueFormat.
type fromFormat struct{}

func (fromFormat) Form() string { return "from 1.2s" }

func (fromFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, "calm"...)
	}
	return fmt.Appendf(dst, "from %v", time.Duration(v.At))
}

func (f fromFormat) Parse(text string) (sim.Value, error) {
	if text == "calm" {
		return sim.Value{}, nil
	}
	if words := strings.Fields(text); len(words) == 2 && words[0] == "from" {
		if at, err := time.ParseDuration(words[1]); err == nil && at >= 0 {
			return sim.Value{At: int64(at), N: 1}, nil
		}
	}
	return sim.Value{}, fmt.Errorf("value %q: must be like %s, or calm", text, f.Form())
}
