package exits

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/kind"
)

// RuleRace is the rule that a report of the race detector breaks.
const RuleRace = "data-race"

// FindRace is native.Config.Race. The server goes on. A run has each race once, although each process reports it.
func (w *Watch) FindRace(report string) {
	race := dump.ReadRace(report)
	v := checker.Violation{Property: checker.Crash, Rule: RuleRace, Node: uint64(w.config.Machine.Proc), Detail: race.String(), Mark: logs.Shortened(race.Mark(nil))}
	if slices.ContainsFunc(w.run.Findings.All(), func(old checker.Violation) bool { return old.Rule == v.Rule && old.Mark == v.Mark }) {
		return
	}
	w.note(kind.Panicked, "has a "+v.Detail, "reason", v.Detail, "stack", race.Stacks(), "race", 1, "mark", 1)
	v.Against, v.Fingerprint.Calls = checker.Evidence{Kind: kind.Panicked, Node: v.Node}, race.Calls()
	w.config.Journal.Add(v)
}

// RuleNoExit is broken by a server that cannot end after SIGTERM.
const RuleNoExit = names.RuleNoExit
