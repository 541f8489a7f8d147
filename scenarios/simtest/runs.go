package simtest

import "raftsim/scenarios"

// defaultRuns is the number of seeds of a scenario that a plain go test runs. They take about a second.
const defaultRuns = 20

// withRuns returns the settings for one scenario. If the test has chosen neither its scenarios nor the number of seeds,
// a scenario that finds more bugs in a second gets more seeds: see scenarios.Scenario.Weight.
func (s settings) withRuns(cat *scenarios.Catalogue, name string, isNamed bool) settings {
	if s.runs > 0 {
		return s
	}
	s.runs = defaultRuns
	if scenario, err := cat.Lookup(name); err == nil && !isNamed { // the first run reports the error
		s.runs = max(s.runs, defaultRuns*uint64(scenario.Weight)/scenarios.UsualWeight)
	}
	return s
}
