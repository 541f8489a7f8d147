package scenarios

import (
	"fmt"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Verdict is the outcome of a run.
type Verdict uint8

const (
	Pass Verdict = iota // all judges decided and found no violation
	// Inconclusive: no violation, but a part of the client history is undecided, the run was too
	// long, or clients got no answer.
	Inconclusive
	Violation // a judge found a violation
	// Unstated is the verdict in a seed file without the section expect. Runs never have it.
	Unstated
)

// String returns the name of the verdict in files and reports.
func (v Verdict) String() string {
	switch v {
	case Pass:
		return "pass"
	case Inconclusive:
		return "inconclusive"
	case Unstated:
		return "unstated"
	}
	return "violation"
}

// ParseVerdict parses the output of String.
func ParseVerdict(s string) (Verdict, error) {
	for v := Pass; v <= Violation; v++ {
		if v.String() == s {
			return v, nil
		}
	}
	return 0, fmt.Errorf("unknown verdict %q: one of pass, inconclusive, violation", s)
}

// Result is the result of a run.
type Result struct {
	Verdict    Verdict
	Signature  string // of the primary violation; "" if there is none
	Violations []checker.Violation
	// InOrder: the first violation happened first, and names the run. The others are its likely consequences.
	InOrder    bool
	EndedEarly bool // the option run.early_end has ended the run soon after a violation
	// Undecided: why the run is inconclusive unless it has a violation, in one line; may be empty.
	Undecided string
	Open      uint64 // number of undecided parts of the client history
	// Unfinished: the run was too long and ended early; Undecided says which option to change.
	Unfinished bool
	// Unanswered: clients got no answer to any command, or to any read of a kind that they asked
	// for. The judges of answers then had nothing to judge; Undecided says which operations.
	Unanswered bool
	// Exemptions says what the judges have left out or excused.
	Exemptions checker.Exemptions
	Known      []checker.Violation // violations that Accept removed from Violations
	// Observed: broken rules that are not violations, because the case has faults that Raft does
	// not tolerate.
	Observed []checker.Violation
	Digest   uint64
	Steps    uint64
	Virtual  sim.Time
	Stages   workload.Stages
	Counts   counters.Counts
	Own      []counters.OwnCount // counters of a protocol other than Raft
	Fates    [256]sim.Count      // by purpose
	Recorded []sim.Disturbance
	Hits     []uint32            // by override of the case; 0: the override found no subject
	Untried  contract.Untried    // left out because the consensus core cannot do it
	Requests contract.RequestUse // of a core that declares its abilities
	Output   []byte              // of Go tests, if the command wants it
	// Evidence says what a run of real servers or of Go tests has tested.
	Evidence evidence.Counts
	// Logged has the templates of log lines of real servers, one on each line.
	Logged string
	// Lines has the first line of each kind that real servers have logged. It is nil for other systems.
	Lines []fingerprint.Line
}

// Missed returns the number of overrides that found no subject.
func (r *Result) Missed() int {
	n := 0
	for _, h := range r.Hits {
		if h == 0 {
			n++
		}
	}
	return n
}

// Primary returns the violation that names the result: the first one of a safety property. A panic
// is often a consequence, so it counts only if no safety property is broken. A missed deadline or
// bound may be a consequence of any other violation, so it counts only if there is no other.
// With InOrder, it is the earliest violation.
func (r *Result) Primary() (checker.Violation, bool) {
	if r.InOrder && len(r.Violations) > 0 {
		return r.Violations[0], true
	}
	best, rank := -1, 0
	for i, v := range r.Violations {
		k := 3
		switch v.Property {
		case checker.Crash:
			k = 2
		case checker.Liveness, checker.Bound:
			k = 1
		}
		if k > rank {
			best, rank = i, k
		}
	}
	if best < 0 {
		return checker.Violation{}, false
	}
	return r.Violations[best], true
}

// Identity returns the identity of the primary violation, or "" if there is none.
func (r *Result) Identity() string {
	if v, ok := r.Primary(); ok {
		return v.Identity()
	}
	return ""
}

// BrokenError says that the harness contradicts itself. It is never a finding about the system
// under test.
type BrokenError struct{ Problem string }

func (e *BrokenError) Error() string { return "the harness is broken: " + e.Problem }

func newResult(o *contract.Outcome, whole time.Duration) (*Result, error) {
	if o.Broken != "" {
		return nil, &BrokenError{o.Broken}
	}
	r := &Result{
		Violations: o.Violations, Observed: o.Observed, Digest: o.Digest, Steps: o.Steps, Virtual: o.End, Stages: o.Judgement.Stages,
		Counts: o.Counts, Own: o.Own, Fates: o.Fates, Recorded: o.Recorded, Hits: o.Hits, Untried: o.Untried, Requests: o.Requests, Evidence: o.Evidence, Logged: o.Logged,
		Open: o.Judgement.Inconclusive, Undecided: o.Judgement.Undecided, Exemptions: o.Exemptions,
		InOrder: o.InOrder, EndedEarly: o.EndedEarly, Output: o.Output, Lines: o.Lines,
	}
	unanswered := o.Unanswered
	if asked := &o.Counts.Operations; unanswered == "" && asked.Invoked > 0 && asked.Completed == 0 {
		unanswered = "operation" // of another protocol
	}
	if unanswered != "" {
		r.Unanswered, r.Undecided = true, "no "+unanswered+" of a client was answered in the whole run"
	}
	if o.Unfinished != nil {
		r.Unfinished, r.Undecided = true, tooLong(o, whole)
	} else if o.CutOff != "" {
		r.Unfinished, r.Undecided = true, o.CutOff
	}
	r.judge()
	return r, nil
}

// judge sets verdict and signature from the violations and the undecided parts.
func (r *Result) judge() {
	r.Verdict, r.Signature = Pass, ""
	// Answers of an application may contain any bytes.
	for _, list := range [...][]checker.Violation{r.Violations, r.Observed} {
		for i := range list {
			list[i] = Printable(list[i])
		}
	}
	if v, ok := r.Primary(); ok {
		r.Verdict, r.Signature = Violation, v.Signature()
	} else if r.Open > 0 || r.Unfinished || r.Unanswered && !r.knownExplainsReads() {
		r.Verdict = Inconclusive
	}
}

// Printable returns a violation as a Result has it: with its unprintable characters quoted.
func Printable(v checker.Violation) checker.Violation {
	v.Detail, v.Test = sim.Printable(v.Detail), sim.Printable(v.Test)
	v.Parts.Operations = sim.Printable(v.Parts.Operations)
	v.Parts.OnCase = sim.Printable(v.Parts.OnCase)
	v.Mark = strings.Join(strings.Fields(sim.Printable(v.Mark)), " ")
	return v
}

// knownExplainsReads reports whether commands were answered in a run with a known violation. Reads without
// an answer may then follow from that violation.
func (r *Result) knownExplainsReads() bool {
	return len(r.Known) > 0 && r.Counts.ReadsBy[client.ReadLog] > 0
}

// AcceptUndecided makes the undecided parts of the client history not count. Use it if a violation
// of linearizability would be known, so that both possible results of the judges are no news.
func (r *Result) AcceptUndecided() {
	r.Open = 0
	r.judge()
}

// Accept moves the violations for which known returns true from Violations to Known. The others
// then determine the verdict, so a known violation does not hide a new one.
func (r *Result) Accept(known func(checker.Violation) bool) {
	rest := make([]checker.Violation, 0, len(r.Violations))
	for _, v := range r.Violations {
		if known(v) {
			r.Known = append(r.Known, v)
		} else {
			rest = append(rest, v)
		}
	}
	if len(rest) < len(r.Violations) {
		r.Violations = rest
		r.judge()
	}
}
