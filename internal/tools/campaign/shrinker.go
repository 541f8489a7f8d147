package campaign

import (
	"cmp"
	"context"
	"errors"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/further"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// shrinker looks for smaller cases of findings, one at a time, while the workers continue.
type shrinker struct {
	ctx       context.Context
	team      *team
	config    *Config
	confirmed func(Kept)                      // gets a finding with Kept.Unconfirmed after its second run
	hits      map[string]int                  // by identity: the searches of later hits
	spent     map[summary.Class]time.Duration // see Kept.sharesTime
}

func newShrinker(ctx context.Context, t *team, confirmed func(Kept)) *shrinker {
	return &shrinker{ctx: ctx, team: t, config: &t.config, confirmed: confirmed, hits: map[string]int{}, spent: map[summary.Class]time.Duration{}}
}

// CountsRuns reports whether ShrinkRuns, and not Shrink, bounds the searches in a scenario.
func (c *Config) CountsRuns(scenario string) bool {
	system, _ := c.Catalogue.Describe(scenario) // an unknown scenario is not chaotic
	return c.ShrinkRuns > 0 && system.Chaotic
}

// canShrink reports whether a finding can be shrunk: its run must be deterministic and must end.
func (s *shrinker) canShrink(k Kept) bool {
	if v, _ := k.Result.Primary(); v.MissingSync.InTrial { // the tries of a search make no trials
		return false
	}
	if isCostly(k.Result) || isPartial(k.Result) {
		return false
	}
	if k.Diagnosis.Class == summary.Limit { // it needs no delay, and the user has nothing to fix
		return false
	}
	return s != nil && k.File != "" && k.Problem == nil && k.Signature != signatureOfHang && (s.config.Shrink > 0 || s.config.CountsRuns(k.Scenario))
}

func (s *shrinker) shrink(k Kept) Kept {
	c := s.config
	limit := c.Shrink
	if k.sharesTime() {
		const leastPart = 4 // a shorter search would rarely finish
		limit -= s.spent[k.Diagnosis.Class]
		k.unsearched = limit < c.Shrink/leastPart
		defer func(began time.Time) { s.spent[k.Diagnosis.Class] += time.Since(began) }(time.Now())
	}
	k.unsearched = k.unsearched || s.ctx.Err() != nil && k.Diagnosis.Class != 0
	if k.unsearched {
		return k
	}
	if c.CountsRuns(k.Scenario) {
		limit = 0
	}
	if left := s.timeLeft(k, k.workers); left > 0 {
		limit = min(cmp.Or(limit, math.MaxInt64), left)
	}
	whole, config, cancel := s.limited(k, limit)
	defer cancel()
	ctx, count, cancel := s.reserveCount(whole, &config, k.Scenario, limit)
	defer cancel()
	if k.later {
		if k = s.shrinkLater(ctx, config, k); k.Shrunk != nil {
			k.Shrunk = count(k.Shrunk)
			k = s.withLogs(k)
		}
		return k
	}
	unhalted := *c // an interrupt or the end of the time must not lose the smaller case, which needs two short runs
	unhalted.isLate = nil
	write := func(found []*shrink.Result) {
		if found = s.withCause(config.Catalogue, k, found); len(found) > 0 {
			found[len(found)-1] = count(found[len(found)-1])
			k.Small, k.Shrunk, k.Unkept = writeBeside(unhalted.catalogueFor(ForShrinking), found, k.File, c.hints(found[0].Case.Scenario), c.Hang)
		}
	}
	if write(s.fromJournal(ctx, config, k)); k.Shrunk == nil && !k.searched {
		var found []*shrink.Result
		found, k.Unkept = s.fromSeed(ctx, config, k)
		write(found)
	}
	if s.ctx.Err() != nil && errors.Is(k.Unkept, ErrNotReplayed) { // the interrupt has stopped that replay
		k.Unkept = nil
	}
	k.CutShort = k.Shrunk == nil || !k.Shrunk.Whole
	return k
}

// withCause drops the smallest cases of a search until one has the cause of its finding. The search follows only the symptom,
// which another cause can share.
func (s *shrinker) withCause(cat *scenarios.Catalogue, k Kept, found []*shrink.Result) []*shrink.Result {
	const mostTries = 3
	if !names.IsOfTrials(k.Identity) && !names.NeedsClock(k.Identity) {
		return found
	}
	sameCause := names.Entry{Finding: k.Identity}
	if v, _ := k.Result.Primary(); k.stored == nil { // a stored case can be from another run
		sameCause.Checksums = v.MissingSync.Callers
	}
	for tries := 0; tries < mostTries && len(found) > 0; tries++ {
		last := found[len(found)-1]
		if res, err := Record(cat, last.Case, s.config.Hang); err == nil && slices.ContainsFunc(res.Violations, sameCause.Covers) {
			return found
		}
		found = slices.DeleteFunc(found, func(r *shrink.Result) bool { return r.Case == last.Case })
	}
	return nil
}

// limited returns the configuration of a search without its case, and a context that ends it. A search that counts
// runs also ends if no run has ended for the time of Config.Hang.
func (s *shrinker) limited(k Kept, limit time.Duration) (context.Context, shrink.Config, context.CancelFunc) {
	c := s.config
	config := shrink.Config{Signature: k.Signature, Identity: k.Identity, Workers: 1, Known: func(*scenarios.Result) {}}
	config.Catalogue = c.catalogueFor(ForShrinking)
	work := c.owner.Begin(s.ctx, c.sightings.about(k.Run, k.Result), further.All)
	const doing = "looking for a smaller case"
	if !c.CountsRuns(k.Scenario) {
		ctx, cancel := context.WithTimeout(s.ctx, limit)
		config.Known = func(*scenarios.Result) { work.Count(doing, 0) }
		return ctx, config, func() { work.End(); cancel() }
	}
	hang := cmp.Or(c.Hang, math.MaxInt64)
	ctx, cancel := withLimit(s.ctx, limit)
	watch := time.AfterFunc(hang, cancel)
	config.Runs, config.Workers = c.ShrinkRuns, k.workers
	config.Known = func(*scenarios.Result) {
		watch.Reset(hang)
		work.Count(doing, int(c.ShrinkRuns))
	}
	return ctx, config, func() { watch.Stop(); work.End(); cancel() }
}

// reserveCount takes a fifth of the runs and of the time from a search, if its case will need the share of its similar runs. It
// returns the context of the search, and a function that returns a result with that share.
func (s *shrinker) reserveCount(whole context.Context, search *shrink.Config, scenario string, all time.Duration) (context.Context, func(*shrink.Result) *shrink.Result, context.CancelFunc) {
	const parts = 5
	config, limit := *search, all-all/parts
	config.Catalogue = s.config.catalogueFor(ForSimilar)
	switch config.Runs = min(shrink.CountedRuns, search.Runs/parts); {
	case !shrink.Reseeds(config.Catalogue, scenario):
		config.Runs, limit = 0, 0
	case search.Runs > 0:
		search.Runs -= config.Runs
	default:
		config.Runs = shrink.CountedRuns
	}
	ctx, cancel := withLimit(whole, limit)
	return ctx, func(r *shrink.Result) *shrink.Result {
		if config.Runs == 0 || r.Similar.Runs > 0 {
			return r
		}
		counted := *r
		CountSimilar(whole, config, &counted)
		return &counted
	}, cancel
}

// SplitRuns divides the runs of the command shrink between its search and the similar runs of the result. Both get at
// least one, which takes 10 runs in all. 0 means no limit. The search must have one worker, because it does not count the
// tries that further workers make in vain.
func SplitRuns(cat *scenarios.Catalogue, scenario string, runs uint64) (search, similar uint64) {
	const (
		parts  = 5
		around = 6 // two runs before the search, and up to four for the file
		least  = around + 4
	)
	if runs == 0 || !shrink.Reseeds(cat, scenario) {
		return runs, 0
	}
	runs = max(runs, least)
	similar = min(runs/parts, 1+(runs-least)/2, shrink.CountedRuns)
	starts := similar + 1 // short runs that measure when a cluster forms
	return runs - around - similar - starts, similar
}

// of returns the configuration for a case. The search neither begins nor ends with a known violation.
func (s *shrinker) of(config shrink.Config, c *scenarios.Case) shrink.Config {
	now, ended := time.Now(), config.Known
	config.Case = c
	config.Known = func(res *scenarios.Result) {
		ended(res)
		s.config.Known.Accept(c.Scenario, res, now)
	}
	return config
}

// fromSeed returns the smaller cases to which the run of a finding leads.
func (s *shrinker) fromSeed(ctx context.Context, config shrink.Config, k Kept) ([]*shrink.Result, error) {
	made, err := CaseOfRun(s.config.Catalogue, k.Run, s.config.Set, k.Result)
	if err != nil || ctx.Err() != nil {
		return nil, nil
	}
	if k.isBehind || k.isAlone {
		made = k.Written.Case
	} else if !names.IsOfTrials(k.Identity) {
		config.Identity = "" // the first violation of the rule that is not known
	}
	return smallest(ctx, s.of(config, made), s.config.Set, s.config.Hang)
}

// fromJournal returns the case that an earlier search has found, and the smaller ones to which it leads.
func (s *shrinker) fromJournal(ctx context.Context, config shrink.Config, k Kept) []*shrink.Result {
	c := s.config
	if c.Journal == nil {
		return nil
	}
	r, goOn := c.Journal.Smallest(k.Identity)
	switch {
	case r != nil && (r.Whole || k.searched):
		return []*shrink.Result{r}
	case r == nil || !goOn:
		return nil
	}
	return append([]*shrink.Result{r}, s.goOn(ctx, config, r)...)
}

// goOn returns the smaller cases to which the result of an earlier search leads.
func (s *shrinker) goOn(ctx context.Context, config shrink.Config, r *shrink.Result) (found []*shrink.Result) {
	config.Seed = s.config.Seeds.First
	smaller, _ := search(ctx, s.of(config, r.Case), s.config.Hang, func(c shrink.Config) (*shrink.Result, error) { return shrink.Do(ctx, c) })
	for _, next := range smaller {
		both := *next
		both.Before, both.Runs = cmp.Or(r.Before, next.Before), r.Runs+next.Runs
		found = append(found, &both)
	}
	return found
}

// Smaller looks for the smallest case with the same finding as the first violation of a rule until ctx is done, and writes it
// beside file, the seed file of the failure (see WriteSmallest). c is the case of a seed with the
// options of set. If Smaller finds no smaller case, res and err are nil. If the file cannot be written,
// it returns res with the error. If a run of the search takes longer than hang after ctx is done, the
// smallest case until then counts. signature may be an identity, to keep that finding.
func Smaller(ctx context.Context, cat *scenarios.Catalogue, c *scenarios.Case, set []string, signature, file string, h Hints, hang time.Duration) (small string, res *shrink.Result, err error) {
	return (*Known)(nil).Smaller(ctx, cat, c, set, signature, file, h, hang)
}

// Smaller is like the function [Smaller], but it neither begins nor ends with a known violation.
func (k *Known) Smaller(ctx context.Context, cat *scenarios.Catalogue, c *scenarios.Case, set []string, signature, file string, h Hints, hang time.Duration) (small string, res *shrink.Result, err error) {
	now := time.Now()
	config := shrink.Config{Catalogue: cat, Case: c, Signature: signature, Workers: 1, Known: func(res *scenarios.Result) { k.Accept(c.Scenario, res, now) }}
	if rule, mark := checker.SplitIdentity(signature); mark != "" {
		config.Signature, config.Identity = rule, signature
	}
	found, err := smallest(ctx, config, set, hang)
	if len(found) == 0 {
		return "", nil, err
	}
	return writeBeside(cat, found, file, h, hang)
}

// smallest is search for shrink.Smallest. The case of config is that of a seed with the options of set.
func smallest(ctx context.Context, config shrink.Config, set []string, hang time.Duration) ([]*shrink.Result, error) {
	cat, c := config.Catalogue, config.Case
	return search(ctx, config, hang, func(config shrink.Config) (*shrink.Result, error) {
		return shrink.Smallest(ctx, config, c.Seed, func(seed uint64) (*scenarios.Case, error) { return Case(cat, c.Scenario, seed, set) })
	})
}

// writeBeside is WriteSmallest for the smaller cases of a seed file.
func writeBeside(cat *scenarios.Catalogue, found []*shrink.Result, file string, h Hints, hang time.Duration) (string, *shrink.Result, error) {
	small, res, _, err := WriteSmallest(cat, found, strings.TrimSuffix(file, ".seed")+SmallSuffix+".seed", false, h, hang)
	if res != nil && err != nil {
		return "", res, &WriteError{Folder: filepath.Dir(file), Err: err}
	}
	return small, res, err
}

// SearchNearby is shrink.Nearby for code that may hang or panic. It returns nil, and no error, if it has found no case within
// the time of hang (0: no limit).
func SearchNearby(ctx context.Context, c shrink.Config, hang time.Duration) (*shrink.Result, error) {
	ctx, cancel := withLimit(ctx, hang)
	defer cancel()
	found, err := search(ctx, c, hang, func(c shrink.Config) (*shrink.Result, error) { return shrink.Nearby(ctx, c) })
	switch {
	case len(found) > 0:
		return found[len(found)-1], nil
	case errors.Is(err, shrink.ErrPasses):
		return nil, nil
	}
	return nil, err
}

// search runs a search of package shrink for code that may hang or panic: it makes other runs than the
// campaign. It returns the cases in the order in which it has found them, and why it failed before
// ctx was done.
func search(ctx context.Context, c shrink.Config, hang time.Duration, do func(shrink.Config) (*shrink.Result, error)) ([]*shrink.Result, error) {
	var mu sync.Mutex
	var found []*shrink.Result
	c.Improved = func(r *shrink.Result) {
		mu.Lock()
		defer mu.Unlock()
		found = append(found, r)
	}
	ended := make(chan error, 1)
	go func() {
		err := errEnded
		defer func() { ended <- err }()
		var best *shrink.Result
		if best, err = protect(func() (*shrink.Result, error) { return do(c) }); err == nil {
			// A search that has made all its runs counts as finished if its case is small enough to read.
			best.Whole = best.Whole || ctx.Err() == nil && c.Runs > 0 && best.After.Readable()
			c.Improved(best)
		}
	}()
	var err error
	select {
	case err = <-ended:
	case <-ctx.Done():
		var late <-chan time.Time
		if hang > 0 {
			late = time.After(hang)
		}
		select {
		case <-ended:
		case <-late:
		}
	}
	if ctx.Err() != nil {
		err = nil
	}
	mu.Lock()
	defer mu.Unlock()
	return found, err
}

// SmallSuffix is the end of the name of a smaller case's seed file, before the extension.
const SmallSuffix = "-small"
