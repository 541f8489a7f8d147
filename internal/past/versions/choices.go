package versions

// These are the choices that the search has since replaced. A stored case with random faults makes them anew, so they must not change.

import "raftsim/sim"

// A case without Behaviour.RareHistories has a long history in these seeds.
const (
	FirstLongHistory      = 6
	PeriodOfLongHistories = 89
)

// GetsSureFaults reports whether a case without Behaviour.SureFaults still has them. Only a server with a short log did.
func GetsSureFaults(kindsOfLogLines int) bool { return kindsOfLogLines < 8 }

// DrawsSureStall reports whether such a case stalls a place, after so many stalls.
func DrawsSureStall(words *sim.Words, stalls int64) bool { return stalls != 8 && words.Below(2) != 0 }

// UpgradeNoise is for a case without Behaviour.EarlyUpgrades. The first slot is an upgrade in the first third of the window, and
// the second one a rollback after that.
func UpgradeNoise(window func() int64, slot func() int64, downtime func(*sim.Words) int64) sim.Noise {
	return sim.Noise{Chance: sim.Ratio{Num: 3, Den: 4}, Draw: func(words *sim.Words) sim.Value {
		third, n := window()/3, slot()
		return sim.Value{N: n, At: words.Between(n*third, (2*n+1)*third), For: max(1, downtime(words)/4)}
	}}
}
