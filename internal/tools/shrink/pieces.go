package shrink

// A try that fails says that its piece has a line that the bug needs, or that the run has only gone another way. From all
// such tries this file draws many guesses of the needed lines (Gibbs sampling). The best piece is the one whose size, times
// the share of the guesses that it leaves whole, is largest (probabilistic delta debugging). Pieces are made of groups
// with a meaning: the faults of a kind or a server; the operations of a verb, client, key or server; a stretch of time.

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"

	"raftsim/scenarios"
	"raftsim/sim"
)

// line is one that the search may delete.
type line struct {
	key    sim.Key
	class  sim.Class
	at     sim.Time
	groups []string // the first one is its kind or verb
	chance uint64   // that the bug needs it, before any try; in parts of certain
	gain   uint64   // of its deletion
}

const (
	certain = 1 << 16
	// A try fails in one of so many cases although its piece is needless.
	astray = 5
	// stretches is the number of groups by time in a class. With up to singles lines, each line is one.
	stretches = 12
	singles   = 40
)

// classPrior says how many lines of a class a bug usually needs, and how much a reader gains if all others go.
type classPrior struct{ needed, worth uint64 }

func priorOf(c sim.Class) classPrior {
	switch c {
	case sim.ClassFault:
		return classPrior{needed: 2, worth: 6}
	case sim.ClassOperation:
		return classPrior{needed: 4, worth: 8}
	}
	return classPrior{needed: 1, worth: 1}
}

// linesOf returns the lines of a case that has the run of the best one, by class and time.
func (s *search) linesOf(c *scenarios.Case) []line {
	byClass := map[sim.Class][]line{}
	for _, d := range c.Overrides {
		l := line{key: d.Key, class: s.vocabulary.Class(d)}
		l.at, _ = s.course.began(d)
		l.groups = []string{fmt.Sprint("kind ", d.Key.Purpose()), fmt.Sprint("subject ", d.Key.Subject().A)}
		if l.class == sim.ClassOperation { // as in "put k1 at n2"
			_, value, _ := strings.Cut(s.vocabulary.Line(d), " = ")
			words := strings.Fields(value)
			l.groups = slices.Concat(words[:min(len(words), 4)], l.groups)
		}
		byClass[l.class] = append(byClass[l.class], l)
	}
	var all []line
	for _, class := range slices.Sorted(maps.Keys(byClass)) {
		all = append(all, weigh(byClass[class])...)
	}
	return all
}

// weigh completes the lines of one class. Late lines and those of a rare kind are needed more often.
func weigh(lines []line) []line {
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	n, prior := uint64(len(lines)), priorOf(lines[0].class)
	kinds := map[string]uint64{}
	for _, l := range lines {
		kinds[l.groups[0]]++
	}
	for i := range lines {
		l, fromEnd := &lines[i], n-uint64(i)
		even := certain / n
		byKind := certain / uint64(len(kinds)) / kinds[l.groups[0]]
		byTime := certain / (fromEnd + 1) / uint64(bits.Len64(n))
		l.chance = min(prior.needed*(even+byKind+byTime)/3+1, certain/2)
		l.gain = certain * prior.worth / (n + prior.needed)
		stretch := uint64(i)
		if n > singles {
			stretch = stretch * stretches / n
		}
		l.groups = append(l.groups, fmt.Sprint("time ", stretch), fmt.Sprint("third ", uint64(i)*3/n), fmt.Sprint("last ", bits.Len64(fromEnd)))
		if n > singles {
			l.groups = append(l.groups, fmt.Sprint(l.groups[0], " third ", uint64(i)*3/n))
		}
	}
	return lines
}

// guesses has one bit for each guess.
type guesses [8]uint64

const guessCount = 64 * len(guesses{})

func (g guesses) or(h guesses) guesses {
	for i := range g {
		g[i] |= h[i]
	}
	return g
}

func (g guesses) count() (n int) {
	for _, word := range g {
		n += bits.OnesCount64(word)
	}
	return n
}

// guessNeeds returns for each line the guesses in which the bug needs it.
func guessNeeds(lines []line, failed [][]sim.Key, seed uint64) []guesses {
	position := make(map[sim.Key]int, len(lines))
	for i, l := range lines {
		position[l.key] = i
	}
	triesOf := make([][]int, len(lines))
	for try, piece := range failed {
		for _, key := range piece {
			if i, there := position[key]; there {
				triesOf[i] = append(triesOf[i], try)
			}
		}
	}
	const warmUp = 16
	words := sim.KnobWords(seed+uint64(len(failed))<<32+uint64(len(lines)), "shrink.guess")
	all, needed, reasons := make([]guesses, len(lines)), make([]bool, len(lines)), make([]int, len(failed))
	for guess := -warmUp; guess < guessCount; guess++ {
		for i, l := range lines {
			odds := l.chance
			for _, try := range triesOf[i] {
				if reasons[try] -= boolean(needed[i]); reasons[try] == 0 && odds < 64*certain { // a bound, so that guesses change
					odds *= astray
				}
			}
			needed[i] = words.Below(odds+certain-l.chance) < odds
			if !needed[i] {
				continue
			}
			for _, try := range triesOf[i] {
				reasons[try]++
			}
			if guess >= 0 {
				all[i][guess/64] |= 1 << (guess % 64)
			}
		}
	}
	return all
}

// group is some lines that can go together, with the guesses that need one of them.
type group struct {
	members []int
	needed  guesses
}

func groupsOf(lines []line, needs []guesses) (all []group) {
	position := map[string]int{}
	for i, l := range lines {
		for _, name := range l.groups {
			name = fmt.Sprint(l.class, name)
			if _, there := position[name]; !there {
				position[name] = len(all)
				all = append(all, group{})
			}
			g := &all[position[name]]
			g.members, g.needed = append(g.members, i), g.needed.or(needs[i])
		}
	}
	return all
}

// bestPiece returns the lines to delete next. The chance that the bug needs none of them is at least so many percent.
func bestPiece(lines []line, failed [][]sim.Key, least int, seed uint64) (gone []sim.Key) {
	groups := groupsOf(lines, guessNeeds(lines, failed, seed))
	taken := make([]bool, len(lines))
	var needed guesses
	var gain, score uint64
	for {
		var best *group
		var bestGain uint64
		for at := range groups {
			g, sum := &groups[at], gain
			for _, i := range g.members {
				if !taken[i] {
					sum += lines[i].gain
				}
			}
			whole := guessCount - needed.or(g.needed).count()
			if better := sum * uint64(whole); better > score && 100*whole >= least*guessCount {
				best, bestGain, score = g, sum, better
			}
		}
		if best == nil {
			break
		}
		needed, gain = needed.or(best.needed), bestGain
		for _, i := range best.members {
			taken[i] = true
		}
	}
	for i, l := range lines {
		if taken[i] {
			gone = append(gone, l.key)
		}
	}
	return gone
}
