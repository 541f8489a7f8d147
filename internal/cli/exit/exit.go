// Package exit has the exit codes of simrun, and finds the code of an error or a verdict.
package exit

import (
	"errors"
	"fmt"

	"raftsim/internal/past/webassembly"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// Exit codes.
const (
	Pass             = 0
	Violation        = 1
	Usage            = 2
	Inconclusive     = 3
	NotDeterministic = 4
	Internal         = 70  // the harness failed, or a run did not end
	Interrupted      = 130 // what was done until then is reported
)

// failure is an error with an exit code of its own. Any other error is a mistake of the caller.
type failure struct {
	code int
	err  error
}

func (f *failure) Error() string { return f.err.Error() }

func (f *failure) Unwrap() error { return f.err }

// CodeOf returns the exit code that an error stands for.
func CodeOf(err error) int {
	var f *failure
	switch {
	case errors.As(err, &f):
		return f.code
	case errors.As(err, new(*campaign.DivergedError)):
		return NotDeterministic
	case errors.As(err, new(*webassembly.SeedFile)):
		return Inconclusive
	case campaign.Internal(err):
		return Internal
	}
	return Usage
}

// OfVerdict returns the exit code of a single run.
func OfVerdict(v scenarios.Verdict) int {
	switch v {
	case scenarios.Violation:
		return Violation
	case scenarios.Inconclusive:
		return Inconclusive
	}
	return Pass
}

// With gives an error an exit code of its own.
func With(code int, err error) error { return &failure{code, err} }

// Unwritten is for an error of writing results, which may be nil: results that got lost must not look like a pass.
func Unwritten(err error) error {
	if err == nil {
		return nil
	}
	return With(Internal, fmt.Errorf("writing results: %w", err))
}
