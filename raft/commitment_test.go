package raft

import "testing"

// These tests are about entry 1/t1, which n1 has, and which term 3 has committed. n1 is in term 2, whose leader has 1/t2
// there (paper figure 8). The append of that entry arrives late.

// beforeLateAppend returns a cluster in which n1 has not heard of term 3.
func beforeLateAppend(cfg Config) *cluster {
	c := newCluster(5, cfg)
	c.restartWith(1, 2, None, 0, 1)
	return c
}

func TestPreVotesBringNoCommitmentOfALaterTerm(t *testing.T) {
	for name, m := range map[string]Message{
		"a request":  {Type: MsgPreVote, From: 2, Term: 4, Index: 1, LogTerm: 1, Commit: 1, CommitTerm: 1},
		"a response": {Type: MsgPreVoteResp, From: 2, Term: 3, Commit: 1, CommitTerm: 1},
	} {
		c := beforeLateAppend(testConfig())
		c.node(1).r.Campaign(c.now)
		c.tell(m)
		if s := c.node(1).r.Status(); s.Commit != 0 || s.Term != 2 {
			t.Fatalf("after %s: %s", name, DescribeStatus(nil, s))
		}
		late := Message{Type: MsgApp, From: 3, Term: 2, Round: 1, Entries: entriesOf(1, 2)}
		expect(t, name, c.tell(late), "n1>n3 app-resp t2 upto 1 round 1")
		if term := c.node(1).r.LogTerm(1); term != 2 {
			t.Errorf("after %s, n1 has acknowledged 1/t2, and has 1/t%d", name, term)
		}
	}
}

func TestPreVoteOfTheSameTermBringsItsCommitment(t *testing.T) {
	c := beforeLateAppend(testConfig())
	c.tell(Message{Type: MsgPreVote, From: 2, Term: 3, Index: 1, LogTerm: 1, Commit: 1, CommitTerm: 1})
	if s := c.node(1).r.Status(); s.Commit != 1 {
		t.Errorf("%s", DescribeStatus(nil, s))
	}
}

// A snapshot of the entry could otherwise become durable before term 3 does.
func TestCommittedEntriesWaitForTheWriteOfTheirTerm(t *testing.T) {
	cfg := testConfig()
	cfg.MaxPendingAppends = 1
	r := beforeLateAppend(cfg).node(1).r
	step := func(m Message) Ready {
		t.Helper()
		m.To = 1
		if err := r.Step(0, &m); err != nil {
			t.Fatal(err)
		}
		return take(r)
	}
	pending := step(Message{Type: MsgVote, From: 3, Term: 2, Index: 1, LogTerm: 1}).Ticket
	if rd := step(Message{Type: MsgApp, From: 2, Term: 3, Round: 1, Index: 1, LogTerm: 1, Commit: 1}); len(rd.Committed) > 0 || rd.Ticket != 0 {
		t.Fatalf("while term 3 cannot be written, the Ready has the ticket %d and the committed entries %v", rd.Ticket, rd.Committed)
	}
	r.Advance(0, pending)
	if rd := take(r); len(rd.Committed) != 1 || !rd.HardStateChanged || rd.HardState.Term != 3 {
		t.Errorf("want term 3 with the committed entry, got %+v", rd)
	}
}
