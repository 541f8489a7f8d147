package store

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
)

// These are the exit codes of simrun.
const (
	codeFinding          = 1
	codeIncomplete       = 3
	codeNotDeterministic = 4
	codeInternal         = 70
)

// Add adds a reason why a night is not green.
func (v *Verdict) Add(r Reason) {
	gravest := []int{codeInternal, codeNotDeterministic, codeFinding, codeIncomplete}
	v.Reasons = append(slices.Clip(v.Reasons), r)
	slices.SortStableFunc(v.Reasons, func(a, b Reason) int { return slices.Index(gravest, a.Code) - slices.Index(gravest, b.Code) })
	v.Code = v.Reasons[0].Code
}

func (v *Verdict) addf(code int, format string, args ...any) {
	v.Add(Reason{Code: code, Text: fmt.Sprintf(format, args...)})
}

// judge returns the verdict of a night with these findings that count, and so many skipped files.
func judge(n *Night, findings []Finding, skipped int) (v Verdict) {
	for _, f := range findings {
		text := string(f.State)
		switch {
		case f.Growth != nil:
			text = f.Growth.String()
		case f.State == Known:
			text = "seen before, and not in the known violations"
		case f.State == New && f.Entry != nil:
			text = "new, and hidden by the broad entry at " + f.Entry.Place
		}
		v.Code, v.Reasons = codeFinding, append(v.Reasons, Reason{Code: codeFinding, Identity: f.Identity, Text: text + ": " + f.Identity})
	}
	if n.Lost {
		v.addf(codeIncomplete, "the store has no night before %s: unless this is the first night, it was lost, and all findings count as new", n.Name)
	}
	if n.Gap > 0 {
		v.addf(codeIncomplete, "the store lacks %s right before night %s, with all findings: the store was not saved then, or no report was made", evidence.Counted(n.Gap, "night"), n.Name)
	}
	switch {
	case n.Absent == 0:
	case len(n.Plans) > 0:
		v.addf(codeIncomplete, "no campaign of night %s has %s", n.Name, evidence.Counted(n.Absent, "shard"))
	case n.Absent == 1:
		v.addf(codeIncomplete, "no shard of night %s has written a result", n.Name)
	default:
		v.addf(codeIncomplete, "all %d shards of night %s are missing", n.Absent, n.Name)
	}
	for i := range n.Plans {
		p, of := &n.Plans[i], ""
		if len(n.Plans) > 1 {
			of = fmt.Sprintf(" (seeds %s of %s, build %s)", p.Seeds, evidence.Counted(len(p.Scenarios), "scenario"), p.Build)
		}
		p.judge(&v, of)
	}
	if skipped > 0 {
		v.addf(codeIncomplete, "%s could not be read", evidence.Counted(skipped, "file"))
	}
	return v
}

// judgeReplays adds a reason for each stored case that can no longer be replayed. It does so once, because a
// case may stay unreadable for ever. unreadable has the last outcome by Case.ID, and is updated.
func (n *Night) judgeReplays(unreadable map[string]bool) {
	for _, r := range n.Replays {
		if r.Outcome == Unreadable && !unreadable[r.Case] {
			n.Verdict.addf(codeIncomplete, "%s", r.Failure())
		}
		unreadable[r.Case] = r.Outcome == Unreadable
	}
}

// judge adds the reasons of a plan. of tells it from the other plans of its night.
func (p *PlanResult) judge(v *Verdict, of string) {
	if len(p.Missing) > 0 {
		v.addf(codeIncomplete, "%s missing%s", p.shards(p.Missing, "is", "are"), of)
	}
	if len(p.Unfinished) > 0 {
		v.addf(codeIncomplete, "%s not ended: dead, or still running%s", p.shards(p.Unfinished, "has", "have"), of)
	}
	runs := p.Tally.Total()
	for _, code := range []int{codeInternal, codeNotDeterministic, codeIncomplete} {
		var shards []int
		var first Failure
		for _, f := range slices.Backward(p.Failures) {
			if f.Code == code || code == codeIncomplete && f.Code != codeInternal && f.Code != codeNotDeterministic {
				shards, first = append(shards, f.Shard), f
			}
		}
		if slices.Reverse(shards); len(shards) > 0 {
			v.addf(code, "%s failed%s: %s", p.shards(shards, "has", "have"), of, first.Problem)
		} else if code == codeInternal && runs.Failed > 0 {
			v.addf(code, "the harness failed in %s%s", evidence.Counted(runs.Failed, "run"), of)
		}
	}
	switch {
	case p.Inconclusive.exceededBy(runs.Inconclusive, runs.Judged()):
		v.addf(codeIncomplete, "%d of %s are inconclusive%s", runs.Inconclusive, evidence.Counted(runs.Judged(), "run"), of)
	case runs.Passed == 0 && runs.Violated == 0 && len(p.Missing)+len(p.Unfinished)+len(p.Failures) == 0:
		v.addf(codeIncomplete, "no run has passed%s", of)
	}
	if tested := evidence.Judge(&p.Tally.Evidence); tested.Lacks() && runs.Violated == 0 {
		for _, gap := range tested.Missing {
			v.addf(codeIncomplete, "no evidence%s: %s", of, gap)
		}
	}
}

// shards returns "shard 2 of 9 is" or "shards 1-3, 7 of 9 are".
func (p *PlanResult) shards(numbers []int, one, many string) string {
	if len(numbers) == 1 {
		return fmt.Sprintf("shard %d of %d %s", numbers[0], p.Shards, one)
	}
	var ranges []string
	for i := 0; i < len(numbers); i++ {
		first := numbers[i]
		for i+1 < len(numbers) && numbers[i+1] == numbers[i]+1 {
			i++
		}
		text := fmt.Sprint(first)
		if numbers[i] > first {
			text += fmt.Sprint("-", numbers[i])
		}
		ranges = append(ranges, text)
	}
	return fmt.Sprintf("shards %s of %d %s", strings.Join(ranges, ", "), p.Shards, many)
}

// exceededBy reports whether part/whole is above f.
func (f Fraction) exceededBy(part, whole uint64) bool {
	high, low := bits.Mul64(part, max(f.Den, 1))
	limitHigh, limitLow := bits.Mul64(f.Num, whole)
	return high > limitHigh || high == limitHigh && low > limitLow
}
