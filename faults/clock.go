package faults

import (
	"strconv"
	"strings"
	"time"

	"raftsim/sim"
)

// This file is about clocks. With every fault, local time never goes back, and it stands still only
// if the machine does. Servers may rely on that. Lease reads rely on a bound on how far two clocks
// drift apart (thesis §6.4.1). The rest of Raft uses clocks only to decide when to hold elections
// (paper §5.6). So every clock may always be wrong by a few parts per million. Steps, other rates
// and suspended machines break only the contract of lease reads.

// PerMillion is the unit of rates: a clock with error ppm runs at (PerMillion + ppm) / PerMillion.
const PerMillion = 1_000_000

// Bounds of the error of a rate, in parts per million: a tenth of true time, and ten times true
// time.
const (
	slowestRate int64 = -900_000
	fastestRate int64 = 9 * PerMillion
)

// longestStep is the longest step by which a clock is set forward.
const longestStep = time.Hour

// clock is what the engine knows about the clock of one server, in parts per million.
type clock struct {
	drift int64 // during the whole run
	extra int64 // sum of the faults in effect
}

// rate returns the error of the rate: the sum of all errors, within the bounds of a clock.
func (c clock) rate() int64 { return min(max(c.drift+c.extra, slowestRate), fastestRate) }

// setDrift sets the error of a clock for the whole run.
func (e *Engine) setDrift(d sim.Disturbance) bool {
	c := e.clockOf(subject(d))
	c.drift = d.Value.N
	e.world.SetClockRate(subject(d), c.rate())
	return true
}

// stepClock sets the clock of a server forward. A server that is down would not notice, so the step
// is left out.
func (e *Engine) stepClock(d sim.Disturbance) bool {
	if !e.world.Up(subject(d)) {
		return false
	}
	e.world.StepClock(subject(d), time.Duration(d.Value.N))
	return true
}

// changeRate changes the sum of the faults of a clock, in parts per million.
func (e *Engine) changeRate(id sim.ProcID, by int64) {
	c := e.clockOf(id)
	before := c.rate()
	if c.extra += by; c.rate() != before {
		e.world.SetClockRate(id, c.rate())
	}
}

// clockOf returns the clock of a server of the run.
func (e *Engine) clockOf(id sim.ProcID) *clock {
	for len(e.clocks) <= int(id) {
		e.clocks = append(e.clocks, clock{})
	}
	return &e.clocks[id]
}

// driftRatio returns the fraction of clocks that are wrong all through a run: 1 if clocks may be
// wrong, else 0.
func driftRatio(k *Knobs) *sim.Ratio {
	if k.ClockDrift > 0 {
		return &sim.Ratio{Num: 1, Den: 1}
	}
	return &sim.Ratio{}
}

// drawDrift draws the error of a clock: two words. Half of the clocks have the largest error that
// is allowed, because a rule that fails within a bound fails most easily at the bound.
func drawDrift(k *Knobs, _ *Population, w *sim.Words) sim.Value {
	n := w.Between(-k.ClockDrift, k.ClockDrift)
	switch {
	case !w.Chance(sim.Ratio{Num: 1, Den: 2}):
	case n < 0:
		n = -k.ClockDrift
	default:
		n = k.ClockDrift
	}
	return sim.Value{N: n}
}

// rate draws the error of another rate: two words.
func (k *Knobs) rate(w *sim.Words) int64 {
	more := logBetween(w, time.Duration(k.RateMax/1000), time.Duration(k.RateMax))
	if slower := w.Below(2) == 1; slower {
		return min(-more*PerMillion/(PerMillion+more), -1)
	}
	return more
}

// errorFormat is the value of the rate error of a clock: "200ppm".
type errorFormat struct{}

const errorUnit = "ppm"

// Form implements sim.ValueFormat.
func (errorFormat) Form() string { return "200ppm or -200ppm (-900000 to 9000000)" }

// Append implements sim.ValueFormat.
func (errorFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, calmWord...)
	}
	return append(strconv.AppendInt(dst, v.N, 10), errorUnit...)
}

// Parse implements sim.ValueFormat.
func (f errorFormat) Parse(text string) (sim.Value, error) {
	p := readValue(text)
	number, unit := strings.CutSuffix(p.next(), errorUnit)
	n, err := strconv.ParseInt(number, 10, 64)
	p.bad = p.bad || !unit || err != nil || n == 0 || n < slowestRate || n > fastestRate
	return p.end(text, f, sim.Value{N: n})
}

// stepFormat is the value of a step: "at 1.2s by +200ms".
type stepFormat struct{}

// Form implements sim.ValueFormat.
func (stepFormat) Form() string { return "at 1.2s by +200ms (forward, at most 1h)" }

// Append implements sim.ValueFormat.
func (stepFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, calmWord...)
	}
	return append(append(appendAt(dst, v), " by +"...), time.Duration(v.N).String()...)
}

// Parse implements sim.ValueFormat.
func (f stepFormat) Parse(text string) (sim.Value, error) {
	p := readValue(text)
	v := sim.Value{At: p.at()}
	p.want("by")
	size, forward := strings.CutPrefix(p.next(), "+")
	d, err := time.ParseDuration(size)
	p.bad = p.bad || !forward || err != nil || d <= 0 || d > longestStep
	v.N = int64(d)
	return p.end(text, f, v)
}

// rateFormat is the value of a rate: "at 1.2s for 300ms 2x". N is the error, in parts per million.
type rateFormat struct{}

const ratePlaces = 6

// Form implements sim.ValueFormat.
func (rateFormat) Form() string {
	return "at 1.2s for 300ms 2x (0.1x to 10x, except 1x, with up to six decimal places)"
}

// Append implements sim.ValueFormat.
func (rateFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, calmWord...)
	}
	dst = append(appendFor(appendAt(dst, v), v), ' ')
	return append(appendRate(dst, v.N), 'x')
}

func appendRate(dst []byte, ppm int64) []byte {
	rate := uint64(max(PerMillion+min(max(ppm, slowestRate), fastestRate), 0))
	dst = strconv.AppendUint(dst, rate/PerMillion, 10)
	if rate %= PerMillion; rate > 0 {
		// A one before the places keeps their leading zeros.
		places := strconv.AppendUint(nil, PerMillion+rate, 10)[1:]
		dst = append(append(dst, '.'), strings.TrimRight(string(places), "0")...)
	}
	return dst
}

// Parse implements sim.ValueFormat.
func (f rateFormat) Parse(text string) (sim.Value, error) {
	p := readValue(text)
	v := sim.Value{At: p.at(), For: p.length()}
	number, times := strings.CutSuffix(p.next(), "x")
	whole, places, point := strings.Cut(number, ".")
	p.bad = p.bad || !times || point && places == "" || len(places) > ratePlaces
	if !p.bad {
		n, err := strconv.ParseUint(whole+places+strings.Repeat("0", ratePlaces-len(places)), 10, 40)
		v.N = int64(n) - PerMillion
		p.bad = err != nil || v.N == 0 || v.N < slowestRate || v.N > fastestRate
	}
	return p.end(text, f, v)
}
