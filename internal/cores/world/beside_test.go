package world_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/run/contract"
	"raftsim/raft"
	"raftsim/scenarios"
)

// A besideRow is a case in which the correct system needs an exemption, and the nearest bug that the
// exemption must not cover.
type besideRow struct {
	exemption checker.Exemption
	name      string // of the bug
	// wholeRule says which rule the exemption switches off for the whole run. The bug then breaks the
	// nearest rule that is still judged.
	wholeRule string

	scenario string // empty for plainCase
	seed     uint64
	set      string   // assignments of options, between spaces
	lines    []string // disturbances
	watch    facts.Selection

	otherCore bool      // the judges do not take the cores for package raft
	blocks    bool      // such a core does not declare AsyncWrites
	quirks    []planted // what the correct core does otherwise than package raft
	bug       planted
	config    func(*contract.Config) // the bug of a protocol that has no cores of Raft
	want      string
}

const (
	second = time.Second

	crashOfLeader = "crash-at n1 #0 = at 2s for 1h"
	clockStep     = "clock-step n3 #0 = at 25s by +1s"
	slowDisks     = "disk.slow=1 disk.slow_min=600ms disk.slow_max=600ms"
	allReads      = "workload.read_leader=1 workload.read_follower=1"
)

// exemptionsInFaults leave out progress during the faults.
func exemptionsInFaults() []besideRow {
	const waits = "progress during the faults"
	return []besideRow{
		{
			exemption: checker.ExemptNoPreVote, name: "no election ends, although no server disturbs",
			set: "cluster.pre_vote=false run.window=50s", lines: []string{crashOfLeader},
			bug: planted{bug: ignoring(raft.MsgVoteResp), from: 2 * second, until: 50 * second}, want: "LIVE/quorum-without-answer",
		},
		{
			exemption: checker.ExemptShortFaults, name: "a standstill outlasts the faults", wholeRule: waits,
			set: "run.window=2s",
			bug: planted{bug: losingCommands, from: second}, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptIdleClients, name: "the first commands after a pause get no answer",
			set: "run.window=90s workload.pause=40s workload.operation_timeout=25s run.liveness_timeouts=100 workload.clients=1",
			bug: planted{bug: losingCommands, from: 10 * second, until: 90 * second}, want: "LIVE/quorum-without-answer",
		},
		{
			exemption: checker.ExemptChangingMembers, name: "no election ends after the change",
			set: "run.window=30s cluster.nodes=4 network.delay=30ms", lines: []string{"members #0 = at 990ms to n1,n2,n3", crashOfLeader},
			bug: planted{bug: ignoring(raft.MsgVoteResp), from: 2 * second, until: 30 * second}, want: "LIVE/quorum-without-answer",
		},
		{
			exemption: checker.ExemptChangingMembers, name: "the leader loses commands while the members change",
			set:   "run.window=25s cluster.nodes=4 network.delay=30ms",
			lines: []string{"members #0 = at 4990ms to n1,n2,n3", "members #1 = at 14990ms to n1,n2"},
			bug:   planted{bug: losingCommands, from: 4 * second, until: 15 * second}, want: "LIVE/leader-without-effect",
		},
		{
			exemption: checker.ExemptSlowInFaults, name: "a standstill outlasts the faults", wholeRule: waits,
			set: "run.window=10s " + slowDisks,
			bug: planted{bug: losingCommands, from: 8 * second}, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptLossyLinks, name: "a standstill outlasts the faults", wholeRule: waits,
			set: "run.window=10s network.lost=3/5",
			bug: planted{bug: losingCommands, from: 8 * second}, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptLossyLinks, name: "the leader loses reads just after the faults",
			set: "run.window=10s network.lost=3/5 network.lost_kinds=snap " + allReads,
			bug: planted{bug: losingReads, from: 10 * second, until: 11 * second}, want: "LIVE/read-without-answer",
		},
		{
			exemption: checker.ExemptLossyForwarding, name: "the leader serves no other client either",
			set: "run.window=30s cluster.forward=true", lines: forwardsOfOneClientAreLost(),
			bug: planted{bug: losingCommands, from: 10 * second, until: 30 * second}, want: "LIVE/quorum-without-answer",
		},
		{
			exemption: checker.ExemptOnlyAfterFaults, name: "clients of the register never ask again", wholeRule: waits,
			scenario: "register", seed: 1, set: "network.lost=1/4",
			config: neverAskAgain, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptOnlyAfterFaults, name: "clients of EPaxos never ask again", wholeRule: waits,
			scenario: "epaxos", seed: 1, set: "network.lost=1/4",
			config: neverAskAgain, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptOnlyAfterFaults, name: "clients of SDPaxos never ask again", wholeRule: waits,
			scenario: "sdpaxos", seed: 1, set: "network.lost=1/4",
			config: neverAskAgain, want: "LIVE/no-progress",
		},
	}
}

// forwardsOfOneClientAreLost cuts c1 off from the leader, and loses all that the followers forward for it.
func forwardsOfOneClientAreLost() []string {
	const operations, attempts = 20, 10
	lines := []string{"cut c1>n1 #0 = at 0s for 30s both-ways"}
	for seq := 1; seq <= operations; seq++ {
		for attempt := range attempts {
			lines = append(lines, fmt.Sprintf("lost n2>n1 forward t1.%d #%d = yes", seq, attempt), fmt.Sprintf("lost n3>n1 forward t1.%d #%d = yes", seq, attempt))
		}
	}
	return lines
}

// exemptionsAfterFaults excuse a demand of the last phase.
func exemptionsAfterFaults() []besideRow {
	const (
		slowSnapshots = "run.window=10s cluster.chunk_bytes=1 cluster.snapshot_entries=20 cluster.retain_entries=0 network.delay=40ms run.absent=n2"
		slowMachines  = "run.window=20s cluster.async_apply=true cluster.apply_cost=100ms cluster.apply_batch=35 workload.clients=6"
		fewReads      = "run.window=30s cluster.max_reads=4 workload.pause=20ms workload.clients=1 workload.spread=true " + allReads
	)
	lagging := []string{"crash-at n3 #0 = at 1s for 1h"}
	return []besideRow{
		{
			exemption: checker.ExemptSlowLeader, name: "no server stands for election after the faults", wholeRule: "a missing leader",
			scenario: "calm", seed: 4, set: "disk.sync_per_byte=2500us workload.clients=20",
			bug: planted{bug: sleeping, from: 30 * second}, want: "LIVE/election-missing",
		},
		{
			exemption: checker.ExemptSlowAnswers, name: "the leader commits nothing after the faults", wholeRule: "answers after the faults",
			set: "cluster.spares=20 workload.clients=6 workload.final_reads=false",
			bug: planted{bug: losingCommands, from: 3 * second}, want: "LIVE/proposal-without-commit",
		},
		{
			exemption: checker.ExemptSlowSnapshots, name: "a standstill while no snapshot is sent",
			set: slowSnapshots, lines: lagging,
			bug: planted{bug: losingCommands, from: second}, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptSlowSnapshots, name: "the leader sends no part of the snapshot",
			set: slowSnapshots, lines: lagging,
			bug: planted{bug: withholding(raft.MsgSnap)}, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptSlowCatchUp, name: "the state machine of another server gets no entries",
			set: slowMachines, lines: lagging,
			bug: planted{bug: notApplying, server: 2, from: 19 * second}, want: "LIVE/no-convergence",
		},
		{
			exemption: checker.ExemptFewPlaces, name: "the leader refuses all clients",
			set: "cluster.max_uncommitted=1 workload.clients=30 disk.sync_latency=200ms",
			bug: planted{bug: refusingCommands, from: 3 * second}, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptOverload, name: "the overloaded leader serves no client",
			set: "cluster.step_cost=15ms workload.clients=30 workload.window=4",
			bug: planted{bug: losingCommands, from: 3 * second}, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptLostReads, name: "another server, with free places, answers no reads",
			set: fewReads, otherCore: true, quirks: []planted{{bug: losingReads, server: 2, until: 30 * second}},
			bug: planted{bug: losingReads, server: 3, from: 39 * second}, want: "LIVE/server-answers-no-reads",
		},
		{
			exemption: checker.ExemptMajorityLost, name: "the other half elects a leader alone", wholeRule: "a leader and writes after the faults",
			set: "run.window=5s", lines: []string{"members #0 = at 500ms to n1,n2", "wipe n2 #0 = at 3s for 200ms"},
			bug: planted{bug: votingFor(2), server: 1, from: 3 * second}, want: "ES/elected-without-quorum",
		},
	}
}

// exemptionsOfRules switch off rules about single servers.
func exemptionsOfRules() []besideRow {
	const timeRules = "deadlines of servers"
	return []besideRow{
		{
			exemption: checker.ExemptBrokenClocks, name: "a standstill ends just before the clock jumps",
			set: "run.window=30s", lines: []string{clockStep},
			bug: planted{bug: losingCommands, from: 19 * second, until: 25 * second}, want: "LIVE/leader-without-effect",
		},
		{
			exemption: checker.ExemptBrokenClocks, name: "a standstill outlasts the faults", wholeRule: timeRules + ", from the jump on",
			set: "run.window=30s", lines: []string{clockStep},
			bug: planted{bug: losingCommands, from: 28 * second}, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptVoidLeases, name: "the leader that woke answers other reads without a quorum",
			set:   "run.window=10s cluster.lease_reads=true workload.read_lease=1 workload.read_leader=1",
			lines: []string{"suspend n1 #0 = at 2s for 200ms"},
			bug:   planted{bug: readingAlone, server: 1, from: 2 * second}, want: "LIN/read-without-quorum",
		},
		{
			exemption: checker.ExemptWorkTakesTime, name: "a standstill outlasts the faults", wholeRule: timeRules,
			set: "cluster.apply_cost=1ms",
			bug: planted{bug: losingCommands, from: 2 * second}, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptWorkTakesTime, name: "a server with little work never stands for election",
			set: "run.window=10s cluster.nodes=5 cluster.step_cost=10ms workload.clients=30 workload.window=4", lines: []string{"isolate n3 #0 = at 2s for 7s both"},
			bug: planted{bug: sleeping, server: 3, from: 2 * second, until: 9 * second}, want: "LIVE/election-missing",
		},
		{
			exemption: checker.ExemptShortTimeout, name: "a leader steps down, and only its lease is short",
			set: "run.window=15s cluster.lease_reads=true cluster.clock_drift=250000 cluster.heartbeat_interval=300ms",
			bug: planted{bug: ignoring(raft.MsgAppResp, raft.MsgHeartbeatResp), server: 1, from: 8 * second, until: 11 * second}, want: "LIVE/stepped-down-without-need",
		},
		{
			exemption: checker.ExemptShortTimeout, name: "leaders step down again and again", wholeRule: "needless step-downs",
			set: "cluster.heartbeat_interval=500ms",
			bug: planted{bug: ignoring(raft.MsgAppResp, raft.MsgHeartbeatResp), from: 2 * second}, want: "LIVE/no-progress",
		},
		{
			exemption: checker.ExemptChangingOptions, name: "a leader that has kept its options holds entries back",
			set:   "run.window=10s cluster.change_options=1/2",
			lines: []string{"crash-at n2 #0 = at 1s for 100ms", "options n2 t2 = parallel-append", "transfer #0 = at 5s to n2"},
			bug:   planted{bug: holdingBack, server: 1}, want: "LIVE/entries-held-back",
		},
		{
			exemption: checker.ExemptWaitsForDisk, name: "the leader stays silent when its disk works again",
			set: "run.window=15s cluster.check_quorum=false workload.attempt_timeout=100ms", lines: []string{"stall n1 #0 = at 1s for 3s", "crash-at n2 #0 = at 1s for 9s", "crash-at n3 #0 = at 1s for 9s"},
			otherCore: true, blocks: true, quirks: []planted{{bug: holdingBack}},
			bug: planted{bug: bug{ready: func(_ *buggyCore, rd *raft.Ready) { rd.Messages = nil }}, server: 1, from: 3 * second, until: 8 * second}, want: "LIVE/silent-leader",
		},
		{
			exemption: checker.ExemptUndecodedDisks, name: "acknowledgements do not wait for the sync", wholeRule: "the bytes on disks",
			set: "run.decode_disks=false",
			bug: planted{bug: acknowledgeAtOnce()}, want: "DUR/acknowledged-before-durable",
		},
		{
			exemption: checker.ExemptUndecodedDisks, name: "the vote is not written", wholeRule: "the bytes on disks",
			set: "run.decode_disks=false", lines: []string{"power-at n2 #0 = at 1s for 100ms"},
			bug: planted{bug: bug{ready: func(_ *buggyCore, rd *raft.Ready) { rd.HardState.Vote = raft.None }}}, want: "ES/vote-forgotten",
		},
		{
			exemption: checker.ExemptUndecodedDisks, name: "the syncs of EPaxos write nothing", wholeRule: "the bytes on disks",
			scenario: "epaxos", seed: 1, set: "run.decode_disks=false", lines: []string{"power-at n1 #1000 = at 1s for 100ms"},
			config: func(c *contract.Config) { c.Disk.LyingSync = true }, want: "DUR/promise-forgotten",
		},
		{
			exemption: checker.ExemptSelectedJudges, name: "followers answer reads alone, and no judge follows reads", wholeRule: "the quorum of a read",
			set: "workload.pause=5ms workload.spread=true " + allReads, watch: facts.Selection{NoRequests: true},
			bug: planted{bug: readingAlone}, want: "LIN/not-linearizable",
		},
	}
}

func besideRows() []besideRow {
	return slices.Concat(exemptionsInFaults(), exemptionsAfterFaults(), exemptionsOfRules())
}

func TestBugsBesideExemptionsAreFound(t *testing.T) {
	for _, row := range besideRows() {
		t.Run(row.exemption.String()+"/"+row.name, func(t *testing.T) {
			if row.wholeRule != "" {
				t.Logf("the exemption switches off all of this: %s", row.wholeRule)
			}
			correct := row.run(t, row.quirks, nil)
			if correct.Verdict != scenarios.Pass || !correct.Exemptions.Has(row.exemption) {
				t.Errorf("without the bug: %v %v %s, with the exemptions %v; want a pass that uses %v",
					correct.Verdict, correct.Violations, correct.Undecided, slices.Collect(correct.Exemptions.All()), row.exemption)
			}
			buggy := row.run(t, append([]planted{row.bug}, row.quirks...), row.config)
			var found []string
			for _, v := range buggy.Violations {
				if !slices.Contains(found, v.Signature()) {
					found = append(found, v.Signature())
				}
			}
			if buggy.Verdict != scenarios.Violation || !slices.Contains(found, row.want) {
				t.Errorf("with the bug: %v %v, with the exemptions %v; want %s", buggy.Verdict, found, slices.Collect(buggy.Exemptions.All()), row.want)
			}
		})
	}
}

// besideElsewhere names the other exemptions, by the package that plants bugs beside them.
var besideElsewhere = map[string]string{
	"internal/check/reported":       "forgotten-state unseen-servers unseen-entries",
	"internal/cli/enginecmd":        "allow-timing unused-snapshots",
	"internal/cores/watch/progress": "shared-rotation",
	"internal/dev/grid":             "lease-clocks",
	"internal/servers/cluster": "exit-on-full-disk no-answer-in-faults exit-on-disk-error damaged-server exit-allowed ignored-assertion only-errors " +
		"left-out-by-judge retired-server unknown-term lost-votes no-inspections quiet-recovery other-godebug long-recovery exit-after-child",
}

func TestEachExemptionHasABugBesideIt(t *testing.T) {
	var tested []string
	for _, names := range besideElsewhere {
		tested = append(tested, strings.Fields(names)...)
	}
	for _, row := range besideRows() {
		tested = append(tested, row.exemption.String())
	}
	for e := range checker.AllExemptions.All() {
		if !slices.Contains(tested, e.String()) {
			t.Errorf("no test plants a bug beside the exemption %v: add a besideRow", e)
		}
	}
}
