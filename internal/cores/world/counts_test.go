package world

import (
	"reflect"
	"testing"

	"raftsim/faults"
	"raftsim/internal/run/contract"
	"raftsim/network"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/sim"
)

// Events are counted under the right names.
func TestCountsTellWhatHappened(t *testing.T) {
	p := newPlay(t, func(c *Config) {
		c.Spares, c.Server.SnapshotEntries, c.Raft.RetainEntries = 1, 20, 0
	}, "members #0 = at 600ms to n1,n2,n3,n4 joint", "transfer #0 = at 1s to n2", "crash-at n3 #0 = at 1.2s for 50ms").runCleanly()
	c := &p.outcome.Counts
	for _, n := range []struct {
		name  string
		got   uint64
		least uint64
		most  uint64
	}{
		{"configurations", c.Configurations, 8, 10}, {"joint configurations", c.JointConfigurations, 3, 5}, {"memberships", c.MembershipsReached, 1, 1},
		{"joined", c.Joined, 1, 1}, {"transfers", c.Transfers, 1, 1}, {"transferred", c.Transferred, 1, 1}, {"crashes", c.Crashes, 1, 1},
		{"restarts", c.Restarts, 2, 2}, // one of them is n4's first start
		{"snapshots", c.Snapshots, 20, 100}, {"saved", c.SnapshotsSaved, 20, c.Snapshots}, {"installations", c.Installations, 1, 2},
		{"compactions", c.Compactions, 15, 100}, {"chunks", c.Messages[raft.MsgSnap], 1, 50}, {"timeout-now", c.Messages[raft.MsgTimeoutNow], 1, 3},
		{"sessions opened", c.SessionsOpened, 9, 30}, {"members fault", c.Faults.Of(faults.PurposeMembers), 1, 1},
		{"transfer fault", c.Faults.Of(faults.PurposeTransfer), 1, 1}, {"operations", c.Operations.Completed, 100, 1000},
		{"chunk moments", c.Moments[server.MomentChunk], c.Messages[raft.MsgSnap], 50}, {"disk syncs", c.Disk.Syncs, 500, 5000},
	} {
		if n.got < n.least || n.got > n.most {
			t.Errorf("%s: %d, want %d to %d", n.name, n.got, n.least, n.most)
		}
	}
}

// The noise of a case with all options on draws every kind of fault, except those that only a case
// can name.
func TestFaultsThatOnlyACaseNames(t *testing.T) {
	often := sim.Ratio{Num: 1, Den: 2}
	c := playConfig()
	c.Noise = network.Noise{Lost: often, Doubled: often, Late: often, Corrupt: often}
	c.ChangeOptions = often
	c.RestartClients = often
	c.Torn, c.Fails = often, often
	c.Slow = contract.SlowSync{Chance: often, Min: ms, Max: 2 * ms}
	c.Full = contract.DiskFull{Chance: often, Bytes: 1, Min: ms, Max: 2 * ms}
	knobs := reflect.ValueOf(&c.Faults).Elem()
	for i := range knobs.NumField() {
		switch f := knobs.Field(i).Addr().Interface().(type) {
		case *faults.Slots:
			*f = faults.Slots{Count: 1, Chance: often}
		case *sim.Ratio:
			*f = often
		}
	}
	c.Faults.ClockDrift = 100
	noise := c.noise(nil)
	named := 0
	for _, s := range playVocabulary(t).Specs() {
		n := noise(s.Purpose)
		if drawn := n.Draw != nil && !n.Chance.Zero(); s.Fault && drawn == OnlyNamed(s.Purpose) {
			t.Errorf("%s: drawn %v, only named %v", s.Name, drawn, OnlyNamed(s.Purpose))
		}
		if OnlyNamed(s.Purpose) {
			named++
		}
	}
	if named == 0 {
		t.Error("no fault has to be named")
	}
}
