package evidence

import (
	"slices"
	"strings"
	"testing"
)

func TestAPassNamesTheSeedOfTheLongHistoryThatItLacks(t *testing.T) {
	short, long := Snapshots{FirstLongSeed: 400}, Snapshots{FirstLongSeed: 400, LongHistories: 1, BulkWrites: 12_000}
	idle := []Unreached{{Function: "compact", Snapshot: true}}
	for name, c := range map[string]struct {
		runs []Counts
		want string
	}{
		"unknown snapshot code": {[]Counts{{Snapshots: short}, {}}, "no-long-history"},
		"idle snapshot code":    {[]Counts{{Snapshots: short, Unreached: idle}}, NoSnapshot},
		"with a long history":   {[]Counts{{Snapshots: short}, {Snapshots: long, Unreached: idle}}, ""},
		"no seed has one":       {[]Counts{{Unreached: idle}}, ""},
	} {
		var sum Counts
		for _, run := range c.runs {
			run.Runs = 1
			sum.Add(&run)
		}
		v := Judge(&sum)
		lacksSeed := func(g Gap) bool { return !strings.Contains(g.Brief(), "run seed 400") }
		if got := namesOf(slices.DeleteFunc(slices.Concat(v.Thin, v.Off), lacksSeed)); got != c.want {
			t.Errorf("%s: the gaps %q name the seed, want %q", name, got, c.want)
		}
	}
}

func TestAPassNamesItsLargestValueAndState(t *testing.T) {
	var sum Counts
	for _, c := range []struct {
		run        Snapshots
		items, gap string
	}{
		{Snapshots{FirstLargeSeed: 47}, "", "run seed 47"},
		{Snapshots{LargestValue: 3 << 10, LargestState: 400 << 10}, "largest value 3 KiB, largest state 400 KiB", "refuse large values"},
		{Snapshots{LargestValue: 2 << 10, LargestState: 5 << 20}, "largest value 3 KiB, largest state 5120 KiB", ""},
	} {
		sum.Add(&Counts{Runs: 1, Snapshots: c.run})
		var gap string
		for _, g := range Judge(&sum).Off {
			if g.Name == "no-large-data" {
				gap = g.Help
			}
		}
		if items := strings.Join(sum.Snapshots.Items(), "; "); items != c.items || !strings.Contains(gap, c.gap) || gap != "" && c.gap == "" {
			t.Errorf("after %+v: got %q, and the gap %q", c.run, items, gap)
		}
	}
}
