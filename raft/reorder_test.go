package raft

import (
	"fmt"
	"testing"
)

// appendOf returns an append of n2 in term 1 with one entry of one byte.
func appendOf(index uint64) Message {
	return Message{Type: MsgApp, From: 2, Term: 1, Round: 1, Index: index - 1, LogTerm: min(index-1, 1),
		Entries: []Entry{{Term: 1, Index: index, Data: []byte("a")}}}
}

// bufferingFollower returns a cluster in which n1 has entry 1, and has begun to keep all early appends.
func bufferingFollower(t *testing.T, cfg Config) *cluster {
	t.Helper()
	c := newCluster(3, cfg)
	c.tell(appendOf(1))
	c.tell(appendOf(100))
	for i := range uint64(keepAfter - 1) {
		expect(t, "a refusal", c.tell(appendOf(101+i)), fmt.Sprintf("n1>n2 app-resp t1 rejected %d hint 1/1 round 1", 100+i))
	}
	return c
}

func TestReorderBufferClosesGaps(t *testing.T) {
	c := bufferingFollower(t, testConfig())
	for _, index := range []uint64{6, 4, 3, 4} {
		m := appendOf(index)
		expect(t, "no refusal", c.tell(m))
		m.Entries[0].Data[0] = 'x' // messages belong to their sender
	}
	expect(t, "the first gap", c.tell(appendOf(2)), "n1>n2 app-resp t1 upto 4 round 1")
	expect(t, "the second gap", c.tell(appendOf(5)), "n1>n2 app-resp t1 upto 6 round 1")
	if e, _ := c.node(1).r.Entry(6); string(e.Data) != "a" {
		t.Errorf("entry 6 is %v", e)
	}
}

// Entry 100 has waited since before the buffer took its first entry.
func TestReorderBufferFollowsTheKeptAppend(t *testing.T) {
	c := bufferingFollower(t, testConfig())
	c.tell(appendOf(101))
	for index := uint64(2); index < 99; index++ {
		c.tell(appendOf(index))
	}
	expect(t, "all three", c.tell(appendOf(99)), "n1>n2 app-resp t1 upto 101 round 1")
}

func TestReorderBufferEndsWithItsTerm(t *testing.T) {
	c := bufferingFollower(t, testConfig())
	expect(t, "no refusal", c.tell(appendOf(3)))
	next := Message{Type: MsgApp, From: 3, Term: 2, Round: 1, Index: 1, LogTerm: 1, Entries: []Entry{{Term: 2, Index: 2}}}
	expect(t, "only the new leader's entry", c.tell(next), "n1>n3 app-resp t2 upto 2 round 1")
}

func TestReorderBufferHoldsOneWindow(t *testing.T) {
	twoEntries, twoBytes := testConfig(), testConfig()
	twoEntries.MaxInflight = 2
	twoEntries.MaxEntriesPerMessage = 1
	twoBytes.MaxInflightBytes = 2
	twoBytes.MaxBytesPerMessage = 1
	for _, cfg := range []Config{twoEntries, twoBytes} {
		c := bufferingFollower(t, cfg)
		expect(t, "two fit", c.tell(appendOf(3), appendOf(4)))
		expect(t, "the third does not", c.tell(appendOf(5)), "n1>n2 app-resp t1 rejected 4 hint 1/1 round 1")
		expect(t, "the gap closes", c.tell(appendOf(2)), "n1>n2 app-resp t1 upto 4 round 1")
		expect(t, "two fit again", c.tell(appendOf(6), appendOf(7)))
	}
}

// The heartbeats of reads make a leader send many empty appends, and these overtake others too.
func TestReorderBufferKeepsEmptyAppends(t *testing.T) {
	c := bufferingFollower(t, testConfig())
	empty := Message{Type: MsgApp, From: 2, Term: 1, Round: 1, Index: 3, LogTerm: 1}
	wait := func() []Message {
		c.now += int64(testConfig().HeartbeatInterval)
		c.node(1).r.Tick(c.now)
		return c.tell()
	}
	expect(t, "beside a kept append", c.tell(empty))
	expect(t, "that append is refused in time", wait(), "n1>n2 app-resp t1 rejected 99 hint 1/1 round 1")
	expect(t, "alone", c.tell(empty))
	expect(t, "a loss still shows", wait(), "n1>n2 app-resp t1 rejected 3 hint 1/1 round 1")
}
