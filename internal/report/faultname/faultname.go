// Package faultname has the names that texts give to faults. JSON and stores keep the names of the counters.
//
// A fault of cluster.toml can have several parts, each with a disturbance and a counter of its own. The label of
// a part is the name of the fault and some words: "clock (jumps forward)". See sim.Spec.Label.
package faultname

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/sim"
)

const counterPrefix = "fault_"

// Counter returns the name of the counter of a disturbance.
func Counter(disturbance string) string {
	return counterPrefix + strings.ReplaceAll(disturbance, "-", "_")
}

// Split returns the fault of a label, and the words for its part.
func Split(label string) (fault, part string) {
	fault, part, _ = strings.Cut(label, " (")
	return fault, strings.TrimSuffix(part, ")")
}

// Labels has labels by the names of counters.
type Labels map[string]string

// Add adds the labels of a vocabulary.
func (l Labels) Add(v *sim.Vocabulary) {
	for _, s := range v.Specs() {
		if s.Label != "" {
			l[Counter(s.Name)] = s.Label
		}
	}
}

// Of returns the label of the counter of a fault. Without one, the fault has its name in seed files.
func (l Labels) Of(counter string) string {
	return cmp.Or(l[counter], strings.ReplaceAll(strings.TrimPrefix(counter, counterPrefix), "_", "-"))
}

// Grouped names each fault of some counters once, with its parts: "kill (of the leader, after each start)". If all
// parts of a fault are among the counters or among others, its name stands alone. Such faults come first.
func (l Labels) Grouped(counters, others []string) []string {
	inPart := make(map[string]bool)
	for counter, label := range l {
		if fault, _ := Split(label); !slices.Contains(counters, counter) && !slices.Contains(others, counter) {
			inPart[fault] = true
		}
	}
	var faults []string
	parts := make(map[string][]string)
	for _, counter := range counters {
		fault, part := Split(l.Of(counter))
		if parts[fault] == nil {
			faults = append(faults, fault)
		}
		parts[fault] = append(parts[fault], part)
	}
	var whole, rest []string
	for _, fault := range faults {
		if inPart[fault] {
			rest = append(rest, fault+" ("+strings.Join(parts[fault], ", ")+")")
		} else {
			whole = append(whole, fault)
		}
	}
	return append(whole, rest...)
}
