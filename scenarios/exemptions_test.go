package scenarios

import (
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
)

// exemptRuns are runs of the correct Raft, with all exemptions that they use. The runs that use an
// exemption after the faults would break a rule without it. Tests make the runs that are marked as long
// only at night.
var exemptRuns = []struct {
	scenario string
	seed     uint64
	set      string
	want     string
	long     bool
}{
	{"calm", 1, "run.window=5s", "", false},
	{"calm", 1, "run.window=400ms", "short-faults", false},
	{"calm", 1, "run.window=1s cluster.pre_vote=false", "no-pre-vote", false},
	{"calm", 1, "run.window=5s network.lost=1 network.lost_kinds=snap", "lossy-links", false},
	{"calm", 1, "run.window=5s workload.pause=1h", "idle-clients", false},
	{"calm", 1, "run.window=5s run.decode_disks=false", "undecoded-disks", false},
	{"calm", 1, "run.window=5s cluster.heartbeat_interval=80ms", "short-timeout", false},
	{"calm", 1, "run.window=5s cluster.change_options=1/2", "", false},
	{"calm", 1, "run.window=5s cluster.apply_cost=1us", "work-takes-time", false},
	{"calm", 1, "run.window=5s cluster.step_cost=100us", "", false},
	{"calm", 1, "cluster.step_cost=5ms", "overload work-takes-time", false},
	{"calm", 3, "cluster.step_cost=5ms", "overload work-takes-time", true},
	{"partitions", 1, "cluster.step_cost=5ms", "lossy-links work-takes-time", true},
	{"mixed", 2, "workload.attempt_timeout=20ms", "slow-in-faults slow-answers", false},
	{"harsh", 3, "cluster.async_apply=true cluster.apply_delay=50ms", "short-faults few-places", true},
	{"partitions", 1, "network.bandwidth=5000", "slow-in-faults lossy-links slow-answers", true},
	{"limits", 2, "disk.sync_per_byte=2500us", "slow-in-faults", true},
	{"calm", 4, "disk.sync_per_byte=2500us workload.clients=20", "slow-in-faults slow-leader slow-answers slow-catch-up", false},
	{"routing", 6, "disk.sync_per_byte=500us", "slow-in-faults slow-catch-up", false},
	{"calm", 1, "cluster.spares=20", "slow-in-faults slow-answers", true},
	{"limits", 3, "workload.clients=30", "short-faults few-places", false},
	{"harsh", 3, "workload.clients=30", "short-faults few-places", true},
	{"crashes", 3, "cluster.max_uncommitted=1 workload.clients=30 workload.window=4", "few-places", true},
	{"clocks", 3, "cluster.max_waiting=1 faults.clock_drift=900000", "broken-clocks void-leases", false},
	{"limits", 3, "disk.sync_per_byte=100us", "", true},
	{"mixed", 4, "workload.clients=30 disk.sync_latency=200ms", "short-faults few-places", true},
	{"calm", 1, "disk.slow=1 disk.slow_min=1s disk.slow_max=1s", "slow-in-faults", true},
	{"partitions", 3, "faults.aim_transfer=1000_x_1", "slow-in-faults", true},
	{"partitions", 70112, "cluster.pipeline=false", "slow-in-faults", true},
	{"locks", 2, "cluster.chunk_bytes=1", "slow-in-faults slow-snapshots", false},
	{"mixed", 1, "cluster.chunk_bytes=1 cluster.snapshot_entries=1 cluster.retain_entries=0", "slow-in-faults lossy-links slow-snapshots", true},
	{"calm", 2, "run.window=10s network.doubled=1 network.doubled_delay=1ms", "", false},
	{"damage", 45, `cluster.memberships=["n1"]`, "short-faults majority-lost", false},
	{"damage", 4, "cluster.max_applying=1 faults.ask_leaders=1000_x_1", "changing-members", false},
	{"damage", 3, "cluster.max_inflight=1 cluster.max_entries_per_message=1 workload.retry_delay=1ns", "", true},
	{"register", 1, "workload.keys=1000", "only-after-faults", false},
	{"partitions", 2, "faults.slow=1000_x_1 faults.pause_max=1s", "short-faults", true},
}

// caseWith returns the case of a seed with changed options. set has assignments between spaces, and
// "_x_" for the " x " in a number of faults.
func caseWith(t *testing.T, cat *Catalogue, scenario string, seed uint64, set string) *Case {
	t.Helper()
	c, err := cat.Case(scenario, seed)
	if err != nil {
		t.Fatal(err)
	}
	for _, assignment := range strings.Fields(set) {
		if err := c.Options.Set(strings.ReplaceAll(assignment, "_x_", " x ")); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func builtinRunner(t *testing.T, more ...Scenario) (*Catalogue, *Runner) {
	t.Helper()
	cat, err := NewCatalogue(append(Builtin(), more...)...)
	if err != nil {
		t.Fatal(err)
	}
	return cat, NewRunner(cat)
}

func exemptionNames(used checker.Exemptions) string {
	var names []string
	for e := range used.All() {
		names = append(names, e.String())
	}
	return strings.Join(names, " ")
}

func TestRunsNameTheirExemptions(t *testing.T) {
	cat := unthemed(t)
	runner := NewRunner(cat)
	for _, tc := range exemptRuns {
		if tc.long && !testlevel.Night() {
			continue
		}
		res, err := runner.Run(caseWith(t, cat, tc.scenario, tc.seed, tc.set), RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if got := exemptionNames(res.Exemptions); res.Verdict != Pass || got != tc.want {
			t.Errorf("%s seed %d with %q: %v %s with exemptions %q, want a pass with %q", tc.scenario, tc.seed, tc.set, res.Verdict, res.Signature, got, tc.want)
		}
	}
}

// TestRunsEndAtAViolation uses selected-judges, and package world uses waits-for-disk, lost-reads, lossy-forwarding and
// changing-options. Package progress uses shared-rotation. The later exemptions are those of real servers and Go tests.
func TestEachExemptionOfRaftHasARun(t *testing.T) {
	named := []string{"waits-for-disk", "selected-judges", "lost-reads", "lossy-forwarding", "changing-options", "shared-rotation"}
	for _, tc := range exemptRuns {
		if !tc.long {
			named = append(named, strings.Fields(tc.want)...)
		}
	}
	for e := range checker.AllExemptions.All() {
		if e < checker.ExemptExitOnFullDisk && !slices.Contains(named, e.String()) {
			t.Errorf("no run uses %v", e)
		}
	}
}

// These state machines are so slow that no leader answers a read. No rule is broken, but the judges have
// seen no such read.
func TestSlowClustersWithoutAnswersAreInconclusive(t *testing.T) {
	cat, runner := builtinRunner(t)
	for _, c := range []*Case{
		caseWith(t, cat, "calm", 1, "cluster.async_apply=true cluster.apply_delay=50ms cluster.apply_batch=1"),
		caseWith(t, cat, "calm", 4, "cluster.apply_cost=100ms cluster.jitter=false"),
	} {
		res, err := runner.Run(c, RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if want := "no leader read of a client was answered in the whole run"; res.Verdict != Inconclusive || res.Undecided != want {
			t.Errorf("seed %d: %v %s, %q; want inconclusive, %q", c.Seed, res.Verdict, res.Signature, res.Undecided, want)
		}
	}
}

// In long-faults, the judge of progress is on for most of the faults.
func TestLongFaultsAreJudged(t *testing.T) {
	cat, runner := builtinRunner(t)
	for seed := range uint64(testlevel.Size(10, 300)) {
		res, err := runner.Run(caseWith(t, cat, "long-faults", seed, ""), RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if c := &res.Counts; res.Verdict != Pass || 2*c.JudgedMillis < c.FaultMillis || c.JudgedMillis > c.FaultMillis {
			t.Errorf("seed %d: %v %s, judged for %d of %d ms; exemptions: %s", seed, res.Verdict, res.Signature, c.JudgedMillis, c.FaultMillis, exemptionNames(res.Exemptions))
		}
	}
}
