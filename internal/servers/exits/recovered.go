package exits

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// recovery says until when a line of a log may be about a recovered panic. Much correct code recovers panics, so neither the
// fact nor unclear words count alone.
type recovery struct {
	toldUntil   sim.Time
	hasHappened bool          // in this process. Until then, no words of a log count.
	isNew       bool          // to judgeRecovered
	suspects    []suspectText // only of a program with C
}

// afterPanic begins the mark of an exit that a recovered panic has led to.
const afterPanic = "exit after a panic: "

func (w *Watch) takeRecovered() {
	if r := &w.recovery; w.process().TakeRecovered() {
		r.hasHappened, r.isNew = true, true
	}
}

// CheckLog judges the failures that a server has logged since the last call, and has survived.
func (w *Watch) CheckLog() { w.judgeRecovered(nil) }

// judgeRecovered judges the panics that a server has logged since the last call. end is how the server has just ended, or nil.
// A panic that has led to that end becomes a part of it.
func (w *Watch) judgeRecovered(end *ending) {
	if w.isClient() {
		return
	}
	if w.process().HasC() {
		w.checkUncaught(end)
	}
	if w.state().Binary {
		return
	}
	crashed := end != nil && end.panic != nil
	panics, unclear := w.output.Recovered(crashed)
	inFiles, unclearInFiles := w.output.RecoveredInFiles(end != nil || w.config.Machine.Death != stage.Alive)
	now := w.run.Kernel.Now()
	w.takeRecovered()
	if !w.recovery.hasHappened {
		if told := slices.Concat(panics, inFiles); end != nil && !crashed && len(told) > 0 {
			end.bareMark = cmp.Or(end.bareMark, afterPanic+told[len(told)-1].Mark)
		}
		return
	}
	if w.recovery.isNew {
		w.recovery.isNew = false
		w.recovery.toldUntil = now.Add(w.config.Timeout)
		if !crashed && len(panics)+len(inFiles) == 0 {
			w.run.Exempt(checker.ExemptQuietRecovery)
		}
	}
	for _, p := range slices.Concat(unclear, unclearInFiles) {
		isOfCrash := crashed && end.panic.IsIn(p.Text)
		mayHaveRecovered := now < w.recovery.toldUntil
		_, isAtError := w.recoversAtError(p)
		if mayHaveRecovered && !isOfCrash && !isAtError {
			w.doubtPanic(p)
		}
	}
	for _, p := range inFiles {
		isCopy := slices.ContainsFunc(panics, func(other logs.Panic) bool { return other.Mark == p.Mark })
		if !isCopy && !(crashed && end.panic.IsIn(p.Text)) {
			panics = append(panics, p)
		}
	}
	for i, p := range panics {
		first := firstLineOf(p)
		exemption, isAtError := w.recoversAtError(p)
		switch {
		case crashed && strings.Contains(end.panic.Text, p.Text): // the program has logged it, and has panicked again
		case !p.OfRuntime() && w.config.Role.MayRecover.Covers(p.Text):
			w.run.Exempt(checker.ExemptExitAllowed)
			w.note(kind.Told, "recovers a panic, which may_recover permits: "+first)
		case isAtError:
			w.run.Exempt(exemption)
			w.note(kind.Told, "recovers a panic, which an error of its disk explains: "+first)
		case end != nil && !crashed && i == len(panics)-1:
			end.panic, end.mark, end.stack = &p, afterPanic+p.Mark, p.Stack
			end.renamed = renamingOf(p)
			end.text += ". Before that, it recovered a panic: " + first
		default:
			hint := ""
			if w.config.Role.MayRecover.Covers(p.Text) {
				first += ". may_recover does not cover a runtime error"
			} else if !p.OfRuntime() {
				hint = ". If it does so on purpose, see the key may_recover"
			}
			w.note(kind.Panicked, "recovers a panic: "+first, "reason", first, "stack", p.Stack, "mark", 1)
			w.findCrash(ending{rule: "program-panicked", text: "the program recovered a panic, and went on: " + first + hint, mark: p.Mark, renamed: renamingOf(p), stack: p.Stack})
		}
	}
}

func firstLineOf(p logs.Panic) string {
	first, _, _ := strings.Cut(p.Text, "\n")
	first = briefly(first)
	if p.File != "" {
		first += " (in " + p.File + ")"
	}
	return first
}

// doubtPanic makes the run inconclusive, unless may_recover declares the line.
func (w *Watch) doubtPanic(p logs.Panic) {
	if w.config.Role.MayRecover.Covers(p.Text) {
		return
	}
	w.doubt(fmt.Sprintf("%s recovered a panic, and wrote %.200q. "+
		"If it does so on purpose, add may_recover = [%q] to [[server]]", w.name(), briefly(p.Text), p.Declaration()))
}
