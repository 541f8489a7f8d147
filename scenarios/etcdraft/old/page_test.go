package old

import (
	"regexp"
	"testing"

	"raftsim/internal/dev/pagetest"
)

// manySeeds matches campaigns of 50 seeds or more.
var manySeeds = regexp.MustCompile(`--seeds \d+-([5-9]\d|\d{3,})\b`)

// TestPage runs the commands that the README has for this folder.
func TestPage(t *testing.T) {
	opts := pagetest.Options{Long: manySeeds.MatchString, CampaignFlags: "--shrink 0"}
	pagetest.Check(t, "scenarios/etcdraft/README.md", "scenarios/etcdraft/old", opts)
}
