//go:build linux && amd64

package cluster

import (
	"testing"

	"raftsim/faults"
	"raftsim/scenarios"
)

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
