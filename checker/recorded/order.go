package recorded

import (
	"cmp"
	"math"
	"slices"

	"raftsim/checker"
)

// setTimes gives each operation its place on one scale: the times of the file, or the positions of
// its events.
func (b *builder) setTimes() error {
	way, err := b.chooseOrder()
	if err != nil {
		return err
	}
	fit := true // the times fit into Invoke and Return, and leave room for the initial value
	for i := range b.ops {
		o, s := &b.ops[i], b.ops[i].said
		if way == byLines {
			s.start, s.end = moment{whole: int64(s.begun)}, moment{whole: int64(s.ended)}
		}
		if o.Outcome != checker.OutcomeUnknown && s.end.compare(s.start) < 0 {
			return problemAt(o.EndLine, "the operation ends before it starts: both times must be from the same clock, and the end must not be below the start; leave it out if there was no response")
		}
		o.Invoke, o.Return = s.start.whole, s.end.whole
		fit = fit && s.start.part|s.end.part == 0 && o.Invoke != math.MinInt64
	}
	b.noteEqualTimes()
	if fit {
		return nil
	}
	all := make([]moment, 0, 2*len(b.ops))
	for i := range b.ops {
		all = append(all, b.ops[i].said.start, b.ops[i].said.end)
	}
	slices.SortFunc(all, moment.compare)
	all = slices.Compact(all)
	place := func(m moment) int64 {
		at, _ := slices.BinarySearchFunc(all, m, moment.compare)
		return int64(at)
	}
	for i := range b.ops {
		o := &b.ops[i]
		o.Invoke, o.Return = place(o.said.start), place(o.said.end)
	}
	return nil
}

// noteEqualTimes looks for a sign of a coarse clock, which can hide a violation: an operation starts
// at the time when the one before it, of the same client, ends.
func (b *builder) noteEqualTimes() {
	if b.whole == 0 {
		return // chooseOrder has spoken
	}
	last := map[string]*Operation{}
	for i := range b.ops {
		o := &b.ops[i]
		if before := last[o.Client]; before != nil && before.Outcome != checker.OutcomeUnknown && before.said.end == o.said.start {
			b.remark(o.Line, "the operation starts at the time when that of line %d ends. They overlap, so both orders are allowed.", before.Line)
		}
		last[o.Client] = o
	}
}

// chooseOrder decides between the times of events and the order of their lines. Jepsen appends an
// invocation before it sends it, and a completion after the answer. So the lines are right, and
// finer than the times. Another program may have written its events later, client by client.
func (b *builder) chooseOrder() (string, error) {
	chosen := b.options[orderChoice]
	switch {
	case b.whole > 0 && chosen == byLines:
		return "", problemAt(0, "--order lines needs two events for each operation, but each line is a whole one")
	case b.whole > 0:
		return byTimes, nil
	case b.untimed != 0 && chosen == byTimes:
		return "", problemAt(b.untimed, "the event has no time, which --order times needs")
	case b.untimed != 0 && b.clock != 0:
		b.remark(b.untimed, "the event has no time. So the order of the lines counts, and no time does.")
		fallthrough
	case b.untimed != 0:
		return byLines, nil
	}
	d := b.disagreement()
	way := byLines
	if d.favoursTimes(b.indexed) {
		way = byTimes
	}
	if way = b.options.way(orderChoice, way); d.line != 0 {
		b.chose(d.line, orderChoice, way, [2]string{byLines, byTimes}, "the times do not give the same order of operations as the lines")
	}
	return way, nil
}

// disagreement compares the times of events with the order of their lines.
type disagreement struct {
	line          int  // of the first event at which they differ on whether an operation precedes another
	back          bool // a time is below an earlier one
	contradiction bool // each says that another one of two operations came first
	backwards     bool // an operation ends before it starts: the times are useless
	interleaved   bool // an event stands between the two events of an operation
}

func (d disagreement) favoursTimes(indexed bool) bool {
	writtenLater := d.back && !d.interleaved && !indexed
	return !d.backwards && (d.contradiction || writtenLater)
}

func (b *builder) disagreement() (d disagreement) {
	byPosition := make([]int32, b.events+1) // 1 + the position of the operation of each event that counts
	for i := range b.ops {
		o, s := &b.ops[i], b.ops[i].said
		d.interleaved = d.interleaved || s.ended > s.begun+1
		if !o.failed {
			byPosition[s.begun] = int32(i + 1)
		}
		if o.Outcome != checker.OutcomeUnknown {
			byPosition[s.ended] = int32(i + 1)
		}
	}
	later := func(a, b moment) moment { return slices.MaxFunc([]moment{a, b}, moment.compare) }
	earliest := moment{whole: math.MinInt64}
	lastStart, lastEnd, lastStartOfEnded := earliest, earliest, earliest
	for position, at := range byPosition {
		if at == 0 {
			continue
		}
		o, s := &b.ops[at-1], b.ops[at-1].said
		if position == int(s.begun) {
			if s.start.compare(lastEnd) <= 0 {
				d.line, d.back = cmp.Or(d.line, o.Line), d.back || s.start != lastEnd
			}
			d.contradiction = d.contradiction || o.Outcome != checker.OutcomeUnknown && s.end.compare(lastStartOfEnded) < 0
			lastStart = later(lastStart, s.start)
			continue
		}
		if s.end.compare(lastStart) < 0 {
			d.line, d.back = cmp.Or(d.line, o.EndLine), true
		}
		d.backwards = d.backwards || s.end.compare(s.start) < 0
		lastEnd, lastStartOfEnded = later(lastEnd, s.end), later(lastStartOfEnded, s.start)
	}
	return d
}
