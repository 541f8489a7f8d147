package watch

import (
	"testing"
	"time"

	"raftsim/raft"
)

// A follower that disregards a request to campaign waits until its election timeout ends.
func TestStandingAfterRefusedTransfer(t *testing.T) {
	w, run := newCalmRun()
	w.Config.OwnCore = true
	h := &logHost{}
	n := w.servers[1]
	n.Host, n.Status = h, raft.Status{ID: 2, Term: 2, Lead: 1}
	n.standing = standing{known: true, votes: true}
	at := func(d time.Duration) { run.Time, h.now = run.Time.Add(d-time.Duration(run.Time)), int64(d) }

	at(time.Second)
	n.messageArrived(&raft.Message{Type: raft.MsgHeartbeat, From: 1, To: 2, Term: 2, Round: 1})
	n.messageArrived(&raft.Message{Type: raft.MsgTimeoutNow, From: 3, To: 2, Term: 1})
	at(2500 * time.Millisecond)
	if n.judgeStanding(); len(w.Config.Findings.All()) != 0 {
		t.Errorf("reported within two election timeouts: %v", w.Config.Findings.All())
	}
	at(4 * time.Second)
	if n.judgeStanding(); len(w.Config.Findings.All()) != 1 {
		t.Error("not reported after three election timeouts")
	}
}
