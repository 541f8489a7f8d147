package auto

import (
	"context"
	"fmt"
	"time"

	"raftsim/internal/tools/mutants/derive"
	"raftsim/internal/tools/mutants/probe"
)

// Class says what became of a mutant.
type Class string

// The classes.
const (
	NeverExecuted Class = "never executed" // no run reaches its place
	SameRuns      Class = "same runs"      // all runs are those of the original
	NotSeen       Class = "not seen"       // a run differs, and no judge spoke within the budget
	Caught        Class = "caught"         // a judge spoke
	// Failed: the harness failed or needed too much memory, and no judge spoke.
	Failed Class = "failed"
	// Refused: the program refuses to make the first run that reaches the place, as if its options were
	// invalid. Every user notices that, and no judge is needed.
	Refused Class = "refused"
)

// Classes returns all classes in the order of reports.
func Classes() []Class { return []Class{NeverExecuted, SameRuns, NotSeen, Caught, Failed, Refused} }

// Result is the result of one mutant.
type Result struct {
	Key     string      `json:"key"` // of the program and the runs: see key
	ID      string      `json:"id"`
	Number  int         `json:"number"`
	Package string      `json:"package"`
	File    string      `json:"file"`
	Line    int         `json:"line"`
	Kind    derive.Kind `json:"kind"`
	Before  string      `json:"before"`
	After   string      `json:"after"`
	Class   Class       `json:"class"`

	Budget   time.Duration `json:"budget_ns"` // Config.Time
	Compared uint64        `json:"compared"`  // Config.Runs

	Runs  uint64        `json:"runs"`            // made with the mutant
	CPU   time.Duration `json:"cpu_ns"`          // of these runs
	Could uint64        `json:"could"`           // runs of the original that the mutant could change
	Other *Run          `json:"other,omitempty"` // the first run that differs from the original
	// With Caught: the first rule that a run broke.
	Rule   string `json:"rule,omitempty"`
	Detail string `json:"detail,omitempty"`
	Run    *Run   `json:"run,omitempty"` // that broke it
	// Undecided is the number of runs that judges did not judge to the end. Why is about the first.
	Undecided uint64 `json:"undecided,omitempty"`
	Why       string `json:"why,omitempty"`
	Failure   string `json:"failure,omitempty"` // why the first run without a result has none

	Harmless string `json:"harmless,omitempty"` // the reason in the list of harmless mutants
}

// Run names a run.
type Run struct {
	Scenario string `json:"scenario"`
	Seed     uint64 `json:"seed,string"`
}

func (r Run) String() string { return fmt.Sprintf("%s seed %d", r.Scenario, r.Seed) }

// outcome returns the result in a few words.
func (r *Result) outcome() string {
	switch r.Class {
	case Caught:
		return fmt.Sprintf("caught by %s in run %d, %.1fs of CPU", r.Rule, r.Runs, r.CPU.Seconds())
	case NotSeen:
		return fmt.Sprintf("not seen in %d runs, %.1fs of CPU", r.Runs, r.CPU.Seconds())
	case Failed:
		return "failed: " + r.Failure
	case Refused:
		return "refused: " + r.Failure
	}
	return string(r.Class)
}

// test makes the runs that the mutant can change, until a judge speaks or the budget is used up. If
// no run differs, it makes all of them.
func (t *tester) test(ctx context.Context, m *derive.Mutant) (*Result, error) {
	r := &Result{
		ID: m.ID, Number: m.Number, Package: m.Package, File: m.File, Line: m.Line, Kind: m.Kind, Before: m.Before, After: m.After, Class: NeverExecuted,
	}
	var runs []uint64
	for i := range t.original {
		if a := &t.original[i]; m.Differs(a.Seen) {
			runs = append(runs, uint64(i))
		} else if m.Reached(a.Seen) {
			r.Class = SameRuns
		}
	}
	if r.Could = uint64(len(runs)); len(runs) == 0 {
		return r, nil
	}
	r.Class = SameRuns
	var before time.Duration // CPU time of processes that have ended
	var p *probe.Process
	defer func() { p.End() }()
	for _, run := range runs {
		if r.Other != nil && r.CPU >= t.config.Time {
			break
		}
		if p == nil {
			var err error
			if p, err = probe.Begin(ctx, t.program, m.Number, &t.job); err != nil {
				return nil, err
			}
		}
		a, err := p.Ask(run)
		if err != nil {
			return nil, err
		}
		r.Runs++
		r.CPU = before + a.CPU
		if t.judge(r, run, &a) {
			return r, nil
		}
		if r.Runs == 1 && a.Refused {
			r.Class = Refused
			return r, nil
		}
		if a.Limit != "" || p.Ended() {
			before = r.CPU
			p.End()
			p = nil
		}
	}
	if r.Failure != "" {
		r.Class = Failed
	}
	return r, nil
}

// judge adds a run to the result. It returns true if the run broke a rule.
func (t *tester) judge(r *Result, run uint64, a *probe.Answer) bool {
	original := &t.original[run]
	scenario, seed := t.job.Seed(run)
	at := &Run{scenario, seed}
	if a.Limit == probe.LimitTime {
		a.Rule, a.Detail, a.Failed = probe.Endless, a.Failed, ""
	}
	if a.Digest != original.Digest || a.Failed != "" || a.Rule != original.Rule {
		if r.Other == nil {
			r.Class, r.Other = NotSeen, at
		}
	}
	if a.Undecided != "" && original.Undecided == "" {
		if r.Undecided++; r.Why == "" {
			r.Why = a.Undecided
		}
	}
	if a.Failed != "" && r.Failure == "" {
		r.Failure = fmt.Sprintf("%s: %s", at, a.Failed)
	}
	if a.Rule == "" || a.Rule == original.Rule {
		return false
	}
	r.Class, r.Rule, r.Detail, r.Run = Caught, a.Rule, a.Detail, at
	return true
}
