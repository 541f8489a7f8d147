package campaigncmd

import (
	"strings"
	"testing"

	"raftsim/internal/cli/knowntext"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
)

func TestBroadEntriesGetTheirReplacements(t *testing.T) {
	const rule, old, lost = "LIN/not-linearizable", "LIN/not-linearizable: get saw an old value", "LIN/not-linearizable: a write was lost after a restart"
	for _, c := range []struct {
		entry  campaign.KnownEntry
		hidden []string
		broad  bool
	}{
		{entry: campaign.KnownEntry{Rule: rule, Finding: old}, hidden: []string{old}},
		{entry: campaign.KnownEntry{Rule: "LIVE/no-progress"}, hidden: []string{"LIVE/no-progress"}},
		{entry: campaign.KnownEntry{Rule: rule, Finding: rule + ": get missed a write"}, hidden: []string{old, lost}, broad: true},
		{entry: campaign.KnownEntry{Rule: rule}, hidden: []string{old}, broad: true},
		{entry: campaign.KnownEntry{Rule: "LIN"}, hidden: []string{lost}, broad: true},
	} {
		c.entry.Place, c.entry.Reason = "known.toml:1", "filed"
		s := &campaign.Summary{Known: []campaign.KnownUse{{KnownEntry: c.entry, Runs: 1, Tried: 1}}}
		for _, identity := range c.hidden {
			s.Hidden = append(s.Hidden, campaign.Hidden{Finding: campaign.Finding{Run: campaign.Run{Identity: identity}}})
		}
		var text strings.Builder
		knowntext.WriteExactEntries(&text, s)
		for _, identity := range c.hidden {
			if strings.Contains(text.String(), `finding = "`+identity+`"`) != c.broad {
				t.Errorf("%+v: %q", c, text.String())
			}
		}
		if strings.Contains(text.String(), "through an older name") != (c.broad && c.entry.Finding != "") {
			t.Errorf("%+v: %q", c, text.String())
		}
		sum := new(summary.Summary)
		addBriefKnown(sum, s, nil)
		if brief := sum.String(); strings.Contains(brief, "broad entries: known.toml:1") != c.broad {
			t.Errorf("%+v: %q", c, brief)
		}
	}
}
