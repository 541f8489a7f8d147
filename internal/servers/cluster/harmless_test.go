//go:build linux && amd64

package cluster

import (
	"strings"
	"testing"

	"raftsim/internal/report/bugreport"
	"raftsim/internal/run/machinecopy"
	"raftsim/scenarios"
	"raftsim/sim"
)

func TestABugReportHasOnlyTheLossesThatItsFailureNeeds(t *testing.T) {
	const lostFile, harmless = "was not synced", "The failure also shows if its disk keeps all changes."
	for bugs, want := range map[string]string{"rename": lostFile, "forgets": harmless} {
		cat, c := caseWithBugs(t, plainClient, bugs, append(writesAndDeletes, lossOfPower)...)
		rec, _, err := scenarios.NewRunner(cat).Record(c, machinecopy.NewCollector(machinecopy.Moment{At: sim.Never}).Events, nil)
		if err != nil {
			t.Fatal(err)
		}
		trial{record: rec}.first(t, "n1", "disk-loss", "/data/pid")
		page := string(bugreport.Files(rec, machinecopy.Moment{})[bugreport.FirstPage])
		if !strings.Contains(page, want) || strings.Contains(page, "/data/pid") {
			t.Errorf("%s:\n%s", bugs, page)
		}
	}
}
