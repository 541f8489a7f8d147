package gotest

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/crash/dump"
)

const ruleRace = "data-race"

// raceMessage is that with which package testing fails a test during which the detector has reported a race.
const raceMessage = "race detected during execution of test"

// findRace is native.Config.Race. The mark has no test, because the detector reports a race only once in a process.
func (w *world) findRace(report string) {
	j, race := w.output, dump.ReadRace(report)
	j.endMessage()
	test := j.current()
	for _, a := range race.Accesses {
		for _, f := range slices.Concat(a.Stack, a.Start) {
			if _, name, _ := strings.Cut(f.Name(), "."); test == "" && slices.Contains(j.watch.tests, name) {
				test = name
			}
		}
	}
	j.hasRace = true
	j.find(failure{
		rule: ruleRace, test: test, text: race.String(), mark: race.Mark(w.system.module.sourceOf),
		stacks: race.Stacks(), isGrouped: true, calls: race.Calls(), isBeside: true,
	})
}

// sourceOf returns the line of a frame in the tested package, or "".
func (m *moduleCopy) sourceOf(f dump.Frame) string {
	number, _ := strconv.Atoi(f.Line) // after an error, line finds nothing
	if strings.Contains(f.File, "@v") || path.Dir(f.File) != m.name {
		return ""
	}
	text, _ := m.line(path.Base(f.File), number)
	return text
}
