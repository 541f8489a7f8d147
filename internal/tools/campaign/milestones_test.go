package campaign

import (
	"fmt"
	"testing"

	"raftsim/internal/run/counters"
	"raftsim/internal/run/kind"
)

func TestTotalsDropNoMilestone(t *testing.T) {
	const names = mostOwn + 2
	var totals Totals
	for i := range names {
		totals.addOwn([]counters.OwnCount{{Group: kind.GroupUnlisted, Name: fmt.Sprint(kind.MilestonePrefix, i), Count: 1}})
	}
	all := totals.ownCounters()
	if last := all[len(all)-1]; len(all) != mostOwn+1 || all[1].Name != "milestone 1" || last.Name != kind.FurtherMilestones || last.Count != 2 {
		t.Errorf("%d counters, the last one %+v", len(all), last)
	}
}
