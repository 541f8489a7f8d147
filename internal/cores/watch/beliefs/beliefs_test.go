package beliefs

import (
	"slices"
	"testing"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/cores/watch/facts/factstest"
	"raftsim/internal/run/disk"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/raft/storage"
)

// followingHost is a server that follows n2 in term 3.
type followingHost struct{ factstest.RunningHost }

func (followingHost) Dying() bool         { return false }
func (followingHost) LocalTime() int64    { return 0 }
func (followingHost) Status() raft.Status { return raft.Status{ID: 1, Term: 3, Lead: 2} }

// countingDisk is a disk that has only counters and names.
type countingDisk struct {
	facts.Disk
	stats disk.Stats
	names []string
}

func (d *countingDisk) Stats() disk.Stats                      { return d.stats }
func (d *countingDisk) ViewFiles() int                         { return len(d.names) }
func (d *countingDisk) ViewFile(i int) (string, []byte, int64) { return d.names[i], nil, 0 }

// The rules about what a server says besides its core. Package internal/cores/world has cores that break the others.
func TestClaimsOfServers(t *testing.T) {
	conf := raft.ConfState{Voters: []uint64{1, 2}, Learners: []uint64{3}}
	start := raft.InitialState{ConfState: conf, Applied: 7, Snapshot: raft.SnapshotMeta{Index: 7}, Incarnation: 4}
	ask := func(n *Server, attempt uint32) {
		n.RequestArrived(&client.Request{Kind: client.KindRead, Client: 1, Seq: 5, Attempt: attempt})
	}
	result := func(n *Server, attempt uint32, leader, index uint64) {
		n.ReplySent(&client.Reply{Status: client.ReplyOK, Client: 1, Seq: 5, Attempt: attempt, Leader: leader, Index: index})
	}
	who := func(n *Server, term, index uint64, ids ...uint64) {
		n.ReplySent(&client.Reply{Status: client.ReplyWho, Term: term, Members: client.AppendMembers(nil, index, ids)})
	}
	snapshot := func(n *Server) {
		n.beliefs.applied = 8
		n.IsAskedForSnapshot = true
		n.SnapshotBegun(&raft.SnapshotMeta{Index: 8, ConfState: conf})
		n.IsAskedForSnapshot = false
		n.SnapshotDecided(nil)
	}
	saved := func(n *Server, d *countingDisk, files ...uint64) {
		snapshot(n)
		n.SnapshotEnded(&raft.SnapshotMeta{Index: 8}, false)
		for _, index := range files {
			d.names = append(d.names, storage.SnapshotName(index, 3))
		}
		n.JudgeSnapshotsAtRest()
	}
	for _, tc := range []struct {
		name, want string
		do         func(n *Server, d *countingDisk)
	}{
		{"true answers", "", func(n *Server, _ *countingDisk) {
			ask(n, 1)
			ask(n, 2)
			result(n, 2, 2, 7)
			who(n, 3, 7, 3, 1, 2)
			n.SnapshotDecided(server.ErrNothingNew)
			n.JudgeCounters(&server.Counters{Answered: 1, Told: 1})
		}},
		{"a result with another index", "ROUTE/reply-untrue", func(n *Server, _ *countingDisk) { ask(n, 1); result(n, 1, 2, 6) }},
		{"a result without the leader", "ROUTE/reply-untrue", func(n *Server, _ *countingDisk) { ask(n, 1); result(n, 1, 0, 7) }},
		{"a result for an old attempt", "ROUTE/reply-untrue", func(n *Server, _ *countingDisk) { ask(n, 1); ask(n, 2); result(n, 1, 2, 7) }},
		{"two results", "ROUTE/answered-twice", func(n *Server, _ *countingDisk) { ask(n, 1); result(n, 1, 2, 7); result(n, 1, 2, 7) }},
		{"another term", "ROUTE/reply-untrue", func(n *Server, _ *countingDisk) { who(n, 2, 7, 1, 2, 3) }},
		{"a beacon of a follower", "ROUTE/reply-untrue", func(n *Server, _ *countingDisk) {
			n.BeaconMade(&client.Beacon{Leader: 1, Term: 3, Members: client.AppendMembers(nil, 7, []uint64{1, 2, 3})})
		}},
		{"members without the learner", "ROUTE/members-untrue", func(n *Server, _ *countingDisk) { who(n, 3, 7, 1, 2) }},
		{"members of another entry", "ROUTE/members-untrue", func(n *Server, _ *countingDisk) { who(n, 3, 8, 1, 2, 3) }},
		{"a reply that is not counted", "LIVE/counter-untrue", func(n *Server, _ *countingDisk) {
			who(n, 3, 7, 1, 2, 3)
			n.JudgeCounters(&server.Counters{})
		}},
		{"the same incarnation", "DUR/incarnation-repeated", func(n *Server, _ *countingDisk) { n.Recovered(&start) }},
		{"a snapshot that waits for a sync", "", func(n *Server, d *countingDisk) {
			snapshot(n)
			d.stats.Syncs++
			n.SnapshotDecided(server.ErrSnapshotPending)
			n.JudgeSnapshotsAtRest()
		}},
		{"a snapshot on a full disk", "", func(n *Server, d *countingDisk) { snapshot(n); d.stats.NoSpace++; n.JudgeSnapshotsAtRest() }},
		{"a snapshot that waits for nothing", "LIVE/snapshot-not-finished", func(n *Server, _ *countingDisk) { snapshot(n); n.JudgeSnapshotsAtRest() }},
		{"only the new snapshot", "", func(n *Server, d *countingDisk) { saved(n, d, 8) }},
		{"an old snapshot", "BOUND/old-snapshot-kept", func(n *Server, d *countingDisk) { saved(n, d, 7, 8) }},
		{"an old snapshot of a leader", "", func(n *Server, d *countingDisk) { n.Status.Role = raft.StateLeader; saved(n, d, 7, 8) }},
		{"two snapshots at once", "LIVE/snapshot-not-as-asked", func(n *Server, _ *countingDisk) { snapshot(n); snapshot(n) }},
		{"success without a snapshot", "LIVE/snapshot-not-as-asked", func(n *Server, _ *countingDisk) { n.beliefs.applied = 8; n.SnapshotDecided(nil) }},
		{"a wrong reason", "LIVE/snapshot-not-as-asked", func(n *Server, _ *countingDisk) { n.SnapshotDecided(server.ErrSnapshotPending) }},
	} {
		c, _ := factstest.NewCluster()
		c.Config.OwnCore = true
		n, d, truths := new(Server), &countingDisk{}, new(Truths)
		truths.Reset(&facts.Selection{})
		n.Reset(c.Nodes[0], nil, truths)
		n.Host, n.Disk = followingHost{}, d
		n.Recovered(&start)
		tc.do(n, d)
		if got := slices.Compact(factstest.Signatures(c)); len(got) != min(len(tc.want), 1) || tc.want != "" && got[0] != tc.want {
			t.Errorf("%s: found %v, want %q", tc.name, got, tc.want)
		}
		if _, ok := checker.RuleOf(tc.want); tc.want != "" && (!ok || facts.SelectionFor(tc.want) != facts.Selection{NoDisks: true, NoRecoveries: true, NoAnswers: true}) {
			t.Errorf("%s is not in the table of rules, or selects other watchers", tc.want)
		}
	}
}
