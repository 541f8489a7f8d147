package versions

// These are the choices that the search has since replaced. A stored case with random faults makes them anew, so they must not change.

import "raftsim/sim"

// A case without Behaviour.RareHistories has a long history in these seeds.
const (
	FirstLongHistory      = 6
	PeriodOfLongHistories = 89
)

// GetsSureFaults reports whether a case without Behaviour.SureFaults still has them. Only a server with a short log does.
func GetsSureFaults(kindsOfLogLines int) bool {
	const fewKinds = 8
	return kindsOfLogLines < fewKinds
}

// DrawsSureStall reports whether such a case stalls a place, after so many stalls.
func DrawsSureStall(words *sim.Words, stalls int64) bool {
	const mostStalls = 8
	return stalls != mostStalls && words.Below(2) != 0
}

// ChanceOfUpgrade is that of each slot in a case without Behaviour.EarlyUpgrades.
func ChanceOfUpgrade() sim.Ratio { return sim.Ratio{Num: 3, Den: 4} }

// TimeOfUpgrade draws the time of such a slot. The first one is an upgrade in the first third of the window, and the second one
// a rollback after that.
func TimeOfUpgrade(words *sim.Words, window, slot int64) int64 {
	third := window / 3
	return words.Between(slot*third, (2*slot+1)*third)
}
