package store

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
)

// Tally has the sums of runs. [Tally.Add] is commutative and associative, so the tallies of shards
// add up to the tally of the whole campaign. The zero value has no runs.
type Tally struct {
	Scenarios map[string]Runs `json:"-"`
	// Digest is the sum, modulo 2^64, of a hash of each run's scenario, seed and digest.
	Digest    uint64     `json:"digest"`
	Sightings []Sighting `json:"-"`
	// The rest is by name, over all scenarios.
	Counters map[string]uint64       `json:"-"`                 // sums; a situation that was not reached has 0
	Peaks    map[string]uint64       `json:"peaks,omitempty"`   // counters that are a maximum
	Asked    map[string]uint64       `json:"-"`                 // by counter of a fault: how often it could have struck
	Exempt   map[string]uint64       `json:"exempt,omitempty"`  // by exemption: runs that used it
	Also     map[string]uint64       `json:"also,omitempty"`    // by identity: failing runs that had it, and count for another finding
	Former   map[string]string       `json:"former,omitempty"`  // by identity: its name in version 0 of the names; only older checkpoints have it
	Formers  map[string][]string     `json:"formers,omitempty"` // by identity: all such names, sorted, if it has had several
	Earlier  map[string][]string     `json:"earlier,omitempty"` // by identity: its symptoms and older names, sorted
	Before   map[string][]string     `json:"before,omitempty"`  // by identity: those of its last release, sorted
	Callers  map[string]string       `json:"callers,omitempty"` // by identity: the checksums of a missing sync
	Limits   map[string]names.Limits `json:"limits,omitempty"`  // by identity: what its runs have shown
	Causes   map[string]string       `json:"causes,omitempty"`  // by identity: names.BriefCause of one run
	// Refusals has the failures of Go tests that came in each seed after a refusal of the simulator: by identity, the refusal.
	Refusals map[string]string `json:"refusals,omitempty"`
	Naming   int               `json:"naming,omitempty"` // the NewestNaming of the program that has made the runs
	// Simulator names the version of raftsim that has made the runs. Older checkpoints have none.
	Simulator string `json:"simulator,omitempty"`
	// Together splits Also by the finding for which the runs count. Its keys come from [Pair].
	Together map[string]uint64 `json:"together,omitempty"`
	// Steered has the runs that were made without the cause of a listed finding. Its keys come from [Pair]: a scenario, and that finding.
	Steered map[string]Runs `json:"steered,omitempty"`
	// Setup has the violation of a failed run without faults before a campaign: by identity, the advice.
	Setup map[string]string `json:"setup,omitempty"`
	// Evidence says what runs of real servers or of Go tests have tested. Older checkpoints have none.
	Evidence evidence.Counts   `json:"evidence,omitzero"`
	Control  *evidence.Control `json:"control,omitempty"` // of several, the worst
}

// Pair returns the key in [Tally.Together] of the runs that count for a finding, and also have another.
func Pair(counted, other string) string { return counted + "\n" + other }

// Runs counts runs by their verdict.
type Runs struct {
	Passed       uint64 `json:"pass,omitempty"` // also runs with known violations only
	Violated     uint64 `json:"violation,omitempty"`
	Inconclusive uint64 `json:"inconclusive,omitempty"`
	Failed       uint64 `json:"failed,omitempty"`  // the harness failed, so there is no verdict
	Refused      uint64 `json:"refused,omitempty"` // left out, because Plan.Set does not fit
	// CutShort counts the passed runs that a known violation or a lost majority has cut short. Older checkpoints have 0.
	CutShort uint64 `json:"cut_short,omitempty"`
}

// CutsShort reports whether a finding may keep a run from its later faults and its last reads.
func CutsShort(identity string) bool {
	property, _, _ := strings.Cut(identity, "/")
	return property == "CRASH" || property == "LIVE" || property == "BOUND"
}

// Judged returns the number of runs with a verdict.
func (r Runs) Judged() uint64 { return plus(plus(r.Passed, r.Violated), r.Inconclusive) }

func (r Runs) plus(o Runs) Runs {
	return Runs{
		Passed: plus(r.Passed, o.Passed), Violated: plus(r.Violated, o.Violated), Inconclusive: plus(r.Inconclusive, o.Inconclusive),
		Failed: plus(r.Failed, o.Failed), Refused: plus(r.Refused, o.Refused), CutShort: plus(r.CutShort, o.CutShort),
	}
}

// Sighting counts the runs of one scenario that showed a finding. A run belongs to at most one
// sighting of each identity.
type Sighting struct {
	Identity string `json:"identity"`
	Scenario string `json:"scenario"`
	Known    string `json:"known,omitempty"` // Place of the entry that accepted it; "": it counts
	Runs     uint64 `json:"runs"`
	Seed     uint64 `json:"seed"`             // the lowest
	Test     string `json:"test,omitempty"`   // checker.Violation.Test
	Detail   string `json:"detail,omitempty"` // the violation's sentence in the run of Seed
}

// Total returns the runs of all scenarios.
func (t *Tally) Total() (all Runs) {
	for _, r := range t.Scenarios {
		all = all.plus(r)
	}
	return all
}

// Add adds other to t. Afterwards t shares no memory with other.
func (t *Tally) Add(other *Tally) {
	t.Digest += other.Digest
	t.Evidence.Add(&other.Evidence)
	t.Control = evidence.Worse(t.Control, other.Control)
	combine(&t.Scenarios, other.Scenarios, Runs.plus)
	combine(&t.Steered, other.Steered, Runs.plus)
	combine(&t.Counters, other.Counters, plus)
	combine(&t.Asked, other.Asked, plus)
	combine(&t.Exempt, other.Exempt, plus)
	combine(&t.Also, other.Also, plus)
	combine(&t.Together, other.Together, plus)
	combine(&t.Setup, other.Setup, func(a, b string) string { return max(a, b) })
	t.Naming, t.Simulator = max(t.Naming, other.Naming), max(t.Simulator, other.Simulator)
	combine(&t.Earlier, other.Earlier, sortedUnion)
	combine(&t.Before, other.Before, sortedUnion)
	combine(&t.Causes, other.Causes, func(a, b string) string { return max(a, b) })
	combine(&t.Refusals, other.Refusals, func(a, b string) string { return max(a, b) })
	combine(&t.Callers, other.Callers, func(a, b string) string { return names.JoinChecksums(a, b) })
	combine(&t.Limits, other.Limits, names.Limits.With)
	combine(&t.Formers, other.Formers, sortedUnion)
	combine(&t.Former, other.Former, func(a, b string) string { return max(a, b) })
	combine(&t.Peaks, other.Peaks, func(a, b uint64) uint64 { return max(a, b) })
	for _, s := range other.Sightings {
		t.See(s)
	}
}

// See adds a sighting. It keeps the sightings sorted by identity, scenario and entry.
func (t *Tally) See(s Sighting) {
	at, found := slices.BinarySearchFunc(t.Sightings, s, func(a, b Sighting) int {
		return cmp.Or(strings.Compare(a.Identity, b.Identity), strings.Compare(a.Scenario, b.Scenario), strings.Compare(a.Known, b.Known))
	})
	if !found {
		t.Sightings = slices.Insert(t.Sightings, at, s)
		return
	}
	old := &t.Sightings[at]
	old.Runs = plus(old.Runs, s.Runs)
	if s.Seed < old.Seed || s.Seed == old.Seed && s.Detail < old.Detail {
		old.Seed, old.Detail, old.Test = s.Seed, s.Detail, s.Test
	}
}

func combine[K comparable, V any](into *map[K]V, from map[K]V, add func(V, V) V) {
	if len(from) > 0 && *into == nil {
		*into = maps.Clone(from)
		return
	}
	for name, v := range from {
		(*into)[name] = add((*into)[name], v)
	}
}

// plus adds without overflow: nanoseconds of virtual time pass 2^64 within weeks on many machines.
func plus(a, b uint64) uint64 {
	if a+b < a {
		return math.MaxUint64
	}
	return a + b
}
