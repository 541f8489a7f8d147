package campaign

// Runs of real servers are costly. So the keeper saves their findings without a further run, and the shrinker confirms
// each one before it looks for a smaller case.

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/internal/run/further"
	"raftsim/scenarios"
	"raftsim/sim"
)

func (c *Config) savesAtOnce(scenario string) bool { return c.costly[scenario] && c.Out != "" }

// saveAtOnce writes the seed file of a finding from the run that has found it.
func (c *Config) saveAtOnce(k Kept, made *scenarios.Case) Kept {
	k.Unconfirmed, k.Written = true, Written{Case: made, Result: new(essence(k.Result))}
	k.stage = c.stageOf(k.Run)
	k.File = c.replacementOf(k.Written)
	if k.File != "" {
		return k
	}
	return c.write(k)
}

// work confirms a finding if it needs that, and looks for a smaller case.
func (s *shrinker) work(k Kept) Kept {
	c := s.config
	k.took = 0
	if s.team.endsAtOnce(k.Scenario) {
		k.unsearched = true
		return k
	}
	isLate := k.limit == 0 && s.team.slots != nil // a run of a core takes no time, so it can still get its case from the journal
	if isLate || k.Unconfirmed && s.ctx.Err() != nil {
		k.unsearched = true
		k.Unconfirmed = k.Unconfirmed && !k.searched
		return k
	}
	s.team.slots.take(1)
	defer s.team.slots.give(1)
	if k.searched && c.isShared(k.Scenario) { // an earlier process has spent the share on it
		k.Unconfirmed = false
	}
	if k.Unconfirmed {
		began := time.Now()
		k = s.confirm(k)
		k.took = time.Since(began)
		s.confirmed(k)
	}
	if !k.later && !s.canShrink(k) {
		k.unsearched = true
		return k
	}
	if !c.CountsRuns(k.Scenario) {
		k.workers = 1
	}
	s.team.slots.take(k.workers - 1)
	defer s.team.slots.give(k.workers - 1)
	began := time.Now()
	k = s.shrink(k)
	if k.Shrunk != nil {
		k = c.journal(k)
	}
	k.took += time.Since(began) * time.Duration(k.workers)
	return k
}

// timeLeft returns for how long so many workers may go on with a finding, or 0 for no limit.
func (s *shrinker) timeLeft(k Kept, workers int) time.Duration {
	if k.limit == unlimited {
		return 0
	}
	return max(min((k.limit-k.took)/time.Duration(workers), s.team.untilEnd())-k.closing, time.Nanosecond)
}

// confirm repeats the run of a finding, and gives its case the form that survives edits.
func (s *shrinker) confirm(k Kept) Kept {
	ctx, cancel := withLimit(s.ctx, s.timeLeft(k, 1))
	defer cancel()
	k = s.config.fromCheaperRun(k)
	c := s.config.repeating(s.ctx, k.Result)
	work := c.owner.Begin(ctx, aboutSeed(k.Scenario, k.Seed), further.All)
	defer work.End()
	work.Count("confirming its failure", 0)
	first := k.Written
	if !c.repeatRun(s.ctx, &k, first.Case) {
		return k
	}
	k.Unconfirmed = false
	if k.Problem != nil {
		return k
	}
	const mostRuns = 2*FewSimilar + 4 // with those that pin the case, and the short ones that measure when its cluster forms
	c.onRun = func() { work.Count("making similar runs", mostRuns) }
	k.Written = c.lasting(ctx, Written{Case: first.Case, Result: k.Result})
	if s.ctx.Err() != nil { // a resumed campaign completes the file
		k.Unconfirmed, k.Written = true, first
		return k
	}
	k.replaces = &first
	return c.journal(k)
}

// fromCheaperRun returns the finding with Kept.cheaper as its run, if that gets a seed file.
func (c *Config) fromCheaperRun(k Kept) Kept {
	if k.cheaper == nil {
		return k
	}
	other := k
	other.Run, other.Result, other.IsCheaper = k.cheaper.Run, k.cheaper.result, true
	other.Before = c.Known.before(other.Scenario, other.Result, time.Now())
	made, err := CaseOfRun(c.Catalogue, other.Run, c.Set, other.Result)
	if err != nil {
		return k
	}
	other = c.saveAtOnce(other, made)
	if other.Problem != nil {
		return k
	}
	return other
}

// repeatRun gives a finding the result or the problem of its second run. It returns false if ctx has stopped that run.
func (c *Config) repeatRun(ctx context.Context, k *Kept, made *scenarios.Case) bool {
	if c.NoSecondRun {
		return true
	}
	again, diverged, err := Confirm(c.catalogueFor(ForConfirming), made, k.Result, c.Hang)
	switch {
	case ctx.Err() != nil && errors.As(err, new(*sim.StoppedError)):
		return false
	case err != nil:
		k.Problem = err
	case diverged != nil:
		k.Result, k.Problem = again, diverged
	default:
		k.Result = again
	}
	return true
}

// replace puts the confirmed form of a case into the file of its first form. It leaves a file that a user has changed or
// moved, and one that has as many similar runs.
func (c *Config) replace(path string, first, confirmed Written) error {
	hints := c.hints(first.Case.Scenario)
	before, err := first.Text(c.Catalogue, path, hints)
	if err != nil {
		return err
	}
	after, err := confirmed.Text(c.Catalogue, path, hints)
	if err != nil {
		return err
	}
	present, _ := os.ReadFile(path) // a missing file has neither form
	mayReplace := bytes.Equal(machinePart(present), machinePart(before))
	if bytes.Contains(present, checksumLine(before, present)) {
		file, err := c.Catalogue.ParseSeedFile(path, present)
		mayReplace = err == nil && file.Expect.Similar.Runs < confirmed.Similar.Runs
	}
	if !mayReplace {
		return nil
	}
	next := []byte("\n" + writtenBy)
	return WriteFile(path, bytes.Replace(after, next, append(checksumLine(before, after), next...), 1), true)
}

// checksumLine ties the confirmed form of a case to its first form. So the next campaign recognises the file without a run.
func checksumLine(first, confirmed []byte) []byte {
	sum := sha256.Sum256(append(machinePart(first), machinePart(confirmed)...))
	return fmt.Appendf(nil, "\nConfirmed by a second run (checksum %x).", sum[:8])
}

// replacementOf returns the unchanged file in which an earlier campaign has confirmed a case, or "".
func (c *Config) replacementOf(w Written) string {
	first, _ := w.Text(c.Catalogue, "", Hints{}) // writing it reports the error
	entries, _ := os.ReadDir(c.Out)              // it need not exist
	for _, e := range entries {
		if !e.Type().IsRegular() || !strings.HasPrefix(e.Name(), Stem(w.Case, w.Result)) {
			continue
		}
		path := filepath.Join(c.Out, e.Name())
		text, err := os.ReadFile(path)
		if err == nil && bytes.Contains(text, checksumLine(first, text)) {
			return path
		}
	}
	return ""
}

// confirmed records the result of shrinker.confirm. Only the collector changes seed files, because it also renews their notes.
func (c *collector) confirmed(k Kept) {
	s, config := c.summary, &c.team.config
	if k.replaces != nil {
		if err := config.replace(k.File, *k.replaces, k.Written); err != nil {
			k.Problem = &WriteError{Folder: config.Out, Err: err}
		}
	}
	c.renewNotes(k)
	if at := slices.IndexFunc(s.Kept, func(o Kept) bool { return o.Run == k.Run }); at >= 0 {
		s.Kept[at] = k
	} else {
		s.Kept = append(s.Kept, k)
	}
	c.lose(k.unsaved)
	if k.Problem != nil {
		c.save()
	}
	if tell := config.Confirmed; tell != nil && !k.Unconfirmed {
		tell(k)
	}
}

// nameCheaperRuns lets each finding name the run on which the campaign has worked. Checkpoints keep the first run.
func (c *collector) nameCheaperRuns() {
	for _, k := range c.summary.Kept {
		if k.IsCheaper {
			c.summary.Findings[c.kinds[k.Identity]].Run = k.Run
		}
	}
}
