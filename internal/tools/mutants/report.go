package mutants

import (
	"errors"
	"time"
)

// Row is the score of one mutant in one scenario, or by one test.
type Row struct {
	Patch    *Patch       // nil for the control
	For      *Requirement // nil unless Config.Requirements
	Scenario string       // with its options; "" if a test was run
	Hit      *Seen        // the rule that caught it; nil: not caught
	Runs     uint64
	CPU      time.Duration // of the hunt
	// Clock time; only in the row of the first scenario, because the others use the same program.
	Build    time.Duration
	Seen     []Seen // all broken rules, also those that do not count
	Small    *Small // with Config.Shrink: the smallest case that shows the mutant
	Unshrunk error  // with Config.Shrink: why there is no smallest case
	// With Config.Edits: the effect of edits of the source on the smallest case.
	Survival *Survival
	// With Config.Keep: the command that repeats the run of Hit. If the mutant was not caught, it is
	// the first run that the mutant changes, or else the first run of the hunt.
	Replay []string
	// With Config.Patches, if the mutant was not caught: the number of runs that were compared with
	// those of the unmodified program, and how many of them differ.
	Compared, Differ uint64
	// Err is set if the mutant does not compile (*CompileError), if its program failed, or if its
	// test also fails without it.
	Err error
}

// Caught reports whether a judge named a property or rule that the mutant breaks.
func (r *Row) Caught() bool { return r.Hit != nil }

// Outcome is the result of testing a mutant.
type Outcome string

const (
	OutcomeCaught         Outcome = "caught"
	OutcomeNotCaught      Outcome = "not caught"
	OutcomeDoesNotCompile Outcome = "does not compile" // the patch is wrong, not the judges
	// The program or the test of the mutant did not work.
	OutcomeFailed Outcome = "failed"
)

// Outcome returns the result for the mutant.
func (r *Row) Outcome() Outcome {
	var broken *CompileError
	switch {
	case errors.As(r.Err, &broken):
		return OutcomeDoesNotCompile
	case r.Err != nil:
		return OutcomeFailed
	case r.Caught():
		return OutcomeCaught
	}
	return OutcomeNotCaught
}

// Report is the result of scoring mutants.
type Report struct {
	Time time.Duration
	Rows []Row // the rows of a mutant follow each other
	// Untried are the mutants that were not finished because of an interrupt, with the names in the
	// progress.
	Untried []string
	Control *Row   // nil if it was left out
	Cache   string // the build cache that was used
	Scratch string // the scratch folder, if it was kept
}

// Count returns the number of mutants that were tried, and of those that were caught in at least
// one scenario.
func (r *Report) Count() (caught, tried int) {
	var before *Patch
	known := false // that before was caught
	for i := range r.Rows {
		row := &r.Rows[i]
		if i == 0 || row.Patch != before {
			tried++
			before, known = row.Patch, false
		}
		if row.Caught() && !known {
			caught++
			known = true
		}
	}
	return caught, tried
}

// OK reports whether every mutant that was tried was caught, and the control broke no rule.
func (r *Report) OK() bool {
	caught, tried := r.Count()
	return caught == tried && (r.Control == nil || r.Control.Err == nil && len(r.Control.Seen) == 0)
}

// verdict returns the result in a few words.
func (r *Row) verdict() string {
	switch {
	case r.Patch != nil || r.Err != nil:
		return string(r.Outcome())
	case len(r.Seen) == 0:
		return "silent"
	}
	return "not silent"
}
