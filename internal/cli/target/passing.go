package target

import (
	"context"
	"fmt"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// LogNotes returns the notes of a seed file, with the counts of new passing runs if the flag --passing asks for some.
func (t *Target) LogNotes(ctx context.Context, file *scenarios.SeedFile, runs uint64, hang time.Duration) (scenarios.LogNotes, error) {
	notes := file.Expect.Logs
	if runs == 0 {
		return notes, nil
	}
	passing, err := campaign.CountPassing(ctx, t.cat, file.Case, runs, hang)
	switch {
	case ctx.Err() != nil:
	case err != nil:
		return notes, fmt.Errorf("--passing: %w", err)
	case passing == "":
		t.console.Complain(fmt.Errorf("--passing: %d seeds gave no passing run to compare with", runs*campaign.TriesForAPass))
	default:
		notes.Passing = passing
	}
	return notes, nil
}
