package campaign

import (
	"testing"

	"raftsim/internal/crash/fingerprint"
	"raftsim/scenarios"
)

func TestLogLinesTellNothingWithoutAPassingRun(t *testing.T) {
	var s Summary
	a, b := fingerprint.Fingerprint{Lines: "one"}, fingerprint.Fingerprint{Lines: "two"}
	if !s.cannotTellApart(a, b) {
		t.Error("lines count without a passing run")
	}
	for _, other := range []fingerprint.Fingerprint{{Calls: "read"}, {Operation: "put"}} {
		if s.cannotTellApart(a, other) {
			t.Errorf("%+v does not count", other)
		}
	}
	s.Verdicts[scenarios.Pass]++
	if s.cannotTellApart(a, b) {
		t.Error("lines do not count after a passing run")
	}
}
