package explain

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
)

const maxHeadlineLines = 10

// headline returns the detail of the violation, without the operations that follow it with their times.
func (e *Explanation) headline(p *page) string {
	v := e.Violation.WithoutRemark()
	v.Detail = names.AfterLocks(v)
	before, advice := aroundOperations(v)
	v.Detail = before
	isCrash := len(e.Excerpts) > 0 && v.Property == checker.Crash
	if short := p.short(before, maxHeadlineLines*Width); isCrash && short != before { // its warnings must be on the first screen
		v.Detail = short + " (--all has the rest)"
	}
	if v.Rule != ownJudge || len(e.Operations) == 0 {
		v.Detail += v.Parts.Operations
	}
	if at := slices.IndexFunc(e.Operations, func(o Operation) bool { return o.Wrong }); at >= 0 && e.Why != "" {
		v.Detail = fmt.Sprintf("%s, %s, has a wrong response", e.Operations[at].Name, p.short(e.Operations[at].What, Width))
		if e.real && v.Parts.Headline != "" {
			v.Detail += ": " + v.Parts.Headline
		}
	}
	if line := e.lineOfLoop(); line != nil {
		v.Detail += fmt.Sprintf(". The logs have %d lines like this one of %s: %q",
			line.Times+1, line.Procs[0], p.short(line.Text, maxLogLine))
	}
	return v.Detail + advice + e.Violation.Parts.OnCase
}

// aroundOperations returns the detail of a violation before and after its list of operations. Without one, only the advice comes after.
func aroundOperations(v checker.Violation) (before, after string) {
	if v.Parts.Operations == "" {
		before = strings.TrimSuffix(v.Detail, v.Parts.Advice)
		return before, v.Detail[len(before):]
	}
	before, after, _ = strings.Cut(v.Detail, v.Parts.Operations)
	return before, after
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
