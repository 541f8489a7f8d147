package explain

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/report/sentences"
)

// headline returns the detail of the violation, without the operations that follow it with their times.
func (e *Explanation) headline(p *page) string {
	v := e.Violation
	var advice, note string
	v.Detail, note = sentences.CutCaseNote(v.Detail)
	if e.real {
		v.Detail, advice = cutAdvice(v.Detail)
		v.Detail = ownWords(&v, e.Operations)
	}
	if at := slices.IndexFunc(e.Operations, func(o Operation) bool { return o.Wrong }); at >= 0 && e.Why != "" {
		v.Detail = fmt.Sprintf("%s, %s, has a wrong response", e.Operations[at].Name, p.short(e.Operations[at].What, Width))
		if e.real && strings.Contains(v.Mark, " ") { // a single word only names the operation
			v.Detail += ": " + v.Mark
		}
	}
	if line := e.lineOfLoop(); line != nil {
		v.Detail += fmt.Sprintf(". The logs have %d lines like this one of %s: %q",
			line.Times+1, line.Procs[0], p.short(line.Text, maxLogLine))
	}
	return v.Detail + advice + note
}

var nextSentence = regexp.MustCompile(`\. [A-Z]`)

// cutAdvice cuts off the sentences that follow a violation and its list of operations.
func cutAdvice(detail string) (rest, advice string) {
	from := max(0, strings.LastIndex(detail, " [step "))
	at := nextSentence.FindStringIndex(detail[from:])
	if at == nil {
		return detail, ""
	}
	return detail[:from+at[0]], detail[from+at[0]:]
}

// lineOfLoop returns the log line that a server repeats most in endless work, or nil. It prefers a rare line.
func (e *Explanation) lineOfLoop() *Event {
	const often = 100
	if e.Violation.Property != checker.Bound {
		return nil
	}
	var rare []Event
	if e.Rare != nil {
		for _, l := range e.Rare.Lines {
			rare = append(rare, l.Event)
		}
	}
	for _, lines := range [][]Event{rare, slices.Clone(e.LastLines)} {
		lines = slices.DeleteFunc(lines, func(l Event) bool { return l.Times < often || !slices.ContainsFunc(l.Procs, e.odd.names) })
		if len(lines) > 0 {
			most := slices.MaxFunc(lines, func(a, b Event) int { return a.Times - b.Times })
			return &most
		}
	}
	return nil
}
