package target

import (
	"testing"

	"github.com/spf13/cobra"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

func TestStuckTestsGetMoreTime(t *testing.T) {
	a := &Target{cmd: new(cobra.Command)}
	hang := a.cmd.Flags().Duration("hang", campaign.DefaultHang, "")
	stuck := &scenarios.SeedFile{Expect: scenarios.Expect{Signature: "TEST/stuck"}}
	if a.HangFor(stuck, *hang) <= *hang || a.HangFor(new(scenarios.SeedFile), *hang) != *hang {
		t.Error("a stuck test, and no other file, must get more than the default")
	}
	if err := a.cmd.Flags().Set("hang", "1m"); err != nil || a.HangFor(stuck, *hang) != *hang {
		t.Errorf("the flag must hold: %v", err)
	}
}
