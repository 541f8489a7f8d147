package campaign

import (
	"slices"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/internal/run/kind"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Totals has the sums of several runs. The zero value is ready to use.
type Totals struct {
	Runs     uint64
	Failing  uint64 // runs with a violation
	Steps    uint64
	Virtual  uint64 // nanoseconds
	Stages   workload.Stages
	Counts   counters.Counts
	Own      []counters.OwnCount // counters of another protocol; nil for Raft
	Fates    [256]sim.Count      // by purpose
	Untried  contract.Untried    // left out because the consensus core cannot do it
	Requests contract.RequestUse
	Exempt   ExemptRuns
	// Evidence says what runs of real servers or of Go tests have tested.
	Evidence evidence.Counts
	// SecondRuns of Runs repeat a seed without some Go tests, as after a hang. In SecondFailures seeds, both runs fail.
	SecondRuns, SecondFailures uint64
}

// Add adds one run.
func (t *Totals) Add(r *scenarios.Result) {
	t.Merge(&Totals{
		Runs: 1, Steps: r.Steps, Virtual: uint64(r.Virtual), Stages: r.Stages, Counts: r.Counts, Own: r.Own, Fates: r.Fates, Untried: r.Untried,
		Requests: r.Requests, Evidence: r.Evidence, Failing: evidence.One(r.Verdict == scenarios.Violation),
	})
	t.Exempt.Add(r.Exemptions)
}

// Merge adds other to t. Both must belong to the same scenario, because fates are added by purpose,
// and the protocol's own counters by position.
func (t *Totals) Merge(other *Totals) {
	t.Runs += other.Runs
	t.Failing += other.Failing
	t.SecondRuns += other.SecondRuns
	t.SecondFailures += other.SecondFailures
	t.Steps += other.Steps
	t.Virtual += other.Virtual
	t.Stages.Add(other.Stages)
	t.Counts.Add(&other.Counts)
	t.addOwn(other.Own)
	t.Untried |= other.Untried
	t.Requests.Add(other.Requests)
	t.Exempt.merge(&other.Exempt)
	t.Evidence.Add(&other.Evidence)
	for i := range t.Fates {
		t.Fates[i].Asked += other.Fates[i].Asked
		t.Fates[i].Departed += other.Fates[i].Departed
	}
}

// mostOwn bounds the counters of a program that puts values into the names of its assertions or milestones.
const mostOwn = 5000

func (t *Totals) addOwn(own []counters.OwnCount) {
	if t.Own == nil {
		t.Own = slices.Clone(own)
		return
	}
	for i, c := range own {
		if i >= len(t.Own) || t.Own[i].Name != c.Name {
			if !kind.HasOwnNames(c.Group) {
				panic("campaign: numbers of two protocols are added: " + c.Name + " is of only one")
			}
			i = slices.IndexFunc(t.Own, func(o counters.OwnCount) bool { return o.Name == c.Name })
		}
		if i >= 0 {
			t.Own[i].Count += c.Count
		} else if len(t.Own) < mostOwn {
			t.Own = append(t.Own, c)
		} else if c.Group == kind.GroupUnlisted {
			t.addFurther(c)
		}
	}
}

// addFurther counts a milestone whose name has found no room.
func (t *Totals) addFurther(c counters.OwnCount) {
	c.Name = kind.FurtherMilestones
	if at := slices.IndexFunc(t.Own, func(o counters.OwnCount) bool { return o.Name == c.Name }); at >= 0 {
		t.Own[at].Count += c.Count
	} else {
		t.Own = append(t.Own, c)
	}
}
