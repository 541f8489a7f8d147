package exits

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/panicstack"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/losses"
	"raftsim/sim"
)

// These are the kinds of events of this package.
const (
	KindExcused    = "excused"     // a server ends by itself, and may. Values: exemption, reason.
	KindChildEnded = "child-ended" // Values: process.
)

// FieldCrashed is 1 in the event of an ending by a signal of C code.
const FieldCrashed = "crashed"

// End is the end of a process without a kill or a power loss.
type End struct {
	Text        string             // says how it has ended
	Limit       *native.LimitError // nil unless a limit has ended it
	Excess      string             // what it has used, if that is the limit of real time or memory
	AwaitsChild bool               // it waits for a child that never runs

	exit   native.Exit
	ending ending
}

// End reads the last output of a process that has ended by itself, or has given up.
func (w *Watch) End(exit native.Exit) End {
	w.output.EndLine()
	w.takeRecovered()
	e := w.ending(w.process(), exit)
	if line := w.output.GaveUp(); line != "" && e.panic == nil {
		e = gaveUpWith(line)
	}
	w.judgeRecovered(&e)
	end := End{Text: e.text, AwaitsChild: errors.As(exit.Err, new(*native.IdleChildError)), exit: exit, ending: e}
	if errors.As(exit.Err, &end.Limit) {
		end.Text = end.Limit.Error() + whereabouts(end.Limit.Stacks)
		switch end.Limit.Limit {
		case native.Spin:
			end.Excess = end.Limit.Amount + " of real CPU time"
		case native.Memory:
			end.Excess = end.Limit.Amount + " of memory"
		}
	} else if exit.Err != nil {
		end.Text = exit.Err.Error()
	}
	return end
}

// ExplainClient describes the end of a client that is a binary. Its last lines have the place of an exception, in any language.
func (w *Watch) ExplainClient(exit native.Exit) string {
	const mostLines = 20
	text := "the client ended with " + How(exit) + ", so the run says nothing about the servers."
	if tail := strings.TrimRight(w.output.Tail(), "\n"); tail != "" {
		text += " Its last lines are:"
		lines := strings.Split(tail, "\n")
		for _, line := range lines[max(0, len(lines)-mostLines):] {
			text += "\n  " + sim.Printable(line)
		}
	}
	return text
}

// Verdict says what an end means for the run.
type Verdict int

// These are the verdicts.
const (
	Stopped      Verdict = iota // it has followed SIGTERM
	Excused                     // by an exemption
	Damaged                     // excused by a corruption, which the next start meets again
	Retries                     // excused as a failed join
	Accused                     // the run has a violation
	Inconclusive                // the run cannot go on, and has no verdict
	Failed                      // the simulator cannot run the program
)

// Judge adds the events, the exemption or the violation of an end. The error is the reason for Inconclusive or Failed.
func (w *Watch) Judge(end End) (Verdict, error) {
	e, err := end.ending, end.exit.Err
	var idle *native.IdleChildError
	switch {
	case errors.As(err, &idle):
		return Inconclusive, fmt.Errorf("on %s, %w", w.name(), idle)
	case end.Excess != "":
		e = ending{rule: "program-busy", text: err.Error() + whereabouts(end.Limit.Stacks), reason: err.Error(), stack: end.Limit.Stacks}
		if end.Limit.Limit == native.Memory {
			e.rule = "program-too-large"
		}
	case end.Limit != nil && end.Limit.Stacks != "":
		return Failed, fmt.Errorf("%w\n\n%s", end.Limit, dump.GroupStacks(end.Limit.Stacks))
	case err != nil:
		return Failed, err
	case w.isClient():
		e.rule = "client-ended"
	default:
		return w.judgeServer(e, end.exit)
	}
	w.accuse(e)
	return Accused, nil
}

func (w *Watch) judgeServer(e ending, exit native.Exit) (Verdict, error) {
	exemption, excused := w.exemption(e)
	wouldNeverServe := exemption == checker.ExemptExitAllowed && !w.state().Ready
	switch {
	case w.state().Stopping && e.panic == nil:
		w.config.Journal.Tell(w.config.Machine.Proc, "exits after SIGTERM")
		return Stopped, nil
	case w.endsAtRefusal(e) && (!excused || wouldNeverServe):
		return Inconclusive, errors.New(w.doubtOfRefusal(w.process().RefusedAtEnd()))
	case excused:
		return w.excuse(e, exemption), nil
	case e.panic == nil && w.output.GaveUp() == "" && w.mayRetry():
		w.retry(e)
		return Retries, nil
	}
	w.accuse(w.explained(e, exit))
	return Accused, nil
}

func (w *Watch) excuse(e ending, exemption checker.Exemption) Verdict {
	w.run.Exempt(exemption)
	if exemption != checker.ExemptExitAllowed {
		w.doubt(w.doubtOfCrash(e))
		w.doubtLastTraces(e)
	} else if !w.mayRetry() {
		w.doubtPlannedExit(e)
	}
	text := fmt.Sprintf("ends by itself, which is excused (%s): %s", exemption, e.firstReason())
	w.note(KindExcused, text, "exemption", exemption.String(), "reason", e.reason, "mark", 1)
	if exemption == checker.ExemptDamagedServer {
		return Damaged
	}
	return Excused
}

// explained gives the violation of a server its final name, and advice.
func (w *Watch) explained(e ending, exit native.Exit) ending {
	advice := w.adviceOnAbort(e) + w.adviceOnJoin(e) + w.adviceOnDaemon(exit)
	if f := w.fileBehind(e); f != nil && f.Rename(e.mark, w.process()) != e.mark {
		e.bareMark = cmp.Or(e.bareMark, e.mark)
	}
	w.explainStart(&e, How(exit))
	w.nameByLoss(&e)
	e.nameSIGPIPE(exit)
	e.note += advice
	return e
}

// fileBehind returns the broken file that may have ended a server, or nil.
func (w *Watch) fileBehind(e ending) *losses.File {
	if e.panic != nil && e.panic.OfRuntime() {
		return nil
	}
	return w.config.Losses.LastRead(w.process(), w.config.Timeout)
}

// nameByLoss renames the exit of a server that has just read a broken file.
func (w *Watch) nameByLoss(e *ending) {
	if f := w.fileBehind(*e); f != nil {
		e.mark = f.Rename(e.mark, w.process())
		e.note += fmt.Sprintf("just before, the server read %s, which a power loss had hit\n", f.Name())
	}
}

// accuse reports the end of a program as a violation.
func (w *Watch) accuse(e ending) {
	fields := []any{"reason", e.reason, "stack", e.stack, "mark", 1}
	if e.bySignal {
		fields = append(fields, FieldCrashed, 1)
	}
	w.note(kind.Panicked, "ends by itself: "+e.firstReason(), fields...)
	w.findCrash(e)
}

// endsAtRefusal reports whether a thread has ended its server on purpose, right after a call that only the simulator refuses.
func (w *Watch) endsAtRefusal(e ending) bool {
	return w.process().RefusedAtEnd() != "" && (e.panic == nil || !e.panic.OfRuntime())
}

// doubtOfRefusal says why a run is inconclusive whose server cannot do without a refused call.
func (w *Watch) doubtOfRefusal(call string) string {
	advice := "Switch off the feature that needs it"
	switch {
	case strings.HasSuffix(call, "uid"), strings.HasSuffix(call, "gid"), call == "setgroups", strings.Contains(call, "chown"):
		advice = "Start it as that user, with the key user of [[server]]"
	case call == "setrlimit", call == "prlimit64":
		advice = "Switch off that limit. One of memory works if it is at least the key memory"
	}
	return fmt.Sprintf("%s exited right after its call %s, which the simulator refuses. %s", w.name(), call, advice)
}

// findCrash adds the violation of the last event of the kind Panicked.
func (w *Watch) findCrash(e ending) {
	v := checker.Violation{Property: checker.Crash, Rule: e.rule, Detail: e.text, Mark: e.mark, Limitations: e.note}
	names.AddOlder(&v, strings.Replace(e.mark, e.renamed.part, e.renamed.older, 1))
	if e.bareMark != "" {
		v.Bare = v.Signature() + ": " + e.bareMark
	}
	v.Fingerprint.Calls = e.calls()
	if refused := w.suspectRefusals(); refused != nil {
		v.Limitations += "the simulator refused these calls of the process: " + strings.Join(refused, ", ") + "\n"
	}
	if w.isClient() {
		v.Detail = w.name() + ": " + e.text
	} else {
		v.Node = uint64(w.config.Machine.Proc)
	}
	v.Against = checker.Evidence{Kind: kind.Panicked, Node: v.Node}
	w.config.Journal.Add(v)
}

// suspectRefusals returns the refused calls that may explain a crash. A server that has become ready, and has gone on
// for a timeout after a call, can do without it.
func (w *Watch) suspectRefusals() []string {
	if w.state().Ready {
		return w.process().RefusedWithin(w.config.Timeout)
	}
	return w.process().Refused()
}

// whereabouts returns the innermost calls of the goroutine that ran when a limit ended its program. The limit is one
// of real time, so another run may name another line of the same loop.
func whereabouts(stacks string) string {
	for block := range strings.SplitSeq(stacks, "\n\n") {
		if head, _, _ := panicstack.CutHead(block); !head.IsRunning() {
			continue
		}
		var calls []string
		for lines := strings.Split(dump.GroupStacks(block), "\n")[1:]; len(lines) >= 2 && len(calls) < 3; lines = lines[2:] {
			calls = append(calls, lines[0]+" ("+path.Base(strings.TrimSpace(lines[1]))+")")
		}
		if len(calls) > 0 {
			return ". It was in " + strings.Join(calls, ", called by ")
		}
	}
	return ""
}
