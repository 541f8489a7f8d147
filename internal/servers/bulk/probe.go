package bulk

import (
	"cmp"
	"slices"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/sim"
)

// A client program or a server may know only the keys of the workload. So before the first bulk write, one client checks that
// some further keys have no value, that a write to the first one can be read, and that the others still have none. A read that
// misses that write is wrong only if the probe succeeds in the end.

// bulkProbe says how far that is.
type bulkProbe struct {
	step         int
	oldReads     int
	write        bulkOperation      // the last one
	faults       uint64             // before that write
	acknowledged *history.Operation // the last such write
	missed       *suspect           // the first write that a read has missed
}

// These are its steps.
const (
	probedKeys     = 3
	probeWrites    = probedKeys
	probeReadsBack = probeWrites + 1
	probeEnds      = probeReadsBack + probedKeys
)

func (ch *Writers) needsProbe() bool {
	return ch.log.Plan.WritesValues() && ch.probe.step < probeEnds
}

func (ch *Writers) beginProbe(c *Writer) {
	if ch.keys.all == nil {
		ch.keys.all = make([]bulkKey, probedKeys)
		ch.keys.nextOld = probedKeys
	}
	if ch.probe.step != probeWrites {
		ch.start(c, probeTask, ch.log.Plan.Final[0], ch.probe.step%probeReadsBack, ch.serverFor(c))
		return
	}
	ch.start(c, probeTask, ch.log.Plan.FirstWrite(), 0, ch.serverFor(c))
	ch.probe.write, ch.probe.faults = c.op, ch.host.Faults()
}

func (ch *Writers) takeProbe(c *Writer, m *messages.Message) {
	const mostOldReads = 10
	p, o := &ch.probe, ch.whole(c.key, c.op)
	if o.Outcome != history.Answered {
		return
	}
	if p.step == probeWrites {
		p.acknowledged = o
	}
	o.EndedAt, o.Response = cmp.Or(m.Server, o.Server), m.Response
	problem := o.TakeAnswer(m.Answer)
	switch {
	case problem != "", p.step != probeReadsBack && len(o.Values()) > 0:
		ch.GiveUp("the new key " + o.Key + " has a value")
	case p.step != probeReadsBack, slices.Contains(o.Values(), ch.valueOf(p.write)):
		p.step++
	case p.oldReads < mostOldReads:
		p.oldReads++
		c.restsTil = ch.log.Now().Add(ch.host.Settling / 4)
		if p.missed == nil && len(o.Values()) == 0 && !ch.log.Plan.Weak() {
			p.missed = &suspect{writes: []*history.Operation{p.acknowledged}, newest: map[sim.ProcID]*history.Operation{}}
			ch.addRead(p.missed, o)
		}
	case ch.host.Faults() > p.faults: // one may have lost the write
		p.step, p.oldReads = probeWrites, 0
	default:
		ch.GiveUp("no read shows the write to " + o.Key)
	}
	if !ch.needsProbe() && p.missed != nil {
		ch.reads.suspects = map[int]*suspect{0: p.missed}
	}
}

// Ended takes a checked operation. If that shows the write of a probe that has not succeeded, the client program has sent the write
// to this key. It then joins the history, with an unknown outcome.
func (ch *Writers) Ended(o *history.Operation) {
	if !ch.needsProbe() {
		return
	}
	for _, value := range o.Values() {
		_, isProbe := ch.writerOf(value)
		if isProbe && !slices.ContainsFunc(ch.log.History, func(other *history.Operation) bool { return other.Value == value }) {
			write := ch.whole(0, ch.probe.write)
			write.Key, write.KeyNumber, write.Value, write.ClientID = o.Key, o.KeyNumber, value, o.ClientID
			ch.log.History = append(ch.log.History, write)
			ch.GiveUp("a write to " + bulkKeyName(0) + " has changed " + o.Key)
		}
	}
}
