package statemachine

import (
	"fmt"
	"slices"
	"time"
)

// Window limits the numbers that a client may use in a session at a time, counted from the lowest
// one whose answer it needs. A session therefore holds fewer than Window answers and waiting
// commands.
const Window = 64

// Sessions passes each command of a client to its machine at most once, even if the log has it
// several times. Clients can therefore retry without risk (thesis §6.3).
//
// A client first opens a session. The id of the session is the index of that entry, so ids are
// never reused, and a late copy of a command whose session has ended is never executed. A client
// has one session at a time. Opening another one, with a higher number, ends the previous one.
//
// The commands of a session are executed in the order of their numbers, even if the log has them in
// another order. Each command names its predecessor. A command that arrives first is kept until its
// predecessor was executed, or until the client's acknowledgement says that it has given the
// predecessor up. So a command that was given up takes effect once before any later command, or
// never.
//
// A session expires when log time has advanced by more than the TTL since its last entry. It ends
// at the first entry that shows this, before that entry does anything else. The clock of a replica
// has no influence. A fast clock of a leader can end sessions early, but it ends them on all
// replicas alike.
//
// Create it with NewSessions; the zero value is not usable. Memory: O(sessions), each with fewer
// than Window cached answers and waiting commands.
type Sessions struct {
	machine StateMachine
	timed   Timed            // the machine, if it implements Timed
	ttl     int64            // in log time; 0: sessions never expire
	applied uint64           // index of the last entry passed to Apply
	logTime int64            // never below 0
	slots   map[uint64]int32 // client -> position in list; the code never ranges over it
	// near caches some entries of slots, with 0 for none. Most lookups end here.
	near [nearSessions]int32
	// list holds the sessions. list[0] is not a session: it is the end of the ring older/newer,
	// which is in the order of last activity. newer also chains the free positions, which begin at
	// free.
	list  []session
	free  int32
	count int
	sum   uint64 // sum of the sessions' hashes

	outcomes []Outcome // results of the last Apply
	order    []int32   // reused by AppendSnapshot
	scratch  session   // reused by Restore
}

const nearSessions = 32

// NewSessions wraps a machine in its initial state. The ttl must be the same on all replicas. 0
// means that sessions never expire. A negative ttl panics.
func NewSessions(machine StateMachine, ttl time.Duration) *Sessions {
	if ttl < 0 {
		panic(fmt.Sprintf("statemachine: sessions with a TTL of %v", ttl))
	}
	s := &Sessions{ttl: int64(ttl), slots: make(map[uint64]int32), list: make([]session, 1)}
	s.Reset(machine)
	return s
}

// Reset removes all sessions and continues with machine, which must be in its initial state. Use it
// for a restart, before the log is replayed from its first entry.
func (s *Sessions) Reset(machine StateMachine) {
	s.machine = machine
	s.timed, _ = machine.(Timed)
	s.applied = 0
	s.forget()
}

// forget removes all sessions and keeps their memory.
func (s *Sessions) forget() {
	s.logTime = 0
	clear(s.slots)
	s.near = [nearSessions]int32{}
	s.free = 0
	for i := len(s.list) - 1; i > 0; i-- {
		s.list[i].newer, s.free = s.free, int32(i)
	}
	s.list[0].older, s.list[0].newer = 0, 0
	s.count = 0
	s.sum = 0
	s.outcomes = s.outcomes[:0]
}

// Apply executes one committed entry: its command, the commands that waited for it, or both. It
// returns at least one outcome, in the order of execution. They are valid until the next call.
// Waiting commands of sessions that end here come first, as expired. Apply does not keep data.
//
// Entries must come in the order of the log. Apply panics if the index does not rise, because
// otherwise the sessions would hide this bug while the answers are cached.
//
// Cost per command: one map lookup and the hash of the result, in addition to the machine, and
// O(Window) if several are under way. Each session that ends costs O(1). Apply allocates only if a
// buffer must grow beyond its earlier size.
func (s *Sessions) Apply(index uint64, data []byte) []Outcome {
	if index <= s.applied {
		panic(fmt.Sprintf("statemachine: entry %d applied after entry %d", index, s.applied))
	}
	s.applied = index
	s.outcomes = s.outcomes[:0]
	var e Envelope
	switch {
	case len(data) == 0:
		*s.outcome() = Outcome{Status: StatusNoop}
	case DecodeEnvelope(data, &e) != nil:
		*s.outcome() = Outcome{Status: StatusMalformed}
	default:
		s.advance(e.Stamp)
		if e.Kind == EnvelopeOpen {
			s.open(index, &e)
		} else {
			s.command(index, &e)
		}
	}
	return s.outcomes
}

// find returns the position of a client's session. known is false if it has none.
func (s *Sessions) find(client uint64) (slot int32, known bool) {
	near := &s.near[client%nearSessions]
	if *near != 0 && s.list[*near].client == client {
		return *near, true
	}
	if slot, known = s.slots[client]; known {
		*near = slot
	}
	return slot, known
}

// open opens a session for the client, unless the entry is a late copy.
func (s *Sessions) open(index uint64, e *Envelope) {
	if slot, known := s.find(e.Client); known {
		c := &s.list[slot]
		if e.Seq == c.opened {
			s.touch(slot)
			s.refresh(c)
			s.report(e, StatusRepeated, c.id, nil)
			return
		}
		if e.Seq <= c.done {
			s.report(e, StatusStale, 0, nil)
			return
		}
		s.end(slot)
	}
	slot := s.add(e.Client, index, e.Seq)
	s.refresh(&s.list[slot])
	s.report(e, StatusApplied, index, nil)
}

// command executes a command if its predecessor is settled, and keeps it otherwise. It also
// executes the commands that waited for it.
func (s *Sessions) command(index uint64, e *Envelope) {
	slot, known := s.find(e.Client)
	if !known || s.list[slot].id != e.Session {
		s.report(e, StatusExpired, e.Session, nil)
		return
	}
	s.touch(slot)
	c := &s.list[slot]
	if e.Ack > c.ack {
		s.sum -= c.acknowledge(e.Ack)
	}
	if len(c.waiting) > 0 {
		s.commandAmongWaiting(index, c, e)
	} else if status, result := c.recall(e); status != StatusNoop {
		s.report(e, status, c.id, result)
	} else if e.Prev <= c.done {
		s.execute(index, c, e.Seq, e.Command)
	} else {
		s.sum += c.keep(e.Seq, e.Prev, e.Command)
		s.report(e, StatusWaiting, c.id, nil)
	}
	s.refresh(c)
}

// commandAmongWaiting is command for a session with waiting commands. It first executes lower
// numbers that the entry's acknowledgement releases, to keep the order of numbers within one entry.
func (s *Sessions) commandAmongWaiting(index uint64, c *session, e *Envelope) {
	held := c.waits(e.Seq)
	s.release(index, c, e.Seq)
	switch {
	case held && c.waits(e.Seq):
		s.report(e, StatusWaiting, c.id, nil)
	case held: // just executed and reported
	default:
		if status, result := c.recall(e); status != StatusNoop {
			s.report(e, status, c.id, result)
		} else if e.Prev <= c.done && (len(c.waiting) == 0 || c.waiting[0].seq > e.Seq) {
			s.execute(index, c, e.Seq, e.Command)
		} else {
			s.sum += c.keep(e.Seq, e.Prev, e.Command)
			s.report(e, StatusWaiting, c.id, nil)
		}
	}
	s.release(index, c, ^uint64(0))
}

// release executes the waiting commands up to a number, in order, while their predecessors are
// settled.
func (s *Sessions) release(index uint64, c *session, upTo uint64) {
	n := 0
	for n < len(c.waiting) && c.waiting[n].seq <= upTo && c.waiting[n].prev <= c.done {
		w := &c.waiting[n]
		s.sum -= w.hash
		s.execute(index, c, w.seq, w.command)
		n++
	}
	c.waiting = shift(c.waiting, n)
}

// execute passes a command to the machine and caches its answer.
func (s *Sessions) execute(index uint64, c *session, seq uint64, command []byte) {
	a := c.next()
	a.result = s.machine.Apply(index, command, a.result[:0])
	a.seq = seq
	a.hash = c.answerHash(a)
	s.sum += a.hash
	c.done = seq
	o := s.outcome()
	o.Client, o.Seq, o.Session = c.client, seq, c.id
	o.Status, o.Kind, o.Result = StatusApplied, EnvelopeCommand, a.result
}

func (s *Sessions) report(e *Envelope, status Status, session uint64, result []byte) {
	o := s.outcome()
	o.Client, o.Seq, o.Session = e.Client, e.Seq, session
	o.Status, o.Kind, o.Result = status, e.Kind, result
}

// outcome adds an outcome to the list. The caller must set all fields, because they still have old
// values.
func (s *Sessions) outcome() *Outcome {
	n := len(s.outcomes)
	if n < cap(s.outcomes) {
		s.outcomes = s.outcomes[:n+1]
	} else {
		s.outcomes = append(s.outcomes, Outcome{})
	}
	return &s.outcomes[n]
}

// refresh updates the sum after fields of c changed, apart from its answers and waiting commands.
func (s *Sessions) refresh(c *session) {
	s.sum -= c.hash
	c.hash = c.headHash()
	s.sum += c.hash
}

// Recall returns the outcome of an envelope if it is already certain without another entry. ok is
// false if it is not. Stamp and Command have no influence.
//
//   - StatusRepeated: the command was executed. Result is its answer, which aliases the session
//     until the next Apply or Restore.
//   - StatusStale: the server must not answer.
//   - StatusWaiting: a copy waits in the session, and this envelope's acknowledgement would not
//     release it.
//   - StatusExpired: this copy will never be executed. A replica that has not yet applied the
//     opening does not return this.
//
// Later entries do not change these outcomes, except that a waiting command may be executed or
// given up.
func (s *Sessions) Recall(e *Envelope) (o Outcome, ok bool) {
	o = Outcome{Client: e.Client, Seq: e.Seq, Session: e.Session, Kind: e.Kind}
	slot, known := s.find(e.Client)
	c := &s.list[slot]
	if e.Kind == EnvelopeOpen {
		switch {
		case !known || e.Seq > c.done:
			return Outcome{}, false
		case e.Seq == c.opened:
			o.Session, o.Status = c.id, StatusRepeated
		default:
			o.Session, o.Status = 0, StatusStale
		}
		return o, true
	}
	if !known || c.id != e.Session {
		o.Status = StatusExpired
		return o, e.Session <= s.applied
	}
	if e.Seq <= c.done {
		o.Status, o.Result = c.recall(e)
		return o, true
	}
	o.Status = StatusWaiting
	if e.Ack <= c.ack && c.waits(e.Seq) {
		return o, true
	}
	return Outcome{}, false
}

// Settled reports whether a number of a session is executed or given up. It also returns true if
// this replica does not know the session.
func (s *Sessions) Settled(client, session, seq uint64) bool {
	slot, known := s.find(client)
	return !known || s.list[slot].id != session || seq <= s.list[slot].done
}

// Progress says how far a session is.
type Progress struct {
	ID     uint64
	Opened uint64 // the number of its opening
	Done   uint64 // the highest settled number
}

// Of returns the progress of a client's session, or the zero value if the client has no session.
func (s *Sessions) Of(client uint64) Progress {
	slot, known := s.find(client)
	if !known {
		return Progress{}
	}
	c := &s.list[slot]
	return Progress{ID: c.id, Opened: c.opened, Done: c.done}
}

// Query passes a query to the machine. ok is false if the machine is not a Reader.
func (s *Sessions) Query(query, dst []byte) (result []byte, ok bool) {
	r, ok := s.machine.(Reader)
	if !ok {
		return dst, false
	}
	return r.Query(query, dst), true
}

// Len returns the number of sessions.
func (s *Sessions) Len() int { return s.count }

// Applied returns the index of the last entry that was passed to Apply or is part of the restored
// snapshot, or 0.
func (s *Sessions) Applied() uint64 { return s.applied }

// LogTime returns log time: the largest stamp so far, at least 0.
func (s *Sessions) LogTime() int64 { return s.logTime }

// TTL returns for how much log time a session may be idle. 0: for ever.
func (s *Sessions) TTL() time.Duration { return time.Duration(s.ttl) }

// Machine returns the wrapped machine. Use it for reading only.
func (s *Sessions) Machine() StateMachine { return s.machine }

// Hash returns a hash of the machine's state, log time, and all sessions with their cached answers,
// waiting commands and last activity. It does not include the applied index, because an empty entry
// changes nothing. Cost: O(1).
func (s *Sessions) Hash() uint64 {
	return combine(combine(s.sum, uint64(s.logTime)), s.machine.Hash())
}

// byNumber orders outcomes by session and number.
func byNumber(a, b Outcome) int {
	switch {
	case a.Session != b.Session:
		if a.Session < b.Session {
			return -1
		}
		return 1
	case a.Seq < b.Seq:
		return -1
	case a.Seq > b.Seq:
		return 1
	}
	return 0
}

// advance sets log time and ends the sessions that have been idle for too long. It sorts their
// waiting commands by session and number, because a replica that was restored from a snapshot does
// not know the order of sessions with equal activity.
func (s *Sessions) advance(stamp int64) {
	if stamp <= s.logTime {
		return
	}
	s.logTime = stamp
	if s.timed != nil {
		s.timed.Advance(stamp)
	}
	if s.ttl == 0 {
		return
	}
	for {
		oldest := s.list[0].newer
		if oldest == 0 || s.logTime-s.list[oldest].active <= s.ttl {
			break
		}
		s.end(oldest)
	}
	if len(s.outcomes) > 1 {
		slices.SortFunc(s.outcomes, byNumber)
	}
}
