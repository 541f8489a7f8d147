package scenarios

import (
	"testing"
	"time"

	"raftsim/internal/run/contract"
	"raftsim/raft/client"
)

// fastest is a meter that keeps the shortest operation of each client.
type fastest map[uint64]time.Duration

func (f fastest) Operation(o contract.Metered) {
	if took := o.To.Sub(o.From); f[o.Client] == 0 || took < f[o.Client] {
		f[o.Client] = took
	}
}

func (fastest) Ended(client.Counters) {}

// A client is at the site of the server that it asks first, also if it knows spares, or does not.
func TestClientsAreAtTheirFirstServers(t *testing.T) {
	const ms = time.Millisecond
	for refresh, want := range map[time.Duration][]time.Duration{
		0:         {40 * ms, 40 * ms, 0, 20 * ms, 40 * ms},
		time.Hour: {40 * ms, 40 * ms, 20 * ms, 40 * ms, 40 * ms},
	} {
		o := Defaults()
		o.Cluster.InitialLeader, o.Cluster.Spares, o.Routing.Refresh = 1, 1, refresh
		o.Network.RoundTrips, o.Network.Delay, o.Network.Spread, o.Disk.SyncLatency = "20ms 20ms; 68ms", time.Microsecond, 0, 0
		o.Workload.Clients, o.Workload.Sticky, o.Workload.Pause = 5, true, 200*ms
		m := fastest{}
		// The clients begin when the leader is elected, so that no server refuses them.
		o.Workload.Interval = 200 * ms
		r, err := NewRunner(builtin(t)).Run(&Case{Scenario: "calm", Options: o}, RunOptions{Meter: m})
		if err != nil || r.Verdict != Pass {
			t.Fatal(err, r)
		}
		for i, took := range want {
			if got := m[uint64(i+1)].Round(ms); took > 0 && got != took { // the first server of c3 may be the spare
				t.Errorf("refresh %v: c%d needs %v, want %v", refresh, i+1, got, took)
			}
		}
	}
}

// The option reaches each built-in protocol, which still passes with its faults. A seed file keeps it.
func TestSitesInEveryProtocol(t *testing.T) {
	cat := builtin(t)
	runner := NewRunner(cat)
	for _, name := range []string{"mixed", "register", "epaxos", "sdpaxos"} {
		for seed := uint64(1); seed <= 3; seed++ {
			c := mustCase(t, cat, name, seed)
			if c.Options.Cluster.Nodes == 1 {
				continue
			}
			near, err := runner.Run(c, RunOptions{})
			if err != nil {
				t.Fatal(err)
			}
			trip := (c.Options.Cluster.HeartbeatInterval - c.Options.roundTrip()) / 2
			if name == "register" { // it has no heartbeats
				trip = c.Options.Cluster.ElectionTimeout / 4
			}
			if err := c.Options.Set("network.round_trips=" + trip.String()); err != nil {
				t.Fatal(err)
			}
			v, _ := cat.Vocabulary(name)
			text, err := (&SeedFile{Case: c, Expect: Expect{Verdict: Unstated}}).Format(v)
			if err != nil {
				t.Fatal(err)
			}
			file, err := cat.ParseSeedFile("sites.seed", text)
			if err != nil {
				t.Fatal(err)
			}
			far, err := runner.Run(file.Case, RunOptions{})
			if err != nil || far.Verdict != Pass || far.Digest == near.Digest {
				t.Errorf("%s %d: %v, %+v", name, seed, err, far)
			}
		}
	}
}

// Clients that ask again before an answer can cross the distance need not get one.
func TestDistanceMakesClustersSlow(t *testing.T) {
	o := Defaults()
	o.Workload.AttemptTimeout = 150 * time.Millisecond
	for trips, slow := range map[string]bool{"": false, "20ms 20ms; 20ms": false, "20ms 20ms; 80ms": true, "1ms 1ms 80ms; 1ms 80ms; 80ms": false} {
		if o.Network.RoundTrips = trips; o.slowness().Answers != slow {
			t.Errorf("%q: slow is %v", trips, !slow)
		}
	}
}
