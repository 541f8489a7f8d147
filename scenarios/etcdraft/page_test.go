package etcdraft

import (
	"strings"
	"testing"

	"raftsim/internal/dev/pagetest"
)

// TestPage runs the commands that the README has for this folder.
func TestPage(t *testing.T) {
	opts := pagetest.Options{
		Long:          func(command string) bool { return strings.Contains(command, " campaign ") },
		CampaignFlags: "--shrink 0",
	}
	pagetest.Complete(t, "scenarios/etcdraft/README.md")
	pagetest.Check(t, "scenarios/etcdraft/README.md", "scenarios/etcdraft", opts)
}
