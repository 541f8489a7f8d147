package contract

import (
	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/run/counters"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Outcome is the result of a run.
type Outcome struct {
	Digest     uint64
	Steps      uint64
	End        sim.Time
	Violations []checker.Violation // in the order of their steps
	// Results that would be violations if the case kept to the contract.
	Observed   []checker.Violation
	Unfinished *sim.BoundError // the bound that ended the run early, or nil
	Judgement  workload.Judgement
	Broken     string // a contradiction within the simulator itself; "" if there is none
	Counts     counters.Counts
	// Counts that only a protocol other than Raft has, always in the same order.
	Own      []counters.OwnCount
	Fates    [256]sim.Count // by purpose
	Recorded []sim.Disturbance
	Hits     []uint32 // by override
	Untried  Untried  // left out because the core cannot do it
	Requests RequestUse
	// Exemptions says what the judges have left out or excused.
	Exemptions checker.Exemptions
	// Unanswered names operations of which clients got no answer in the whole run, such as "command";
	// "" if there are none. Such a run does not pass.
	Unanswered string
	// CutOff says which limit has kept the run from a verdict, and what to change; or it is "".
	CutOff     string
	InOrder    bool   // Violations are in the order in which they happened, and the first one names the run
	EndedEarly bool   // the run ended soon after its first violation; see scenarios.Description.EndsEarly
	Output     []byte // of Go tests, if the command wants it
	// Evidence says what a run of real servers or of Go tests has tested.
	Evidence evidence.Counts
	// Logged has the templates of log lines of real servers, one on each line.
	Logged string
	// Lines has the first line of each kind that real servers have logged. It is nil for other systems.
	Lines []fingerprint.Line
}

// Untried is a set of features that a run left out because the consensus core does not declare them. Their
// variants, such as learners, are left out without a note.
type Untried uint16

const (
	UntriedReadIndex Untried = 1 << iota
	UntriedLeases
	UntriedTransfers
	UntriedSnapshots
	UntriedChanges
	UntriedFollowerReads
)

// Names returns what was left out, in words.
func (u Untried) Names() (names []string) {
	for i, name := range [...]string{
		"reads by read index", "reads by lease", "transfers of leadership", "snapshots sent to followers",
		"changes of the membership", "reads at followers",
	} {
		if u&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}
