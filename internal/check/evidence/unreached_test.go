package evidence

import "testing"

func TestSumNamesOnlyWritesThatNoRunHasReached(t *testing.T) {
	save, snapshot := Unreached{Function: "save", Calls: 2, Caller: "snapshot"}, Unreached{Function: "snapshot", Calls: 3, Indirect: true}
	idle := Counts{Runs: 1, Unreached: []Unreached{save, snapshot}}
	saved := Counts{Runs: 1, Unreached: []Unreached{{Function: "snapshot", Calls: 3}}}
	many := Counts{Runs: 1, Unreached: []Unreached{{Function: "a"}, {Function: "b"}, {Function: "c"}, save, snapshot}}
	const begin = "disk writes that never ran, in "
	for want, parts := range map[string][2]Counts{
		begin + "save (called by snapshot)": {idle, {}},
		begin + "snapshot":                  {idle, saved},
		begin + "save, a, b and 1 more":     {many, many},
		"":                                  {idle, {Runs: 1}}, // as in an older store
	} {
		for first := range parts {
			var sum Counts
			sum.Add(&parts[first])
			sum.Add(&parts[1-first])
			got := ""
			for _, g := range Judge(&sum).Off {
				if g.Name == "unreached" {
					got = g.Text
				}
			}
			if got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}
