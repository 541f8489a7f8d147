package record

import (
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// AddViolation adds the event of a violation that a judge has just found.
func (w *Writer) AddViolation(v checker.Violation) uint64 {
	w.KeepPast(w.at)
	return w.add(w.cause, sim.ProcID(v.Node), kind.Violation, v.Detail, []any{"rule", v.Signature()})
}

func (e *Event) isViolation() bool { return e.Kind == kind.Violation }

// place finds the events of a finding. It adds the event of a violation that was found after the run.
func (w *Writer) place(f *Finding, operations []Event) {
	r, text := &w.record, sim.Printable(f.Detail)
	which := slices.IndexFunc(w.violations, func(number uint64) bool {
		e := r.Event(number)
		return e.At >= sim.Time(f.At) && e.Text == text && e.Str("rule") == f.Signature()
	})
	told := which >= 0
	if !told {
		w.AddViolation(f.Violation)
		which = len(w.violations) - 1
	}
	at := r.Index(w.violations[which])
	if e := &r.Events[at]; f.At > 0 && f.Step > 0 && (!told || e.Step > f.Step || e.At > sim.Time(f.At)) { // the stage heard of it only later
		if i := w.lastOfStep(r.Events[:at], &f.Violation); i >= 0 {
			at = i
		}
	}
	f.Shows = r.Events[at].Number
	if against := w.contradicted(r.Events[:at+1], r.Events[at].Step, &f.Against); against != 0 {
		f.Contradicts = append(f.Contradicts, against)
	}
	f.placeOperations(operations)
	slices.Sort(f.Contradicts)
}

// lastOfStep returns the position of the last event in the step of a violation, of its server if that has
// one. If the record lacks the step, it returns -1.
func (w *Writer) lastOfStep(events []Event, v *checker.Violation) int {
	at, node := -1, w.Name(sim.ProcID(v.Node))
	for i := len(events) - 1; i >= 0 && events[i].At >= sim.Time(v.At); i-- {
		e := &events[i]
		if e.At != sim.Time(v.At) || e.Step > v.Step {
			continue
		} else if e.Proc == node {
			return i
		}
		at = max(at, i)
	}
	return at
}

// contradicted returns the number of the newest event that fits the evidence, or 0. The event that breaks
// the rule may fit too. So one of the violation's step counts only if no earlier one has the same term: with
// another term, that one is about an entry that was replaced. An earlier panic is that of an earlier life.
func (w *Writer) contradicted(events []Event, step uint64, to *checker.Evidence) (number uint64) {
	kinds, node, peer, index := strings.Fields(to.Kind), w.Name(sim.ProcID(to.Node)), w.Name(sim.ProcID(to.Peer)), int64(to.Index)
	var term int64 // of the event with that number
	for i := len(events) - 1; i >= 0 && len(kinds) > 0; i-- {
		switch e := &events[i]; {
		case !slices.Contains(kinds, e.Kind) || node != "" && e.Proc != node || peer != "" && e.Str("peer") != peer:
		case to.Term != 0 && e.Int("term") != int64(to.Term):
		case index != 0 && e.Int("index") != index && (index < e.Int("first") || index > e.Int("last")):
		case number != 0 && e.Step != step && e.Int("term") != term:
			return number
		case step == 0 || e.Step != step || e.Kind == kind.Panicked:
			return e.Number
		case number == 0:
			number, term = e.Number, e.Int("term")
		}
	}
	return number
}

// placeOperations finds the beginnings and ends of the operations that contradict each other.
func (f *Finding) placeOperations(events []Event) {
	for n, o := range f.Against.Operations {
		if o.Client == 0 {
			return
		}
		client := "c" + strconv.FormatUint(o.Client, 10)
		for i := range events {
			e := &events[i]
			if e.Proc != client || e.Int("number") != int64(o.Seq) {
				continue
			}
			f.Contradicts = append(f.Contradicts, e.Number)
			if n == 0 && e.Kind == kind.Completed && f.At == 0 { // a judge of histories knows no time
				f.Shows = e.Number
			}
		}
	}
}

// operations returns the events that begin or end an operation of a client.
func (r *Record) operations() (all []Event) {
	for i := range r.Events {
		if k := r.Events[i].Kind; k == kind.Invoked || k == kind.Completed || k == kind.Abandoned {
			all = append(all, r.Events[i])
		}
	}
	return all
}
