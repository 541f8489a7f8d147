package world_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

// A hardCase is a prepared case in which no Raft can do what a rule demands elsewhere.
type hardCase struct {
	set   string // assignments of options, between spaces
	lines []string
	noisy bool
}

// run makes the run with cores of this kind, or with the built-in Raft if core is nil.
func (h hardCase) run(t *testing.T, core server.NewCore) *scenarios.Result {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{
		Name: "calm", NewCore: core, Make: func(uint64) *scenarios.Case { return &scenarios.Case{Options: scenarios.Defaults()} },
	})
	if err != nil {
		t.Fatal(err)
	}
	c := quietCase(t, cat, "calm", h.lines...)
	c.Base.Noisy = h.noisy
	for _, assignment := range strings.Fields("cluster.snapshot_entries=0 cluster.segment_bytes=1048576 " + h.set) {
		if err := c.Options.Set(assignment); err != nil {
			t.Fatal(err)
		}
	}
	res, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// passes checks that the built-in Raft passes, and whether it needs an exemption for that.
func (h hardCase) passes(t *testing.T, e checker.Exemption, needed bool) {
	t.Helper()
	if res := h.run(t, nil); res.Verdict != scenarios.Pass || res.Exemptions.Has(e) != needed {
		t.Errorf("%s %q: %v %s, uses %v: %v", h.set, h.lines, res.Verdict, res.Signature, e, res.Exemptions.Has(e))
	}
}

// breaks checks that cores with a bug break a rule.
func (h hardCase) breaks(t *testing.T, core server.NewCore, rule string) {
	t.Helper()
	res := h.run(t, core)
	if !slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return v.Signature() == rule }) {
		t.Errorf("%s %q: found %v, want %s", h.set, h.lines, res.Violations, rule)
	}
}

// Campaigns found these false alarms. The tests below have their causes in prepared cases.
func TestFalseAlarmsOfCampaigns(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		scenario string
		seed     uint64
		set      string
	}{
		{"mixed", 153, "cluster.nodes=2"},
		{"mixed", 701, "cluster.max_entries_per_message=1; network.lost=1/20; workload.clients=20"},
		{"partitions", 27, "cluster.async_apply=false; cluster.apply_cost=5ms; cluster.apply_batch=64"},
		{"crashes", 52, "cluster.async_apply=true; cluster.apply_cost=10ms; cluster.apply_batch=40"},
		{"damage", 659, "faults.members=6 x 1"},
		{"damage", 437, "faults.members=6 x 1"},
		{"damage", 2035, `cluster.memberships=["n1,n2","n2,n3"]`},
	} {
		c, err := cat.Case(tc.scenario, tc.seed)
		if err != nil {
			t.Fatal(err)
		}
		for assignment := range strings.SplitSeq(tc.set, "; ") {
			if err := c.Options.Set(assignment); err != nil {
				t.Fatal(err)
			}
		}
		res, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if len(res.Violations) > 0 {
			t.Errorf("%+v: %v", tc, res.Violations)
		}
	}
}

// n3 catches up with one entry in each append, and the leader sends no entry twice. The network's copies of
// these appends arrive for seconds afterwards. Each needs one answer, and not two.
func TestAnswersToEarlierMessagesAreNeeded(t *testing.T) {
	h := hardCase{
		set: "cluster.max_entries_per_message=1 workload.clients=1 workload.pause=20ms run.window=100s " +
			"network.doubled=1/2 network.doubled_kinds=app network.doubled_delay=1s",
		lines: []string{"crash-at n3 #0 = at 0s for 99.8s"}, noisy: true,
	}
	h.passes(t, checker.ExemptLossyLinks, false)
	answersTwice := bug{ready: func(_ *buggyCore, rd *raft.Ready) { rd.Dependent = slices.Concat(rd.Dependent, rd.Dependent) }}
	h.breaks(t, answersTwice.newCore, "BOUND/messages-without-need")
}

// A leader that sends each heartbeat four times is within the bound, however many messages the network duplicates.
// One that sends many more is not, although its messages have duplicates, too.
func TestDuplicatesMayBeAnswered(t *testing.T) {
	for _, doubled := range []string{"0", "19/40", "1"} {
		h := hardCase{set: "run.window=20s workload.pause=1h network.doubled_delay=1ms network.doubled=" + doubled, noisy: true}
		res := h.run(t, bug{ready: repeating(raft.MsgHeartbeat, 4)}.newCore)
		if slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return v.Rule == "messages-without-need" }) {
			t.Errorf("with network.doubled=%s: %v", doubled, res.Violations)
		}
		h.breaks(t, bug{ready: repeating(raft.MsgHeartbeat, 12)}.newCore, "BOUND/messages-without-need")
	}
}

// n3 catches up with one entry in each append, and the network reorders most of them. The messages must not multiply.
func TestCatchUpWithReorderedAppends(t *testing.T) {
	for _, window := range []int{8, 32, 256} {
		hardCase{
			set: fmt.Sprintf("cluster.max_inflight=%d cluster.max_entries_per_message=1 workload.pause=20ms run.window=9s "+
				"network.fifo=false network.late=9/10 network.late_shape=exponential network.late_mean=1ms", window),
			lines: []string{"crash-at n3 #0 = at 0s for 5s"}, noisy: true,
		}.passes(t, checker.ExemptLossyLinks, false)
	}
}

// The operator adds n4 before it makes n3 a learner. In the other order, n1 and the lost n2 would be the only voters.
func TestOperatorKeepsAMajorityOfSoundDisks(t *testing.T) {
	hardCase{
		set:   "cluster.spares=1 faults.damageable=n2",
		lines: []string{"damage n2 #0 = at 1s for 100ms unreadable 1 999", "members #0 = at 1010ms to n1,n2,n4 learners n3"},
	}.passes(t, checker.ExemptMajorityLost, false)
}

// Faults damage a minority of the disks, but a case can ask for fewer voters.
func TestShrunkMembershipLosesItsMajority(t *testing.T) {
	const (
		loseEntries = "damage n2 #0 = at 1s for 500ms rot 1 500 ff"
		loseNothing = "damage n2 #0 = at 1s for 500ms rot 0 500 ff"
		loseDisk    = "damage n2 #0 = at 1s for 100ms unreadable 1 999"
	)
	// n2 runs, and abstains.
	hardCase{lines: []string{"members #0 = at 500ms to n1,n2", loseEntries}}.passes(t, checker.ExemptMajorityLost, true)
	// The change is never committed, but n1 and n3 have it in their logs.
	hardCase{lines: []string{"members #0 = at 1010ms to n1,n2", loseDisk}}.passes(t, checker.ExemptMajorityLost, true)

	electsOnce := bug{step: func(_ *buggyCore, m *raft.Message) {
		m.Reject = m.Reject || m.Type == raft.MsgVoteResp && m.Term > 1
	}}
	const restart = "crash-at n1 #0 = at 1200ms for 100ms"
	for _, lines := range [][]string{
		{"members #0 = at 500ms to n1,n2", loseNothing},
		{"members #0 = at 1010ms to n1,n3", loseDisk, restart},
		{loseEntries, restart},
	} {
		hardCase{lines: lines}.passes(t, checker.ExemptMajorityLost, false)
		hardCase{lines: lines}.breaks(t, electsOnce.newCore, "LIVE/no-leader")
	}
}

// The only voter gets a second one with an empty log, just before the faults end.
func TestCommitsWaitForAVoterThatCatchesUp(t *testing.T) {
	const (
		busy   = "cluster.nodes=1 cluster.spares=1 workload.pause=20ms "
		narrow = "cluster.max_inflight=1 cluster.max_entries_per_message=1 "
	)
	long := hardCase{set: busy + narrow + "run.window=4s", lines: []string{"members #0 = at 3.9s to n1,n2"}}
	long.passes(t, checker.ExemptSlowCatchUp, true)

	t.Run("the catch-up stops", func(t *testing.T) {
		long.breaks(t, bug{step: func(w *buggyCore, m *raft.Message) {
			if w.id == 2 && w.Status().LastIndex >= 100 {
				m.Entries = nil
			}
		}}.newCore, "LIVE/no-progress")
	})
	t.Run("the leader sends less than its options allow", func(t *testing.T) {
		wide := hardCase{set: busy + "cluster.max_inflight=1 cluster.max_entries_per_message=4 run.window=4s", lines: long.lines}
		wide.passes(t, checker.ExemptSlowCatchUp, false)
		wide.breaks(t, func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
			cfg.MaxEntriesPerMessage = 1
			return raft.New(cfg, now, initial)
		}, "LIVE/no-progress")
	})
	t.Run("the leader refuses commands after the catch-up", func(t *testing.T) {
		short := hardCase{set: busy + narrow + "run.window=2s", lines: []string{"members #0 = at 1.9s to n1,n2"}}
		short.passes(t, checker.ExemptSlowCatchUp, false)
		short.breaks(t, bug{propose: func(w *buggyCore) (bool, error) {
			if w.Status().ConfIndex > 0 {
				return false, raft.ErrProposalDropped
			}
			return false, nil
		}}.newCore, "LIVE/no-progress")
	})
}

// Without a snapshot, a server that restarts applies its whole log again.
func TestServerReplaysItsLog(t *testing.T) {
	const (
		slow   = "cluster.apply_cost=20ms cluster.apply_batch=4 workload.clients=2 workload.pause=50ms run.window=15s "
		single = "cluster.nodes=1 cluster.async_apply=true "
	)
	restart := func(server string, at time.Duration) []string {
		return []string{fmt.Sprintf("crash-at %s #0 = at %v for 50ms", server, at)}
	}
	follower := hardCase{set: slow + "cluster.initial_leader=1", lines: restart("n3", 14900*time.Millisecond)}
	leader := hardCase{set: slow + single, lines: restart("n1", 14900*time.Millisecond)}
	follower.passes(t, checker.ExemptSlowCatchUp, true)
	leader.passes(t, checker.ExemptSlowCatchUp, true)

	// afterRestart plants a bug in each core that begins with a long log.
	afterRestart := func(b bug) server.NewCore {
		return func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
			if len(initial.Entries) < 10 {
				return raft.New(cfg, now, initial)
			}
			return b.newCore(cfg, now, initial)
		}
	}
	t.Run("the replay stops", func(t *testing.T) {
		stops := afterRestart(bug{ready: func(_ *buggyCore, rd *raft.Ready) {
			rd.Committed = slices.DeleteFunc(slices.Clone(rd.Committed), func(e raft.Entry) bool { return e.Index > 10 })
		}})
		follower.breaks(t, stops, "LIVE/no-convergence")
		leader.breaks(t, stops, "LIVE/no-progress")
	})
	t.Run("the leader refuses commands after the replay", func(t *testing.T) {
		early := hardCase{set: slow + single, lines: restart("n1", 2*time.Second)}
		early.breaks(t, afterRestart(bug{propose: func(*buggyCore) (bool, error) { return false, raft.ErrProposalDropped }}), "LIVE/quorum-without-answer")
	})
}
