package recorded

import (
	"cmp"
	"math"
	"slices"

	"raftsim/checker"
)

// DefaultSteps are enough for most histories, and take a few seconds.
const DefaultSteps = 10_000_000

// Judgement is the verdict on a history.
type Judgement struct {
	Verdict    checker.Verdict // Inconclusive also if no operation has an answer
	Operations int             // without those that failed
	Answered   int             // of Operations; the outcome of the others is unknown
	Observed   int             // of Answered: those whose answer depends on the state. With 0, every order is legal.
	Failed     int             // operations that had no effect
	Keys       int
	Steps      uint64    // of searches; 0 if none was needed
	Refused    []Refusal // keys whose history is not linearizable
	Undecided  []string  // keys that need more steps
	Readings   []Reading // those that can matter for this verdict
}

// Judge looks for a legal order of the operations on each key, in at most so many steps. If a key
// has none, it does not search long for those of the others.
func (h *History) Judge(steps uint64) (*Judgement, error) {
	j := &Judgement{Operations: len(h.Operations)}
	keys, byKey := h.group()
	j.Keys = len(keys)
	open := make([]int, len(keys)) // keys without a verdict
	for i := range open {
		open[i] = i
	}
	for _, most := range []uint64{min(steps, quickSteps), steps} {
		var undecided []int
		for _, i := range open {
			r, err := h.check(keys[i], byKey[i], min(most, steps-j.Steps))
			if err != nil {
				return nil, err
			}
			j.Steps = min(steps, j.Steps+r.Steps)
			switch r.Verdict {
			case checker.Inconclusive:
				undecided = append(undecided, i)
			case checker.NotLinearizable:
				j.Refused = append(j.Refused, h.refusal(keys[i], byKey[i], &r))
			}
		}
		if open = undecided; len(j.Refused) > 0 {
			break
		}
	}
	for _, i := range open {
		j.Undecided = append(j.Undecided, keys[i])
	}
	h.count(j)
	switch {
	case len(j.Refused) > 0:
		j.Verdict = checker.NotLinearizable
	case len(j.Undecided) > 0, j.Answered == 0:
		j.Verdict = checker.Inconclusive
	}
	return j, nil
}

// quickSteps are enough for a key whose order is easy to find.
const quickSteps = 100_000

// group returns the keys, and the positions of the operations on each.
func (h *History) group() (keys []string, byKey [][]int32) {
	number := map[string]int{}
	for i := range h.Operations {
		key := h.Operations[i].Key
		n, known := number[key]
		if !known {
			n = len(keys)
			number[key] = n
			keys, byKey = append(keys, key), append(byKey, nil)
		}
		byKey[n] = append(byKey[n], int32(i))
	}
	return keys, byKey
}

// check judges the operations on a key. The initial value is a put that precedes all of them. The
// report does not have it.
func (h *History) check(key string, at []int32, steps uint64) (checker.AttemptReport, error) {
	attempts := make([]checker.Attempt, len(at), len(at)+1)
	earliest := int64(math.MaxInt64)
	for i, position := range at {
		attempts[i] = h.Operations[position].Attempt
		earliest = min(earliest, attempts[i].Invoke)
	}
	if initial, given := h.initial[key]; given {
		attempts = append(attempts, checker.Attempt{Kind: checker.OpPut, Outcome: checker.OutcomeDone, Value: initial, Invoke: earliest - 1, Return: earliest - 1})
	}
	r, err := checker.CheckAttempts(attempts, steps)
	r.Order = slices.DeleteFunc(r.Order, func(position int) bool { return position == len(at) })
	return r, err
}

// count counts the outcomes, and adds the readings that can matter for the verdict.
func (h *History) count(j *Judgement) {
	j.Failed = len(h.failed)
	for i := range h.Operations {
		if o := &h.Operations[i]; o.Outcome != checker.OutcomeUnknown {
			j.Answered++
			if o.Kind == checker.OpGet || o.Kind == checker.OpCAS {
				j.Observed++
			}
		}
	}
	for _, r := range h.readings {
		if !r.onlyIfRefused || len(j.Refused) > 0 {
			j.Readings = append(j.Readings, r)
		}
	}
	if h.Model != Lock && len(h.initial) == 0 && slices.ContainsFunc(j.Refused, Refusal.nearBeginning) {
		j.Readings = append(j.Readings, Reading{Taken: "--initial nil", Other: "--initial VALUE",
			Text: "At the beginning there is no value. --initial VALUE gives another initial value."})
	}
	if j.Answered > 0 && j.Observed == 0 {
		j.Readings = append(j.Readings, Reading{Text: "Only writes have a response. Without a read or a cas, every order explains them."})
	}
	slices.SortStableFunc(j.Readings, func(a, b Reading) int { return cmp.Compare(a.Line, b.Line) })
}
