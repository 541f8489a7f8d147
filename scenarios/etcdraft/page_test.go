package etcdraft

import (
	"strings"
	"testing"

	"raftsim/internal/pagetest"
)

// TestPage runs the commands that the pages about findings have for this folder.
func TestPage(t *testing.T) {
	opts := pagetest.Options{
		Long:          func(command string) bool { return strings.Contains(command, " campaign ") },
		CampaignFlags: "--shrink 0",
	}
	pagetest.Check(t, "docs/found-in-the-wild.md", "scenarios/etcdraft", opts)
	pagetest.Complete(t, "scenarios/etcdraft/README.md")
	pagetest.Check(t, "scenarios/etcdraft/README.md", "scenarios/etcdraft", opts)
}
