package cli

import (
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/scenarios/record"
)

func TestExportCountsTheReadsThatItLeavesOut(t *testing.T) {
	for _, weak := range []bool{false, true} {
		var text strings.Builder
		var rec record.Record
		rec.Accounts = []checker.Account{{}, {Weak: weak}, {Weak: weak}}
		(&app{err: &text}).noteWeakReads(&rec)
		if strings.Contains(text.String(), "leaves out 2 reads") != weak {
			t.Errorf("weak is %v: got %q", weak, &text)
		}
	}
}
