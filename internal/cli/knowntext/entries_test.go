package knowntext

import (
	"strings"
	"testing"

	"raftsim/internal/tools/campaign"
)

func TestAnEntryWithANewCallerReplacesTheOldOne(t *testing.T) {
	const name = "DUR/missing-sync: the write in main.put"
	s := &campaign.Summary{
		Findings: []campaign.Finding{{Run: campaign.Run{Identity: name}}}, Totals: make([]campaign.Totals, 1),
		Known: []campaign.KnownUse{{KnownEntry: campaign.KnownEntry{Finding: name, Stacks: "main.put", Place: "known.toml:3"}}},
	}
	s.Totals[0].Evidence.Callers.AddAbout(name, []string{"main.put#2"})
	var got strings.Builder
	new(Messages).WriteEntries(&got, nil, s, nil, nil)
	if !strings.Contains(got.String(), `# known.toml:3 does not cover a new caller, "main.put#2"`) || !strings.Contains(got.String(), `["main.put", "main.put#2"]`) {
		t.Error(&got)
	}
}
