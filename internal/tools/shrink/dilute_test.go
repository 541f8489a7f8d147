package shrink

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/dev/testlevel"
	"raftsim/scenarios"
	"raftsim/sim"
)

// searchOf returns a search that has written down the run of a case.
func searchOf(t *testing.T, c *scenarios.Case, signature string, workers int) *search {
	t.Helper()
	s, err := newSearch(context.Background(), &Config{Catalogue: begun(t, c, "").config.Catalogue, Case: c, Signature: signature, Workers: workers})
	if err == nil {
		err = s.begin()
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// A dilution has a half to a sixteenth of the late messages, and some have longer delays.
func TestDilutionsHaveFewerAndLongerDelays(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	c := lateCanary(t)
	c.Options.Network.Late = sim.Ratio{Num: 4, Den: 5}
	s := searchOf(t, c, "ES/term-went-back", 1)
	res, err := s.runners[0].Run(s.best, scenarios.RunOptions{Until: s.until})
	if err != nil {
		t.Fatal(err)
	}
	rates, longer := make(map[uint64]bool), 0
	for seed := range uint64(40) {
		d := s.dilution(s.best, res, seed)
		if err := s.config.Catalogue.Check(d); err != nil {
			t.Fatal(err)
		}
		if n := d.Options.Network; !n.Late.Zero() {
			rates[n.Late.Den] = true
			if n.LateMean > 30*time.Millisecond {
				longer++
			}
			if n.Late.Num != 1 || n.Late.Den < 2 || n.Late.Den > 24 || n.LateMean < 15*time.Millisecond || n.LateMean > 100*time.Millisecond {
				t.Errorf("seed %d: %v of the messages are late by %v", seed, n.Late, n.LateMean)
			}
		}
	}
	if len(rates) != 4 || longer < 10 {
		t.Errorf("the rates are one in %v, and %d of 40 cases have longer delays", rates, longer)
	}
}

// dilute leaves few faults of messages, and the same case with any number of workers.
func TestDiluteLeavesFewLines(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	one, three := searchOf(t, lateCanary(t), "ES/term-went-back", 1), searchOf(t, lateCanary(t), "ES/term-went-back", 3)
	before := len(one.keysOf(ofMessage))
	one.dilute()
	three.dilute()
	if after := len(one.keysOf(ofMessage)); before <= 4*diluted || after > diluted || !one.shows(0, one.best) {
		t.Errorf("%d lines about messages, then %d", before, after)
	}
	if diff := cmp.Diff(one.best, three.best); diff != "" {
		t.Errorf("with three workers (-one +three):\n%s", diff)
	}
}

// The search does not write down a very long run whose violation comes early. It does if that comes late.
func TestLongRunIsCutAfterItsViolation(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	for strikes, cut := range map[time.Duration]bool{time.Second / 2: true, 4 * time.Second: false} {
		c := caseOf(t, "canary", 3)
		c.Options.Run.Window, c.Overrides[0].Value.At = 16*time.Second, int64(strikes)
		c.Options.Workload.Pause = 10 * time.Millisecond
		if s := searchOf(t, c, "ES/term-went-back", 1); s.steps < stormSteps != cut {
			t.Errorf("with a power loss at %v, candidates are bounded by %d steps", strikes, s.steps)
		}
	}
}

// A server more is worse than a few disturbances more, but not than hundreds.
func TestServersAgainstDisturbances(t *testing.T) {
	four := Size{Servers: 4, Faults: 2}
	if (Size{Servers: 3, Faults: 12}).compare(four) >= 0 || (Size{Servers: 3, Faults: 500}).compare(four) <= 0 {
		t.Error("three servers must be smaller with 12 faults, and larger with 500")
	}
}
