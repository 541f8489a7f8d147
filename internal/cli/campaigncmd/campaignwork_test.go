package campaigncmd

import (
	"strings"
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/scenarios"
)

func TestAFindingWithoutASecondRunNamesWhatRaftsimHasAdded(t *testing.T) {
	for key, added := range map[string]evidence.Snapshots{"bulk writes": {BulkWrites: 1}, "time jumps": {TimeJumps: 1}} {
		var text strings.Builder
		writeUntriedAdditions(&text, &scenarios.Result{Evidence: evidence.Counts{Snapshots: added}})
		if got := text.String(); !strings.Contains(got, key) || strings.Contains(got, "[snapshots]") {
			t.Errorf("%s: got %q", key, got)
		}
	}
}
