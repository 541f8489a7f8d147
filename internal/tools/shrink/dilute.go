package shrink

// Where most messages are late, each deletion changes the rest of the run, and nearly no line can go.
// But such a bug seldom needs many short delays: a few long ones do the same. The pass of this file
// keeps the other lines of a case, and draws its faults of messages anew, with fewer and longer delays.

import (
	"slices"
	"time"

	"raftsim/network"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Bounds of dilute. It leaves a case with at most diluted faults of messages as it is. It gives up after
// diluteDraws in a row, or when these have taken diluteSteps.
const (
	diluted     = 2 * fewDisturbances
	diluteDraws = 400
	diluteSteps = 4 * passSteps
)

// dilute replaces the best case by others with fewer faults of messages.
func (s *search) dilute() {
	for next, found := uint64(1), true; found && len(s.keysOf(ofMessage)) > diluted && !s.over(); {
		res, err := s.runners[0].Run(s.best, scenarios.RunOptions{Until: s.until, NoDigest: true, Stop: stopper{s.ctx}})
		if err != nil {
			return
		}
		from := s.best
		next, found = s.drawSmallerThanBest(next, diluteDraws, diluteSteps, func(seed uint64) *scenarios.Case { return s.dilution(from, res, seed) })
	}
}

// ofMessage reports whether a disturbance loses, repeats or delays a message.
func ofMessage(d *sim.Disturbance) bool {
	p := d.Key.Purpose()
	return p == network.PurposeLost || p == network.PurposeDoubled || p == network.PurposeLate
}

// dilution draws a noisy case in which messages have a half to a sixteenth of the faults that they have in
// res, the run of from. Delays are up to four times as long. Some cases lack a kind of fault, or have fewer clients.
func (s *search) dilution(from *scenarios.Case, res *scenarios.Result, seed uint64) *scenarios.Case {
	w := sim.KnobWords(seed, "shrink.dilute")
	c := *from
	c.Base, c.ListedOperations = scenarios.Base{Noisy: true, Seed: seed}, false // clients that wait less do more
	c.Overrides = slices.DeleteFunc(slices.Clone(c.Overrides), func(d sim.Disturbance) bool { return ofMessage(&d) })
	c.Masks = []sim.Mask{s.quietBut(append(s.vocabulary.Purposes(sim.ClassOperation), network.PurposeLost, network.PurposeDoubled, network.PurposeLate)...)}
	c.Options.Run.MaxSteps = min(c.Options.Run.MaxSteps, res.Steps*3/2+1000)

	fewer, longer := uint64(2)<<w.Below(4), time.Duration(1+w.Below(4))
	rate := func(p sim.Purpose) sim.Ratio {
		if n := res.Fates[p]; n.Departed > 0 && w.Below(8) > 0 {
			return sim.Ratio{Num: 1, Den: n.Asked * fewer / n.Departed}
		}
		return sim.Ratio{}
	}
	n := &c.Options.Network
	n.Lost, n.Doubled, n.Late = rate(network.PurposeLost), rate(network.PurposeDoubled), rate(network.PurposeLate)
	n.DoubledDelay, n.LateMean = longer*meanDelay(from, network.PurposeDoubled), longer*meanDelay(from, network.PurposeLate)
	if clients := c.Options.Workload.Clients; clients > 1 && w.Below(2) == 0 {
		return s.renumber(&c, "c", upTo(1+int(w.Below(uint64(clients-1)))))
	}
	return &c
}

// meanDelay returns the mean length of the lines of one purpose, or 0.
func meanDelay(c *scenarios.Case, p sim.Purpose) time.Duration {
	var sum, n int64
	for _, d := range c.Overrides {
		if d.Key.Purpose() == p {
			sum, n = sum+d.Value.For, n+1
		}
	}
	return time.Duration(sum / max(n, 1))
}
