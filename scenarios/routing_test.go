package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/internal/cores/world"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/counters"
	"raftsim/raft/client"
	"raftsim/sim"
)

// frontBites are the faults of fronts.
func frontBites() []bite {
	with := func(strategy string) func(*Options) {
		return func(o *Options) { o.Routing.Strategy = strategy }
	}
	return []bite{
		{fault: "outage f1 #0 = at 600ms for 200ms", change: with("frontend"), effect: faultCount(faults.PurposeOutage)},
		{fault: "outage f1 #0 = at 600ms for 600ms", change: with("registry"), context: []string{"isolate n1 #0 = at 550ms for 1s both-clients"},
			effect: func(r *Result) uint64 { return r.Counts.Routing.RegistryDown }},
		{fault: "cut n1>f1 #0 = at 600ms for 600ms both-ways", change: with("balancer"), effect: faultCount(faults.PurposeCut)},
		{fault: "spread = 7", change: with("balancer-any"), effect: func(r *Result) uint64 { return r.Fates[world.PurposeSpread].Departed }},
		{fault: "lost n1>f1 beacon t1 #3 = yes", change: with("balancer"), effect: func(r *Result) uint64 { return r.Counts.Network.Lost }},
	}
}

// With every way to the leader, a calm run has no violation and every operation is answered.
// Requests are counted under their strategy.
func TestStrategies(t *testing.T) {
	cat := builtin(t)
	r := NewRunner(cat)
	for i, name := range world.StrategyNames() {
		c := calmCase(t, cat, func(o *Options) { o.Routing.Strategy, o.Routing.Fronts, o.Workload.Ways = name, 2, i%2 == 0 })
		res := mustRun(t, r, c)
		n := res.Counts.Routing.Requests
		if name == "direct" {
			i = int(world.StrategyProxy) // the default
		}
		if n[i] == 0 || res.Counts.Operations.Completed < 100 || res.Counts.Operations.Abandoned > 0 {
			t.Errorf("%s: %d requests, %+v", name, n[i], res.Counts.Operations)
		}
	}
}

// Every strategy is drawn in scenario mixed and every way a request can take is taken there, reads
// of every kind are answered, and some sequential ones have to wait; members are learnt of in all
// ways there are.
func TestEveryWayIsTaken(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	cat := builtin(t)
	r := NewRunner(cat)
	// The possible fates of several pending commands of a client: they overtake each other, wait at
	// the leader or in the session, are repeated by another way, arrive twice, or follow a command
	// that was given up.
	sessions := []string{"sequential_waited", "reordered", "held_back", "detours", "repeats", "gaps_given_up"}
	var sum counters.Counts
	var missing []string
	for seed := uint64(1); seed <= 400; seed++ {
		c := mustRun(t, r, shortCase(t, cat, "mixed", seed)).Counts
		sum.Add(&c)
		missing = missing[:0]
		for _, n := range sum.Numbers() {
			if (n.Group == "routing" || strings.HasPrefix(n.Name, "reads_") || slices.Contains(sessions, n.Name)) && *n.Count == 0 {
				missing = append(missing, n.Name)
			}
		}
		if len(missing) == 0 {
			return
		}
	}
	t.Errorf("never happened: %v", missing)
}

// Clients and fronts that know only one server find the others, even after all members were
// replaced, with every strategy.
func TestMembersAreLearnt(t *testing.T) {
	cat := builtin(t)
	r := NewRunner(cat)
	for _, name := range world.StrategyNames() {
		c := calmCase(t, cat, func(o *Options) {
			o.Cluster.Nodes, o.Cluster.Spares, o.Cluster.Memberships = 1, 6, []string{"n1,n2,n3", "n4,n5,n6", "n7"}
			o.Routing.Strategy, o.Routing.Fronts, o.Routing.Refresh = name, 2, 200*time.Millisecond
			o.Run.Settle, o.Run.LivenessTimeouts = true, 30
		})
		res := mustRun(t, r, c)
		n := &res.Counts
		if n.MembershipsReached != 3 || res.Verdict != Pass {
			t.Errorf("%s: %d memberships, %v %v", name, n.MembershipsReached, res.Verdict, res.Violations)
		}
		if n.Routing.ListsLearnt+n.Routing.FrontLists == 0 {
			t.Errorf("%s: nobody learnt of a member", name)
		}
	}
}

// A server may join late in a long run, or be needed because another one stays away. It can receive
// the whole log within the time that clients have to complete a write, for all limits that a seed
// may choose: about two thousand entries without a snapshot, in a hundred round trips.
func TestWholeLogCanBeSent(t *testing.T) {
	long := 0
	for seed := uint64(1); seed <= 3000; seed++ {
		o := &MakeMixed(seed).Options
		c := &o.Cluster
		if o.Run.Window < 30*time.Second || c.SnapshotEntries > 0 || c.Spares == 0 {
			continue
		}
		long++
		if c.MaxInflight*c.MaxEntriesPerMessage < 32 {
			t.Errorf("seed %d: %d messages of %d entries under way", seed, c.MaxInflight, c.MaxEntriesPerMessage)
		}
	}
	if long < 20 {
		t.Errorf("%d cases of 3000 are of that kind", long)
	}
}

// Where votes may be split again and again by chance alone there is twice the time (mixed, seed
// 27063: five terms in a row without a leader).
func TestSplitVotesHaveTheirTime(t *testing.T) {
	some := 0
	for seed := uint64(1); seed <= 2000; seed++ {
		o := &MakeMixed(seed).Options
		usual := o.Run.LivenessTimeouts == Defaults().Run.LivenessTimeouts
		if needed := o.Run.Absent != 0 && !o.Cluster.PreVote; needed == usual {
			t.Errorf("seed %d: %d timeouts, with %v absent and pre-vote %v", seed, o.Run.LivenessTimeouts, o.Run.Absent, o.Cluster.PreVote)
		} else if needed {
			some++
		}
	}
	if some < 20 {
		t.Errorf("%d cases of 2000 are of that kind", some)
	}
}

// Clients ask for the members under the number of an operation. The judges still wait for the
// answer to the read.
func TestQuestionsAreNoAnswers(t *testing.T) {
	cat := builtin(t)
	c := calmCase(t, cat, func(o *Options) {
		o.Routing.Refresh = time.Microsecond
		o.Workload.ReadLog, o.Workload.ReadLeader, o.Workload.ReadFollower = 0, 1, 1
	})
	c.Base = Base{Noisy: true, Seed: 3}
	n := mustRun(t, NewRunner(cat), c).Counts
	if answered := n.ReadsBy[client.ReadLeader] + n.ReadsBy[client.ReadFollower]; n.Reads < answered || answered < 50 || n.Routing.Rereads < answered {
		t.Errorf("%d reads answered, %d of them watched, %d questions", answered, n.Reads, n.Routing.Rereads)
	}
}

// A registry is a single point of failure. If it is down when the leader that it named fails, its
// clients are not served until it returns, although the servers have elected another leader.
// Clients that ask the servers find that leader.
func TestRegistryIsASinglePointOfFailure(t *testing.T) {
	cat := builtin(t)
	r := NewRunner(cat)
	completed := func(strategy string, lines ...string) uint64 {
		return mustRun(t, r, calmCase(t, cat, func(o *Options) { o.Routing.Strategy, o.Cluster.Forward = strategy, false }, lines...)).Counts.Operations.Completed
	}
	leaderGone := "crash-at n1 #0 = at 500ms for 1.4s"
	both := completed("registry", leaderGone, "outage f1 #0 = at 400ms for 1.5s")
	one := completed("registry", leaderGone)
	aware := completed("aware", leaderGone)
	if both*3 > one*2 || aware*3 < one*2 {
		t.Errorf("%d operations with the registry out, %d without, %d with clients that ask the servers", both, one, aware)
	}
}

func TestRoutingIsValidated(t *testing.T) {
	for _, tc := range []struct {
		key    string
		change func(*Options)
	}{
		{"routing.strategy", func(o *Options) { o.Routing.Strategy = "luck" }},
		{"routing.strategy", func(o *Options) { o.Routing.Strategy, o.Cluster.Forward = "proxy", false }},
		{"routing.strategy", func(o *Options) { o.Routing.Strategy, o.Cluster.Forward = "balancer-any", false }},
		{"routing.fronts", func(o *Options) { o.Routing.Strategy, o.Routing.Fronts = "frontend", 0 }},
		{"routing.fronts", func(o *Options) { o.Routing.Fronts = -1 }},
		{"routing.fronts", func(o *Options) { o.Routing.Fronts = 31 }},
		{"routing.queue", func(o *Options) { o.Routing.Queue = 0 }},
		{"routing.refresh", func(o *Options) { o.Routing.Refresh = -1 }},
		{"cluster.reforward", func(o *Options) { o.Cluster.Reforward = -1 }},
		{"cluster.reforward", func(o *Options) { o.Cluster.Reforward, o.Cluster.Forward = 1, false }},
		{"faults.outage", func(o *Options) { o.Faults.Outage = faults.Slots{Count: 1, Chance: sim.Ratio{Num: 1, Den: 2}} }},
	} {
		o := Defaults()
		tc.change(&o)
		if err := o.Validate(); err == nil || !strings.HasPrefix(err.Error(), tc.key+": ") {
			t.Errorf("%s: %v", tc.key, err)
		}
	}
	// The number of fronts has no meaning if the strategy has none.
	for _, strategy := range []string{"direct", "proxy", "aware"} {
		for _, fronts := range []int{0, 3} {
			o := Defaults()
			if o.Routing.Strategy, o.Routing.Fronts = strategy, fronts; o.Validate() != nil || o.Routing.fronts() != 0 {
				t.Errorf("%s with fronts=%d: %v, and %d fronts", strategy, fronts, o.Validate(), o.Routing.fronts())
			}
		}
	}
}
