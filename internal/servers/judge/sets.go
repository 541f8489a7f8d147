package judge

// The model set has the operations of a log, but no order. Each element is unique and stays, so no later write covers a loss, and
// the check needs no search. If reads may be old, they may lack any element until the final rounds of reads.

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/servers/history"
)

// judgeSet finds the first read with each harm.
func (k *keyHistory) judgeSet() {
	var since int64 // a read from then on shows that an element is not lost. All final reads count as one.
	isFinal, isLost := false, map[*history.Operation]bool{}
	for at, read := range k.ops {
		if read == nil || !read.IsRead() {
			continue
		}
		report := func(h harm, rule, text string, add *history.Operation) {
			if !slices.ContainsFunc(k.wrong, func(a wrongAnswer) bool { return a.harm == h }) {
				v := Contradiction(rule, read.Label()+text, history.Distinct([]*history.Operation{read, add}))
				k.wrong = append(k.wrong, wrongAnswer{at: at, harm: h, violation: v})
			}
		}
		for i, element := range read.List {
			switch add := k.writers[element]; {
			case k.isInvented(element, read):
				report(harm{kind: inventedValue, verb: read.Name}, "not-linearizable", fmt.Sprintf(" has %.60q, which no client has added to its set", element), nil)
			case add.Outcome == history.Failed:
				report(harm{kind: droppedValue}, "dropped-took-effect", " has the element of an add that its client reported as without effect", add)
			case i > 0 && element == read.List[i-1]:
				report(harm{kind: doubledAppend, verb: read.Name}, "not-linearizable", " has an element twice", add)
			}
		}
		if !isFinal {
			since, isFinal = read.Call, read.Final
		}
		if k.run.Plan.Weak() {
			continue
		}
		for _, add := range k.lackingIn(read) {
			switch text := " lacks the element " + add.Value; {
			case k.lastShown[add.Value] >= since:
				report(harm{kind: oldValue, verb: read.Name}, "not-linearizable", text, add)
			case add.Final: // too few reads follow it to tell
				report(k.run.between(harm{kind: missedWrite, verb: read.Name}, add, read), "not-linearizable", text, add)
			case !isLost[add]:
				isLost[add] = true
				report(k.run.lossOf(add, add, read), "not-linearizable", text, add)
			}
		}
	}
}

// lossesInSet returns the violations for the first and the last acknowledged element that a read lacks, or zero values. Other
// faults may have come between these two.
func (k *keyHistory) lossesInSet(read *history.Operation) (first, last checker.Violation) {
	lost := k.lostAt(read)
	if len(lost) == 0 {
		return first, last
	}
	lossOf := func(add *history.Operation) checker.Violation {
		text := fmt.Sprintf("%s lacks %d of its acknowledged elements at all servers, such as %s", read.Key, len(lost), history.Short(add.Value))
		return k.run.lossOf(add, add, read).named(unmarked(checker.Durability, WriteLost, text, []*history.Operation{read, add}))
	}
	return lossOf(lost[0]), lossOf(lost[len(lost)-1])
}

// lostAt returns the adds that were acknowledged before a read, and that it lacks.
func (k *keyHistory) lostAt(read *history.Operation) []*history.Operation {
	return slices.DeleteFunc(k.lackingIn(read), func(add *history.Operation) bool { return add.Outcome != history.Answered || add.Return > read.Call })
}
