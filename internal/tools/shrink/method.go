package shrink

import "raftsim/scenarios"

// method is how the code that all searches share treats one kind of system.
type method struct {
	passes      func(*search)
	costly      bool // a run costs more than its judges, and a rare bug is not in other runs: so make few runs
	follows     bool // each run notes its course, and is not cut short in a rough pass: see follow.go
	anyOrder    bool // one bug shows the findings of the original run in any order
	checksCases bool // the system refuses some candidates, such as numbers of servers; those do not count as runs
}

func methodFor(system *scenarios.Description) method {
	m := method{passes: (*search).fewestDisturbances}
	if system.Chaotic {
		m = method{passes: (*search).fewestInChaos, costly: true, follows: true, anyOrder: true, checksCases: true}
	}
	if system.Delays != nil {
		m.passes, m.costly = (*search).fewestDelays, true
	}
	return m
}
