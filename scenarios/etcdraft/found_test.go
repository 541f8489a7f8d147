package etcdraft

import (
	"path/filepath"
	"testing"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// TestFound replays what campaigns have found in the library. A case that passes belongs in
// testdata/seeds: then the defect is gone, and must not come back. known.toml covers all that these
// runs break.
func TestFound(t *testing.T) {
	cat := catalogue(t)
	var known campaign.Known
	if err := known.ReadKnown(cat, "known.toml"); err != nil {
		t.Fatal(err)
	}
	for name, signature := range map[string]string{
		"single-voter-reads-behind-commit": "LIN/read-behind-commit",
		"removed-leader-refuses-vote":      "LIVE/no-leader",
		"removed-leader-blocks-two-voters": "LIVE/quorum-without-answer",
		"removal-forgotten":                "LIVE/no-leader",
		"old-voters-commit-two-changes":    "LIVE/no-leader",
		"old-voters-elect-a-second-leader": "LC/missing-commitment",
		"new-voter-stays-behind":           "LIVE/no-leader",
		"leader-before-its-vote":           "DUR/vote-not-on-disk",
		"answer-of-an-outsider":            "LIVE/later-term-ignored",
		"leader-with-hanging-disk":         "LIVE/quorum-without-answer",
		"leader-without-appends":           "LIVE/quorum-without-answer",
		"reordered-appends-multiply":       "BOUND/messages-without-need",
		"removed-voter-owes-a-read":        "LIVE/read-without-answer",
	} {
		file, err := campaign.Read(cat, filepath.Join("testdata", "found", name+".seed"))
		if err != nil {
			t.Fatal(err)
		}
		res, err := scenarios.NewRunner(cat).Run(file.Case, scenarios.RunOptions{})
		if err != nil || res.Signature != signature {
			t.Errorf("%s: %v %q, want %s", name, err, res.Signature, signature)
			continue
		}
		if known.Accept(file.Case.Scenario, res, time.Now()); len(res.Violations) > 0 {
			t.Errorf("%s: known.toml does not cover %v", name, res.Violations)
		}
	}
}
