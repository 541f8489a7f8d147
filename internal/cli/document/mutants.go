//go:build !js

package document

import "raftsim/internal/tools/mutants"

// MutantsReport is the result of scoring mutants.
type MutantsReport struct {
	BudgetNS int64          `json:"budget_ns"` // of CPU, of each hunt
	Caught   int            `json:"caught"`
	Mutants  []MutantReport `json:"mutants"`
	Untried  []string       `json:"untried"` // what an interrupt left no time for
	Control  *ControlReport `json:"control,omitempty"`
	Cache    string         `json:"cache"`          // the folder of the build cache
	Kept     string         `json:"kept,omitempty"` // the scratch folder

	Shrunk   *mutants.ShrinkSummary `json:"shrunk,omitempty"`   // with --shrink
	Survived *mutants.Survival      `json:"survived,omitempty"` // with --edits
}

// MutantReport is the score of one mutant in one scenario.
type MutantReport struct {
	Row       string         `json:"row"`
	Patch     string         `json:"patch"`
	Title     string         `json:"title"`
	Violates  []string       `json:"violates"`               // properties and rules; none where a test is the judge
	Scenario  string         `json:"scenario"`               // hunted in; "" where a test was run
	Required  string         `json:"requirement,omitempty"`  // that it breaks, with --requirements
	Wanted    string         `json:"wanted_judge,omitempty"` // with --requirements: the only judge that counts
	Outcome   string         `json:"outcome"`                // "caught", "not caught", "does not compile", "failed"
	Caught    bool           `json:"caught"`
	Judge     string         `json:"judge"`              // signature; "" if not caught
	FirstRun  uint64         `json:"first_run"`          // that showed it, from 1; 0 if not caught
	FirstSeed string         `json:"first_seed"`         // of that run; "" if not caught
	Runs      uint64         `json:"runs"`               // made in all
	CPUNS     int64          `json:"cpu_ns"`             // of the hunt
	BuildNS   int64          `json:"build_ns"`           // on the clock
	Seen      []mutants.Seen `json:"seen"`               // all that broke
	Error     string         `json:"error,omitempty"`    // why there was no hunt, or no end of it
	Smallest  *mutants.Small `json:"smallest,omitempty"` // with --shrink

	Survival *mutants.Survival `json:"survival,omitempty"` // with --edits

	// With --patch, if the bug was not caught: runs that were compared with the unmodified program, and
	// those that differ.
	Compared uint64 `json:"compared_runs,omitempty"`
	Differ   uint64 `json:"changed_runs,omitempty"`
}

// ControlReport is the result of the unmodified program.
type ControlReport struct {
	Silent bool           `json:"silent"`
	Runs   uint64         `json:"runs"`
	CPUNS  int64          `json:"cpu_ns"`
	Seen   []mutants.Seen `json:"seen"`
	Error  string         `json:"error,omitempty"`
}
