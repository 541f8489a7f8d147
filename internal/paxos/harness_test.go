package paxos_test

import (
	"slices"
	"testing"
	"time"

	"raftsim/internal/paxos"
	"raftsim/internal/paxos/epaxos"
	"raftsim/internal/paxos/sdpaxos"
	"raftsim/raft/statemachine"
)

// group is a cluster whose messages a test delivers by hand. Its disks need no time.
type group struct {
	t       *testing.T
	servers []*member // from 1
	mail    []letter
	now     int64
	seq     uint64
}

type letter struct {
	from, to int
	kind     paxos.Kind
	id       paxos.ID
	bytes    []byte
}

type member struct {
	*paxos.Replica
	group    *group
	core     paxos.Protocol
	disk     []byte
	events   []paxos.Event
	executed []paxos.ID
	answers  int
}

func newEPaxos(t *testing.T, n int) *group {
	return newGroup(t, n, func() paxos.Protocol { return new(epaxos.Core) })
}

func newSDPaxos(t *testing.T, n int) *group {
	return newGroup(t, n, func() paxos.Protocol { return new(sdpaxos.Core) })
}

func newGroup(t *testing.T, n int, core func() paxos.Protocol) *group {
	g := &group{t: t, servers: make([]*member, n+1)}
	for id := 1; id <= n; id++ {
		g.servers[id] = &member{group: g, core: core()}
		g.start(id)
	}
	return g
}

// start starts a server from its records.
func (g *group) start(id int) {
	s := g.servers[id]
	s.Replica = paxos.Reset(s.core, paxos.Config{
		Self: id, Servers: len(g.servers) - 1, Timeout: time.Second, Resend: time.Millisecond, Window: 8, Retain: 4,
	}, s, g.now)
	var m paxos.Message
	for records := s.disk; len(records) > 0; {
		records = paxos.DecodeMessage(records, &m)
		s.Restore(&m)
	}
	s.Start()
}

func (s *member) Send(to int, m *paxos.Message) {
	s.group.mail = append(s.group.mail, letter{s.Self, to, m.Kind, m.ID, paxos.AppendMessage(nil, m)})
}

func (s *member) Save(m *paxos.Message)                 { s.disk = paxos.AppendMessage(s.disk, m) }
func (s *member) SaveLater(m *paxos.Message)            { s.Save(m) }
func (s *member) Answer(*paxos.Command, uint32, []byte) { s.answers++ }
func (s *member) Dropped(*paxos.Command)                {}

func (s *member) Note(n *paxos.Note) {
	if s.events = append(s.events, n.Event); n.Event == paxos.Executed && !n.Instance.Noop {
		s.executed = append(s.executed, n.Instance.ID)
	}
}

// put makes a server propose a write.
func (g *group) put(server int, key uint64) paxos.ID {
	g.seq++
	s := g.servers[server]
	s.Propose(paxos.AppendPayload(nil, 1, g.seq, statemachine.AppendPut(nil, key, []byte{byte(g.seq)})), paxos.Proposed)
	return paxos.ID{Server: server, Number: s.High[server]}
}

// deliver delivers the messages that fit, also new ones, and those that servers send themselves. The others wait.
func (g *group) deliver(fits func(letter) bool) {
	for {
		i := slices.IndexFunc(g.mail, func(l letter) bool { return l.from == l.to || fits(l) })
		if i < 0 {
			return
		}
		l := g.mail[i]
		g.mail = slices.Delete(g.mail, i, i+1)
		var m paxos.Message
		paxos.DecodeMessage(l.bytes, &m)
		g.servers[l.to].Receive(g.now, &m)
	}
}

// among fits the messages between some servers.
func among(servers ...int) func(letter) bool {
	return func(l letter) bool { return slices.Contains(servers, l.from) && slices.Contains(servers, l.to) }
}

// about fits the messages about a command between some servers.
func about(id paxos.ID, servers ...int) func(letter) bool {
	return func(l letter) bool { return l.id == id && among(servers...)(l) }
}

// only fits the messages of a kind about a command to some servers.
func only(k paxos.Kind, id paxos.ID, to ...int) func(letter) bool {
	return func(l letter) bool { return l.kind == k && l.id == id && slices.Contains(to, l.to) }
}

// timeout loses all messages, and lets a server tick when all its commands are overdue.
func (g *group) timeout(server int) {
	g.deliver(among())
	g.mail = nil
	g.now += int64(10 * time.Second)
	g.servers[server].Tick(g.now)
}

// tick lets all servers tick, without a timeout.
func (g *group) tick() {
	g.now += int64(time.Millisecond)
	for _, s := range g.servers[1:] {
		s.Tick(g.now)
	}
}

func (g *group) wantEvent(server int, e paxos.Event) {
	g.t.Helper()
	if events := g.servers[server].events; !slices.Contains(events, e) {
		g.t.Fatalf("n%d has the events %v, without %d", server, events, e)
	}
}

func (g *group) wantCommit(server int, id paxos.ID, noop bool) {
	g.t.Helper()
	if in := g.servers[server].Get(id); in == nil || in.Phase != paxos.Committed || in.Noop != noop {
		g.t.Fatalf("n%d must have committed %v, as a no-op: %v; it has %+v", server, id, noop, in)
	}
}

func (g *group) wantOrder(server int, want ...paxos.ID) {
	g.t.Helper()
	if got := g.servers[server].executed; !slices.Equal(got, want) {
		g.t.Fatalf("n%d has executed %v, want %v", server, got, want)
	}
}
