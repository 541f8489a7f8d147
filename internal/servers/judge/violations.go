package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// OwnJudge is the rule of the judge of the client program. That judge has its own words for the answers, so its
// violations repeat only those of up to shortAnswer bytes.
const (
	OwnJudge    = "own-judge"
	shortAnswer = 60
)

// Contradiction returns a violation that names operations. The first one has the wrong answer.
func Contradiction(rule, text string, named []*history.Operation) checker.Violation {
	v := checker.Violation{Property: checker.Linearizability, Rule: rule, Detail: text}
	if len(named) == 0 {
		return v
	}
	named = wholeOperations(named)
	named = named[:min(len(named), len(v.Against.Operations))]
	v.Mark = named[0].Name
	v.Step = max(named[0].BeganStep, named[0].EndedStep)
	for _, o := range named {
		v.Against = v.Against.With(o.ClientID, o.Number)
	}
	var lines []string
	for _, o := range slices.SortedFunc(slices.Values(named), func(a, b *history.Operation) int { return int(a.Call - b.Call) }) {
		end := fmt.Sprintf("unknown [step %d, ...]", o.BeganStep)
		if o.Outcome == history.Answered && rule == OwnJudge && len(o.Answer) > shortAnswer {
			end = fmt.Sprintf("answered [step %d, %d]", o.BeganStep, o.EndedStep)
		} else if o.Outcome == history.Answered {
			end = fmt.Sprintf("%s [step %d, %d]", o.AnswerText(), o.BeganStep, o.EndedStep)
		} else if o.Outcome == history.Failed {
			end = fmt.Sprintf("no effect [step %d]", o.BeganStep)
		}
		lines = append(lines, fmt.Sprintf("%s %s -> %s", o.Label(), o.What(), end))
	}
	v.Parts.Operations = ": " + strings.Join(lines, "; ")
	v.Detail += v.Parts.Operations
	if quotes := quoteResponses(named); quotes != "" {
		v.Parts.Advice = history.WithAdvice(named[0].Advice)
		v.Detail += quotes + v.Parts.Advice
	}
	return v
}

// unmarked is contradiction for the rules of weak reads.
func unmarked(p checker.Property, rule, text string, named []*history.Operation) checker.Violation {
	v := Contradiction(rule, text, named)
	v.Property, v.Mark = p, ""
	return v
}

// quoteResponses returns a sentence with the responses to the wrong operation, which is the first one, and to the writes.
func quoteResponses(named []*history.Operation) string {
	var quotes []string
	for i, o := range named {
		if o.Response != "" && (i == 0 || o.Outcome != history.Unknown && !o.IsRead()) {
			quotes = append(quotes, fmt.Sprintf("%s got %#q from %s", o.Label(), o.Response, o.EndedAt))
		}
	}
	if quotes == nil {
		return ""
	}
	return ". " + strings.Join(quotes, "; ")
}

// wholeOperations replaces parts by their transactions.
func wholeOperations(parts []*history.Operation) (all []*history.Operation) {
	for _, o := range parts {
		if !slices.Contains(all, o.Whole) {
			all = append(all, cmp.Or(o.Whole, o))
		}
	}
	return all
}

// Span has the times of a request and of its response.
type Span struct{ Began, Ended sim.Time }

// WritesOf returns the acknowledged writes that a violation names. A loss in a set stands for all lost elements.
func (run *Keys) WritesOf(v checker.Violation) (all []Span) {
	for key := 0; key < run.config.Keys && run.Plan.Model == workplan.SetModel && IsLoss(v); key++ {
		k := run.keyHistory(fmt.Sprint("k", key), 0)
		lastRead := slices.MaxFunc(append(k.readsAfter(nil), new(history.Operation)), history.ByAnswer)
		for _, add := range k.lostAt(lastRead) {
			all = append(all, Span{Began: add.Began, Ended: add.Ended})
		}
	}
	for _, named := range v.Against.Operations {
		if o := run.Numbered(named.Client, named.Seq); o != nil && o.Outcome == history.Answered && !o.IsRead() {
			all = append(all, Span{Began: o.Began, Ended: o.Ended})
		}
	}
	return all
}
