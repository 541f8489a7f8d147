package cluster

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/kind"
)

const ruleRace = "data-race"

// slowdownOfRace is how many times longer a server may calculate with the race detector.
const slowdownOfRace = 10

// findRace is native.Config.Race. The server goes on. A run has each race once, although each process reports it.
func (n *node) findRace(report string) {
	w, race := n.world, dump.ReadRace(report)
	v := checker.Violation{Property: checker.Crash, Rule: ruleRace, Node: uint64(n.Proc), Detail: race.String(), Mark: logs.Shortened(race.Mark(nil))}
	if slices.ContainsFunc(w.stage.Findings.All(), func(old checker.Violation) bool { return old.Rule == v.Rule && old.Mark == v.Mark }) {
		return
	}
	w.note(n.Proc, kind.Panicked, "has a "+v.Detail, "reason", v.Detail, "stack", race.Stacks(), "race", 1, "mark", 1)
	v.Against, v.Fingerprint.Calls = checker.Evidence{Kind: kind.Panicked, Node: v.Node}, race.Calls()
	w.add(v)
}
