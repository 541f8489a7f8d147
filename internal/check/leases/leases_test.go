package leases

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/sim"
)

// hasOrder tries each order of the operations, with each end of a lease. Positions are times.
func hasOrder(left []Operation, holder int, until, now sim.Time) bool {
	if !slices.ContainsFunc(left, func(o Operation) bool { return o.Return != 0 }) {
		return true
	}
	if slices.ContainsFunc(left, func(o Operation) bool { return o.Return != 0 && o.Ended < now }) {
		return false
	}
	for i, o := range left {
		rest, at := slices.Delete(slices.Clone(left), i, i+1), max(now, sim.Time(o.Call))
		succeeds := o.Verb == Acquire && holder == 0 || o.Verb != Acquire && holder == o.Client
		found := false
		switch {
		case o.Refused && succeeds:
			found = o.Verb != Acquire && until <= o.Ended && hasOrder(rest, holder, until, max(at, until))
		case o.Refused:
			found = hasOrder(rest, holder, until, at)
		case !succeeds:
		case o.Verb == Release:
			found = hasOrder(rest, 0, 0, at)
		case o.Return == 0:
			found = hasOrder(rest, o.Client, until, at)
		default:
			found = hasOrder(rest, o.Client, o.Until, at)
		}
		if found {
			return true
		}
	}
	return holder != 0 && hasOrder(left, 0, 0, max(now, until))
}

func TestAgreesWithBruteForce(t *testing.T) {
	verdicts := map[bool]int{}
	fixedseed.Check(t, 10000, func(t *rapid.T) {
		var history []Operation
		open := map[int]int{}
		ttl := rapid.IntRange(1, 12).Draw(t, "ttl")
		for i, client := range rapid.SliceOfN(rapid.IntRange(1, 3), 6, 14).Draw(t, "clients") {
			at, isOpen := open[client]
			delete(open, client)
			if !isOpen {
				open[client] = len(history)
				verb := rapid.SampledFrom([]Verb{Acquire, Acquire, Release, Renew}).Draw(t, "verb")
				history = append(history, Operation{Verb: verb, Client: client, Call: int64(i), Until: sim.Time(i + ttl)})
				continue
			}
			outcome := rapid.IntRange(0, 3).Draw(t, "outcome")
			if outcome < 3 {
				history[at].Return, history[at].Ended, history[at].Refused = int64(i), sim.Time(i), outcome == 2
			}
		}
		conflicts, decided := Check(history, 1<<20)
		want := hasOrder(history, 0, 0, 0)
		verdicts[want]++
		if !decided || want != (len(conflicts) == 0) {
			t.Fatalf("%+v: got %v", history, conflicts)
		}
	})
	if min(verdicts[true], verdicts[false]) < 500 {
		t.Errorf("one verdict is rare: %v", verdicts)
	}
}

func TestClockFaultsCountAtTheirTimes(t *testing.T) {
	const faultAt, ttl = 1000, 100
	jump := func(c *Clock) { c.Step(faultAt, 30) }
	back := func(c *Clock) { c.Booted -= 70 }
	stop := func(c *Clock) { c.Stop(faultAt) }
	for name, c := range map[string]struct {
		fault      func(*Clock)
		others     int
		call, want sim.Time
		lag        time.Duration
	}{
		"before a jump":    {fault: jump, call: 800, want: 900},
		"across a jump":    {fault: jump, call: 950, want: 1020},
		"ended by a jump":  {fault: jump, call: 910, want: 1000},
		"after a jump":     {fault: jump, call: 1100, want: 1200},
		"offset":           {fault: jump, others: 1, call: 1100, want: 1170, lag: 30},
		"step back":        {fault: back, call: 910, want: 1010, lag: 70},
		"one steps back":   {fault: back, others: 1, call: 990, want: 1030, lag: 70},
		"suspended":        {fault: stop, call: 950, want: 1050, lag: 50},
		"one is suspended": {fault: stop, others: 1, call: 1040, want: 1100, lag: 140},
		"twice as fast":    {fault: func(c *Clock) { c.SetRate(faultAt, 1e6) }, call: 960, want: 1030},
	} {
		clocks := Clocks{{Servers: make([]Clock, 1+c.others)}, {Since: faultAt, Servers: make([]Clock, 1+c.others)}}
		c.fault(&clocks[1].Servers[0])
		end, lag := clocks.EarliestEnd(c.call, ttl), clocks.Lag(c.call, c.call+ttl)
		if end != c.want || lag != c.lag {
			t.Errorf("%s: got the end %d and the lag %d", name, end, lag)
		}
	}
}
