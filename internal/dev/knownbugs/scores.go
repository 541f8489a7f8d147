package main

// This file prints the results of the benchmark.

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"raftsim/internal/check/evidence"
)

// scores is the table of a suite. Its columns have fixed widths, so that it can print each row at once.
type scores struct {
	out   io.Writer
	suite string
	bugs  []*bugYield // without the correct server
}

const scoreRow = "%-12s %5v %8v %18s %11v  %s\n"

func newScores(suite string, out io.Writer) *scores {
	fmt.Fprintf(out, scoreRow, suite, "runs", "failing", "per CPU minute", "first seed", "by profile")
	return &scores{out: out, suite: suite}
}

func (t *scores) writeRow(bug string, h *hunt) {
	own := yieldOf(h)
	if bug != noBug {
		t.bugs = append(t.bugs, own)
	}
	first := "-"
	if len(h.Labels) > 0 {
		first = fmt.Sprint(slices.Sorted(maps.Keys(h.Labels))[0])
	}
	var notes []string
	for _, name := range slices.Sorted(maps.Keys(own.profiles)) {
		if failing := own.profiles[name].hits; failing > 0 {
			notes = append(notes, fmt.Sprintf("%s %d/%d", name, failing, own.profiles[name].runs))
		}
	}
	if h.Inconclusive > 0 {
		notes = append(notes, fmt.Sprintf("(%d inconclusive)", h.Inconclusive))
	}
	fmt.Fprintf(t.out, scoreRow, bug, h.Runs, own.all.hits, own.all.rate(), first, strings.Join(notes, ", "))
}

func (t *scores) writeSums() {
	if len(t.bugs) == 0 {
		return
	}
	writeProfileScores(t.out, t.suite, t.bugs)
	found, minutes := 0, 0.0
	for _, bug := range t.bugs {
		found += min(bug.all.hits, 1)
		minutes += bug.all.minutes
	}
	fmt.Fprintf(t.out, "\n%s: %d of %d found in %.1f CPU minutes\n\n", t.suite, found, len(t.bugs), minutes)
}

// profileScore is what a profile has found in the campaigns for some bugs.
type profileScore struct {
	runs, hits int
	seconds    float64 // of CPU time
	found      int     // bugs
	best, only int     // those for which it has the most hits for each CPU second, and those that no other profile has found
}

// writeProfileScores also counts bugs, because a few easy ones give most hits.
func writeProfileScores(out io.Writer, title string, bugs []*bugYield) {
	sums := map[string]profileScore{}
	for _, bug := range bugs {
		var bestRate float64
		for _, y := range bug.profiles {
			bestRate = max(bestRate, float64(y.hits)/y.minutes)
		}
		for name, y := range bug.profiles {
			s := sums[name]
			s.runs += y.runs
			s.hits += y.hits
			s.seconds += 60 * y.minutes
			if y.hits > 0 {
				s.found++
				s.best += int(evidence.One(float64(y.hits)/y.minutes == bestRate))
				s.only += int(evidence.One(y.hits == bug.all.hits))
			}
			sums[name] = s
		}
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "\nprofiles of %s\truns\tCPU seconds\thits per CPU second\tbugs found\tfastest for\tin no other profile\n", title)
	for _, name := range slices.Sorted(maps.Keys(sums)) {
		s := sums[name]
		fmt.Fprintf(w, "%s\t%d\t%.0f\t%.3f\t%d\t%d\t%d\n", name, s.runs, s.seconds, float64(s.hits)/s.seconds, s.found, s.best, s.only)
	}
	w.Flush()
}
