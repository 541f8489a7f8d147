package knowntext

import (
	"testing"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/tools/campaign"
)

func TestAnEntryIsNotBroadBecauseOfAClockOrARace(t *testing.T) {
	const name = "LIN/not-linearizable: get saw an old value"
	u := campaign.KnownUse{KnownEntry: campaign.KnownEntry{Finding: name, Version: names.Version}}
	for hidden, want := range map[string]bool{name + ", " + checker.ClockMark: false, names.Race("main.get"): false, name + " after a restart": true} {
		if IsBroad(u, []campaign.Finding{{Run: campaign.Run{Identity: hidden}}}) != want {
			t.Errorf("%s: want %v", hidden, want)
		}
	}
}
