package campaign

import (
	"context"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/scenarios/shrink"
)

// shrinker looks for smaller cases of findings, one at a time, while the workers continue.
type shrinker struct {
	ctx    context.Context
	config *Config
	in     chan Kept
	out    chan Kept
}

func newShrinker(ctx context.Context, c *Config) *shrinker {
	s := &shrinker{ctx: ctx, config: c, in: make(chan Kept), out: make(chan Kept)}
	go func() {
		for k := range s.in {
			if k = s.shrink(k); k.Shrunk != nil {
				k = c.journal(k)
			}
			s.out <- k
		}
	}()
	return s
}

// canShrink reports whether a finding can be shrunk: its run must be deterministic and must end.
func (s *shrinker) canShrink(k Kept) bool {
	return s != nil && k.File != "" && k.Problem == nil && k.Signature != signatureOfHang
}

func (s *shrinker) shrink(k Kept) Kept {
	c := s.config
	ctx, cancel := context.WithTimeout(s.ctx, c.Shrink)
	defer cancel()
	if found := s.fromJournal(ctx, k); len(found) > 0 {
		k.Small, k.Shrunk, k.Unkept = writeBeside(c.Catalogue, found, k.File, c.hints(found[0].Case.Scenario), c.Hang)
	}
	if k.Shrunk != nil || k.searched {
		k.CutShort = k.Shrunk == nil || !k.Shrunk.Whole
		return k
	}
	made, err := CaseOfRun(c.Catalogue, k.Run, c.Set, k.Result)
	if err != nil {
		return k
	}
	k.Small, k.Shrunk, k.Unkept = c.Known.Smaller(ctx, c.Catalogue, made, c.Set, k.Signature, k.File, c.hints(k.Scenario), c.Hang)
	k.CutShort = k.Shrunk == nil || !k.Shrunk.Whole
	return k
}

// fromJournal returns the case that an earlier search has found, and the smaller ones to which it leads.
func (s *shrinker) fromJournal(ctx context.Context, k Kept) []*shrink.Result {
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
	now := time.Now()
	config := shrink.Config{
		Catalogue: c.Catalogue, Case: r.Case, Signature: k.Signature, Identity: k.Identity, Workers: 1,
		Known: func(res *scenarios.Result) { c.Known.Accept(r.Case.Scenario, res, now) },
	}
	smaller, _ := search(ctx, config, c.Hang, func(c shrink.Config) (*shrink.Result, error) { return shrink.Do(ctx, c) })
	found := []*shrink.Result{r}
	for _, next := range smaller {
		both := *next
		both.Before, both.Runs = r.Before, r.Runs+next.Runs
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
	found, err := search(ctx, config, hang, func(config shrink.Config) (*shrink.Result, error) {
		return shrink.Smallest(ctx, config, c.Seed, func(seed uint64) (*scenarios.Case, error) { return Case(cat, c.Scenario, seed, set) })
	})
	if len(found) == 0 {
		return "", nil, err
	}
	return writeBeside(cat, found, file, h, hang)
}

// writeBeside is WriteSmallest for the smaller cases of a seed file.
func writeBeside(cat *scenarios.Catalogue, found []*shrink.Result, file string, h Hints, hang time.Duration) (string, *shrink.Result, error) {
	small, res, _, err := WriteSmallest(cat, found, strings.TrimSuffix(file, ".seed")+SmallSuffix+".seed", false, h, hang)
	if res != nil && err != nil {
		return "", res, &WriteError{Folder: filepath.Dir(file), Err: err}
	}
	return small, res, err
}

// Nearby is shrink.Nearby for code that may hang or panic. It returns nil if it has found no case within
// the time of hang (0: no limit).
func Nearby(ctx context.Context, c shrink.Config, hang time.Duration) *shrink.Result {
	if hang > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, hang)
		defer cancel()
	}
	found, _ := search(ctx, c, hang, func(c shrink.Config) (*shrink.Result, error) { return shrink.Nearby(ctx, c) })
	if len(found) == 0 {
		return nil
	}
	return found[len(found)-1]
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
