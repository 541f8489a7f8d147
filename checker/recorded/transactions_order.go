package recorded

import (
	"cmp"
	"math"
)

// txnTimes compares the times of events with the order of their lines, while the file is read.
type txnTimes struct {
	disagreement
	origin           int64         // the whole part of the first time
	starts           map[int]int64 // by client; nil before the first time
	latest           int64
	lastStartOfEnded int64
}

// timeOf returns the place of an invocation or a commit: that among the events, or its time with --order times.
func (b *txnBuilder) timeOf(client int, e *entry) (int64, error) {
	way := b.options[orderChoice]
	switch {
	case !b.level.RealTime() || way == byLines: // the events of one process are always in order
		return int64(b.events), nil
	case e.start.isNothing() && way == byTimes:
		return 0, problemAt(e.line, "the event has no time, which --order times needs")
	case e.start.isNothing():
		return int64(b.events), nil
	}
	m, err := b.momentOf(e.line, "time", &e.start)
	if b.times.starts == nil {
		b.times = txnTimes{origin: m.whole, starts: map[int]int64{}, lastStartOfEnded: math.MinInt64}
	}
	at := m.rank(b.times.origin)
	if way == byTimes {
		return at, err
	}
	b.times.interleaved = b.times.interleaved || len(b.open) > 0
	b.times.note(client, e, at)
	return int64(b.events), err
}

// rank maps moments to integers in the same order. Moments whose distances from the origin agree in 15 digits
// may become equal, which invents no violation.
func (m moment) rank(origin int64) int64 {
	part := float64(m.part) / 1e18
	if m.whole < origin {
		return -int64(math.Float64bits(float64(uint64(origin-m.whole)) - part))
	}
	return int64(math.Float64bits(float64(uint64(m.whole-origin)) + part))
}

func (t *txnTimes) note(client int, e *entry, at int64) {
	if at < t.latest {
		t.line, t.back = cmp.Or(t.line, e.line), true
	}
	t.latest = max(t.latest, at)
	if e.kind == "invoke" {
		t.starts[client] = at
		return
	}
	t.backwards = t.backwards || at < t.starts[client]
	t.contradiction = t.contradiction || at < t.lastStartOfEnded
	t.lastStartOfEnded = max(t.lastStartOfEnded, t.starts[client])
}

// checkOrder refuses a file whose lines were probably not written in real time.
func (b *txnBuilder) checkOrder() error {
	const text = "the times do not give the same order of events as the lines"
	if b.times.favoursTimes(b.indexed) {
		return problemAt(b.times.line, text+": add --order times or --order lines")
	}
	if b.times.back {
		b.chose(b.times.line, orderChoice, byLines, [2]string{byLines, byTimes}, text)
	}
	return nil
}
