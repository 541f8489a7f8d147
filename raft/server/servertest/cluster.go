package servertest

import (
	"fmt"
	"slices"
	"time"

	"raftsim/raft"
	"raftsim/raft/server"
)

const (
	electionTimeout = 100 * time.Millisecond
	heartbeat       = 10 * time.Millisecond
	minJitter       = 2 * heartbeat // no server begins an election by itself during campaign
	turnsMax        = 1000
	patience        = 300 // heartbeat intervals; a leader may bring a follower one entry in each
	// slowDisk is the number of rounds of messages that a write of n1 takes. Other writes take one.
	// So n1, the first leader, hears from a majority before its own disk has the entry.
	slowDisk = 4
)

// cluster carries messages between cores, in the order in which they were sent.
type cluster struct {
	newCore       server.NewCore
	can           server.Abilities
	driven        bool   // the cores are from server.Drive
	where         string // begins each report
	now           int64
	first, voters []uint64                    // of the first configuration, and of the last one that is committed
	changing      bool                        // the leader has not applied it yet
	changed       uint64                      // the entry that has made the latter
	written       map[raft.EntryID]raft.Entry // by the first server
	committed     []raft.Entry
	members       []*member
	packets       [][]byte
	proposed      map[raft.EntryID]string
	mistakes      []string
	elected       func(*member) // is called with each new leader at once; may be nil
	tight         bool          // leaders accept only tightBytes before they are committed
	catchesUp     bool          // a server gets entries that are committed already
	cutOff        uint64        // messages from and to this server are lost; 0: none
}

// member is a core with its disk.
type member struct {
	cluster      *cluster
	id           uint64
	core         server.Core
	conf         raft.ConfState
	log          []raft.Entry // entries that the core has handed out for writing
	stable       uint64       // last durable entry
	hardState    raft.HardState
	durable      raft.HardState
	writes       []write
	ticket       uint64 // last ticket
	held         []held // messages that wait for a write
	applied      uint64
	handedOut    uint64 // last entry in any Ready.Committed
	leads        bool   // at the last Ready
	reads        []raft.ReadState
	asked        bool // it has taken the read of askEarly
	stopped      bool // after its removal
	starts       uint64
	acknowledged uint64 // the highest entry

	snapshot raft.SnapshotMeta // the newest one that is durable
	offset   uint64            // a restart does not get the entries up to here
	received []byte
}

type write struct {
	ticket, last uint64
	hardState    raft.HardState
	snapshot     *raft.SnapshotMeta
	rounds       int // number of rounds until it is durable
}

type held struct {
	ticket  uint64
	message raft.Message
}

func (c *cluster) wrong(format string, values ...any) bool {
	where := c.where
	if len(c.voters) == 1 && len(c.first) > 1 {
		where = "in a cluster that has shrunk to one voter: "
	}
	c.mistakes = append(c.mistakes, where+fmt.Sprintf(format, values...))
	return false
}

// either chooses the words for the author of a server.Core, or of a server.Adapter.
func (c *cluster) either(ofCore, ofAdapter string) string {
	if c.driven {
		return ofAdapter
	}
	return ofCore
}

func (m *member) wrong(format string, values ...any) bool {
	return m.cluster.wrong("n%d: "+format, append([]any{m.id}, values...)...)
}

func (m *member) start() bool {
	cfg := raft.Config{ID: m.id, ElectionTimeout: electionTimeout, HeartbeatInterval: heartbeat}
	drawn := cfg
	cfg.Jitter = func(term uint64) time.Duration { return minJitter + (drawn.DrawTimeout(term)-electionTimeout)/2 }
	if m.cluster.tight {
		cfg.MaxUncommittedBytes = tightBytes
	}
	m.starts++
	initial := raft.InitialState{
		HardState: m.durable, ConfState: m.conf, FirstVoters: m.cluster.first, Incarnation: m.starts,
		Snapshot: m.snapshot, Applied: m.snapshot.Index, Offset: m.offset, Entries: slices.Clone(m.log[m.offset:]),
	}
	if m.offset > 0 {
		initial.OffsetTerm = m.log[m.offset-1].Term
	}
	core, err := m.cluster.newCore(cfg.WithDefaults(), m.cluster.now, initial)
	if err != nil {
		return m.wrong("NewCore: it refused a log of %d entries: %v", len(m.log), err)
	}
	m.core, m.ticket = core, 0
	_, m.cluster.driven = core.(server.Driven)
	return true
}

// running returns the servers that are not stopped or cut off.
func (c *cluster) running() []*member {
	return slices.DeleteFunc(slices.Clone(c.members), func(m *member) bool { return m.stopped || m.id == c.cutOff })
}

// await lets time pass until a condition holds, or for long enough. It returns false after a mistake.
func (c *cluster) await(done func() bool) bool {
	for range patience {
		if done() {
			return c.pass(2)
		}
		if !c.pass(1) {
			return false
		}
	}
	return true
}

// leader returns the leader of the highest term, or nil.
func (c *cluster) leader() (leader *member) {
	term := uint64(0)
	for _, m := range c.members {
		if st := m.core.Status(); st.Role == raft.StateLeader && st.Term > term && !m.stopped {
			leader, term = m, st.Term
		}
	}
	return leader
}

// pass advances the time by heartbeat intervals.
func (c *cluster) pass(intervals int) bool {
	for range intervals {
		c.now += int64(heartbeat)
		for _, m := range c.members {
			if m.core.Deadline() > c.now || m.stopped || m.id == c.cutOff && !c.tight {
				continue
			}
			m.core.Tick(c.now)
			if at := m.core.Deadline(); at <= c.now {
				return m.wrong("Deadline: after Tick it still names a time that has passed, so Tick would be called for ever")
			}
		}
		if !c.run() {
			return false
		}
	}
	return true
}

// run handles Readies until no core has one.
func (c *cluster) run() bool {
	for range turnsMax {
		busy := false
		for _, m := range c.members {
			if m.core.HasReady() || len(m.writes) > 0 {
				busy = true
				if !m.turn() {
					return false
				}
			}
		}
		packets := c.packets
		c.packets = nil
		for _, packet := range packets {
			busy = true
			var message raft.Message
			if err := raft.DecodeMessage(packet, &message); err != nil {
				return c.wrong("Ready: a message cannot be decoded: %v", err)
			}
			if c.cutOff != 0 && (message.From == c.cutOff || message.To == c.cutOff) {
				continue
			}
			to := c.members[message.To-1]
			if to.stopped {
				continue
			}
			_ = to.core.Step(c.now, &message)
			clear(packet) // the packet and the data of its entries belong to the caller
			if !to.turn() {
				return false
			}
		}
		for _, m := range c.members {
			if !m.complete() {
				return false
			}
		}
		if !busy {
			return true
		}
	}
	return c.wrong("HasReady: a core still returns true after %d turns without new input", turnsMax)
}

// turn does the work of a server after an event.
func (m *member) turn() bool {
	for range turnsMax {
		if !m.core.HasReady() {
			if !m.leads && m.core.Status().Role == raft.StateLeader {
				return m.wrong("HasReady: it is false, although the core has begun to lead; a server learns that it leads from a Ready, which may be empty")
			}
			return true
		}
		if !m.handle(m.core.Ready()) {
			return false
		}
	}
	return m.wrong("HasReady: it is still true after %d calls of Ready", turnsMax)
}

// complete completes the oldest write if its time has come.
func (m *member) complete() bool {
	if len(m.writes) == 0 {
		return true
	}
	if m.writes[0].rounds--; m.writes[0].rounds > 0 {
		return true
	}
	w := m.writes[0]
	m.writes = m.writes[1:]
	m.stable, m.durable = max(m.stable, w.last), w.hardState
	if w.snapshot != nil {
		m.snapshot, m.conf, m.offset, m.applied = *w.snapshot, w.snapshot.ConfState, w.snapshot.Index, w.snapshot.Index
		m.durable.Commit = max(m.durable.Commit, m.offset)
	}
	m.core.Advance(m.cluster.now, w.ticket)
	for len(m.held) > 0 && m.held[0].ticket <= w.ticket {
		if !m.send(&m.held[0].message, "Dependent") {
			return false
		}
		m.held = m.held[1:]
	}
	return m.turn()
}
