package machinecopy

import (
	"slices"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

func TestRunWithoutReportKeepsTextsAndEachViolationOnce(t *testing.T) {
	w, broken := NewCollector().Events, checker.Violation{Property: checker.Crash, Rule: "bug", Detail: "it broke"}
	w.Add(1, kind.Sent, "")
	w.Add(1, kind.Told, "votes")
	w.AddViolation(broken)
	r := w.Finish(record.Summary{Findings: []record.Finding{{Violation: broken}}})
	if len(r.Events) != 2 || r.Events[0].Text != "votes" || r.Events[1].Kind != kind.Violation {
		t.Errorf("%+v", r.Events)
	}
}

func TestStateWithTheSameTextIsToldOnce(t *testing.T) {
	w := NewCollector().Events
	w.Add(1, kind.Sent, "")
	for _, text := range []string{"follows", "follows", "leads", "follows"} {
		w.Add(1, kind.State, text)
	}
	w.Add(2, kind.State, "follows")
	var numbers []uint64
	for _, e := range w.Finish(record.Summary{}).Events {
		numbers = append(numbers, e.Number)
	}
	if want := []uint64{2, 4, 5, 6}; !slices.Equal(numbers, want) {
		t.Errorf("the events %v stay, want %v", numbers, want)
	}
}
