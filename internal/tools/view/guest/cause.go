package guest

import (
	"slices"
	"strings"

	"raftsim/internal/run/kind"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// eventTest says whether an event is of some sort.
type eventTest func(*record.Event) bool

// causeOf guesses which key event has caused the violation, and returns its position. It takes the newest event
// that passes the earliest test. Events of clients, and those at the time of the violation, are only symptoms.
func causeOf(rec *record.Record, x *explain.Explanation) int {
	last := len(x.Key) - 1
	tests := []eventTest{func(e *record.Event) bool { return slices.Contains(rec.Findings[0].Contradicts, e.Number) }}
	if wrong := rec.Event(x.Key[last].Number); wrong != nil && wrong.Kind == kind.Completed {
		tests = append(tests, causesOfResponse(rec, wrong, x.Operations)...)
	}
	tests = append(tests,
		func(e *record.Event) bool { return affects(e, x.Key[last].Procs...) },
		func(*record.Event) bool { return true })
	for _, fits := range tests {
		for i, key := range slices.Backward(x.Key[:last]) {
			e := rec.Event(key.Number)
			if e == nil || e.At >= x.Key[last].At || isOfClient(rec, e) {
				continue
			}
			if fits(e) {
				return i
			}
		}
	}
	return last
}

// causesOfResponse returns the tests for the cause of a wrong response, the most likely one first.
func causesOfResponse(rec *record.Record, wrong *record.Event, named []explain.Operation) []eventTest {
	began := wrong.At
	var servers, words []string
	for _, o := range named {
		began = min(began, o.Began)
		servers = append(servers, o.Servers...)
		words = append(words, strings.Fields(o.What)...)
	}
	meanwhile := func(kinds ...string) eventTest {
		return func(e *record.Event) bool {
			return slices.Contains(kinds, e.Kind) && e.At+sim.Time(e.Int("for")) >= began
		}
	}
	fault, loss := meanwhile(kind.Fault), meanwhile(kind.DiskWiped, kind.DiskLoss, kind.DiskCorrupted)
	isNamed := func(value string) bool { return slices.Contains(words, value) }
	return []eventTest{
		func(e *record.Event) bool { return loss(e) && slices.ContainsFunc(e.Strs("holds"), isNamed) },
		func(e *record.Event) bool { return loss(e) && affects(e, servers...) },
		loss,
		func(e *record.Event) bool { return fault(e) && endsServer(rec, e) },
		func(e *record.Event) bool { return fault(e) && affects(e, wrong.Str("server")) },
		fault,
		func(e *record.Event) bool {
			return slices.Contains([]string{kind.DiskWiped, kind.DiskLoss, kind.DiskCorrupted, kind.Fault}, e.Kind)
		},
	}
}

// endsServer reports whether a server ends when a fault is injected, and so loses its memory.
func endsServer(rec *record.Record, fault *record.Event) bool {
	return slices.ContainsFunc(rec.Events, func(e record.Event) bool {
		return e.At == fault.At && e.Kind == kind.Ended && affects(fault, e.Proc)
	})
}

func affects(e *record.Event, procs ...string) bool {
	return slices.ContainsFunc(procs, func(name string) bool {
		return name != "" && (name == e.Proc || slices.Contains(e.Strs("strikes"), name))
	})
}

func isOfClient(rec *record.Record, e *record.Event) bool {
	isClient := func(p record.Process) bool { return p.Name == e.Proc && p.Role == "client" }
	return e.Kind != kind.Fault && slices.ContainsFunc(rec.Processes, isClient)
}
