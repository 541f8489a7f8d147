package goraft

import (
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"raftsim/scenarios/hosted/simclient/raftstate"
)

const (
	servers  = 3
	latency  = 5 * time.Millisecond // at most
	patience = 5 * time.Second
	nobody   = -1
)

// cluster runs the servers of a test, and has their network and disks.
type cluster struct {
	t         *testing.T
	committed []Entry // the longest list that a server has returned

	mu       sync.Mutex
	hosts    [servers]*host // nil while a server is down
	disks    [servers]*Durable
	isolated int
}

// host belongs to one instance of a server. After a crash, that instance reaches neither the network nor the disk.
type host struct {
	*cluster
	id   int
	raft *Raft // nil while it starts
}

func newCluster(t *testing.T) *cluster {
	raftstate.NewCluster(servers)
	c := &cluster{t: t, isolated: nobody}
	for id := range servers {
		c.start(id)
		t.Cleanup(func() { c.crash(id) })
	}
	return c
}

func (c *cluster) start(id int) {
	h := &host{cluster: c, id: id}
	c.mu.Lock()
	c.hosts[id] = h
	c.mu.Unlock()
	rf := Start(id, servers, h)
	c.mu.Lock()
	defer c.mu.Unlock()
	h.raft = rf
}

func (c *cluster) crash(id int) {
	raftstate.Crash(id)
	c.mu.Lock()
	h := c.hosts[id]
	c.hosts[id] = nil
	c.mu.Unlock()
	if h != nil {
		h.raft.Stop()
	}
}

// isolate cuts one server off, and connects the others.
func (c *cluster) isolate(id int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isolated = id
}

// reach returns a server, or nil if it is down or cut off.
func (c *cluster) reach(id int) *Raft {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.hosts[id] == nil || id == c.isolated {
		return nil
	}
	return c.hosts[id].raft
}

// commit repeats a command until a leader has committed it, and returns that leader.
func (c *cluster) commit(command int) (leader int) {
	c.t.Helper()
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(heartbeat) {
		for id := range servers {
			if rf := c.reach(id); rf != nil && rf.Propose(command) && c.commits(rf, command) {
				return id
			}
		}
	}
	c.t.Fatalf("no leader commits command %d", command)
	return nobody
}

// commits waits a little for a command. It also compares the committed entries with those of all earlier calls.
func (c *cluster) commits(rf *Raft, command int) bool {
	c.t.Helper()
	time.Sleep(heartbeat)
	entries := rf.Committed()
	common := min(len(entries), len(c.committed))
	if !slices.Equal(entries[:common], c.committed[:common]) {
		c.t.Fatalf("one server has committed %v, and another %v", entries, c.committed)
	}
	c.committed = append(c.committed, entries[common:]...)
	return slices.ContainsFunc(entries, func(e Entry) bool { return e.Command == command })
}

func (h *host) RequestVote(to int, request VoteRequest) (Reply, bool) {
	return h.call(to, func(rf *Raft) Reply { return rf.RequestVote(request) })
}

func (h *host) AppendEntries(to int, request AppendRequest) (Reply, bool) {
	return h.call(to, func(rf *Raft) Reply { return rf.AppendEntries(request) })
}

func (h *host) call(to int, serve func(*Raft) Reply) (Reply, bool) {
	time.Sleep(rand.N(latency))
	rf := h.reach(to)
	if rf == nil || !h.isConnected() {
		return Reply{}, false
	}
	reply := serve(rf)
	time.Sleep(rand.N(latency))
	return reply, h.reach(to) == rf && h.isConnected()
}

func (h *host) isConnected() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.hosts[h.id] == h && h.id != h.isolated
}

func (h *host) Load() (Durable, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if saved := h.disks[h.id]; saved != nil {
		return *saved, true
	}
	return Durable{}, false
}

func (h *host) Save(d Durable) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.hosts[h.id] == h {
		h.disks[h.id] = &d
	}
}
