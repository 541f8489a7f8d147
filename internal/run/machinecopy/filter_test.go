package machinecopy

import (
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
