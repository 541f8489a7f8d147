package world

import (
	"testing"

	"raftsim/scenarios/workload"
)

// Recoveries from the bytes on disks are compared from time to time, however long the log is.
func TestRecoveriesAreCompared(t *testing.T) {
	p := newPlay(t, func(c *Config) {
		c.Server.SnapshotEntries = 0
		c.Plan = workload.Plan{Clients: 10, Keys: 20, Classes: []string{workload.ClassRegister}}
		c.Pace.Pause, c.CheckOnce, c.Record, c.Budget = 0, false, false, 0
	})
	p.config.Tracer = nil
	if c := &p.runCleanly().outcome.Counts; c.RecoveriesCompared == 0 || c.RecoveriesCompared > c.Committed/50 {
		t.Errorf("%d recoveries compared at %d commitments", c.RecoveriesCompared, c.Committed)
	}
}
