package evidence

import (
	"slices"
	"testing"
	"time"
)

func TestOutageMeter(t *testing.T) {
	// An operation begins at b, succeeds at s and fails at f. At i, it succeeds without a server. Each dot is half a second.
	const dot = int64(time.Second / 2)
	for _, c := range []struct {
		name, run        string
		length, from, to int64
	}{
		{"idle", "bs....bs....", 0, 0, 0},
		{"a slow success", "bs..b...s", 3, 2, 5},
		{"another client is served", "bsb.bs..bs.s", 2, 1, 3},
		{"quick failures", "bs.bf.bf..bf.bs", 3, 1, 5},
		{"idle between failures", "bsb.f....b.f....", 2, 0, 6},
		{"an operator", "bsbf.bi.bf", 2, 0, 2},
		{"the start", "b....sb.s", 1, 4, 5},
		{"never served", ".b.fb..", 3, 1, 4},
		{"waiting at the end", "bsb.sb...", 3, 1, 4},
		{"an end without a beginning", "s..b.s", 1, 2, 3},
	} {
		var got Outage
		allocations := testing.AllocsPerRun(1, func() {
			var m OutageMeter
			var now int64
			for _, event := range c.run {
				switch event {
				case '.':
					now += dot
				case 'b':
					m.Begin(now)
				case 'i':
					m.Succeed(now, now)
				default:
					m.End(now, event == 's')
				}
			}
			got = m.Longest(now)
		})
		if got != (Outage{Length: c.length * dot, From: c.from * dot, To: c.to * dot}) || allocations > 0 {
			t.Errorf("%s: %+v, with %v allocations", c.name, got, allocations)
		}
	}
}

func TestOutagesAddUpInAnyOrder(t *testing.T) {
	all := []Outage{{Length: 2, Scenario: "a", Seed: 4}, {Length: 2, Scenario: "a", Seed: 5}, {Length: 2, Scenario: "b"}, {Length: 1}, {}}
	for first := range all {
		var sum Counts
		for _, o := range slices.Concat(all[first:], all[:first]) {
			sum.Add(&Counts{Outage: o})
		}
		if sum.Outage != all[0] {
			t.Errorf("from %d on: %+v", first, sum.Outage)
		}
	}
}
