package cli

import (
	"testing"

	"raftsim/internal/tools/campaign"
)

// Jobs build the same simrun as the one that has written them.
func TestRevisionOfABuild(t *testing.T) {
	for build, want := range map[campaign.Build]string{
		{Module: "v1.2.0", Commit: "0a1b2c"}:             "0a1b2c",
		{Module: "v1.2.0"}:                               "v1.2.0",
		{Module: "v1.2.1-0.20270101120000-0123456789ab"}: "0123456789ab",
		{Module: "(devel)"}:                              "",
	} {
		if got := revisionOf(build); got != want {
			t.Errorf("%+v: got %q, want %q", build, got, want)
		}
	}
}
