package world

import (
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/raft/server"
	"raftsim/sim"
)

// Each mistake of a recovery breaks its rule.
func TestDrillJudgesARecovery(t *testing.T) {
	for _, tc := range []struct {
		mistake string
		change  func(*drill, *server.Recovered)
		rule    string
	}{
		{"no mistake", func(*drill, *server.Recovered) {}, ""},
		{"an older log", func(_ *drill, r *server.Recovered) { r.From.Last.Index-- }, "recovery-misreported"},
		{"a lower commit index", func(_ *drill, r *server.Recovered) { r.From.Commit-- }, "recovery-misreported"},
		{"a minority is complete", func(_ *drill, r *server.Recovered) { r.Complete = true }, "recovery-misreported"},
		{"no former ids", func(_ *drill, r *server.Recovered) { r.Former = nil }, "recovery-misreported"},
		{"an empty disk", func(d *drill, _ *server.Recovered) { d.disk.Reset() }, "recovery-failed"},
		{"other voters", func(_ *drill, r *server.Recovered) { r.Voters = []uint64{7} }, "recovery-failed"},
		{"another entry", func(d *drill, _ *server.Recovered) { d.copies[0].state.Entries[2].Data = nil }, "recovery-lost-writes"},
		{"another state", func(d *drill, _ *server.Recovered) { d.world.applied[2].hash++ }, "recovery-lost-writes"},
	} {
		p, rule, drilled := newPlay(t, func(c *Config) { c.Server.SnapshotEntries = 0 }, "drill #0 = at 100ms from n1"), "", false
		p.before = func(ev sim.Event) {
			if drilled || ev.At < sim.Time(time.Second) {
				return
			}
			drilled = true
			d := &drill{Drill: faults.Drill{From: faults.SideOf(2)}, world: p.nodes[0].world}
			d.copyDisks()
			done, ok := d.recover()
			if tc.change(d, &done); ok && d.judgeReport(&done) {
				d.startCluster(&done)
			}
			if found := d.world.stage.Findings.All(); len(found) > 0 {
				rule = found[0].Rule
			}
		}
		if p.run(); !drilled || rule != tc.rule {
			t.Errorf("%s: %q, want %q", tc.mistake, rule, tc.rule)
		}
	}
}
