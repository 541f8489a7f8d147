package known

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// startOne starts server 0 in a cluster with these voters. The test plays the others.
func startOne(t *testing.T, w *wires, election time.Duration, voters ...int) *raft.Raft {
	t.Helper()
	var all raft.Configuration
	for _, n := range voters {
		all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(name(n)), Address: name(n)})
	}
	config := raft.DefaultConfig()
	config.LocalID, config.Logger = raft.ServerID(name(0)), hclog.New(&hclog.LoggerOptions{Output: output{t}, Level: hclog.Info})
	config.HeartbeatTimeout, config.ElectionTimeout = election, election
	store, snapshots, wire := raft.NewInmemStore(), raft.NewInmemSnapshotStore(), w.add(name(0))
	if err := raft.BootstrapCluster(config, store, store, snapshots, wire, all); err != nil {
		t.Fatal(err)
	}
	r, err := raft.NewRaft(config, new(journal), store, store, snapshots, wire)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// A cluster of two voters commits nothing without both. But a single voter commits the addition of a
// second one alone.
func TestSingleVoterAddsAnotherAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &wires{ended: make(chan struct{}), delay: func(_, _ raft.ServerAddress, _ any) (there, back time.Duration) { return lost, lost }}
		w.add(name(1))
		r := startOne(t, w, timeout, 0)
		c := &cluster{t: t, servers: []*raft.Raft{r}, wires: w}
		defer c.stop()
		c.leader(0)
		if err := r.AddVoter(raft.ServerID(name(1)), name(1), 0, 0).Error(); err != nil {
			t.Errorf("the leader does not add a server that no message reaches: %v. The defect is gone", err)
		}
	})
}

// A server must vote for a candidate that it does not know, because its own configuration may be old. It
// refuses.
func TestUnknownCandidateIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &wires{ended: make(chan struct{}), delay: func(_, _ raft.ServerAddress, _ any) (there, back time.Duration) { return fast, fast }}
		candidate := w.add(name(2))
		r := startOne(t, w, time.Hour, 0, 1)
		c := &cluster{t: t, servers: []*raft.Raft{r}, wires: w}
		defer c.stop()
		request := &raft.RequestVoteRequest{
			RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(name(2)), Addr: []byte(name(2))},
			Term:      5, LastLogIndex: 9, LastLogTerm: 4,
		}
		var answer raft.RequestVoteResponse
		if err := candidate.RequestVote("", name(0), request, &answer); err != nil {
			t.Fatal(err)
		}
		if answer.Granted {
			t.Error("the server votes for a candidate that it does not know: the defect is gone")
		}
	})
}
