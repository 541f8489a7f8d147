// Package journal writes what happens in a run of real servers into its story, its record and its list of violations.
// A run is the same with and without a story or a record.
package journal

import (
	"fmt"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// Journal is that of one run.
type Journal struct {
	run      *stage.Run
	narrator contract.Narrator
}

// New returns the journal of a run. narrator may be nil.
func New(run *stage.Run, narrator contract.Narrator) *Journal {
	return &Journal{run: run, narrator: narrator}
}

// HasStory reports whether the run has a narrator.
func (j *Journal) HasStory() bool { return j.narrator != nil }

// HasReader reports whether the run has a story or a record.
func (j *Journal) HasReader() bool { return j.HasStory() || j.run.Events != nil }

// Note adds an event to the record, and tells it to the narrator.
func (j *Journal) Note(who sim.ProcID, kind, text string, values ...any) {
	j.Tell(who, "%s", text)
	if e := j.run.Events; e != nil {
		e.Add(who, kind, text, values...)
	}
}

// Tell tells the narrator what a process does, or with 0 what the world does.
func (j *Journal) Tell(who sim.ProcID, format string, args ...any) {
	if j.narrator == nil {
		return
	}
	name := "!"
	if who != 0 {
		name = stage.NameOf(who)
	}
	j.TellOf(name, fmt.Sprintf(format, args...))
}

// TellOf is Tell for a run that has a story, with the name of the process.
func (j *Journal) TellOf(name, text string) {
	j.narrator.Tell(fmt.Appendf(nil, "%10s  %-11s %s", storyTime(j.run.Kernel.Now()), name, text))
}

// Add adds a violation of the current step.
func (j *Journal) Add(v checker.Violation) {
	v.Step, v.At = j.run.Kernel.Steps(), int64(j.run.Kernel.Now())
	j.run.Findings.Add(v)
}

// storyTime returns a time in seconds, as the lines of a story begin with it.
func storyTime(t sim.Time) string {
	micros := t / 1000
	return fmt.Sprintf("%d.%06d", micros/1_000_000, micros%1_000_000)
}
