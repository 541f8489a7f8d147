package simtest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/tools/application"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// checkContract returns a report if the state machine of a scenario breaks its contract, or if a check has no result. Otherwise it
// returns "". known has the known violations of the scenario's runs.
func checkContract(t testing.TB, app *application.Subject, scenario string, s settings, l limit, known []checker.Violation) string {
	report := func(seed uint64, err error) string {
		test, _, _ := strings.Cut(t.Name(), "/")
		repeat := campaign.Command{What: "go test", Line: fmt.Sprintf("%s -sim.seed=%s -sim.runs=1", goTest(test), scenarios.FormatSeed(seed))}
		return fmt.Sprintf("%s seed %s: the state machine breaks its contract: %s\n%s", scenario, scenarios.FormatSeed(seed), l.explain(err), commands([]campaign.Command{repeat}))
	}
	var excused error
	counts := func(breach error) bool {
		if application.IsKnown(breach, known) {
			excused = breach
			return false
		}
		return true
	}
	defer func() {
		if excused != nil {
			t.Logf("%s: not counted, because a known violation shows this breach of the contract: %v", scenario, excused)
		}
	}()
	for seed := s.seed; seed-s.seed < application.ContractSeeds; seed++ {
		var breach error
		if err := campaign.GuardedCall(l.next(), func() { breach = app.CheckContract(seed) }); err != nil {
			return report(seed, err)
		}
		if breach != nil && counts(breach) {
			return report(seed, breach)
		}
	}
	if s.clock == 0 || excused != nil { // the check of the clock would blame the clock for that breach
		t.Logf("%s: not checked whether the state machine depends on the clock", scenario)
		return ""
	}
	for version := range app.Machines() {
		clock, err := checkClock(t, clockOrder{Scenario: scenario, Version: version, Seed: s.seed, Ticks: s.ticks, Budget: s.clock}, l)
		switch {
		case err != nil:
			return fmt.Sprintf("%s: inconclusive: cannot tell whether the state machine depends on the clock: %s%s, or do without this check: -sim.clock=0",
				scenario, app.Version(version), l.explain(err))
		case clock.Breach != "":
			if breach := errors.New(app.Version(version) + clock.Breach); counts(breach) {
				return report(s.seed, breach)
			}
		}
	}
	return ""
}
