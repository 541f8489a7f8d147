package known

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// weak is a store whose machine can lose power after the first of two writes.
type weak struct {
	*raft.InmemStore
	loses atomic.Bool
}

func (w *weak) Set(key, value []byte) error {
	if w.loses.Load() {
		return errors.New("the power is lost")
	}
	return w.InmemStore.Set(key, value)
}

// A server saves the term of a vote, and then the candidate. After a power loss between the two writes, the
// new term stands beside the candidate of the last vote. That candidate gets a vote that was never given,
// without a look at its log.
func TestVoteOfTwoWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &wires{ended: make(chan struct{}), delay: func(_, _ raft.ServerAddress, _ any) (there, back time.Duration) { return fast, fast }}
		a, b, voter := w.add(name(0)), w.add(name(1)), w.add(name(2))
		var all raft.Configuration
		for n := range 3 {
			all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(name(n)), Address: name(n)})
		}
		config := raft.DefaultConfig()
		config.LocalID, config.Logger = raft.ServerID(name(2)), hclog.New(&hclog.LoggerOptions{Output: output{t}, Level: hclog.Info})
		config.HeartbeatTimeout, config.ElectionTimeout = time.Hour, time.Hour // it only votes
		store, snapshots := &weak{InmemStore: raft.NewInmemStore()}, raft.NewInmemSnapshotStore()
		if err := raft.BootstrapCluster(config, store, store, snapshots, voter, all); err != nil {
			t.Fatal(err)
		}
		start := func() *raft.Raft {
			r, err := raft.NewRaft(config, new(journal), store, store, snapshots, voter)
			if err != nil {
				t.Fatal(err)
			}
			return r
		}
		votes := func(from *wire, term, lastIndex, lastTerm uint64) bool {
			header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(from.address), Addr: []byte(from.address)}
			var answer raft.RequestVoteResponse
			if err := from.RequestVote("", name(2), &raft.RequestVoteRequest{RPCHeader: header, Term: term, LastLogIndex: lastIndex, LastLogTerm: lastTerm}, &answer); err != nil {
				t.Fatal(err)
			}
			return answer.Granted
		}

		r := start()
		if !votes(b, 2, 1, 1) {
			t.Fatal("b does not get the first vote")
		}
		// Then a leads term 3, with the vote of b, and commits entry 2 together with the voter.
		entry := &raft.AppendEntriesRequest{
			RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(a.address), Addr: []byte(a.address)},
			Term:      3, PrevLogEntry: 1, PrevLogTerm: 1, Entries: []*raft.Log{{Index: 2, Term: 3, Data: []byte("answered")}},
		}
		var appended raft.AppendEntriesResponse
		if err := a.AppendEntries("", name(2), entry, &appended); err != nil || !appended.Success {
			t.Fatalf("the voter does not take the entry: %v, %v", appended, err)
		}
		store.loses.Store(true)
		if votes(a, 4, 2, 3) {
			t.Fatal("the voter gives a vote that it cannot save")
		}
		r.Shutdown().Error()
		store.loses.Store(false)
		r = start()
		if !votes(b, 4, 1, 1) {
			t.Error("the voter refuses a candidate without the committed entry: the defect is gone")
		}
		r.Shutdown()
		close(w.ended)
		time.Sleep(time.Minute)
	})
}
