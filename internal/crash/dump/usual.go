package dump

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Usual says where the goroutines of running servers wait while they have no clients.
type Usual struct {
	places map[string]bool
	jobs   map[string]job // by the outermost function of a goroutine
}

// job counts the goroutines with one outermost function.
type job struct {
	all     int
	resting int // they have not run lately, and do not wait for input
	reading int // they wait for input, as the handler of a connection does
}

// UsualOf takes the goroutines of some servers. One that has not run for the time rest only waits for news.
func UsualOf(all Goroutines, rest time.Duration) Usual {
	u := Usual{places: map[string]bool{}, jobs: map[string]job{}}
	for _, g := range all {
		u.places[g.place()] = true
		j := u.jobs[g.outermost()]
		j.all++
		if g.waitsForInput() {
			j.reading++
		} else if g.Waited >= rest {
			j.resting++
		}
		u.jobs[g.outermost()] = j
	}
	return u
}

// Stuck returns the goroutines that wait at another place than the usual ones, the oldest first. Each has waited there for the
// time long, or it polls although it usually rests. A goroutine that waits for a signal, or for ever on purpose, is not stuck.
func (u Usual) Stuck(all Goroutines, long time.Duration) (stuck Goroutines) {
	for _, g := range all {
		j, isKnown := u.jobs[g.outermost()]
		isBlocked := g.Waited >= long && !g.waitsForInput()
		usuallyRests := isKnown && j.resting == j.all
		hasStrayed := u.isElsewhere(g) && !g.waitsOnPurpose()
		if hasStrayed && (isBlocked || usuallyRests) {
			stuck = append(stuck, g)
		}
	}
	slices.SortFunc(stuck, func(a, b *Goroutine) int { return cmp.Compare(a.ID, b.ID) })
	return stuck
}

// Samples has the goroutines of one process at several times, the earliest first.
type Samples []Goroutines

// Polling returns the goroutines that are at one new place in all samples, however often they wake. Those with a new job come
// first, and then the oldest ones.
func (u Usual) Polling(samples Samples) Goroutines {
	var fresh, moved Goroutines
	for _, g := range samples.steady() {
		if u.isElsewhere(g) && u.IsNew(g) {
			fresh = append(fresh, g)
		} else if u.isElsewhere(g) {
			moved = append(moved, g)
		}
	}
	return slices.DeleteFunc(append(fresh, moved...), (*Goroutine).waitsOnPurpose)
}

// steady returns the goroutines that keep their place and do not wait for input, each with its longest wait, the oldest first.
func (s Samples) steady() (steady Goroutines) {
	if len(s) < 2 {
		return nil
	}
	seen, longest := map[int]int{}, map[int]*Goroutine{}
	for _, g := range slices.Concat(s...) {
		known := longest[g.ID]
		hasMoved := known != nil && !known.IsAt(g)
		if hasMoved || g.waitsForInput() {
			continue
		}
		if known == nil || g.Waited > known.Waited {
			longest[g.ID] = g
		}
		seen[g.ID]++
		if seen[g.ID] == len(s) {
			steady = append(steady, longest[g.ID])
		}
	}
	slices.SortFunc(steady, func(a, b *Goroutine) int { return cmp.Compare(a.ID, b.ID) })
	return steady
}

// HasLeft reports whether a goroutine has kept a place in the earlier samples at which none is in these.
func (s Samples) HasLeft(earlier Samples) bool {
	places := map[string]bool{}
	for _, g := range slices.Concat(s...) {
		places[g.place()] = true
	}
	return slices.ContainsFunc(earlier.steady(), func(g *Goroutine) bool { return !places[g.place()] })
}

// ListensAgain reports whether a goroutine seems to have taken a signal of some time ago, and to be done with it: it has rested
// since then, for a further signal, for ever, or at its usual select.
func (u Usual) ListensAgain(all Goroutines, ago time.Duration) bool {
	return slices.ContainsFunc(all, func(g *Goroutine) bool {
		hasRestedSince := (g.Waited - ago).Abs() < ago/4
		isAtUsualSelect := g.State == "select" && u.places[g.place()]
		mayRest := g.outermost() != "" && u.jobs[g.outermost()].resting > 0
		return hasRestedSince && (g.waitsOnPurpose() || isAtUsualSelect && mayRest)
	})
}

// IsNew reports whether a running server has no goroutine with the job of this one.
func (u Usual) IsNew(g *Goroutine) bool { return u.jobs[g.outermost()].all == 0 }

func (u Usual) isElsewhere(g *Goroutine) bool { return g.outermost() != "" && !u.places[g.place()] }

func (g *Goroutine) place() string { return fmt.Sprint([]Frame(g.Stack)) }

// IsAt reports whether two goroutines wait at the same place.
func (g *Goroutine) IsAt(other *Goroutine) bool { return slices.Equal(g.Stack, other.Stack) }

// Runs reports whether some calls can be those of this goroutine.
func (g *Goroutine) Runs(functions []string) bool { return slices.Contains(functions, g.outermost()) }

// IsPermanent reports whether a goroutine belongs to the server itself, and not to a request or a connection.
func (u Usual) IsPermanent(g *Goroutine) bool {
	j := u.jobs[g.outermost()]
	return 2*j.reading < j.all
}

// outermost returns the first function of a goroutine outside the standard library, or "".
func (g *Goroutine) outermost() (function string) {
	for f := range g.Stack.OwnCalls() {
		function = f.Function
	}
	return function
}

func (g *Goroutine) waitsForInput() bool { return g.State == "IO wait" }

func (g *Goroutine) waitsOnPurpose() bool {
	const endlessSleep = 30 * time.Minute
	waitsForEver := g.State == "select (no cases)" || g.State == "sleep" && g.Waited >= endlessSleep
	return waitsForEver || g.element == "os.Signal"
}
