package experiments

import (
	"testing"

	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/variables"
)

// The name of a finding has only the end of a path, and no digits. No later mask could find the value in that.
func TestAMissingSyncLacksTheValueInTheNameOfItsFile(t *testing.T) {
	for _, value := range []string{"customers", "made-up-4711-key", "/made/up-key"} {
		t.Setenv("KEY", value)
		trial := &SyncTrial{frames: map[int][]native.Call{0: nil}}
		trial.Cover(variables.NewMask([]string{"KEY"}))
		m := trial.missingSync(&files.Call{Verb: "write", Path: "/data/" + value + ".7"}, powerLoss{})
		if m.Identity != "DUR/missing-sync: the write of ${env:KEY}.N" || m.Path != "/data/${env:KEY}.7" {
			t.Errorf("%s: %+v", value, m)
		}
	}
}
