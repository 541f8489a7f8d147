//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"

	"raftsim/faults"
	"raftsim/internal/faultname"
	"raftsim/scenarios"
)

func TestEachFaultHasALabelOfItsOwn(t *testing.T) {
	var labels []string
	for _, s := range specs(mustParse(t, testFile)) {
		if !s.Fault || s.Name == "corrupt" { // only a case can list that
			continue
		}
		fault, _ := faultname.Split(s.Label)
		if !slices.Contains(FaultNames(), fault) || strings.HasSuffix(s.Label, "()") || slices.Contains(labels, s.Label) {
			t.Errorf("%s has the label %q", s.Name, s.Label)
		}
		labels = append(labels, s.Label)
	}
}

func TestReadErrorsStopServersOnlyAsPermitted(t *testing.T) {
	for _, also := range []string{"", "'kill'", "'power'"} {
		cat := catalogueOf(t, systemOf(t, "", "#faults", "window = '500ms'\nsurvives = ['read-error', "+also+"]"))
		runner := scenarios.NewRunner(cat)
		var struck, kills, losses uint64
		for seed := range uint64(6) {
			c, err := cat.Case("mixed", seed)
			if err != nil {
				t.Fatal(err)
			}
			k := &c.Options.Faults
			k.CrashAt, k.PowerAt, k.CrashLoop, k.Blackout = faults.Slots{}, faults.Slots{}, faults.Slots{}, faults.Slots{}
			k.Crash.Num, k.Power.Num = 0, 0
			r, err := runner.Run(c, scenarios.RunOptions{})
			if err != nil {
				t.Fatal(err)
			}
			struck, kills, losses = struck+r.Counts.Faults.Of(faults.PurposeReadErrors), kills+r.Counts.Crashes, losses+r.Counts.PowerLosses
		}
		if struck == 0 || (kills > 0) != (also == "'kill'") || (losses > 0) != (also == "'power'") {
			t.Errorf("with [%s]: %d read errors, %d kills, %d power losses", also, struck, kills, losses)
		}
	}
}

func TestOtherNamesOfFaultsLeadToTheirFamily(t *testing.T) {
	for other, name := range map[string]string{"fault_term": "sigterm", "sync-fails": "failed-sync", "slow_disk": "slow-disk"} {
		if err := checkFault(other, ""); err == nil || !strings.HasSuffix(err.Error(), "this fault has the name "+name) {
			t.Errorf("%s: %v", other, err)
		}
	}
}
