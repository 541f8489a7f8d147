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
	new(Messages).WriteEntries(&got, nil, s, nil, nil, nil)
	if !strings.Contains(got.String(), `# known.toml:3 does not cover a new caller, "main.put#2"`) || !strings.Contains(got.String(), `["main.put", "main.put#2"]`) {
		t.Error(&got)
	}
}

func TestASymptomGetsNoEntryThatWillNotCoverIt(t *testing.T) {
	const symptom, cause = "LIN/not-linearizable: get missed a write", "DUR/missing-sync: the write in main.put"
	entry := campaign.KnownEntry{Finding: "LIN/not-linearizable: a write was lost", Version: 4, Place: "known.toml:1"}
	s := &campaign.Summary{Findings: []campaign.Finding{{Run: campaign.Run{Identity: symptom}}}}
	for runs, isReplaced := range []bool{true, false} {
		s.Known = []campaign.KnownUse{{KnownEntry: entry, Tried: 1, Runs: uint64(runs), Cause: cause}}
		var out strings.Builder
		new(Messages).WriteEntries(&out, nil, s, nil, nil, Unfinished{symptom: "simrun replay a.seed"})
		got := strings.Join(append(strings.Fields(out.String()), Notes(s)...), " ")
		if strings.Contains(got, "[[known]]") || strings.Contains(got, "did not occur") || !strings.Contains(got, "finish: simrun replay a.seed") {
			t.Error(got)
		}
		if strings.Contains(got, "Delete this entry") != isReplaced {
			t.Errorf("with %d runs: %s", runs, got)
		}
	}
}
