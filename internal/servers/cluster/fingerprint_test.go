//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

func TestTwoBugsWithOneIdentityGetTwoSeedFiles(t *testing.T) {
	for mistake, functions := range map[string][]string{
		"two-panics":      {"main.compact", "main.restore"},
		"two-standstills": {"main.sendToNothing", "main.waitForNothing"},
	} {
		cat := catalogueOf(t, systemOf(t, "quiet "+mistake))
		s, err := campaign.Do(t.Context(), campaign.Config{Catalogue: cat, Scenarios: []string{"calm"}, Seeds: campaign.Range{First: 1, Last: 4}, Out: t.TempDir()})
		if err != nil || len(s.Findings) != 1 || len(s.Further) != 1 {
			t.Fatalf("%s: %v, findings %v, %d further cases", mistake, err, s.Findings, len(s.Further))
		}
		var calls []string
		for _, k := range slices.Concat(s.Kept, s.Further) {
			file, err := campaign.Read(cat, k.File)
			if err != nil {
				t.Fatal(err)
			}
			again, err := campaign.Replay(cat, file, scenarios.RunOptions{}, 0)
			if err != nil || !again.SameDigest || again.Outcome != campaign.Reproduced {
				t.Fatalf("%s: the replay gives %v, %v", k.File, again, err)
			}
			v, _ := again.Result.Primary()
			calls = append(calls, v.Fingerprint.Calls)
		}
		for _, function := range functions {
			if strings.Contains(calls[0], function) == strings.Contains(calls[1], function) {
				t.Errorf("%s must be in one of %q", function, calls)
			}
		}
	}
}
