package cluster

import (
	"strings"
	"testing"

	"raftsim/internal/check/evidence"
)

// gapsOf returns the lines about the faults that a system cannot test.
func gapsOf(s *System) string {
	c := evidence.Counts{Runs: 1, Answered: evidence.ByName{{Name: "get", Count: 1}}}
	addUntestable(s.Set, &c)
	return strings.Join(evidence.Judge(&c).GapLines(), "\n")
}

func TestNamedFaultsThatCannotStrike(t *testing.T) {
	for change, want := range map[string]string{
		"":                           "",
		"--faults=all":               "",
		"faults: except = ['power']": "",
		"--faults=torn,power,aimed":  "",
		"faults: survives = ['rot']\nexcept = ['rot']": "",
		"--faults=rot,kill":                            "rot (needs at least 3 servers)",
		"--faults=upgrade":                             "upgrade (needs the key upgrade or --upgrade-version)",
		"faults: survives = ['torn', 'aimed']":         "aimed (needs a fault that it can aim, such as kill), torn (needs the fault power)",
	} {
		if got := strings.TrimPrefix(gapsOf(configured(t, change)), "thin evidence: cannot be injected into this cluster: "); got != want {
			t.Errorf("%s: got %q, want %q", change, got, want)
		}
	}
}
