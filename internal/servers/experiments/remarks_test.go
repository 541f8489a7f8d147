package experiments

import (
	"strings"
	"testing"

	"raftsim/checker"
)

func TestAnotherPanicOnExt4IsAnotherFinding(t *testing.T) {
	gone := checker.Violation{Property: checker.Crash, Rule: "program-ended", Mark: "panic: the file is gone"}
	other := gone
	other.Mark = "panic: another bug"
	if note := noteOnModel(gone, []checker.Violation{other}, true); !strings.Contains(note, `another one, "CRASH/program-ended: panic: another bug"`) {
		t.Error(note)
	}
	if note := noteOnModel(gone, []checker.Violation{other, gone}, true); note != alsoOnExt4 {
		t.Error(note)
	}
}
