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
		u.places[fmt.Sprint([]Frame(g.Stack))] = true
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
		isElsewhere := g.outermost() != "" && !u.places[fmt.Sprint([]Frame(g.Stack))]
		isBlocked := g.Waited >= long && !g.waitsForInput()
		usuallyRests := isKnown && j.resting == j.all
		if isElsewhere && (isBlocked || usuallyRests) && !g.waitsOnPurpose() {
			stuck = append(stuck, g)
		}
	}
	slices.SortFunc(stuck, func(a, b *Goroutine) int { return cmp.Compare(a.ID, b.ID) })
	return stuck
}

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
	return g.element == "os.Signal" || g.State == "select (no cases)" || g.State == "sleep" && g.Waited >= endlessSleep
}
