package campaign

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// Journal lets a campaign outlive its process. The command line has one that writes to a store. The
// first error of a method stops the campaign, and Do returns it.
//
// Count and Save are called on the goroutine of Config.Progress. Keep and Smallest are called on
// other goroutines.
type Journal interface {
	// Resume returns the State of the checkpoint to go on from, or nil. That checkpoint must be from
	// the same program with the same scenarios, seeds, options and known violations. every is the
	// longest time between two checkpoints.
	Resume() (state []byte, every time.Duration)
	// Count gets each run, in order. err says why the run has no verdict, or is nil.
	Count(run Run, shown []Shown, err error)
	// Save stores a checkpoint. It is called at the start, before each call of Config.Found, from time
	// to time, when the campaign is interrupted, and at the end.
	Save(c *Checkpoint) error
	// Keep gets a finding before Config.Found does, and again before Config.Shrunk does.
	Keep(k Kept) error
	// Smallest returns the smallest case that an earlier search has found for a finding, or nil. If that
	// search has not finished, goOn says whether to go on with its case, or to begin again.
	Smallest(identity string) (r *shrink.Result, goOn bool)
}

// Checkpoint is the state of a campaign after the runs that Journal.Count got.
type Checkpoint struct {
	Summary *Summary      // valid only during the call
	Next    uint64        // index of the next run
	Used    time.Duration // also by the campaigns that this one has resumed
	State   []byte
	Logs    scenarios.LogNotes // for seed files
}

// Shown is a finding of one run.
type Shown struct {
	Violation checker.Violation
	Known     string // KnownEntry.Place of the entry that covers it; "": it counts
}

// Findings removes the known violations from a result, as Accept does. It returns the finding that counts, if
// there is one, and the known findings.
func (k *Known) Findings(scenario string, res *scenarios.Result, now time.Time) []Shown {
	k.Accept(scenario, res, now)
	return shownIn(k.uses(now), scenario, res)
}

// Entries returns the entries of the list.
func (k *Known) Entries() []KnownEntry {
	if k == nil {
		return nil
	}
	return append([]KnownEntry(nil), k.entries...)
}

func shownIn(uses []KnownUse, scenario string, res *scenarios.Result) (all []Shown) {
	if v, ok := res.Primary(); ok {
		all = append(all, Shown{Violation: v})
	}
	for _, h := range hiddenIn(uses, scenario, res) {
		all = append(all, Shown{Violation: h.violation, Known: uses[h.entry].Place})
	}
	return all
}

// firstCheckpoint is the time after which a campaign saves its first runs. Then it doubles the time,
// so a process that is killed again and again keeps half of its work.
const firstCheckpoint = 2 * time.Second

// count gives a run to the journal.
func (c *collector) count(r result) {
	if c.journal == nil {
		return
	}
	if r.result == nil {
		k, seed := c.team.at(r.index)
		c.journal.Count(Run{Scenario: c.summary.Scenarios[k], Seed: seed}, nil, r.err)
		return
	}
	run := c.run(r)
	run.Exemptions = r.result.Exemptions
	shown := shownIn(c.summary.Known, run.Scenario, r.result)
	if c.untriedLike(r.result) != "" { // it counts for no finding
		shown = shown[1:]
	}
	if run.Without != "" { // a journal makes the case of a known finding from its seed alone, and that run hangs
		shown = slices.DeleteFunc(shown, func(s Shown) bool { return s.Known != "" })
	}
	if c.team.config.diagnoserOf(run.Scenario) != nil {
		for _, v := range Others(r.result.Violations, run.Identity) {
			shown = slices.Insert(shown, 1, Shown{Violation: v}) // before the known ones
		}
	}
	c.journal.Count(run, shown, nil)
}

// saveIfDue saves new runs if the last checkpoint is old enough.
func (c *collector) saveIfDue(now time.Time) {
	t := c.team
	if c.journal != nil && c.next > c.savedNext && now.Sub(c.saved) >= min(max(c.saved.Sub(t.begun), firstCheckpoint), t.saveEvery) {
		c.save()
	}
}

// save gives a checkpoint to the journal, and returns its error.
func (c *collector) save() error {
	if c.journal == nil {
		return nil
	}
	used := c.team.used()
	logs := scenarios.LogNotes{Passing: c.passing.String()}
	err := c.journal.Save(&Checkpoint{Summary: c.summary, Next: c.next, Used: used, State: c.state(used), Logs: logs})
	c.saved, c.savedNext = time.Now(), c.next
	c.lose(err)
	return err
}

// lose stops the campaign after an error of the journal.
func (c *collector) lose(err error) {
	if err != nil && c.unsaved == nil {
		c.unsaved = err
		c.team.cancel()
	}
}

// journal gives a finding to the journal, if there is one.
func (c *Config) journal(k Kept) Kept {
	if c.Journal != nil {
		k.unsaved = c.Journal.Keep(k)
	}
	return k
}
