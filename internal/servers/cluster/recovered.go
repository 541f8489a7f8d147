package cluster

import (
	"strings"

	"raftsim/checker"
	"raftsim/internal/kind"
	"raftsim/internal/servers/dump"
	"raftsim/internal/servers/logs"
)

// judgeRecovered judges the panics that a server has logged since the last call. end is how the server has just ended, or nil.
// A panic that has led to that end becomes a part of it.
func (n *node) judgeRecovered(end *ending) {
	w, o := n.world, &n.life.output
	fresh := o.tail[max(0, len(o.tail)-o.unjudged) : len(o.tail)-min(o.open, o.unjudged)]
	if o.unjudged = min(o.open, o.unjudged); n.isClient() || !logs.MayHavePanic(fresh) {
		return
	}
	text, crashed := string(fresh), end != nil && end.panic != nil
	if message, _, found := dump.PanicOf(text); crashed && found {
		text = text[:strings.LastIndex(text, message)]
	} else if crashed {
		return // all of it is stacks
	}
	panics := logs.Recovered(text)
	for i, p := range panics {
		first, _, _ := strings.Cut(p.Text, "\n")
		first = briefly(first)
		switch {
		case crashed && strings.Contains(end.panic.Text, p.Text): // the program has logged it, and has panicked again
		case !p.OfRuntime() && n.role.mayRecover.covers(p.Text):
			w.stage.Exempt(checker.ExemptExitAllowed)
			w.note(n.Proc, kind.Told, "recovers a panic, which may_recover permits: "+first)
		case end != nil && !crashed && i == len(panics)-1:
			end.panic, end.mark, end.stack = &p, "exit after a panic: "+p.Mark, p.Stack
			end.text += ". Before that, it recovered a panic: " + first
		default:
			hint := ""
			if n.role.mayRecover.covers(p.Text) {
				first += ". may_recover does not cover a runtime error"
			} else if !p.OfRuntime() {
				hint = ". If it does so on purpose, see the key may_recover"
			}
			w.note(n.Proc, kind.Panicked, "recovers a panic: "+first, "reason", first, "stack", p.Stack, "mark", 1)
			n.findCrash(ending{rule: "program-panicked", text: "the program recovered a panic, and went on: " + first + hint, mark: p.Mark, stack: p.Stack})
		}
	}
}
