package scenarios

import (
	"testing"

	"raftsim/scenarios/record"
	"raftsim/sim"
)

// A long run is made again unless most of the whole part of its record lies before the violation.
func TestHasPastOfViolation(t *testing.T) {
	const first, last = 101, 200 // the numbers and times of the events that stay
	for name, c := range map[string]struct {
		shows       uint64
		from, until sim.Time
		want        bool
	}{
		"near the end":              {shows: 195, from: first, until: last, want: true},
		"in the middle":             {shows: 150, from: first, until: last},
		"before the whole part":     {shows: 195, from: 197, until: last},
		"early in the whole part":   {shows: 195, from: 190, until: last},
		"with all earlier events":   {shows: 150, until: last, want: true},
		"after the last whole time": {shows: 195, from: first, until: 190},
	} {
		rec := &record.Record{Summary: record.Summary{Findings: []record.Finding{{Shows: c.shows}}, WholeFrom: c.from, WholeUntil: c.until}}
		for n := first; n <= last; n++ {
			rec.Events = append(rec.Events, record.Event{Number: uint64(n), At: sim.Time(n)})
		}
		if got := hasPastOfViolation(rec); got != c.want {
			t.Errorf("a violation %s: %v", name, got)
		}
	}
}
