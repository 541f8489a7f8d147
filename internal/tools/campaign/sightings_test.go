package campaign

import (
	"testing"

	"raftsim/checker"
)

func TestStatusCountsTheFailuresOfTests(t *testing.T) {
	var s sightings
	for _, mark := range []string{"", "lost", "stale", "twice"} {
		v := checker.Violation{Property: checker.Test, Rule: "failed", Test: "TestVote", Mark: mark}
		s.files = append(s.files, sighting{Kept: Kept{Finding: Finding{Run: Run{Identity: v.Identity()}}, Result: partialResult(v)}})
	}
	if got := s.about(s.files[2].Run, s.files[2].Result); got != "failure 2 of 3, TestVote" {
		t.Error(got)
	}
}
