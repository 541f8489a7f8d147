package showcmd

import (
	"io"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/scenarios/record"
)

func TestExportCountsTheReadsThatItLeavesOut(t *testing.T) {
	for _, weak := range []bool{false, true} {
		var text strings.Builder
		var rec record.Record
		rec.Accounts = []checker.Account{{}, {Weak: weak}, {Weak: weak}}
		(&app{Console: console.New("", io.Discard, &text)}).noteWeakReads(&rec)
		if strings.Contains(text.String(), "leaves out 2 reads") != weak {
			t.Errorf("weak is %v: got %q", weak, &text)
		}
	}
}
