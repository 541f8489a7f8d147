package world

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/run/counters"
	"raftsim/sim"
)

// newCheckedOperator returns a play that checks the order of the operator's steps: it empties a
// disk only when a configuration without that server is committed, and takes away only servers that
// are not members.
func newCheckedOperator(t testingT, change func(*Config), lines ...string) *play {
	t.Helper()
	p := newPlay(t, change, lines...)
	var wipes [31]uint64
	var members faults.Side // of the leader's configuration before the step, if it was committed
	var settled bool
	p.before = func(ev sim.Event) {
		for i, n := range p.nodes[:p.slots()] {
			gone := n.Disk.Stats().Wipes > wipes[i] || n.state == removed && n.up()
			if wipes[i] = n.Disk.Stats().Wipes; gone && (!settled || members.Has(n.Proc)) {
				t.Fatalf("before %v: n%d was wiped or taken away; members %v, committed %v", ev.At, n.id, members, settled)
			}
		}
		settled = false
		if leader := p.server(p.Leader()); leader != nil {
			st, conf := leader.server.Status(), leader.configuration()
			members, settled = sideOf(conf.Voters)|sideOf(conf.Learners), st.ConfIndex <= st.Commit && len(conf.Outgoing) == 0
		}
	}
	return p
}

// In a calm run, the operator brings about every membership that it is asked for, and takes away
// all other servers.
func TestOperatorReachesMemberships(t *testing.T) {
	sides := func(ids ...sim.ProcID) faults.Side { return faults.SideOf(ids...) }
	for _, tc := range []struct {
		name             string
		servers, spares  int
		memberships      []string // requested at intervals of 900 ms
		voters, learners faults.Side
		want             counters.Counts // the counters of the operator
	}{
		{"grows", 1, 2, []string{"n1,n2,n3"}, sides(1, 2, 3), 0, counters.Counts{MembershipsReached: 1, Joined: 2}},
		{"grows at once", 1, 4, []string{"n1,n2,n3,n4,n5 joint"}, sides(1, 2, 3, 4, 5), 0, counters.Counts{MembershipsReached: 1, Joined: 4}},
		{"shrinks", 3, 0, []string{"n1,n2"}, sides(1, 2), 0, counters.Counts{MembershipsReached: 1, Retired: 1}},
		{"shrinks to one", 5, 0, []string{"n1 joint"}, sides(1), 0, counters.Counts{MembershipsReached: 1, Retired: 4}},
		{"the leader leaves", 3, 0, []string{"n2,n3"}, sides(2, 3), 0, counters.Counts{MembershipsReached: 1, Retired: 1}},
		{"one replaced", 3, 1, []string{"n1,n2,n4"}, sides(1, 2, 4), 0, counters.Counts{MembershipsReached: 1, Joined: 1, Retired: 1}},
		{"all replaced", 2, 2, []string{"n3,n4"}, sides(3, 4), 0, counters.Counts{MembershipsReached: 1, Joined: 2, Retired: 2}},
		{"all replaced at once", 3, 3, []string{"n4,n5,n6 joint"}, sides(4, 5, 6), 0, counters.Counts{MembershipsReached: 1, Joined: 3, Retired: 3}},
		{"a learner", 3, 1, []string{"n1,n2,n3 learners n4"}, sides(1, 2, 3), sides(4), counters.Counts{MembershipsReached: 1, Joined: 1}},
		{"promoted", 2, 1, []string{"n1,n2 learners n3", "n1,n2,n3"}, sides(1, 2, 3), 0, counters.Counts{MembershipsReached: 2, Joined: 1}},
		{"demoted", 3, 0, []string{"n1,n2 learners n3"}, sides(1, 2), sides(3), counters.Counts{MembershipsReached: 1}},
		{"the leader demoted", 3, 0, []string{"n2,n3 learners n1"}, sides(2, 3), sides(1), counters.Counts{MembershipsReached: 1}},
		{"nothing new", 3, 0, []string{"n1,n2,n3"}, sides(1, 2, 3), 0, counters.Counts{}},
		// Whether a server was taken away before it was wanted again, or still runs then, it
		// returns with an empty disk.
		{"away and back", 3, 0, []string{"n1,n2", "n1,n2", "n1,n2,n3"}, sides(1, 2, 3), 0, counters.Counts{MembershipsReached: 2, Joined: 1, Rejoined: 1, Retired: 1}},
		{"back and forth", 2, 2, []string{"n3,n4", "n1,n2", "n3,n4"}, sides(3, 4), 0, counters.Counts{MembershipsReached: 3}},
	} {
		var lines []string
		for i, m := range tc.memberships {
			at := 500*ms + time.Duration(i)*900*ms
			lines = append(lines, "members #"+string(rune('0'+i))+" = at "+at.String()+" to "+m)
		}
		p := newCheckedOperator(t, func(c *Config) { c.Servers, c.Spares, c.Settle, c.Window = tc.servers, tc.spares, true, 3*time.Second }, lines...).runCleanly()
		voters, learners := p.Members()
		if voters != tc.voters || learners != tc.learners || p.operator.active {
			t.Errorf("%s: members %v, learners %v", tc.name, voters, learners)
		}
		c := &p.outcome.Counts
		got := counters.Counts{MembershipsReached: c.MembershipsReached, Joined: c.Joined, Rejoined: c.Rejoined, Retired: c.Retired}
		if tc.name == "back and forth" {
			// How many servers have been taken away by then depends on the order of elections.
			if got.MembershipsReached != 3 || got.Rejoined < 4 || got.Joined < got.Rejoined {
				t.Errorf("%s: %d reached, %d joined, %d of them again", tc.name, got.MembershipsReached, got.Joined, got.Rejoined)
			}
		} else if got != tc.want {
			t.Errorf("%s: %d reached, %d joined, %d of them again, %d retired; want %d, %d, %d, %d", tc.name,
				got.MembershipsReached, got.Joined, got.Rejoined, got.Retired, tc.want.MembershipsReached, tc.want.Joined, tc.want.Rejoined, tc.want.Retired)
		}
		if joint := slices.ContainsFunc(tc.memberships, func(m string) bool { return len(m) > 6 && m[len(m)-5:] == "joint" }); joint != (c.JointConfigurations > 0) {
			t.Errorf("%s: %d joint configurations", tc.name, c.JointConfigurations)
		}
		for _, n := range p.nodes[:p.slots()] {
			switch {
			case (voters | learners).Has(n.Proc):
				if !n.running() || n.state != member || n.appliedIndex() != c.Committed {
					t.Errorf("%s: n%d: running %v, state %d, applied %d of %d", tc.name, n.id, n.running(), n.state, n.appliedIndex(), c.Committed)
				}
			case n.up() || n.state == member || n.state == joining:
				t.Errorf("%s: n%d is no member, up %v, state %d", tc.name, n.id, n.up(), n.state)
			}
		}
	}
}

// The operator repeats its request to the current leader until the membership is in force, whatever
// faults there are.
func TestOperatorIsPatient(t *testing.T) {
	const ask = "members #0 = at 600ms to n2,n3,n4"
	for _, tc := range []struct {
		name   string
		faults []string
	}{
		{"nobody leads", []string{"blackout #0 = at 590ms for 200ms side n1,n2,n3"}},
		{"the leader cannot commit", []string{"isolate n1 #0 = at 590ms for 500ms both"}},
		{"the leader sleeps", []string{"pause n1 #0 = at 590ms for 100ms"}},
		{"the leader crashes with the change in its log", []string{"crash-at n1 #0 = at 601ms for 300ms"}},
		{"the new server loses power", []string{"power-at n4 #0 = at 603ms for 200ms"}},
		{"the new server cannot be reached", []string{"isolate n4 #0 = at 500ms for 500ms both"}},
		{"leadership is being handed over", []string{"transfer #0 = at 599ms to n3"}},
	} {
		p := newCheckedOperator(t, func(c *Config) { c.Spares, c.Settle = 1, true }, append(tc.faults, ask)...).runCleanly()
		if voters, _ := p.Members(); voters != faults.SideOf(2, 3, 4) || p.outcome.Counts.MembershipsReached != 1 || p.outcome.Counts.Joined != 1 {
			t.Errorf("%s: members %v, %+v", tc.name, voters, p.outcome.Counts)
		}
	}
}

// A later request replaces an earlier one. When the faults end, an operator without Settle stops.
func TestOperatorChangesItsMind(t *testing.T) {
	// Nothing is committed until the other servers have a leader.
	cut := "isolate n1 #0 = at 550ms for 300ms both"
	p := newCheckedOperator(t, func(c *Config) { c.Spares = 2 }, cut, "members #0 = at 560ms to n1,n2,n3,n4", "members #1 = at 570ms to n1,n2,n3,n5").runCleanly()
	if voters, _ := p.Members(); voters != faults.SideOf(1, 2, 3, 5) || p.outcome.Counts.MembershipsReached != 1 {
		t.Errorf("members %v, %+v", voters, p.outcome.Counts)
	}
	late := newCheckedOperator(t, func(c *Config) { c.Spares = 1 }, "isolate n1 #0 = at 1.9s for 100h both", "isolate n2 #0 = at 1.9s for 100h both",
		"isolate n3 #0 = at 1.9s for 100h both", "members #0 = at 1.95s to n1,n2,n3,n4").runCleanly()
	if late.operator.active || late.outcome.Counts.MembershipsReached != 0 {
		t.Errorf("the operator goes on after the faults: %+v", late.outcome.Counts)
	}
}

// Planned memberships follow each other, each when the previous one is in force. A server that is
// wanted again gets an empty disk.
func TestOperatorFollowsItsPlan(t *testing.T) {
	plan := []Membership{
		{Voters: faults.SideOf(1, 2, 3)}, {Voters: faults.SideOf(3, 4), Learners: faults.SideOf(1)}, {Voters: faults.SideOf(2, 5), Joint: true}, {Voters: faults.SideOf(5)},
	}
	p := newCheckedOperator(t, func(c *Config) {
		c.Servers, c.Spares, c.Memberships, c.Settle, c.Window = 1, 4, plan, true, 4*time.Second
	})
	next := 0
	watch := p.before
	p.before = func(ev sim.Event) {
		watch(ev)
		if leader := p.server(p.Leader()); leader != nil && next < len(plan) {
			st, conf := leader.server.Status(), leader.configuration()
			if st.ConfIndex <= st.Commit && len(conf.Outgoing) == 0 && sideOf(conf.Voters) == plan[next].Voters && sideOf(conf.Learners) == plan[next].Learners {
				next++
			}
		}
	}
	p.runCleanly()
	if next != len(plan) || !p.operator.done() || p.outcome.Counts.MembershipsReached != uint64(len(plan)) {
		t.Errorf("%d of %d memberships were in force, %d reached", next, len(plan), p.outcome.Counts.MembershipsReached)
	}
}

// A server whose disk was emptied by a fault does not start again as the old member. The operator
// brings it back as a new member after a configuration without it.
func TestWipedServerComesBackAsNewMember(t *testing.T) {
	wipe := "wipe n3 #0 = at 500ms for 100ms"
	alone := newPlay(t, nil, wipe).runCleanly()
	if n := alone.nodes[2]; n.up() || !n.diskLost || alone.outcome.Counts.StartsRefused == 0 {
		t.Errorf("wiped: up %v, gone %v, %d starts refused", n.up(), n.diskLost, alone.outcome.Counts.StartsRefused)
	}
	p := newPlay(t, func(c *Config) { c.Settle = true }, wipe, "members #0 = at 800ms to n1,n2", "members #1 = at 1.4s to n1,n2,n3").runCleanly()
	// The same holds for a server that has just joined.
	joined := newPlay(t, func(c *Config) { c.Spares = 1 }, "members #0 = at 500ms to n1,n2,n3,n4", "wipe n4 #0 = at 1s for 100ms").runCleanly()
	if n := joined.nodes[3]; n.up() || !n.diskLost || joined.outcome.Counts.StartsRefused == 0 {
		t.Errorf("joined and wiped: up %v, gone %v, %d starts refused", n.up(), n.diskLost, joined.outcome.Counts.StartsRefused)
	}
	if n := p.nodes[2]; !n.running() || n.diskLost || n.state != member || n.appliedIndex() != p.outcome.Counts.Committed || p.outcome.Counts.Rejoined != 1 {
		t.Errorf("back: running %v, gone %v, state %d, applied %d of %d, %d rejoined", n.running(), n.diskLost, n.state, n.appliedIndex(),
			p.outcome.Counts.Committed, p.outcome.Counts.Rejoined)
	}
}

// It also holds for a server that has joined and lost its disk before the operator saw it as a
// member. This is no error of the server. If it is not a member yet, the operator gives it up,
// because a cluster that counts on it would wait forever.
func TestFreshServerIsWiped(t *testing.T) {
	for _, tc := range []struct {
		name     string
		faults   []string
		members  faults.Side
		reached  uint64
		electing bool
	}{
		{"member, not yet seen", []string{"members #0 = at 500ms to n1,n2", "wipe n2 #0 = at 520ms for 10ms"}, faults.SideOf(1, 2), 1, true},
		{"member, and nobody looks", []string{"members #0 = at 500ms to n1,n2", "pause n1 #0 = at 515ms for 80ms", "wipe n2 #0 = at 520ms for 10ms"}, faults.SideOf(1, 2), 1, true},
		{"no member", []string{"members #0 = at 500ms to n1,n2", "power-at n1 #0 = at 500100us for 30ms", "wipe n2 #0 = at 501ms for 10ms"}, faults.SideOf(1), 1, false},
		{"rotten before it ever wrote", []string{"members #0 = at 500ms to n1,n2", "power-at n2 #0 = at 501ms for 50ms", "damage n2 #0 = at 510ms rot 0 100 ff"}, faults.SideOf(1), 0, true},
	} {
		p := newPlay(t, func(c *Config) { c.Servers, c.Spares, c.Disk.SyncLatency = 1, 1, 2*ms }, tc.faults...)
		p.run()
		for _, v := range p.outcome.Violations {
			// Half of the voters are gone.
			if tc.electing && v.Property == checker.Liveness {
				continue
			}
			t.Errorf("%s: %v", tc.name, v)
		}
		n := p.nodes[1]
		if n.up() || !n.diskLost || p.outcome.Counts.StartsRefused == 0 {
			t.Errorf("%s: up %v, gone %v, %d starts refused", tc.name, n.up(), n.diskLost, p.outcome.Counts.StartsRefused)
		}
		voters, _ := p.Members()
		if voters != tc.members || p.outcome.Counts.MembershipsReached != tc.reached {
			t.Errorf("%s: members %v, %d reached", tc.name, voters, p.outcome.Counts.MembershipsReached)
		}
	}
}

// A leader that was deposed without knowing it does not know later members. The operator neither
// empties their disks nor takes them away.
func TestOperatorSeesThroughFormerLeaders(t *testing.T) {
	for _, later := range []string{"", "members #1 = at 1.005s to n1,n2,n3,n4,n5"} {
		lines := []string{"isolate n1 #0 = at 300ms for 1.5s both", "members #0 = at 600ms to n1,n2,n3,n4"}
		if later != "" {
			lines = append(lines, later)
		}
		scout := newPlay(t, func(c *Config) { c.Spares, c.Raft.DisableCheckQuorum = 2, true }, lines...)
		leader, at := sim.ProcID(0), sim.Time(0)
		scout.before = func(sim.Event) {
			if now := scout.stage.Kernel.Now(); now < sim.Time(time.Second) {
				leader, at = scout.Leader(), now
			}
		}
		scout.runCleanly()
		if leader == 1 || leader == 0 {
			t.Fatalf("n%d leads at %v", leader, at)
		}
		lines = append(lines, fmt.Sprintf("crash-at n%d #0 = at 900ms for 300ms", leader))
		p := newPlay(t, func(c *Config) { c.Spares, c.Raft.DisableCheckQuorum = 2, true }, lines...)
		asked := false
		p.before = func(sim.Event) {
			if now := p.stage.Kernel.Now(); now > sim.Time(900*ms) && now < sim.Time(1200*ms) {
				asked = asked || p.Leader() == 1
				if n := p.nodes[3]; n.state != member || n.Disk.Stats().Wipes > 1 {
					t.Fatalf("%v: n4 is in state %d", now, n.state)
				}
			}
		}
		p.runCleanly()
		if !asked {
			t.Error("the former leader is never the one that leads")
		}
	}
}

// A transfer is requested once, from the current leader. The target becomes leader, or nothing
// changes.
func TestTransfers(t *testing.T) {
	for _, tc := range []struct {
		name       string
		faults     []string
		leader     sim.ProcID // when the faults end
		begun      uint64
		over, once bool
	}{
		{"to a voter", []string{"transfer #0 = at 600ms to n3"}, 3, 1, true, true},
		{"to itself", []string{"transfer #0 = at 600ms to n1"}, 1, 0, false, false},
		{"to a learner", []string{"members #0 = at 300ms to n1,n2 learners n3", "transfer #0 = at 600ms to n3"}, 1, 0, false, false},
		{"to a server that is no member", []string{"transfer #0 = at 600ms to n4"}, 1, 0, false, false},
		{"to a server that is down", []string{"crash-at n2 #0 = at 550ms for 500ms", "transfer #0 = at 600ms to n2"}, 1, 1, false, true},
		{"there and back", []string{"transfer #0 = at 600ms to n2", "transfer #1 = at 900ms to n1"}, 1, 2, true, true},
	} {
		p := newPlay(t, func(c *Config) { c.Spares = 1 }, tc.faults...)
		leader := sim.ProcID(0)
		p.before = func(sim.Event) {
			if p.stage.Kernel.Now() < sim.Time(p.config.Window) {
				leader = p.Leader()
			}
		}
		p.runCleanly()
		c := &p.outcome.Counts
		if leader != tc.leader || c.Transfers != tc.begun || (c.Transferred > 0) != tc.over || (c.Faults.Of(faults.PurposeTransfer) > 0) != tc.once {
			t.Errorf("%s: n%d leads, %d transfers begun, %d carried out, %d asked for", tc.name, leader, c.Transfers, c.Transferred,
				c.Faults.Of(faults.PurposeTransfer))
		}
	}
}

// The operator reaches every membership with every transition. An impatient operator is refused
// while a change is in progress. It makes the leader leave a joint configuration that the leader
// does not leave by itself.
func TestTransitions(t *testing.T) {
	for _, tc := range []struct {
		name       string
		transition Transition
		impatient  bool
		membership string
		asked      uint64 // changes that entered the log
		pending    uint64 // changes refused because another one was in progress
		joint      bool
	}{
		{"one by one", TransitionSteps, false, "n1,n4", 3, 0, false},
		{"one by one, in a hurry", TransitionSteps, true, "n1,n4", 3, 2, false},
		{"the last one of its kind, in a hurry", TransitionSteps, true, "n1,n2", 1, 0, false},
		{"at once", TransitionAuto, false, "n1,n4", 1, 0, true},
		{"at once, one voter", TransitionAuto, false, "n1,n2 learners n4", 1, 0, false},
		{"at once, in a hurry", TransitionAuto, true, "n1,n4", 1, 0, true},
		{"left on demand", TransitionExplicit, false, "n1,n4", 2, 0, true},
		{"left on demand, in a hurry", TransitionExplicit, true, "n1,n4 learners n2", 2, 0, true},
	} {
		p := newCheckedOperator(t, func(c *Config) { c.Spares, c.Settle, c.Transition, c.Impatient = 1, true, tc.transition, tc.impatient },
			"members #0 = at 600ms to "+tc.membership).runCleanly()
		c := &p.outcome.Counts
		if c.MembershipsReached != 1 || c.ChangesBegun != tc.asked || c.ChangesPending != tc.pending || (c.JointConfigurations > 0) != tc.joint {
			t.Errorf("%s: %d reached by %d changes, %d refused, %d joint configurations", tc.name, c.MembershipsReached, c.ChangesBegun,
				c.ChangesPending, c.JointConfigurations)
		}
	}
	// The faults end, and with them the operator's wishes, while a joint configuration is still in
	// force.
	p := newCheckedOperator(t, func(c *Config) { c.Spares, c.Transition = 1, TransitionExplicit }, "isolate n2 #0 = at 1.9s for 100h both",
		"isolate n3 #0 = at 1.9s for 100h both", "members #0 = at 1.95s to n1,n2,n4").runCleanly()
	if conf := p.server(p.Leader()).configuration(); conf.IsJoint() || p.outcome.Counts.JointConfigurations == 0 {
		t.Errorf("the joint configuration stays: %+v", conf)
	}
}
