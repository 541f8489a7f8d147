package simtest

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/tools/application"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// checkContract returns a report if the state machine of a scenario breaks its contract, and otherwise "". The commands come from
// the seeds from first on.
func checkContract(t testing.TB, app *application.Subject, scenario string, first uint64, l limit) string {
	report := func(seed uint64, err error) string {
		test, _, _ := strings.Cut(t.Name(), "/")
		repeat := campaign.Command{What: "go test", Line: fmt.Sprintf("%s -sim.seed=%s -sim.runs=1", goTest(test), scenarios.FormatSeed(seed))}
		return fmt.Sprintf("%s seed %s: the state machine breaks its contract: %s\n%s", scenario, scenarios.FormatSeed(seed), l.explain(err), commands([]campaign.Command{repeat}))
	}
	for seed := first; seed-first < application.ContractSeeds; seed++ {
		var breach error
		if err := campaign.GuardedCall(l.next(), func() { breach = app.CheckContract(seed) }); err != nil {
			return report(seed, err)
		}
		if breach != nil {
			return report(seed, breach)
		}
	}
	if err := checkClock(t, scenario, first, l); err != nil {
		return report(first, err)
	}
	return ""
}
