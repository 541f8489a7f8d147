package world_test

import (
	"slices"
	"testing"
	"time"

	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
)

// refusesSnapshotBelowTail refuses a snapshot that ends before its own log does, although that log conflicts with it.
func refusesSnapshotBelowTail() bug {
	return bug{step: func(w *buggyCore, m *raft.Message) {
		if m.Type == raft.MsgSnap && m.Index < w.Status().LastIndex {
			*m = raft.Message{Type: raft.MsgApp, From: m.From, To: m.To, Term: m.Term, Epoch: m.Epoch, Round: m.Round, Index: m.Index, LogTerm: m.LogTerm}
		}
	}}
}

func catalogueOfCore(t *testing.T, core server.NewCore, can *server.Abilities) *scenarios.Catalogue {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{
		Name: "calm", NewCore: core, Abilities: can, Make: func(uint64) *scenarios.Case { return &scenarios.Case{Options: scenarios.Defaults()} },
	})
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

func mustRun(t *testing.T, cat *scenarios.Catalogue, c *scenarios.Case) *scenarios.Result {
	t.Helper()
	res, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{CheckOnce: true})
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// The leader n1 is cut off, and appends many commands that are never committed. Only in a quiet cluster does
// the snapshot of its successor stay below them.
func TestQuietClusterShowsARefusedSnapshot(t *testing.T) {
	for _, tc := range []struct {
		name       string
		bug        bug
		quietAfter time.Duration
		want       string
	}{
		{name: "a correct core", quietAfter: time.Second},
		{name: "steady writes hide the mistake", bug: refusesSnapshotBelowTail()},
		{name: "the mistake", bug: refusesSnapshotBelowTail(), quietAfter: time.Second, want: "LIVE/no-convergence"},
	} {
		cat := catalogueOfCore(t, tc.bug.newCore, plain())
		c := quietCase(t, cat, "calm", "cut n1>n2 #0 = at 500ms for 1h both-ways", "cut n1>n3 #0 = at 500ms for 1h both-ways")
		o := &c.Options
		o.Cluster.ElectionTimeout, o.Cluster.SnapshotEntries, o.Cluster.RetainEntries = time.Second, 2, 0
		o.Run.Window, o.Run.EarlyEnd = 4*time.Second, true
		o.Workload.OperationTimeout, o.Workload.QuietAfter = o.Workload.AttemptTimeout, tc.quietAfter
		res := mustRun(t, cat, c)
		if res.Signature != tc.want || res.Verdict == scenarios.Inconclusive || res.Counts.Installations == 0 && tc.want == "" {
			t.Errorf("%s: %v %v after %d installations", tc.name, res.Verdict, res.Violations, res.Counts.Installations)
		}
	}
}

// A leader without an entry of its own term commits nothing. So a write must follow each election, and not more than one.
func TestOneWriteFollowsEachElection(t *testing.T) {
	cat := catalogueOfCore(t, nil, nil)
	operations := func(window time.Duration, lines ...string) uint64 {
		c := quietCase(t, cat, "calm", append(lines, "transfer #0 = at 300ms to n2")...)
		c.Options.Run.Window, c.Options.Workload.QuietAfter = window, time.Millisecond
		res := mustRun(t, cat, c)
		if res.Verdict != scenarios.Pass {
			t.Errorf("%v: %v %v", lines, res.Verdict, res.Violations)
		}
		return res.Counts.Operations.Invoked
	}
	short, long, elected := operations(time.Second), operations(3*time.Second), operations(3*time.Second, "transfer #1 = at 2s to n3")
	if long != short || elected != short+1 {
		t.Errorf("%d operations, %d in a longer run, and %d with a further election", short, long, elected)
	}
}

// The quiet time delays the deadlines, and takes none away.
func TestQuietClusterStillOwesProgress(t *testing.T) {
	refuses := bug{propose: func(w *buggyCore) (bool, error) {
		if w.Status().Commit > 20 {
			return false, raft.ErrProposalDropped
		}
		return false, nil
	}}
	cat := catalogueOfCore(t, refuses.newCore, plain())
	c := quietCase(t, cat, "calm")
	c.Options.Workload.QuietAfter = time.Second
	if res := mustRun(t, cat, c); !hasRule(res, "LIVE/no-progress") {
		t.Errorf("%v %v", res.Verdict, res.Violations)
	}
}

func TestRunNamesTheRequestsThatItNeverMade(t *testing.T) {
	can := plain()
	can.Learners, can.JointChanges, can.LeaseReads = false, false, false
	cat := catalogueOfCore(t, bug{}.newCore, can)
	always := []string{"remove the last voter", "remove a non-member", "add a member twice"}
	for _, tc := range []struct{ lines, want []string }{
		{want: []string{
			"add a voter", "remove a follower", "remove the leader", "begin a change during another one",
			"hand over to another voter", "hand over to itself or a non-voter", "confirm a read",
		}},
		{
			lines: []string{"members #0 = at 300ms to n1,n2", "transfer #0 = at 800ms to n1"},
			want:  []string{"add a voter", "remove the leader", "begin a change during another one", "hand over to another voter", "confirm a read"},
		},
		{
			lines: []string{"transfer #0 = at 100ms to n2", "members #0 = at 500ms to n1,n3", "members #1 = at 1500ms to n1,n2,n3"},
			want:  []string{"remove a follower", "begin a change during another one", "hand over to itself or a non-voter", "confirm a read"},
		},
	} {
		got := mustRun(t, cat, quietCase(t, cat, "calm", tc.lines...)).Requests.NeverMade()
		if !slices.Equal(got, slices.Concat(always, tc.want)) {
			t.Errorf("%q: %q", tc.lines, got)
		}
	}
}
