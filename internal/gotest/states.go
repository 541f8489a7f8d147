package gotest

// A Raft can report its state with package raftstate. Its violations are failures of the test that has begun its cluster.

import (
	"path"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/reported"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/contract"
	"raftsim/sim"
)

// ReportsStates reports whether the compiled tests have package raftstate.
func (s *System) ReportsStates() bool { return s.hash.Load() != nil && s.binary.ReportsStates }

// seemsToHaveRaft reports whether the name of one of the user's own packages says so.
func (s *System) seemsToHaveRaft() bool {
	for name, isLocal := range s.binary.Packages { // in any order
		if isLocal && strings.Contains(strings.ToLower(path.Base(name)), "raft") {
			return true
		}
	}
	return false
}

// isOfRaft reports whether a violation is one of Raft's rules.
func isOfRaft(v checker.Violation) bool {
	return v.Property != checker.Test && v.Property != checker.Bound
}

// states has the reports of one run. It is nil if the tests cannot report.
type states struct {
	world      *world
	checker    *reported.Checker
	process    *reported.Process // of the current start
	results    int               // of that start, at the last report
	endedEarly bool
}

func (w *world) newStates() *states {
	if !w.system.ReportsStates() {
		return nil
	}
	s := &states{world: w}
	config := reported.Config{Run: &w.stage, Found: s.found, Mistake: s.mistake, Stood: w.noteCandidacy}
	if w.config.Narrator != nil {
		config.Tell = w.tell
	}
	s.checker = reported.New(config)
	s.startAgain()
	return s
}

func (s *states) startAgain() {
	if s != nil {
		s.process.End()
		s.process, s.results = s.checker.Process(reported.Machine{}), 0
	}
}

// take is native.Alone.States.
func (s *states) take(r native.StateReport) {
	j := s.world.output
	if j.watch.exit != nil || s.world.stage.Ended() {
		return
	}
	if len(j.results) != s.results {
		s.results = len(j.results)
		s.checker.EndTests(func(test string) bool { return slices.Contains(j.open, test) })
	}
	s.process.Take(reported.Report{Message: r.Message, Cluster: r.Cluster, Where: r.Where, Test: func() string { return s.testOf(r) }})
}

func (s *states) testOf(r native.StateReport) string {
	if tests := s.world.output.owners.tests; r.Owner >= 1 && r.Owner <= len(tests) {
		return tests[r.Owner-1]
	}
	return ""
}

func (s *states) found(v checker.Violation) {
	w := s.world
	if w.output.rechecks {
		return
	}
	v.Message, v.Parts.Failure = sim.Printable(v.Detail), v.Detail
	v.Detail = joined(v.Test, v.Detail)
	v.Mark = "in " + w.system.Package.Name
	if v.Test != "" {
		w.output.fail(v.Test)
	}
	w.tell("!", v.Signature()+": "+v.Detail)
	before := w.stage.Findings.Total()
	w.find(v, v.Detail, "")
	if w.config.Expected != nil && w.config.Expected.Has(v) { // a replay knows no list, and must also come to a later violation
		w.config.EarlyEnd = false
	}
	isSettled := w.stage.Findings.Total() > before && len(w.restarts.doubts) == 0
	if isSettled && (w.config.EarlyEnd || w.flags.FailFast) {
		s.endedEarly = w.config.EarlyEnd
		w.stage.End()
	}
}

func (s *states) mistake(err error) {
	s.world.err = err
	s.world.stage.End()
}

func (s *states) conclude(o *contract.Outcome) {
	if s != nil {
		s.checker.Conclude(&o.Evidence)
		o.EndedEarly = s.endedEarly
		o.Exemptions |= s.world.stage.Exemptions
	}
}
