package cli

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios"
)

func addPassingFlag(cmd *cobra.Command, runs *uint64) {
	cmd.Flags().Uint64Var(runs, "passing", 0, "make `N` passing runs of real servers to find the rare log lines (default: use the counts in FILE)")
}

// logNotes returns the notes of a seed file, with the counts of new passing runs if the flag --passing asks for some.
func (a *app) logNotes(ctx context.Context, file *scenarios.SeedFile, runs uint64, hang time.Duration) (scenarios.LogNotes, error) {
	notes := file.Expect.Logs
	if runs == 0 {
		return notes, nil
	}
	passing, err := campaign.CountPassing(ctx, a.cat, file.Case, runs, hang)
	switch {
	case ctx.Err() != nil:
	case err != nil:
		return notes, fmt.Errorf("--passing: %w", err)
	case passing == "":
		a.complain(fmt.Errorf("--passing: %d seeds gave no passing run to compare with", runs*campaign.TriesForAPass))
	default:
		notes.Passing = passing
	}
	return notes, nil
}

// rareReport is an explain.Rare.
type rareReport struct {
	Runs       uint64           `json:"passing_runs"`
	OtherBuild bool             `json:"other_build,omitempty"`
	Lines      []rareLineReport `json:"lines"`
	Lost       string           `json:"lost,omitempty"`
}

type rareLineReport struct {
	EventReport
	Runs uint64 `json:"passing_runs"`
}

func rareReportOf(r *explain.Rare) *rareReport {
	if r == nil {
		return nil
	}
	report := &rareReport{Runs: r.Runs, OtherBuild: r.OtherBuild, Lines: []rareLineReport{}, Lost: r.Lost}
	for _, l := range r.Lines {
		report.Lines = append(report.Lines, rareLineReport{EventReport: eventReports([]explain.Event{l.Event})[0], Runs: l.Runs})
	}
	return report
}
