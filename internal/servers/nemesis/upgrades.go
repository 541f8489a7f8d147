package nemesis

import (
	"fmt"

	"raftsim/sim"
)

// These are the choices of an upgrade.
const (
	UpgradeForward = 0
	upgradeBack    = 1
)

// purposeOlderFirst exchanges the two builds of a server whose key upgrade names an older release. A case needs a line
// for that, because a run can fail before its upgrade, and its recorded case then has no upgrade.
const purposeOlderFirst sim.Purpose = 175

// IsOlderFirstLine reports whether a line is that one.
func IsOlderFirstLine(d sim.Disturbance) bool { return d.Key.Purpose() == purposeOlderFirst }

func upgradeFault() ownFault {
	return ownFault{timing: slotsOfRun, noise: (*Nemesis).upgradeNoise, spec: sim.Spec{
		Purpose: PurposeUpgrade, Name: "upgrade", Fault: true, Timed: true, Fields: sim.FieldOrdinal,
		Value: sim.SpanFormat{Choices: []string{UpgradeForward: "forward", upgradeBack: "back"}},
		Doc:   "one server after the other gets SIGTERM, stays down for the given time, and starts with its other build",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			what := [...]string{UpgradeForward: "upgrade", upgradeBack: "rollback"}[d.Value.N&1]
			return fmt.Sprintf("a rolling %s begins, in which each server is down for %s", what, lengthOf(d))
		},
	}}
}

func (n *Nemesis) upgradeNoise() sim.Noise {
	if !n.file.Upgrades() {
		return sim.Noise{}
	}
	return always(n.drawUpgrade)
}

// drawUpgrade always upgrades, mostly early, because the new build is the one under test. Half of the runs roll it back.
func (n *Nemesis) drawUpgrade(words *sim.Words) sim.Value {
	third, down := int64(n.config.Faults.Window)/3, max(1, n.downtime(words)/4)
	if n.focus.upgradesAtOnce {
		third = 1
	}
	if n.question.Key.Subject().Ordinal == 0 {
		return sim.Value{N: UpgradeForward, At: LogBelow(words, third, 3), For: down}
	}
	if n.focus.upgradesAtOnce || words.Below(2) == 0 {
		return sim.Value{}
	}
	return sim.Value{N: upgradeBack, At: words.Between(third, 3*third), For: down}
}
