package exits

import (
	"bytes"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/output"
)

// suspectText is a part of a log that may have an uncaught exception. It waits for a timeout, because a runtime writes
// a trace in many turns, and because the exception may yet end the whole program.
type suspectText struct {
	file string // "" for the standard output and error
	text []byte
	due  int64 // on the clock of Watch.Awake
	grew bool  // in this turn
}

// checkUncaught is judgeRecovered for code that is not Go. An exception that ends only a thread counts like a recovered panic.
func (w *Watch) checkUncaught(end *ending) {
	isOver := end != nil || w.config.Machine.Death != stage.Alive || w.state().RunIsOver
	w.output.Fresh(isOver, !w.state().Binary, w.collectSuspect) // the check for panics of Go takes the text afterwards
	waiting := w.recovery.suspects[:0]
	for _, s := range w.recovery.suspects {
		if !isOver && len(s.text) < output.Kept && (s.grew || w.Awake() < s.due) {
			s.grew = false
			waiting = append(waiting, s)
			continue
		}
		for _, t := range logs.Traces(string(s.text)) {
			t.File = s.file
			if isOfCrash := end != nil && end.panic != nil && end.panic.Mark == t.Mark; !isOfCrash {
				w.checkTrace(t)
			}
		}
	}
	w.recovery.suspects = waiting
	if w.threads != nil {
		w.threads.check(end, isOver)
	}
}

func (w *Watch) collectSuspect(file string, fresh []byte) {
	if len(fresh) == 0 {
		return
	}
	r := &w.recovery
	if at := slices.IndexFunc(r.suspects, func(s suspectText) bool { return s.file == file }); at >= 0 {
		r.suspects[at].text, r.suspects[at].grew = append(r.suspects[at].text, fresh...), true
	} else if logs.MayHaveUncaught(fresh) {
		r.suspects = append(r.suspects, suspectText{file: file, text: bytes.Clone(fresh), due: w.limit()})
	}
}

func (w *Watch) checkTrace(t logs.Trace) {
	first := firstLineOf(t.Panic)
	mayBeCovered := !t.OfRuntime() || t.Ends == logs.EndsUnknown
	switch {
	case t.Ends == logs.EndsNothing:
	case mayBeCovered && w.config.Role.MayRecover.Covers(t.Text):
		w.run.Exempt(checker.ExemptExitAllowed)
		w.note(kind.Told, "goes on after a failure, which may_recover permits: "+first)
	case t.Ends == logs.EndsThread:
		text := "a thread of the program failed: " + first
		if mayBeCovered {
			text += ". If it does so on purpose, see the key may_recover"
		}
		w.note(kind.Panicked, "has lost a thread: "+first, "reason", first, "stack", t.Stack, "mark", 1)
		w.findCrash(ending{rule: "program-panicked", text: text, mark: t.Mark, stack: t.Stack})
	default:
		w.doubt(fmt.Sprintf("the main thread of %s may have ended with %.200q. If it catches that exception, "+
			"add may_recover = [%q] to [[server]]", w.name(), first, logs.SteadyPart(t.Root())))
	}
}
