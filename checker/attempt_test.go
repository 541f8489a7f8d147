package checker

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"raftsim/internal/dev/testlevel"
)

// apply is a second implementation of what an attempt does. It returns the content after it, and
// whether its answer is right.
func (a *Attempt) apply(now Content) (Content, bool) {
	known := a.Outcome != OutcomeUnknown
	switch a.Kind {
	case OpGet:
		return now, !known || a.Seen == now
	case OpPut:
		return a.Value, true
	case OpDelete:
		return Content{}, true
	case OpAppend:
		if !now.Present {
			return a.Value, true
		}
		return Content{true, now.Text + a.Value.Text}, true
	}
	fits := now == a.Expect
	if fits {
		now = a.Value
	}
	return now, !known || fits == (a.Outcome == OutcomeDone) && (fits || !a.Shown || a.Seen == now)
}

// orderExists tries every order.
func orderExists(attempts []Attempt, done []bool, now Content) bool {
	earliest, left := int64(math.MaxInt64), false
	for i := range attempts {
		if !done[i] && attempts[i].Outcome != OutcomeUnknown {
			earliest, left = min(earliest, attempts[i].Return), true
		}
	}
	for i := range attempts {
		if a := &attempts[i]; left && !done[i] && a.Invoke <= earliest {
			if next, ok := a.apply(now); ok {
				done[i] = true
				legal := orderExists(attempts, done, next)
				done[i] = false
				if legal {
					return true
				}
			}
		}
	}
	return !left
}

// plainPorcupine returns the history in the form in which a user would pass it to Porcupine.
func plainPorcupine(attempts []Attempt) (porcupine.Model, []porcupine.Operation) {
	ops := make([]porcupine.Operation, len(attempts))
	for i := range attempts {
		a := &attempts[i]
		ops[i] = porcupine.Operation{Input: a, Call: a.Invoke, Return: a.Return}
		if a.Outcome == OutcomeUnknown {
			ops[i].Return = math.MaxInt64
		}
	}
	return porcupine.Model{
		Init: func() any { return Content{} },
		Step: func(state, input, _ any) (bool, any) {
			next, ok := input.(*Attempt).apply(state.(Content))
			return ok, next
		},
	}, ops
}

// randomAttempts lets a correct store answer, and then changes some answers in half of the
// histories.
func randomAttempts(c *chance, most, values int, kinds []OpKind) []Attempt {
	n := 2 + c.n(most-1)
	attempts := make([]Attempt, n)
	written := 0
	value := func() Content {
		written++
		if values > 0 {
			return Content{true, string(rune('a' + c.n(values)))}
		}
		return Content{true, string(rune('a' + written))}
	}
	tombstones := slices.Contains(kinds, OpAppend) && c.n(2) == 0
	type effect struct {
		at int64
		of int
	}
	var effects []effect
	width := 1 + c.n([]int{2, n, 3 * n}[c.n(3)])
	for i := range attempts {
		a := &attempts[i]
		a.Kind = kinds[c.n(len(kinds))]
		a.Invoke = int64(c.n(3 * n))
		a.Return = a.Invoke + int64(c.n(width))
		at := a.Invoke + int64(c.n(int(a.Return-a.Invoke)+1))
		if c.n(4) > 0 {
			a.Outcome = OutcomeDone
		} else {
			at += int64(c.n(2 * n))
		}
		if a.Kind != OpGet && a.Kind != OpDelete {
			a.Value = value()
			a.Value.Present = !tombstones || a.Kind == OpAppend || c.n(4) > 2 || a.Kind == OpCAS && c.n(3) > 0
		}
		effects = append(effects, effect{at, i})
	}
	slices.SortStableFunc(effects, func(a, b effect) int { return int(a.at - b.at) })
	now := Content{}
	past := []Content{now, {true, "z"}}
	for _, e := range effects {
		a := &attempts[e.of]
		if a.Kind == OpCAS {
			a.Expect = now
			if c.n(3) == 0 {
				a.Expect = past[c.n(len(past))]
			}
			if a.Expect != now && a.Outcome == OutcomeDone {
				a.Outcome, a.Shown = OutcomeRefused, c.n(2) == 0
			}
		}
		if a.Kind == OpGet || a.Shown {
			a.Seen = now
		}
		now, _ = a.apply(now)
		past = append(past, now)
	}
	for range c.n(4) {
		switch a := &attempts[c.n(n)]; {
		case a.Kind == OpGet || a.Shown:
			a.Seen = past[c.n(len(past))]
		case a.Kind == OpCAS && a.Outcome != OutcomeUnknown:
			a.Outcome = OutcomeDone + OutcomeRefused - a.Outcome
		default:
			a.Invoke += int64(c.n(2 * n))
			a.Return = max(a.Return, a.Invoke)
		}
	}
	return attempts
}

func (a *Attempt) text() string {
	return fmt.Sprintf("%s value %v expect %v seen %v outcome %d shown %v [%d,%d]", a.Kind, a.Value, a.Expect, a.Seen, a.Outcome, a.Shown, a.Invoke, a.Return)
}

// TestAttemptsAgree compares the verdicts of the fast path, the search, Porcupine and a search
// through all orders.
func TestAttemptsAgree(t *testing.T) {
	histories := testlevel.Size(10_000, 100_000)
	seed := uint64(0)
	c := &chance{next: func() uint64 { seed++; return seed }}
	kinds := [][]OpKind{
		{OpGet, OpPut, OpDelete, OpCAS, OpAppend}, {OpGet, OpPut}, {OpGet, OpPut, OpCAS}, {OpGet, OpPut, OpAppend},
		{OpGet, OpAppend}, {OpGet, OpPut, OpDelete}, {OpGet, OpCAS, OpDelete}, {OpGet, OpPut, OpAppend, OpDelete},
	}
	var zonesLegal, zonesIllegal, illegal, searched int
	for n := range histories {
		attempts := randomAttempts(c, 8, []int{0, 0, 1, 2, 3}[c.n(5)], kinds[c.n(len(kinds))])
		want := orderExists(attempts, make([]bool, len(attempts)), Content{})
		fail := func(who string, got any) {
			t.Helper()
			var text strings.Builder
			for i := range attempts {
				fmt.Fprintln(&text, i, attempts[i].text())
			}
			t.Fatalf("history %d: %s says %v, but a legal order exists: %v\n%s", n, who, got, want, text.String())
		}
		if got := porcupine.CheckOperations(plainPorcupine(attempts)); got != want {
			fail("Porcupine", got)
		}
		var r recorded
		r.prepare(attempts)
		fast, slow := AnswerUnknown, AnswerIllegal
		if r.reduce(never) {
			cells := 0
			if !r.states.joined {
				cells = len(r.states.cells)
				fast, _ = r.withoutSearch()
			}
			slow, _, _ = r.placing.run(r.items, cells, 1_000_000)
		}
		if fast != AnswerUnknown && (fast == AnswerLegal) != want {
			fail("the fast path", fast)
		}
		if (slow == AnswerLegal) != want || slow == AnswerUnknown {
			fail("the search", slow)
		}
		report, err := CheckAttempts(attempts, 1_000_000)
		if err != nil || (report.Verdict == Linearizable) != want || report.Verdict == Inconclusive {
			fail("CheckAttempts", report)
		}
		if problem := wrongOrder(attempts, &report); problem != "" {
			fail(problem, report)
		}
		switch {
		case fast == AnswerLegal:
			zonesLegal++
		case fast == AnswerIllegal:
			zonesIllegal++
		default:
			searched++
		}
		if !want {
			illegal++
		}
	}
	t.Logf("%d histories, %d not linearizable; the fast path accepts %d and refuses %d, the search decides %d",
		histories, illegal, zonesLegal, zonesIllegal, searched)
	if zonesLegal < histories/10 || zonesIllegal < histories/20 || illegal < histories/10 || illegal > histories*9/10 {
		t.Error("the histories do not try everything")
	}
}

// TestLongerAttemptsAgree compares verdicts on histories that are too long to try all orders.
func TestLongerAttemptsAgree(t *testing.T) {
	testlevel.Costly(t, "judges many histories")
	histories := testlevel.Size(250, 4_000)
	seed := uint64(1 << 34)
	c := &chance{next: func() uint64 { seed++; return seed }}
	kinds := [][]OpKind{
		{OpGet, OpPut, OpDelete, OpCAS, OpAppend}, {OpGet, OpPut, OpCAS}, {OpGet, OpPut, OpDelete}, {OpGet, OpCAS},
		{OpGet, OpPut, OpAppend, OpDelete},
	}
	verdicts, gaveUp := [3]int{}, 0
	for n := range histories {
		attempts := randomAttempts(c, 40, []int{0, 2, 4}[c.n(3)], kinds[c.n(len(kinds))])
		r, err := CheckAttempts(attempts, 1_000_000)
		if err != nil {
			t.Fatal(err)
		}
		model, ops := plainPorcupine(attempts)
		model.Partition = nil
		want := CheckModel(model, ops, 300_000)
		if r.Verdict == Inconclusive || want.Verdict == Inconclusive {
			if r.Verdict != want.Verdict {
				gaveUp += map[bool]int{true: 1, false: -1}[r.Verdict == Inconclusive]
			}
		} else if r.Verdict != want.Verdict {
			t.Fatalf("history %d: %v, but Porcupine's search says %v", n, r.Verdict, want.Verdict)
		}
		if problem := wrongOrder(attempts, &r); problem != "" && r.Verdict != Inconclusive && len(r.Order) > 0 {
			t.Fatalf("history %d: %s", n, problem)
		}
		verdicts[want.Verdict]++
	}
	t.Logf("linearizable, undecided, not linearizable: %v; %d more are undecided here", verdicts, gaveUp)
	if gaveUp > 0 {
		t.Error("Porcupine's search decides more")
	}
}

// wrongOrder describes the fault in the order of a report, or returns "".
func wrongOrder(attempts []Attempt, r *AttemptReport) string {
	until := int64(math.MaxInt64)
	if r.Verdict == NotLinearizable {
		if r.Misfit < 0 {
			return "no misfit"
		}
		until = attempts[r.Misfit].Return
	}
	now, ok := Content{}, false
	invoked := int64(math.MinInt64)
	has := make([]bool, len(attempts))
	for _, at := range r.Order {
		a := attempts[at]
		if has[at] {
			return "an operation comes twice"
		}
		has[at] = true
		if a.Outcome != OutcomeUnknown && a.Return < invoked {
			return "the order is against real time"
		}
		invoked = max(invoked, a.Invoke)
		if a.Return >= until {
			a.Outcome = OutcomeUnknown
		}
		if now, ok = a.apply(now); !ok {
			return "the order gives another answer"
		}
	}
	for i := range attempts {
		if a := &attempts[i]; a.Outcome != OutcomeUnknown && a.Return < until && !has[i] {
			return "an operation is missing"
		}
	}
	return ""
}
