package campaign

import (
	"testing"

	"raftsim/checker"
)

// The first run of a campaign has no remarks. Its second run must not look like another one.
func TestARemarkMakesNoOtherViolation(t *testing.T) {
	first := []checker.Violation{{Rule: "lost", Detail: "k0 is lost"}}
	if !listsViolation(first, checker.Violation{Rule: "lost", Detail: "k0 is lost (needs posix)", Parts: checker.Parts{OnCase: " (needs posix)"}}) {
		t.Error("a violation with a remark is taken for another one")
	}
	if listsViolation(first, checker.Violation{Rule: "lost", Detail: "k1 is lost"}) {
		t.Error("another violation is taken for the first one")
	}
}
