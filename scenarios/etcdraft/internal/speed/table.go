package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// results has the samples of each job, by round.
type results map[string][]sample

// series has one value for each round.
type series []float64

// of returns the values of a job in a unit. A value that the job did not report is not a number.
func (r results) of(job, unit string) (s series) {
	for _, sample := range r[job] {
		value, ok := sample[unit]
		if !ok {
			value = math.NaN()
		}
		s = append(s, value)
	}
	return s
}

// table returns the table in Markdown.
func table(r results) string {
	var b strings.Builder
	row := func(work, ours, etcd, ratio string) {
		fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", work, ours, etcd, ratio)
	}
	row("work", "this project", "etcd", "ratio")
	b.WriteString("|---|---|---|---|\n")
	for _, one := range [][2]string{
		{"an empty step of the simulator", "EmptyStep"},
		{"decide the faults of one message, without faults", "Fate/calm"},
		{"the same, with random faults", "Fate/noise"},
		{"the same, with 3,000 lines of a seed file", "Fate/overrides3000"},
	} {
		row(one[0], fmt.Sprintf("%s, %.0f allocations", r.of(one[1], perIteration).text(1, " ns"), r.of(one[1], "allocs/op").median()), "", "")
	}
	compare := func(work, ours, etcd, unit string, more func(job string) string) {
		a, b := r.of(ours, unit), r.of(etcd, unit)
		row(work, a.text(1e3, " µs")+more(ours), b.text(1e3, " µs")+more(etcd), a.over(b).text(1, ""))
	}
	compare("one commit in the core of a leader of three", "Commit/ours", "Commit/etcd", "cpu-ns/commit", func(job string) string {
		return fmt.Sprintf(", %.0f allocations", r.of(job, "allocs/op").median())
	})
	steps := func(job string) string {
		return fmt.Sprintf(" in %.1f steps, %.2f allocations per step", r.of(job, "events/committed").median(), r.of(job, "allocs/event").median())
	}
	compare("one committed operation under the standard load, 3 servers", "Ours/3nodes", "PlainEtcd/3nodes/100ms", "cpu-ns/committed", steps)
	compare("the same, 5 servers", "Ours/5nodes", "PlainEtcd/5nodes/100ms", "cpu-ns/committed", steps)
	row("whole runs of `mixed`, with all faults and checkers, per second", fmt.Sprintf("%s, %s million steps, %s virtual seconds",
		r.of("mixed", runsPerSecond).text(1, " runs"), number(r.of("mixed", stepsPerSecond).median()/1e6), number(r.of("mixed", virtualPerSecond).median())), "", "")
	return b.String()
}

// over divides the values round by round, because the speed of a machine changes less within a round.
func (s series) over(other series) (ratios series) {
	for i := range s {
		ratios = append(ratios, s[i]/other[i])
	}
	return ratios
}

func (s series) median() float64 {
	sorted := slices.Sorted(slices.Values(s))
	return (sorted[(len(s)-1)/2] + sorted[len(s)/2]) / 2
}

// text returns the median and the range, in multiples of scale.
func (s series) text(scale float64, unit string) string {
	return fmt.Sprintf("%s%s [%s to %s]", number(s.median()/scale), unit, number(slices.Min(s)/scale), number(slices.Max(s)/scale))
}

// number returns a value with fewer decimals the larger it is.
func number(value float64) string {
	switch {
	case value < 2:
		return fmt.Sprintf("%.2f", value)
	case value < 50:
		return fmt.Sprintf("%.1f", value)
	}
	return fmt.Sprintf("%.0f", value)
}
