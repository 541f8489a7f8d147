package cluster

import (
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/kind"
	"raftsim/internal/servers/dump"
	"raftsim/internal/servers/logs"
	"raftsim/scenarios/stage"
)

// judgeRecovered judges the panics that a server has logged since the last call. end is how the server has just ended, or nil.
// A panic that has led to that end becomes a part of it.
func (n *node) judgeRecovered(end *ending) {
	if n.isClient() {
		return
	}
	w, crashed := n.world, end != nil && end.panic != nil
	panics := n.life.output.recovered(crashed)
	for _, p := range n.life.textFiles.recovered(end != nil || n.Death != stage.Alive) {
		isCopy := slices.ContainsFunc(panics, func(other logs.Panic) bool { return other.Mark == p.Mark })
		if !isCopy && !(crashed && end.panic.IsIn(p.Text)) {
			panics = append(panics, p)
		}
	}
	for i, p := range panics {
		first, _, _ := strings.Cut(p.Text, "\n")
		first = briefly(first)
		if p.File != "" {
			first += " (in " + p.File + ")"
		}
		switch {
		case crashed && strings.Contains(end.panic.Text, p.Text): // the program has logged it, and has panicked again
		case !p.OfRuntime() && n.role.MayRecover.Covers(p.Text):
			w.stage.Exempt(checker.ExemptExitAllowed)
			w.note(n.Proc, kind.Told, "recovers a panic, which may_recover permits: "+first)
		case end != nil && !crashed && i == len(panics)-1:
			if p.Overlooked {
				end.formerMark = end.mark
			}
			end.panic, end.mark, end.stack = &p, "exit after a panic: "+p.Mark, p.Stack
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

// recovered returns the recovered panics in the lines that are new since the last call. crashed says that the output ends with a crash.
func (o *output) recovered(crashed bool) []logs.Panic {
	fresh := o.tail[max(0, len(o.tail)-o.unjudged) : len(o.tail)-min(o.open, o.unjudged)]
	o.unjudged = min(o.open, o.unjudged)
	if !logs.MayHavePanic(fresh) {
		return nil
	}
	text := string(fresh)
	if message, _, found := dump.PanicOf(text); crashed && found {
		text = text[:strings.LastIndex(text, message)]
	} else if crashed {
		return nil // all of it is stacks
	}
	return logs.Recovered(text)
}
