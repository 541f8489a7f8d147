package story

import (
	"fmt"
	"strings"

	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// tracer tells the story about disturbances and the end of faults. It passes every call on to
// the tracer that the run has anyway.
type tracer struct {
	*Story
	next sim.Tracer // may be nil
}

// Step implements sim.Tracer.
func (t tracer) Step(n uint64, ev sim.Event, line []byte, digest uint64) {
	if t.next != nil {
		t.next.Step(n, ev, line, digest)
	}
	if t.drawPending && ev.At > t.at {
		// The picture must show the logs as they were before this event.
		t.flush()
	}
	if ev.To != stage.RefereeProc {
		return
	}
	switch ev.Kind {
	case stage.EventHeal:
		if d, ok := t.run.Effect(ev.Payload); ok {
			t.disturbed(fmt.Sprintf("over: %s", t.config.Vocabulary.AppendKey(nil, d.Key)))
		}
	case stage.EventFaultsEnd:
		t.remark(fact{}, "all faults end: from here on, the cluster must make progress")
	}
}

// Disturbed implements sim.DisturbanceTracer.
func (t tracer) Disturbed(at sim.Time, line []byte) {
	if next, ok := t.next.(sim.DisturbanceTracer); ok {
		next.Disturbed(at, line)
	}
	d, err := t.config.Vocabulary.ParseLine(string(line))
	if err != nil {
		return // an aim that has found its target, or a kind that is only for machines
	}
	switch p := d.Key.Purpose(); {
	case p == workload.PurposeOperation || p == t.config.ElectionPurpose:
		return // the following lines show it
	case t.config.Noisy && (network.Owns(p) || p == disk.SlowSync):
		return // there are too many of them
	}
	key, value, _ := strings.Cut(string(line), " = ")
	key, _, _ = strings.Cut(key, " ~") // the content of the subject is only for machines
	t.disturbed(key + " = " + value)
}

// disturbed writes a disturbance after the line that it interrupts.
func (t tracer) disturbed(line string) {
	if t.run.Now() == t.at && (len(t.line) > 0 || len(t.sends.to) > 0) {
		t.disturbances = append(t.disturbances, line)
		return
	}
	t.flush()
	t.at, t.proc = t.run.Now(), 0
	t.writeEvent("!", line)
}
