package cluster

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
	hasHappened bool          // in this life. Until then, no words of a log count.
	isNew       bool          // to judgeRecovered
	suspects    []suspectText // only of a program with C
}

// afterPanic begins the mark of an exit that a recovered panic has led to.
const afterPanic = "exit after a panic: "

func (n *node) takeRecovered() {
	if r := &n.life.recovery; n.life.process.TakeRecovered() {
		r.hasHappened, r.isNew = true, true
	}
}

// judgeRecovered judges the panics that a server has logged since the last call. end is how the server has just ended, or nil.
// A panic that has led to that end becomes a part of it.
func (n *node) judgeRecovered(end *ending) {
	if n.isClient() {
		return
	}
	if n.life.process.HasC() {
		n.checkUncaught(end)
	}
	if n.isBinary() {
		return
	}
	w, crashed := n.world, end != nil && end.panic != nil
	panics, unclear := n.life.output.Recovered(crashed)
	inFiles, unclearInFiles := n.life.output.RecoveredInFiles(end != nil || n.Death != stage.Alive)
	now := w.stage.Kernel.Now()
	n.takeRecovered()
	if !n.life.recovery.hasHappened && !w.programs.runtime1 { // the first runtime does not tell
		if told := slices.Concat(panics, inFiles); end != nil && !crashed && len(told) > 0 {
			end.bareMark = cmp.Or(end.bareMark, afterPanic+told[len(told)-1].Mark)
		}
		return
	}
	if n.life.recovery.isNew {
		n.life.recovery.isNew = false
		n.life.recovery.toldUntil = now.Add(w.file.Timeout)
		if !crashed && len(panics)+len(inFiles) == 0 {
			w.stage.Exempt(checker.ExemptQuietRecovery)
		}
	}
	for _, p := range slices.Concat(unclear, unclearInFiles) {
		isOfCrash := crashed && end.panic.IsIn(p.Text)
		mayHaveRecovered := now < n.life.recovery.toldUntil || w.programs.runtime1
		_, isAtError := n.recoversAtError(p)
		if mayHaveRecovered && !isOfCrash && !isAtError {
			n.doubtPanic(p)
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
		exemption, isAtError := n.recoversAtError(p)
		switch {
		case crashed && strings.Contains(end.panic.Text, p.Text): // the program has logged it, and has panicked again
		case !p.OfRuntime() && n.role.MayRecover.Covers(p.Text):
			w.stage.Exempt(checker.ExemptExitAllowed)
			w.note(n.Proc, kind.Told, "recovers a panic, which may_recover permits: "+first)
		case isAtError:
			w.stage.Exempt(exemption)
			w.note(n.Proc, kind.Told, "recovers a panic, which an error of its disk explains: "+first)
		case end != nil && !crashed && i == len(panics)-1:
			end.panic, end.mark, end.stack = &p, afterPanic+p.Mark, p.Stack
			end.text += ". Before that, it recovered a panic: " + first
		default:
			hint := ""
			if n.role.MayRecover.Covers(p.Text) {
				first += ". may_recover does not cover a runtime error"
			} else if !p.OfRuntime() {
				hint = ". If it does so on purpose, see the key may_recover"
			}
			w.note(n.Proc, kind.Panicked, "recovers a panic: "+first, "reason", first, "stack", p.Stack, "mark", 1)
			n.findCrash(ending{rule: "program-panicked", text: "the program recovered a panic, and went on: " + first + hint, mark: p.Mark, stack: p.Stack})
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
func (n *node) doubtPanic(p logs.Panic) {
	if n.world.doubt != "" || n.role.MayRecover.Covers(p.Text) {
		return
	}
	n.world.doubt = fmt.Sprintf("%s recovered a panic, and wrote %.200q. "+
		"If it does so on purpose, add may_recover = [%q] to [[server]]", stage.NameOf(n.Proc), briefly(p.Text), p.Declaration())
}
