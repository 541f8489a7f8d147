package campaign

import (
	"context"
	"path/filepath"
	"strings"
	"sync"
	"time"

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
			s.out <- s.shrink(k)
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
	made, err := Case(c.Catalogue, k.Scenario, k.Seed, c.Set)
	if err != nil {
		return k
	}
	k.Small, k.Shrunk, k.Unkept = c.Known.Smaller(ctx, c.Catalogue, made, c.Set, k.Signature, k.File, c.hints(k.Scenario), c.Hang)
	k.CutShort = k.Shrunk == nil || !k.Shrunk.Whole
	return k
}

// Smaller looks for the smallest case with the same finding as the first violation of a rule until ctx is done, and writes it
// beside file, the seed file of the failure (see WriteSmallest). c is the case of a seed with the
// options of set. If Smaller finds no smaller case, res and err are nil. If the file cannot be written,
// it returns res with the error. If a run of the search takes longer than hang after ctx is done, the
// smallest case until then counts.
func Smaller(ctx context.Context, cat *scenarios.Catalogue, c *scenarios.Case, set []string, signature, file string, h Hints, hang time.Duration) (small string, res *shrink.Result, err error) {
	return (*Known)(nil).Smaller(ctx, cat, c, set, signature, file, h, hang)
}

// Smaller is like the function [Smaller], but it neither begins nor ends with a known violation.
func (k *Known) Smaller(ctx context.Context, cat *scenarios.Catalogue, c *scenarios.Case, set []string, signature, file string, h Hints, hang time.Duration) (small string, res *shrink.Result, err error) {
	now := time.Now()
	config := shrink.Config{Catalogue: cat, Case: c, Signature: signature, Workers: 1, Known: func(res *scenarios.Result) { k.Accept(c.Scenario, res, now) }}
	found, err := search(ctx, config, hang, func(seed uint64) (*scenarios.Case, error) { return Case(cat, c.Scenario, seed, set) })
	if len(found) == 0 {
		return "", nil, err
	}
	small, res, _, err = WriteSmallest(cat, found, strings.TrimSuffix(file, ".seed")+SmallSuffix+".seed", false, h, hang)
	if res != nil && err != nil {
		return "", res, &WriteError{Folder: filepath.Dir(file), Err: err}
	}
	return small, res, err
}

// search is shrink.Smallest for code that may hang or panic: it also runs other seeds than the
// campaign. It returns the cases in the order in which it has found them, and why it failed before
// ctx was done.
func search(ctx context.Context, c shrink.Config, hang time.Duration, caseOf func(seed uint64) (*scenarios.Case, error)) ([]*shrink.Result, error) {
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
		if best, err = protect(func() (*shrink.Result, error) { return shrink.Smallest(ctx, c, c.Case.Seed, caseOf) }); err == nil {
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
