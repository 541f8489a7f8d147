// Package server runs EPaxos or SDPaxos on a disk, for the clients of package raft/client. It has no clock and
// no network: its host passes in the time, and carries messages.
package server

import (
	"math"

	"raftsim/internal/paxos"
	"raftsim/raft/vfs"
)

// Host carries out the effects of a server. Arguments are valid only during the call.
type Host interface {
	// Send sends an encoded paxos.Message to another server, and Reply an encoded client.Reply to a client.
	Send(to int, message []byte)
	Reply(to, seq uint64, reply []byte)
	Note(n *paxos.Note)
	// Moment reports whether the process survives a moment.
	Moment(m Moment) bool
	// Halt ends the process, because its disk has failed.
	Halt(err error)
}

// Moment is a place between two effects, at which a process may crash.
type Moment uint8

const (
	MomentWritten Moment = iota
	MomentSubmitted
	MomentBegun
	MomentSynced
	MomentRemoved
	MomentSent
	MomentRecovered // a recovery has committed a command, and no other server knows that yet
)

// MomentNames returns the names of the moments, by number.
func MomentNames() []string {
	return []string{"written", "submitted", "begun", "synced", "removed", "sent", "recovered"}
}

// maxOutbox is the number of messages that may wait for the disk. With more, the server ignores its input.
const maxOutbox = 4096

// Server is one process. The zero value is ready for Start, and a later Start reuses its memory.
type Server struct {
	Replica *paxos.Replica

	host    Host
	disk    journal
	dead    bool
	outbox  []letter
	letters []byte
	clients clients

	message paxos.Message
}

// letter is a message that waits for the disk.
type letter struct {
	server      int // 0 for a reply
	client, seq uint64
	end         int    // of its bytes
	after       uint64 // the number of records that must be durable
}

// Start reads the disk, and begins a new file. fileBytes is the least number of bytes by which a file grows
// before the next one replaces it. After an error, the process has ended.
func (s *Server) Start(now int64, p paxos.Protocol, c paxos.Config, fs vfs.FS, fileBytes int64, host Host) error {
	s.host, s.dead, s.outbox, s.letters = host, false, s.outbox[:0], s.letters[:0]
	s.clients.reset()
	s.Replica = paxos.Reset(p, c, env{s}, now)
	records, err := s.disk.open(fs, fileBytes)
	if err != nil {
		return err
	}
	for len(records) > 0 {
		records = paxos.DecodeMessage(records, &s.message)
		s.Replica.Restore(&s.message)
	}
	s.Replica.Start()
	s.flush()
	return nil
}

func (s *Server) full() bool { return len(s.outbox) >= maxOutbox }

// Receive handles a message of another server.
func (s *Server) Receive(now int64, message []byte) {
	if !s.full() {
		paxos.DecodeMessage(message, &s.message)
		s.Replica.Receive(now, &s.message)
		s.flush()
	}
}

// Deadline returns when the server needs the next Tick, on its own clock.
func (s *Server) Deadline() int64 {
	if s.full() {
		return math.MaxInt64
	}
	return s.Replica.Deadline()
}

// Tick does the work that is due.
func (s *Server) Tick(now int64) {
	s.Replica.Tick(now)
	s.flush()
}

// Synced handles the end of a sync.
func (s *Server) Synced(now int64, done vfs.Completion) {
	s.Replica.Now = now
	s.synced(done)
	s.flush()
}

// flush proposes the requests that have room, sends the messages whose records are durable, and writes new records.
func (s *Server) flush() {
	s.admit()
	sent, from := 0, 0
	for ; !s.dead && sent < len(s.outbox) && s.outbox[sent].after <= s.disk.durable; sent++ {
		l := s.outbox[sent]
		bytes := s.letters[from:l.end]
		from = l.end
		switch l.server {
		case s.Replica.Self:
			paxos.DecodeMessage(bytes, &s.message)
			s.Replica.Receive(s.Replica.Now, &s.message)
			s.admit()
			continue
		case 0:
			s.host.Reply(l.client, l.seq, bytes)
		default:
			s.host.Send(l.server, bytes)
		}
		s.pass(MomentSent)
	}
	if sent > 0 {
		s.letters, s.outbox = s.letters[:copy(s.letters, s.letters[from:])], s.outbox[:copy(s.outbox, s.outbox[sent:])]
		for i := range s.outbox {
			s.outbox[i].end -= from
		}
	}
	if !s.dead {
		s.write()
	}
}

// pass reports whether the process survives a moment.
func (s *Server) pass(m Moment) bool {
	s.dead = s.dead || !s.host.Moment(m)
	return !s.dead
}

// env is the paxos.Env of a server.
type env struct{ *Server }

func (e env) Send(to int, m *paxos.Message) {
	e.letters = paxos.AppendMessage(e.letters, m)
	e.outbox = append(e.outbox, letter{server: to, end: len(e.letters), after: e.disk.saved})
}

func (e env) Save(record *paxos.Message) {
	e.SaveLater(record)
	e.disk.saved++
}

func (e env) SaveLater(record *paxos.Message) {
	e.disk.batch = paxos.AppendMessage(e.disk.batch, record)
}

func (e env) Note(n *paxos.Note) {
	if e.host.Note(n); n.Event == paxos.Decided && n.Instance.Round.Ballot > 0 {
		e.pass(MomentRecovered)
	}
}
