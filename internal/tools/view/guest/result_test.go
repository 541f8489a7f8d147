package guest

import (
	"strings"
	"testing"

	"raftsim/scenarios/record"
)

// A record of a WebAssembly program has exemptions that no system uses today.
func TestEachExemptionOfARecordShows(t *testing.T) {
	var rec record.Record
	rec.Exemptions = []string{"no-elected", "only-after-faults"}
	lines := notJudged(&rec)
	if len(lines) != 2 || !strings.Contains(lines[0], "(only-after-faults)") || !strings.Contains(lines[1], "(no-elected)") {
		t.Errorf("%q", lines)
	}
}
