package campaign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/run/recordfile"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// A finding can come before the passing runs with which its log lines are compared. So a campaign renews the notes in
// its seed files each time that the number of these runs has doubled, and at its end.

// isClean reports whether a run of real servers has passed without a known violation, whose lines must stay rare.
func isClean(res *scenarios.Result) bool {
	return res.Lines != nil && res.Verdict == scenarios.Pass && len(res.Known) == 0
}

// countLines counts the log lines of a run, if it has passed.
func (c *collector) countLines(run Run, res *scenarios.Result) {
	if !isClean(res) {
		return
	}
	config, before := &c.team.config, c.passing.Runs
	if before == 0 {
		made, err := Case(config.Catalogue, run.Scenario, run.Seed, config.Set)
		if err != nil {
			return
		}
		c.passing.Build, _ = config.Catalogue.BuildOf(made) // it has made a run
	}
	c.passing.Add(res.Lines)
	if bits.Len64(c.passing.Runs) > bits.Len64(before) {
		c.renewAllNotes()
	}
}

func (c *collector) renewAllNotes() {
	for _, k := range slices.Concat(c.summary.Kept, c.summary.Further) {
		c.renewNotes(k)
	}
}

// renewNotes writes the notes of the files of a finding. After an error the file is as it was, and explain names a flag.
func (c *collector) renewNotes(k Kept) {
	notes := scenarios.LogNotes{Passing: c.passing.String()}
	_ = WriteNotes(k.File, notes)
	notes.Lost = LostNote(k.File, c.lostLines(k))
	_ = WriteNotes(k.Small, notes)
}

func (c *collector) lostLines(k Kept) string {
	if k.Shrunk == nil || k.Shrunk.Recorded == nil {
		return ""
	}
	return LostLines(&c.passing, cmp.Or(k.Written.Result, k.Result), k.Shrunk.Recorded, k.Identity)
}

// keepOriginals makes a further case of each run whose small case has lost its rare lines.
func (c *collector) keepOriginals() {
	journal, _ := c.journal.(furtherJournal)
	for _, k := range slices.Concat(c.summary.Kept, c.later) {
		lost := c.lostLines(k)
		if lost == "" {
			continue
		}
		original := Kept{Finding: k.Finding, Result: k.Result, File: k.File, Differs: lost, IsOriginal: true}
		original.Unconfirmed = c.team.config.isShared(k.Scenario) && c.team.hasLessTimeThan(0)
		if k.later { // only the journal has its files
			original.Written = k.Written
		} else {
			c.summary.Further = append(c.summary.Further, original)
		}
		if journal != nil && c.unsaved == nil {
			c.lose(journal.KeepFurther(original, c.split(hit{Result: *k.Result})))
		}
	}
}

// HarmOf returns what the choice of rare lines needs of a violation.
func HarmOf(v checker.Violation) fingerprint.Harm {
	h := fingerprint.Harm{Step: cmp.Or(v.Step, math.MaxUint64)}
	if v.Property == checker.Crash {
		h.Crash = v.Mark + " " + v.Detail
	}
	return h
}

// LostLines says which rare log lines of a finding its small case has lost, or returns "".
func LostLines(p *fingerprint.Passing, original, small *scenarios.Result, identity string) string {
	v, _ := namedAfter(original, identity).Primary()
	if kept, _ := namedAfter(small, identity).Primary(); v.MissingSync.Callers != "" && kept.MissingSync.Callers == v.MissingSync.Callers {
		return "" // trials have shown that both have the same bug
	}
	lost := p.Lost(original.Lines, HarmOf(v), small.Lines)
	if len(lost) == 0 {
		return ""
	}
	for i, line := range lost {
		lost[i] = fmt.Sprintf(`"%.160s"`, line)
	}
	return fmt.Sprintf("the small case has lost its rare log lines (compared with %s): %s",
		evidence.Counted(int(p.Runs), "passing run"), strings.Join(lost, ", "))
}

// LostNote returns LogNotes.Lost for a result of LostLines.
func LostNote(original, lost string) string {
	if lost == "" {
		return ""
	}
	return filepath.Base(original) + ": " + lost
}

// WriteNotes puts notes into a seed file, unless that has notes from more passing runs.
func WriteNotes(path string, notes scenarios.LogNotes) error {
	if path == "" || notes.Passing == "" {
		return nil
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return err
	}
	text, err := recordfile.ReadSeedFile(path)
	old := scenarios.LogNotesIn(string(text))
	if err != nil || old == notes || old.Counts().Runs > notes.Counts().Runs {
		return err
	}
	return WriteFile(path, notes.Into(text), true)
}

// AddNotes gives a record the notes of its seed file.
func AddNotes(r *record.Record, notes scenarios.LogNotes) {
	r.Case = string(notes.Into([]byte(r.Case)))
}

// TriesForAPass is the most runs that CountPassing makes for each passing run that it needs.
const TriesForAPass = 4

// CountPassing runs seeds of the scenario of a case until so many have passed, and returns their LogNotes.Passing.
func CountPassing(ctx context.Context, cat *scenarios.Catalogue, c *scenarios.Case, runs uint64, hang time.Duration) (string, error) {
	var p fingerprint.Passing
	p.Build, _ = cat.BuildOf(c) // a run reports the error
	runner := scenarios.NewRunner(cat)
	for try := uint64(0); try/TriesForAPass < runs && p.Runs < runs && ctx.Err() == nil; try++ {
		made, err := cat.Case(c.Scenario, try+1)
		if err != nil {
			return "", err
		}
		res, err := GuardedBy(runner, made, scenarios.RunOptions{NoRemarks: true}, hang)
		switch {
		case errors.As(err, new(*HangError)):
			runner = scenarios.NewRunner(cat)
		case err != nil:
			return "", err
		case res.Lines == nil:
			return "", fmt.Errorf("scenario %s has no real servers, so it has no logs to compare", c.Scenario)
		case isClean(res):
			p.Add(res.Lines)
		}
	}
	return p.String(), nil
}
