package raft

import (
	"strings"
	"testing"
	"time"
)

// A server that has lost part of its log abstains until its log is as new as the newest lost entry
// (paper §5.4.1).
func TestDamagedServersAbstain(t *testing.T) {
	c := newCluster(3, paperConfig())
	n := c.node(1)
	n.lost = EntryID{Index: 5, Term: 3}
	n.disk = testDisk{hs: HardState{Term: 4, Commit: 4}, entries: entriesOf(1, 1, 3)}
	c.start(n) // with a commit index beyond its log
	r := n.r
	vote := func(from uint64) bool {
		said := c.tell(Message{Type: MsgVote, From: from, Term: 9, Index: 99, LogTerm: 8})
		return !said[0].Reject
	}
	if s := r.Status(); !s.Abstaining || s.Commit != 2 || r.Deadline() != NoDeadline {
		t.Errorf("%s", DescribeStatus(nil, s))
	}
	r.Campaign(0)
	expect(t, "a campaign", c.tell())
	expect(t, "a pre-vote", c.tell(Message{Type: MsgPreVote, From: 2, Term: 9, Index: 99, LogTerm: 8}), "n1>n2 pre-vote-resp t4 rejected commit 2/3")
	expect(t, "an append", c.tell(Message{Type: MsgApp, From: 3, Term: 5, Index: 5, LogTerm: 3, Commit: 5}),
		"n1>n3 app-resp t5 rejected 5 hint 2/3 abstaining")
	// The leader may not know that entries were lost.
	expect(t, "a heartbeat", c.tell(Message{Type: MsgHeartbeat, From: 3, Term: 5, Commit: 5}), "n1>n3 heartbeat-resp t5 abstaining")
	expect(t, "half of it", c.tell(Message{Type: MsgApp, From: 3, Term: 5, Index: 2, LogTerm: 3, Entries: entriesOf(3, 3, 3)}),
		"n1>n3 app-resp t5 upto 4 abstaining")
	if vote(2) {
		t.Error("it votes with a part of what it had")
	}
	expect(t, "all of it", c.tell(Message{Type: MsgApp, From: 3, Term: 9, Index: 4, LogTerm: 3, Entries: entriesOf(5, 3)}),
		"n1>n3 app-resp t9 upto 5")
	if s := r.Status(); s.Abstaining || r.Deadline() == NoDeadline {
		t.Errorf("%s", DescribeStatus(nil, s))
	}
	// An entry of a later term is sufficient: its log contains everything that was committed
	// before.
	c.start(n)
	c.tell(Message{Type: MsgApp, From: 3, Term: 10, Index: 2, LogTerm: 3, Entries: entriesOf(3, 8)})
	if n.r.Status().Abstaining {
		t.Error("it abstains with a newer log")
	}
}

// If an abstaining server refuses an append, the leader assumes that acknowledged entries are lost.
func TestLeaderForgetsWhatWasLost(t *testing.T) {
	c := newCluster(3, testConfig())
	c.elect(1)
	for range 5 {
		c.propose(1, "x")
	}
	c.settle(nil, nil)
	pr := c.node(1).r.tracker.peer(2)
	refusal := Message{Type: MsgAppResp, From: 2, Term: 1, Reject: true, Index: 6, RejectHint: 2, LogTerm: 1, Round: 1}
	c.tell(refusal)
	if pr.match != 6 {
		t.Errorf("an old refusal: match %d", pr.match)
	}
	refusal.Abstaining = true
	said := c.tell(refusal)
	if pr.match != 0 || len(said) != 1 || said[0].Index != 2 || len(said[0].Entries) != 4 {
		t.Errorf("match %d, %v", pr.match, lines(said))
	}
	if c.node(1).r.Status().Commit != 6 {
		t.Error("the commit index went back")
	}
}

// A leader begins again only for the first such refusal of a round. A later round or term counts anew.
func TestLateRefusalsDoNotRestartACatchUp(t *testing.T) {
	c := newCluster(3, testConfig())
	c.elect(1)
	c.settle(nil, nil)
	r := c.node(1).r
	refuse := func(what string, round uint64, forgets bool) {
		t.Helper()
		last := r.log.lastIndex()
		c.tell(Message{Type: MsgAppResp, From: 2, Term: r.term, Index: last, Round: 1})
		c.tell(Message{Type: MsgAppResp, From: 2, Term: r.term, Reject: true, Abstaining: true, Index: last, Round: round})
		if match := r.tracker.peer(2).match; match == 0 != forgets {
			t.Errorf("%s: match %d", what, match)
		}
	}
	refuse("the first refusal", 5, true)
	refuse("a copy", 5, false)
	refuse("a late refusal", 4, false)
	refuse("a second loss", 6, true)
	r.tracker.peer(2).resetForTerm(r.log.lastIndex() + 1)
	refuse("a loss in a later term", 1, true)
}

// A follower restarts without entries that it had acknowledged, and no client sends anything. Its
// leader gives it these entries again. Otherwise the cluster would count on a copy that does not
// exist, and the follower could not vote.
func TestIdleLeaderRepairsDamagedFollowers(t *testing.T) {
	c := newCluster(3, testConfig())
	c.elect(1)
	for range 5 {
		c.propose(1, "x")
	}
	c.settle(nil, nil)
	beat := func() {
		c.now = c.node(1).r.Deadline()
		c.node(1).r.Tick(c.now)
		c.settle(nil, nil)
	}
	beat()
	n := c.node(2)
	c.crash(n, len(n.writes))
	n.lost, n.disk.entries = EntryID{Index: 6, Term: 1}, n.disk.entries[:2]
	c.start(n)
	beat()
	if s := n.r.Status(); s.Abstaining || s.Commit != 6 {
		t.Errorf("%s", DescribeStatus(nil, s))
	}
}

// A server that joins neither votes nor campaigns before its log makes it a member.
func TestJoiningServersAbstain(t *testing.T) {
	c := newCluster(3, paperConfig())
	c.join()
	c.node(1).joiner = true
	c.start(c.node(1))
	r := c.node(1).r
	if s := r.Status(); !s.Abstaining || r.Deadline() != NoDeadline || s.ConfIndex != 0 {
		t.Errorf("%s", DescribeStatus(nil, s))
	}
	r.Campaign(0)
	expect(t, "a campaign", c.tell())
	expect(t, "a vote", c.tell(Message{Type: MsgVote, From: 2, Term: 2, Index: 9, LogTerm: 1, Commit: 5, CommitTerm: 1}),
		"n1>n2 vote-resp t2 rejected commit 0/0")
	conf := ConfState{Voters: []uint64{2, 3, 4}}
	entry := confEntry(2, 2, &conf, add(1))
	expect(t, "the log", c.tell(Message{Type: MsgApp, From: 2, Term: 2, Entries: entriesOf(1, 2)},
		Message{Type: MsgApp, From: 2, Term: 2, Index: 1, LogTerm: 2, Entries: []Entry{entry}}),
		"n1>n2 app-resp t2 upto 1 abstaining", "n1>n2 app-resp t2 upto 2")
	if got := confText(r); got != "(1 2 3 4)" || r.Deadline() == NoDeadline {
		t.Errorf("its configuration is %s", got)
	}
	// After a restart, its log still makes it a member.
	c.node(1).disk.hs = HardState{Term: 2}
	c.start(c.node(1))
	if s := c.node(1).r.Status(); s.Abstaining || s.ConfIndex != 2 {
		t.Errorf("%s", DescribeStatus(nil, s))
	}
}

// A late heartbeat for a removed member has a commit index that this member had acknowledged. The
// new member with the same id must ignore it.
func TestHeartbeatsToTheFormerMember(t *testing.T) {
	c := newCluster(3, testConfig())
	c.node(1).joiner, c.node(1).after = true, 1
	c.start(c.node(1))
	conf := ConfState{Voters: []uint64{2, 3}}
	c.tell(Message{Type: MsgApp, From: 2, Term: 2, Epoch: 2, Entries: append(entriesOf(1, 2), confEntry(2, 2, &conf, add(1)))})
	expect(t, "a heartbeat to another", c.tell(Message{Type: MsgHeartbeat, From: 2, Term: 2, Commit: 9, Epoch: 1}))
	if got := c.node(1).r.Status().Commit; got != 0 {
		t.Errorf("commit %d on the word of a heartbeat to another", got)
	}
	c.tell(Message{Type: MsgHeartbeat, From: 2, Term: 2, Commit: 1, Epoch: 2})
	if got := c.node(1).r.Status().Commit; got != 1 {
		t.Errorf("commit %d, want 1", got)
	}
}

// A server that was wiped and joins again ignores messages of leaders that mean the former member
// with its id, and even their term. It answers candidates without a vote.
func TestJoiningServerIgnoresLeadersOfItsFormerSelf(t *testing.T) {
	snap := Message{Type: MsgSnap, From: 2, Term: 7, Index: 3, LogTerm: 6, Size: 2, Data: []byte("x"), Conf: &ConfState{Voters: []uint64{1, 2, 3}}}
	for _, m := range []Message{
		{Type: MsgApp, From: 2, Term: 7, Entries: entriesOf(1, 7)},
		{Type: MsgHeartbeat, From: 2, Term: 7},
		{Type: MsgTimeoutNow, From: 2, Term: 7},
		snap,
	} {
		for _, epoch := range []uint64{0, 4, 5} {
			c := newCluster(3, testConfig())
			c.node(1).joiner, c.node(1).after = true, 4
			c.start(c.node(1))
			m.Epoch = epoch
			said := c.tell(m)
			if s := c.node(1).r.Status(); (s.Term == 7) != (epoch == 5) || epoch < 5 && len(said) > 0 {
				t.Errorf("%v of a member since entry %d: term %d, says %v", m.Type, epoch, s.Term, lines(said))
			}
		}
	}
}

// n2 leads term 1 of {1,2,3} and loses its connections. n3 wins term 2, adds n4, and removes n1. n1
// is wiped and joins after its removal. Then n2 can reach only n1. n2 must neither answer a read
// nor commit an entry.
func TestFormerLeaderCountsNoWipedServer(t *testing.T) {
	c := newCluster(3, testConfig())
	c.elect(2)
	c.propose(2, "one")
	c.settle(nil, nil)
	start := c.now
	cut := func(m *Message) bool { return m.To == 2 || m.From == 2 }
	// The others no longer protect a leader.
	c.now += int64(c.cfg.ElectionTimeout) + int64(10*time.Millisecond)
	c.node(3).r.Campaign(c.now)
	c.settle(cut, nil)
	c.join()
	removed := uint64(0)
	for _, change := range []*ConfChange{add(4), remove(1)} {
		removed = c.change(3, change)
		for range 3 {
			c.settle(cut, nil)
			c.now = c.node(3).r.Deadline()
			c.node(3).r.Tick(c.now)
		}
		c.settle(cut, nil)
		if s := c.node(3).r.Status(); s.Role != StateLeader || s.Commit < removed {
			t.Fatalf("entry %d is not committed: %s", removed, DescribeStatus(nil, s))
		}
	}
	n1 := c.node(1)
	c.crash(n1, len(n1.writes))
	n1.wipe(removed)
	c.start(n1)
	// n2 was paused during this time.
	c.now = start
	n2 := c.node(2).r
	if err := n2.ReadIndex(c.now, 77, false); err != nil {
		t.Fatal(err)
	}
	c.propose(2, "two")
	before := n2.Status().Commit
	only := func(m *Message) bool { return m.To+m.From != 3 }
	for range 3 {
		c.settle(only, nil)
		n2.broadcastHeartbeat()
	}
	c.settle(only, nil)
	if got := n2.Status().Commit; got != before || len(c.node(2).reads) > 0 {
		t.Errorf("commit %d, was %d, and %v", got, before, c.node(2).reads)
	}
}

// The log of a new member may begin with entries about the former member of the same id. The server
// may vote only after the entry that adds it again.
func TestJoiningServerReadsOfItsFormerSelf(t *testing.T) {
	c := newCluster(3, testConfig())
	c.node(1).joiner, c.node(1).after = true, 2
	c.start(c.node(1))
	two, three := ConfState{Voters: []uint64{2, 3}}, ConfState{Voters: []uint64{1, 2, 3}}
	story := []Entry{confEntry(1, 2, &two, add(1)), confEntry(2, 2, &three, remove(1)), confEntry(3, 2, &two, add(1))}
	for i, want := range []bool{true, true, false} {
		m := Message{Type: MsgApp, From: 2, Term: 2, Epoch: 3, Index: uint64(i), Entries: story[i : i+1]}
		if i > 0 {
			m.LogTerm = 2
		}
		c.tell(m)
		if s := c.node(1).r.Status(); s.Abstaining != want || c.node(1).r.promotable() == want {
			t.Errorf("with %d entries: %s, abstaining %t", i+1, DescribeStatus(nil, s), s.Abstaining)
		}
	}
}

// A member that restarts with a log that ends with its own removal may vote and campaign. The
// removal may be uncommitted, and its log the newest. Then no other server can be elected.
func TestJoinedServerStartsBehindItsRemoval(t *testing.T) {
	c := newCluster(3, testConfig())
	c.node(1).joiner, c.node(1).after = true, 1
	alone, both := ConfState{Voters: []uint64{2}}, ConfState{Voters: []uint64{1, 2}}
	c.node(1).disk = testDisk{
		hs:      HardState{Term: 2, Vote: 1, Commit: 2},
		entries: append(entriesOf(1, 2), confEntry(2, 2, &alone, add(1)), confEntry(3, 2, &both, remove(1))),
	}
	c.start(c.node(1))
	if s := c.node(1).r.Status(); s.Abstaining || c.node(1).r.Deadline() == NoDeadline {
		t.Errorf("with its removal not committed: %s, abstaining %t", DescribeStatus(nil, s), s.Abstaining)
	}
	said := c.tell(Message{Type: MsgVote, From: 2, Term: 3, Index: 3, LogTerm: 2, Epoch: 1})
	if len(said) != 1 || said[0].Reject {
		t.Errorf("asked for a vote it says %v", lines(said))
	}
}

// A single server that adds another one and crashes needs the vote of the new server, which has no
// log yet. Its request for the vote says since when the new server is a member. Otherwise the
// cluster could never elect a leader.
func TestJoiningServersVoteWhereTheyAreNeeded(t *testing.T) {
	c := newCluster(1, testConfig())
	c.elect(1)
	c.join()
	c.change(1, add(2))
	c.settle(func(m *Message) bool { return true }, nil)
	c.crash(c.node(1), 0)
	c.start(c.node(1))
	c.elect(1)
	if got := confText(c.node(2).r); got != "(1 2)" || c.node(1).r.Status().Commit != 3 {
		t.Errorf("n2: %s, commit %d", got, c.node(1).r.Status().Commit)
	}
	// The server joined after entry 4, which removed the former server with its id. It refuses a
	// candidate that still means the former one. It votes for a candidate whose configuration
	// has the new one, committed or not.
	c = newCluster(3, paperConfig())
	c.node(1).joiner, c.node(1).after = true, 4
	c.start(c.node(1))
	for epoch, want := range []string{0: "rejected", 4: "rejected", 5: "granted"} {
		if want == "" {
			continue
		}
		said := c.tell(Message{Type: MsgVote, From: 2, Term: 1 + uint64(epoch), Index: 9, LogTerm: 1, Epoch: uint64(epoch), Commit: 9, CommitTerm: 1})
		if !strings.Contains(lines(said)[0], want) {
			t.Errorf("a member since entry %d: %v, want %s", epoch, lines(said), want)
		}
	}
}
