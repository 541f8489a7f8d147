package main

// The time to a first hit is about exponential, so it cannot tell two searches apart. This file compares all hits of two campaigns.

import (
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"text/tabwriter"
)

// madeRun is a run of a campaign on today's release, or of the benchmark.
type madeRun struct {
	Profile string  `json:"profile"`
	CPU     float64 `json:"cpu_seconds"`
	Seed    uint64  `json:"seed,omitempty"` // only in the benchmark, which can leave seeds out
}

// yield is what some runs have found.
type yield struct {
	runs    int
	minutes float64        // of CPU time
	hits    map[string]int // by label
	squares int            // of the numbers of causes in each run; their hits are not independent
}

func (y *yield) add(run madeRun, labels []string) {
	if y.hits == nil {
		y.hits = make(map[string]int)
	}
	y.runs++
	y.minutes += run.CPU / 60
	causes := 0
	for _, label := range labels {
		y.hits[label]++
		if strings.HasPrefix(label, like) {
			causes++
		}
	}
	y.squares += causes * causes
}

// causes returns the number of listed defects that a random part of the runs is expected to hit, and all hits of such defects.
func (y *yield) causes(minutes float64) (expected float64, hits int) {
	for label, n := range y.hits {
		if strings.HasPrefix(label, like) {
			expected += 1 - math.Pow(1-min(minutes/y.minutes, 1), float64(n))
			hits += n
		}
	}
	return expected, hits
}

// rate returns hits per CPU minute, with one standard deviation.
func (y *yield) rate(hits, variance int) string {
	return fmt.Sprintf("%.2f ± %.2f", float64(hits)/y.minutes, math.Sqrt(float64(max(variance, 1)))/y.minutes)
}

// side is one of the two campaigns.
type side struct {
	all      yield
	quarters [4]yield // of its runs
	profiles map[string]*yield
}

func (s *side) add(run madeRun, labels []string) {
	if s.profiles == nil {
		s.profiles = make(map[string]*yield)
	}
	if s.profiles[run.Profile] == nil {
		s.profiles[run.Profile] = new(yield)
	}
	s.all.add(run, labels)
	s.profiles[run.Profile].add(run, labels)
}

func sideOf(h *hunt) (*side, error) {
	if err := h.load(); err != nil {
		return nil, err
	} else if err := h.relabel(); err != nil {
		return nil, err
	}
	s := new(side)
	if len(h.Made) < len(s.quarters) || uint64(len(h.Made)) != h.Runs {
		return nil, fmt.Errorf("%s lacks the runs to compare: make them in a new store with the command search", h.dir)
	}
	for i, run := range h.Made {
		labels := h.Labels[h.FirstSeed+uint64(i)]
		s.add(run, labels)
		s.quarters[i*len(s.quarters)/len(h.Made)].add(run, labels)
	}
	return s, nil
}

// compare writes the tables of each selected system.
func (o *options) compare(out io.Writer) error {
	for _, h := range o.searches() {
		a, err := sideOf(h)
		if err != nil {
			return err
		}
		other := newHunt(o.with, h.target, searched, nil)
		b, err := sideOf(other)
		if err != nil {
			return err
		} else if h.Version != other.Version {
			return fmt.Errorf("%s has runs of %s, and %s of %s: search the same version", h.dir, h.Version, other.dir, other.Version)
		}
		w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		fmt.Fprintf(w, "%s %s\t%s\t%s\n", h.target.system.name, h.Version, o.store, o.with)
		writeSums(w, a, b)
		fmt.Fprintf(w, "\n%s\t%s\thits per CPU minute\n", o.store, o.with)
		both := maps.Clone(a.all.hits)
		for label, n := range b.all.hits {
			both[label] += n
		}
		for _, label := range byCount(both) {
			inA, inB := a.all.hits[label], b.all.hits[label]
			fmt.Fprintf(w, "%s\t%s\t%s\n", a.all.rate(inA, inA), b.all.rate(inB, inB), label)
		}
		a.writeProfiles(w, o.store)
		b.writeProfiles(w, o.with)
		fmt.Fprintln(w)
		if err := w.Flush(); err != nil {
			return err
		}
	}
	return nil
}

func writeSums(w io.Writer, a, b *side) {
	row := func(name string, cell func(*side) string) { fmt.Fprintf(w, "%s\t%s\t%s\n", name, cell(a), cell(b)) }
	row("runs", func(s *side) string { return fmt.Sprintf("%d in %.1f CPU minutes", s.all.runs, s.all.minutes) })
	for thirds := 1.0; thirds <= 3; thirds++ {
		minutes := min(a.all.minutes, b.all.minutes) * thirds / 3
		row(fmt.Sprintf("causes after %.1f minutes", minutes), func(s *side) string {
			expected, _ := s.all.causes(minutes)
			return fmt.Sprintf("%.1f", expected)
		})
	}
	row("causes in each quarter", func(s *side) (cell string) {
		for _, quarter := range s.quarters {
			causes, _ := quarter.causes(quarter.minutes)
			cell += fmt.Sprintf("%.0f ", causes)
		}
		return cell
	})
	row("their hits per CPU minute", func(s *side) string {
		_, hits := s.all.causes(0)
		return s.all.rate(hits, s.all.squares)
	})
}

func (s *side) writeProfiles(w io.Writer, store string) {
	fmt.Fprintf(w, "\nprofiles of %s\truns\tCPU minutes\thits per CPU minute\tcauses\tin no other profile\n", store)
	for _, name := range slices.Sorted(maps.Keys(s.profiles)) {
		y, own := s.profiles[name], 0
		for label, n := range y.hits {
			if strings.HasPrefix(label, like) && n == s.all.hits[label] {
				own++
			}
		}
		causes, hits := y.causes(y.minutes)
		fmt.Fprintf(w, "%s\t%d\t%.1f\t%s\t%.0f\t%d\n", name, y.runs, y.minutes, y.rate(hits, y.squares), causes, own)
	}
}
