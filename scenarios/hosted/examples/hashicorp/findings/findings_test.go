// Package findings shows defects of hashicorp/raft v1.7.2 with the library alone, in the virtual time of
// testing/synctest. Each test fails when the library no longer has its defect.
package findings

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// server has the parts of a server, all in memory. It stands for election only after an hour.
type server struct {
	*raft.Raft
	config    *raft.Config
	store     *store
	snapshots *raft.InmemSnapshotStore
	wire      *wire
	machine   raft.MockFSM
}

// store calls a function before each write of a term or of entries, and before each read of an entry.
type store struct {
	*raft.InmemStore
	beforeTerm  func(uint64)
	beforeEntry func() error
	beforeRead  func() error
}

func (s *store) SetUint64(key []byte, term uint64) error {
	s.beforeTerm(term)
	return s.InmemStore.SetUint64(key, term)
}

func (s *store) StoreLog(e *raft.Log) error {
	if err := s.beforeEntry(); err != nil {
		return err
	}
	return s.InmemStore.StoreLog(e)
}

func (s *store) StoreLogs(entries []*raft.Log) error {
	if err := s.beforeEntry(); err != nil {
		return err
	}
	return s.InmemStore.StoreLogs(entries)
}

func (s *store) GetLog(index uint64, e *raft.Log) error {
	if err := s.beforeRead(); err != nil {
		return err
	}
	return s.InmemStore.GetLog(index, e)
}

// wire has the fast path for heartbeats, as the TCP transport does.
type wire struct {
	*raft.InmemTransport
	heartbeat func(raft.RPC)
}

func (w *wire) SetHeartbeatHandler(handle func(raft.RPC)) { w.heartbeat = handle }

func newServer(id string) *server {
	c := raft.DefaultConfig()
	c.LocalID, c.LogOutput, c.HeartbeatTimeout, c.ElectionTimeout = raft.ServerID(id), io.Discard, time.Hour, time.Hour
	_, transport := raft.NewInmemTransport(raft.ServerAddress(id))
	s := &store{raft.NewInmemStore(), func(uint64) {}, func() error { return nil }, func() error { return nil }}
	return &server{config: c, store: s, snapshots: raft.NewInmemSnapshotStore(), wire: &wire{InmemTransport: transport}}
}

func (s *server) start(t *testing.T) *server {
	r, err := raft.NewRaft(s.config, &s.machine, s.store, s.store, s.snapshots, s.wire)
	must(t, err)
	s.Raft = r
	t.Cleanup(func() { _ = r.Shutdown().Error() })
	return s
}

// peer returns a transport from which the test sends requests to the server, and their header.
func (s *server) peer(id string) (*raft.InmemTransport, raft.RPCHeader) {
	_, transport := raft.NewInmemTransport(raft.ServerAddress(id))
	transport.Connect(s.wire.LocalAddr(), s.wire.InmemTransport)
	return transport, raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: []byte(id)}
}

func voters(ids ...string) (c raft.Configuration) {
	for _, id := range ids {
		c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
	}
	return c
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func connect(all ...*server) {
	for _, from := range all {
		from.wire.DisconnectAll()
		for _, to := range all {
			from.wire.Connect(to.wire.LocalAddr(), to.wire.InmemTransport)
		}
	}
}

// The leader a and the non-voter d are cut off. The long lease of a stands for a clock that runs slowly, or stands still.
func TestNonVoterConfirmsDeposedLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, c, d := newServer("a"), newServer("b"), newServer("c"), newServer("d")
		a.config.HeartbeatTimeout, a.config.ElectionTimeout, a.config.LeaderLeaseTimeout = time.Minute, time.Minute, time.Minute
		connect(a.start(t), b.start(t), c.start(t), d.start(t))
		must(t, a.BootstrapCluster(voters("a", "b", "c")).Error())
		<-a.LeaderCh()
		must(t, a.AddNonvoter("d", "d", 0, 0).Error())
		time.Sleep(10 * time.Second)

		connect(a, d)
		connect(b, c)
		for _, s := range []*server{b, c} {
			quick := s.ReloadableConfig()
			quick.HeartbeatTimeout, quick.ElectionTimeout = time.Second, time.Second
			must(t, s.ReloadConfig(quick))
		}
		time.Sleep(30 * time.Second)
		if b.Apply([]byte("new"), 0).Error() != nil {
			must(t, c.Apply([]byte("new"), 0).Error())
		}
		if err := a.VerifyLeader().Error(); err != nil || len(a.machine.Logs()) > 0 {
			t.Errorf("the old leader is not confirmed (%v), or has the new command: the defect is gone", err)
		}
	})
}

// The main loop is about to save term 5 for a candidate, when a heartbeat of term 6 arrives.
func TestTermGoesBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, goOn := newServer("a"), make(chan struct{})
		a.store.beforeTerm = func(term uint64) {
			if term == 5 {
				<-goOn
			}
		}
		must(t, a.start(t).BootstrapCluster(voters("a", "b", "c")).Error())
		b, fromB := a.peer("b")
		_, fromC := a.peer("c")
		go b.RequestVote("a", "a", &raft.RequestVoteRequest{RPCHeader: fromB, Term: 5, LastLogIndex: 1, LastLogTerm: 1}, new(raft.RequestVoteResponse))
		synctest.Wait()
		a.wire.heartbeat(raft.RPC{Command: &raft.AppendEntriesRequest{RPCHeader: fromC, Term: 6}, RespChan: make(chan raft.RPCResponse, 1)})
		before := a.CurrentTerm()
		close(goOn)
		synctest.Wait()
		if saved, _ := a.store.GetUint64([]byte("CurrentTerm")); before != 6 || a.CurrentTerm() != 5 || saved != 5 {
			t.Errorf("the term was %d, and is %d with %d on the disk: the defect is gone", before, a.CurrentTerm(), saved)
		}
	})
}

// A follower has the indexes 2 to 4 of term 2, of which 2 is committed. It takes a snapshot. The leader of term 3 has
// other entries from index 3 on, and its whole log. It tries each previous index, as the library does.
func TestOwnSnapshotHidesTheCommonEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newServer("a")
		a.config.TrailingLogs = 2
		must(t, a.start(t).BootstrapCluster(voters("a", "b", "c")).Error())
		accepts := func(leader string, term uint64, log []*raft.Log, previous int) bool {
			from, header := a.peer(leader)
			r := &raft.AppendEntriesRequest{RPCHeader: header, Term: term, PrevLogEntry: uint64(previous), Entries: log[previous:], LeaderCommitIndex: 2}
			if previous > 0 {
				r.PrevLogTerm = log[previous-1].Term
			}
			var answer raft.AppendEntriesResponse
			must(t, from.AppendEntries("a", "a", r, &answer))
			return answer.Success
		}
		logOf := func(terms ...uint64) (log []*raft.Log) {
			for i, term := range terms {
				log = append(log, &raft.Log{Index: uint64(i + 1), Term: term})
			}
			return log
		}
		if !accepts("b", 2, logOf(1, 2, 2, 2), 1) {
			t.Fatal("the follower refuses its first leader")
		}
		synctest.Wait()
		must(t, a.Snapshot().Error())
		for previous := 4; previous >= 0; previous-- {
			if accepts("c", 3, logOf(1, 2, 3, 3, 3), previous) {
				t.Errorf("the follower accepts entries after index %d: the defect is gone", previous)
			}
		}
	})
}

// The leader a stores a command that no other server gets. The next leader's first request to a meets one slow read
// that fails. The second request has a new commit index, and still ends where the first one did.
func TestFollowerCommitsStaleEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, c := newServer("a"), newServer("b"), newServer("c")
		a.config.HeartbeatTimeout, a.config.ElectionTimeout, a.config.LeaderLeaseTimeout = time.Minute, time.Minute, time.Minute
		var readFails atomic.Bool
		a.store.beforeRead = func() error {
			if readFails.Load() && a.State() == raft.Follower && readFails.Swap(false) {
				time.Sleep(100 * time.Millisecond)
				return errors.New("input/output error")
			}
			return nil
		}
		b.store.beforeEntry = func() error { time.Sleep(time.Millisecond); return nil }
		c.store.beforeEntry = b.store.beforeEntry
		connect(a.start(t), b.start(t), c.start(t))
		must(t, a.BootstrapCluster(voters("a", "b", "c")).Error())
		<-a.LeaderCh()
		must(t, a.Apply([]byte("first"), 0).Error())
		time.Sleep(time.Second)

		a.wire.DisconnectAll() // the others still reach a
		a.Apply([]byte("stale"), 0)
		readFails.Store(true)
		for _, s := range []*server{b, c} {
			quick := s.ReloadableConfig()
			quick.HeartbeatTimeout, quick.ElectionTimeout = time.Second, time.Second
			must(t, s.ReloadConfig(quick))
		}
		time.Sleep(20 * time.Second)
		if b.Apply([]byte("last"), 0).Error() != nil {
			must(t, c.Apply([]byte("last"), 0).Error())
		}
		time.Sleep(time.Second)
		if got := fmt.Sprintf("%s %s", a.machine.Logs(), b.machine.Logs()); got != "[first stale last] [first last]" {
			t.Errorf("a and b have applied %s: the defect is gone", got)
		}
	})
}

// A follower has a configuration at index 3. It gets a snapshot up to index 2, and then index 3 again.
func TestSnapshotTakesTheConfigurationBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, old := newServer("a"), voters("a", "b", "c")
		must(t, a.start(t).BootstrapCluster(old).Error())
		b, header := a.peer("b")
		log := []*raft.Log{{Index: 2, Term: 2}, {Index: 3, Term: 2, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(voters("a", "b", "c", "d"))}}
		members := func(previous, term uint64, entries []*raft.Log) int {
			var answer raft.AppendEntriesResponse
			must(t, b.AppendEntries("a", "a", &raft.AppendEntriesRequest{RPCHeader: header, Term: 2, PrevLogEntry: previous, PrevLogTerm: term, Entries: entries}, &answer))
			if !answer.Success {
				t.Fatal("the follower refuses the entries after index", previous)
			}
			return len(a.GetConfiguration().Configuration().Servers)
		}
		before, empty := members(1, 1, log), []byte{0x90} // a list without elements, in the MessagePack of MockFSM
		must(t, b.InstallSnapshot("a", "a", &raft.InstallSnapshotRequest{
			RPCHeader: header, SnapshotVersion: raft.SnapshotVersionMax, Term: 2, LastLogIndex: 2, LastLogTerm: 2,
			Configuration: raft.EncodeConfiguration(old), ConfigurationIndex: 1, Size: 1,
		}, new(raft.InstallSnapshotResponse), bytes.NewReader(empty)))
		if after := members(2, 2, log[1:]); before != 4 || after != 3 {
			t.Errorf("the follower had %d members, and has %d: the defect is gone", before, after)
		}
	})
}

// The server ends between the two writes of BootstrapCluster.
func TestBootstrapOfTwoWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newServer("a")
		a.store.beforeEntry = func() error { return errors.New("the process is killed") }
		if a.start(t).BootstrapCluster(voters("a")).Error() == nil {
			t.Fatal("the bootstrap has not written an entry")
		}
		must(t, a.Shutdown().Error())
		a.store.beforeEntry = func() error { return nil }
		err := a.start(t).BootstrapCluster(voters("a")).Error()
		if members := a.GetConfiguration().Configuration().Servers; !errors.Is(err, raft.ErrCantBootstrap) || len(members) > 0 {
			t.Errorf("the second bootstrap returns %v, and the members are %v: the defect is gone", err, members)
		}
	})
}

func TestLastEntryOutlivesTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, members := newServer("a"), voters("a", "b", "c")
		a.config.TrailingLogs = 0
		must(t, a.start(t).BootstrapCluster(members).Error())
		b, header := a.peer("b")
		var appended raft.AppendEntriesResponse
		must(t, b.AppendEntries("a", "a", &raft.AppendEntriesRequest{
			RPCHeader: header, Term: 2, PrevLogEntry: 1, PrevLogTerm: 1, Entries: []*raft.Log{{Index: 2, Term: 2}},
		}, &appended))
		must(t, b.InstallSnapshot("a", "a", &raft.InstallSnapshotRequest{
			RPCHeader: header, SnapshotVersion: raft.SnapshotVersionMax, Term: 4, LastLogIndex: 2, LastLogTerm: 4,
			Configuration: raft.EncodeConfiguration(members), ConfigurationIndex: 1, Size: 1,
		}, new(raft.InstallSnapshotResponse), bytes.NewReader([]byte{0x90})))
		if last, _ := a.store.LastIndex(); !appended.Success || last != 0 {
			t.Fatalf("the follower has accepted its entry: %v; its log ends at %d, and must be empty", appended.Success, last)
		}
		var next raft.AppendEntriesResponse
		must(t, b.AppendEntries("a", "a", &raft.AppendEntriesRequest{RPCHeader: header, Term: 4, PrevLogEntry: 2, PrevLogTerm: 4}, &next))
		c, header := a.peer("c")
		var vote raft.RequestVoteResponse
		must(t, c.RequestVote("a", "a", &raft.RequestVoteRequest{RPCHeader: header, Term: 5, LastLogIndex: 2, LastLogTerm: 2, LeadershipTransfer: true}, &vote))
		if next.Success || !vote.Granted {
			t.Errorf("the follower accepts the next append: %v, and votes for an older log: %v: the defect is gone", next.Success, vote.Granted)
		}
	})
}

func TestUnsavedConfigurationStays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, members := newServer("a"), voters("a", "b")
		members.Servers[1].Suffrage = raft.Nonvoter
		var fails atomic.Bool
		a.store.beforeEntry = func() error {
			if fails.Swap(false) {
				return errors.New("input/output error")
			}
			return nil
		}
		must(t, a.start(t).BootstrapCluster(members).Error())
		leads := func() {
			time.Sleep(3 * time.Hour)
			must(t, a.Barrier(0).Error())
		}
		leads()
		fails.Store(true)
		if a.RemoveServer("b", 0, 0).Error() == nil {
			t.Fatal("the removal succeeds without its entry")
		}
		leads()
		for index := uint64(2); index <= a.LastIndex(); index++ {
			var e raft.Log
			if must(t, a.store.GetLog(index, &e)); e.Type == raft.LogConfiguration {
				t.Fatal("the log has a change at index", index)
			}
		}
		if now := a.GetConfiguration().Configuration().Servers; len(now) != 1 {
			t.Errorf("the leader uses %v: the defect is gone", now)
		}
	})
}
