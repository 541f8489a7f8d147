package scenarios

import (
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft"
	"raftsim/raft/server"
)

// staleLeaderCase cuts the links between the leader n1 and the other servers, but not those to its
// clients. Then n1 is suspended, and the others elect another leader.
func staleLeaderCase(t *testing.T, cat *Catalogue, seed uint64, fault string) *Case {
	c := calmCase(t, cat, func(o *Options) {
		o.Cluster.LeaseReads = true
		w := &o.Workload
		w.Clients, w.Keys, w.Pause = 6, 1, 3*time.Millisecond
		w.ReadLog, w.ReadLeader, w.ReadLease = 1, 2, 4
		w.Sticky, w.Ways = false, true // some clients ask n1 first when it wakes
	}, "isolate n1 #0 = at 580ms for 800ms both", fault+" #0 = at 600ms for 250ms")
	c.Base = Base{Noisy: true, Seed: seed}
	return c
}

// A leader that was suspended together with its clock answers lease reads from an old state, which
// no server can avoid. That is out of contract, and no violation. If its clock went on, it must
// notice that its lease has ended. A follower that was suspended breaks no lease.
func TestLeaseReadsOfALeaderThatStoodStill(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	cat := builtin(t)
	r := NewRunner(cat)
	for _, tc := range []struct {
		fault string
		stale bool
	}{{"suspend n1", true}, {"pause n1", false}, {"suspend n2", false}} {
		stale, void := 0, uint64(0)
		for seed := uint64(1); seed <= 20 && (seed <= few(20, 6) || tc.stale && stale == 0); seed++ {
			res := mustRun(t, r, staleLeaderCase(t, cat, seed, tc.fault))
			if res.Verdict != Pass || res.Counts.Elections < 2 || res.Stages.CurrentReads == 0 {
				t.Errorf("%s, seed %d: %v, %v, %d elections", tc.fault, seed, res.Verdict, res.Violations, res.Counts.Elections)
			}
			stale += len(res.Observed)
			void += res.Stages.OutOfContractReads
		}
		if stale > 0 != tc.stale || void > 0 != tc.stale {
			t.Errorf("%s: %d histories with stale lease reads, %d reads out of contract; want some: %v", tc.fault, stale, void, tc.stale)
		}
	}
}

// leaseCore answers all reads of a leader from its lease, also those that must not rely on clocks.
type leaseCore struct{ *raft.Raft }

func (c leaseCore) ReadIndex(now int64, context uint64, _ bool) error {
	return c.Raft.ReadIndex(now, context, true)
}

// Only lease reads are excused. Without them a run with a suspended leader has no read out of
// contract, and a core that relies on its lease for other reads is found out.
func TestSuspendingExcusesNothingElse(t *testing.T) {
	t.Parallel()
	for _, wrong := range []bool{false, true} {
		cat, err := NewCatalogue(Scenario{Name: "calm", Make: makeCalm, NewCore: func(c raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
			core, err := raft.New(c, now, initial)
			if wrong {
				return leaseCore{core}, err
			}
			return core, err
		}})
		if err != nil {
			t.Fatal(err)
		}
		r := NewRunner(cat)
		found := 0
		for seed := uint64(1); seed <= 20 && (seed <= few(20, 6) || wrong && found == 0); seed++ {
			c := staleLeaderCase(t, cat, seed, "suspend n1")
			c.Options.Workload.ReadLease = 0
			res := mustRun(t, r, c)
			if res.Stages.OutOfContractReads > 0 || len(res.Observed) > 0 || res.Counts.Faults.Of(faults.PurposeSuspend) != 1 {
				t.Errorf("seed %d: %d reads out of contract", seed, res.Stages.OutOfContractReads)
			}
			for _, v := range res.Violations {
				if found++; v.Property != checker.Linearizability {
					t.Errorf("seed %d: %v", seed, v)
				}
			}
		}
		if found > 0 != wrong {
			t.Errorf("a core that relies on its lease: %v; %d violations", wrong, found)
		}
	}
}
