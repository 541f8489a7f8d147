package campaign

import (
	"context"
	"errors"
	"os"
	"time"

	"raftsim/internal/report/summary"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// Kept is a finding with its seed file. The campaign runs the case again to record it, and then
// writes the file. Problem has the first failure of these steps. The finding is valid even if they
// fail. For real servers, the file comes first: see Unconfirmed.
type Kept struct {
	Finding
	Result *scenarios.Result // of the recorded run, or of the first run if the second one failed
	File   string            // the seed file; "" if it was not written
	// Written is what the file has. For real servers and Go tests, that is not the case of the seed: see Written.Lasting.
	Written Written
	// Problem: why the file is missing, or a *DivergedError if the second run differed.
	Problem error
	// Before: a known violation that the run showed first, and that may have led to this one, or "".
	Before string
	// Earlier: a seed file about the same finding that was in the folder before the campaign, or "".
	Earlier string
	// Differs: in Summary.Further: what tells the run from the first one of its finding.
	Differs string
	// MayBeUsual: in Summary.Further: only log lines differ, and no passing run tells whether they are rare.
	MayBeUsual bool
	// IsOriginal: in Summary.Further: it is the first run, and Differs has its rare log lines that the small case lacks.
	IsOriginal bool
	// Diagnosis has the class of a failure of a Go test. Repeated: an earlier finding has its cause, see Repeats.
	Diagnosis summary.Diagnosis
	Repeated  bool
	// Inherited: an earlier failure of its run has its cause, and its test has not failed alone. It is not shrunk.
	Inherited bool
	// Unconfirmed: the finding is one of real servers, and its file is from the first run. That replays, but cannot show a fix.
	Unconfirmed bool
	// IsCheaper: the campaign has worked on this run, because it is shorter than the first one of its finding.
	IsCheaper bool
	// IsLate: Config.Time has left no time for a further run of the finding.
	IsLate bool

	// Small: the seed file of the smallest case with the same violation; "" if there is none.
	Small  string
	Shrunk *shrink.Result // result of the search for it; nil if there was no search, or no result
	Unkept error          // why Small is missing, unless the time of the search was too short
	// CutShort: the search for a smaller case began and did not finish, with or without a result.
	CutShort bool

	searched bool           // before the campaign was resumed, the search has had all its time
	unsaved  error          // of Config.Journal
	workers  int            // for a search that counts runs
	later    bool           // it is for a further search, see CaseJournal
	stored   *shrink.Result // with which that search begins; nil: with the run

	isBehind, isMilder bool        // see found
	stage              searchStage // in earlier campaigns
	isAlone            bool        // Written has only the failing test
	unsearched         bool        // an interrupt or other searches have left no time for its search

	// These times are sums over the workers.
	limit   time.Duration // for the shrinker, from the budget
	closing time.Duration // the part of it that writes the result of a search
	took    time.Duration // in the shrinker
	cheaper *found        // may be nil

	replaces  *Written // the first form of Written, after a second run
	postponed *found   // if not nil, the keeper has only handed this back
}

// keeper records findings while the workers continue.
type keeper struct {
	ctx         context.Context // of one task
	interrupted func() error    // see team
	config      *Config
	older       []string // names in the folder before the campaign

	classes map[string]summary.Class // by identity
}

// found is a finding with the full result of its run.
type found struct {
	Finding
	result   *scenarios.Result
	isBehind bool // another failure of a Go test names the run
	isMilder bool // see queueMilder

	took        time.Duration // by the run, or 0
	isPostponed bool          // see dependent.go
}

func newKeeper(t *team) *keeper {
	c := &t.config
	k := &keeper{interrupted: t.interrupted, config: c, classes: map[string]summary.Class{}}
	if c.Out != "" && c.Journal == nil { // a journal knows better, and the files may be from this campaign
		entries, _ := os.ReadDir(c.Out) // it need not exist
		for _, e := range entries {
			k.older = append(k.older, e.Name())
		}
	}
	return k
}

// with returns the keeper for one task.
func (k keeper) with(ctx context.Context) *keeper {
	k.ctx = ctx
	return &k
}

func (k *keeper) keep(f found) Kept {
	c := k.config
	kept := Kept{Finding: f.Finding, Result: f.named(), isBehind: f.isBehind}
	kept.Before = c.Known.before(f.Scenario, kept.Result, time.Now())
	kept.Earlier = aboutFinding(c.Catalogue, c.Out, k.older, f.Run)
	made, err := CaseOfRun(c.Catalogue, f.Run, c.Set, f.result)
	if err != nil {
		kept.Problem = err
		return kept
	}
	if c.savesAtOnce(f.Scenario) && f.Signature != signatureOfHang {
		return c.saveAtOnce(kept, made)
	}
	var alone *scenarios.Case
	work := c.owner.Begin(k.ctx, c.sightings.about(f.Run, kept.Result), c.Experiments)
	defer work.End()
	kept.Diagnosis, alone = k.diagnose(f, made, work)
	k.classes[f.Identity] = kept.Diagnosis.Class
	repeats := f.Signature != signatureOfHang && !isPartial(f.result) && !isCostly(kept.Result)
	work.Count("confirming its failure", 0)
	if repeats && k.keepOnlyItsTest(&kept, made) {
		return c.write(kept)
	}
	isLate := k.ctx.Err() != nil && c.diagnoserOf(f.Scenario) != nil // a run of a core takes no time
	if repeats && !f.isBehind && !isLate {
		c.repeating(k.ctx, f.result).repeatRun(k.ctx, &kept, made) // after an interrupt, the first run is enough
	}
	if c.Out == "" {
		return kept
	}
	kept.Written = Written{Case: made, Result: kept.Result}
	if kept.Problem == nil && repeats {
		kept.Written, kept.isAlone = k.caseOf(kept, alone)
	}
	return c.write(kept)
}

// isCostly reports whether the finding of a result gets no further runs.
func isCostly(res *scenarios.Result) bool {
	v, _ := res.Primary()
	return v.Harm.Costly
}

// write makes the seed file of Kept.Written.
func (c *Config) write(kept Kept) Kept {
	c.sightings.mutex.Lock()
	defer c.sightings.mutex.Unlock()
	file, _, err := c.sightings.write(c, kept)
	if err != nil {
		kept.Problem = errors.Join(kept.Problem, &WriteError{Folder: c.Out, Err: err})
		return kept
	}
	kept.File = file
	return kept
}

func (c *Config) lasting(ctx context.Context, w Written) Written {
	return w.Lasting(ctx, c.catalogueFor(ForPinning), c.Hang).Counted(ctx, c.catalogueFor(ForSimilar), FewSimilar, c.Hang)
}

func (c *Config) hints(scenario string) Hints {
	if c.Hints == nil {
		return Hints{}
	}
	return c.Hints(scenario)
}

// WriteError reports that a seed file could not be written.
type WriteError struct {
	Folder string
	Err    error
}

func (e *WriteError) Error() string { return "no seed file in " + e.Folder + ": " + reason(e.Err) }

// Unwrap returns Err.
func (e *WriteError) Unwrap() error { return e.Err }

// patience is how long a new kind of violation waits for earlier runs, because the first run in
// order should be its example. Then its seed file is written anyway, because the campaign may be
// killed at any time.
const patience = 3 * time.Second
