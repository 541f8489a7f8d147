package campaign

import (
	"context"
	"time"

	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Lasting returns a case of real servers or Go tests in the form that survives edits of the program, see [shrink.Pinned].
// That costs two runs. It returns w for other systems, if ctx is done, and if that form loses the finding of w.Result. A run
// without a finding must keep its digest.
func (w Written) Lasting(ctx context.Context, cat *scenarios.Catalogue, hang time.Duration) Written {
	if !shrink.Reseeds(cat, w.Case.Scenario) || ctx.Err() != nil {
		return w
	}
	ctx, cancel := withLimit(ctx, hang)
	defer cancel()
	pinned, err := protect(func() (*scenarios.Case, error) { return shrink.Pinned(ctx, cat, w.Case) })
	if err != nil {
		return w
	}
	res, err := Record(cat, pinned, hang)
	v, fails := w.Result.Primary()
	switch {
	case err != nil, fails && !has(res, sim.Printable(v.Identity())):
	case res.Digest == w.Result.Digest: // w.Result says which violations are known
		same := *w.Result
		same.Recorded = res.Recorded
		w.Case, w.Result = pinned, &same
	case fails:
		w.Case, w.Result = pinned, namedAfter(res, v.Identity())
	}
	return w
}

// FewSimilar is the number of similar runs that are counted for a case that is not shrunk. They are enough for a bug that
// most of them show.
const FewSimilar = 3

// Counted returns w with the share of its similar runs, if it has a finding of real servers or Go tests. It makes at most so many runs.
func (w Written) Counted(ctx context.Context, cat *scenarios.Catalogue, runs uint64, hang time.Duration) Written {
	w.Similar = scenarios.Share{}
	if v, fails := w.Result.Primary(); fails && v.Signature() != signatureOfHang {
		ctx, cancel := withLimit(ctx, hang)
		defer cancel()
		r := shrink.Result{Case: w.Case, Signature: v.Signature(), Identity: v.Identity()}
		CountSimilar(ctx, shrink.Config{Catalogue: cat, Runs: runs, Workers: 1}, &r)
		w.Similar = r.Similar
	}
	return w
}

// withLimit is context.WithTimeout, with 0 for no limit.
func withLimit(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if limit == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, limit)
}
