package campaigncmd

// The pages of --pages come last, and get what the campaign has left of its time.

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"raftsim/internal/cli/layout"
	"raftsim/internal/tools/campaign"
)

// remaining returns a context that ends a tenth after --time.
func (f *campaignFlags) remaining(ctx context.Context) (context.Context, context.CancelFunc) {
	const spareParts = 10
	switch {
	case f.time == 0:
		return context.WithCancel(ctx)
	case f.night != nil: // it may have been resumed
		return f.night.Remaining()
	}
	return context.WithDeadline(ctx, f.begun.Add(f.time).Add(f.time/spareParts))
}

// worstFirst returns the findings of the summary.
func worstFirst(s *campaign.Summary) (all []campaign.Kept) {
	entries := entriesOf(s)
	slices.SortStableFunc(entries, func(x, y entry) int { return x.ranked().Compare(y.ranked()) })
	for _, e := range entries {
		all = append(all, e.Kept)
	}
	return all
}

// writePage names the page of a finding, or the command that makes it.
func (a *app) writePage(w io.Writer, k campaign.Kept, f *campaignFlags) {
	switch page := f.written[k.File]; {
	case page != "":
		layout.WrapWords(w, "  ", "    ", []string{"page:", page})
	case f.pages && k.File != "":
		view := a.Program() + " view " + campaign.Quoted(cmp.Or(k.Small, k.File))
		fmt.Fprint(w, layout.CommandLines(campaign.Command{What: "make its page", Line: view}))
	}
}
