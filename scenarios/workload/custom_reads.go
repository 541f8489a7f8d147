package workload

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft/client"
)

// A choice of a Custom application has two parts. The lower bits are 1 + the index in Choices, and
// the bits from readShift on are the kind of read.
const readShift = 32

func joined(at int, read client.ReadKind) int64 { return int64(read)<<readShift + int64(at) + 1 }

func parted(choice int64) (at int, read client.ReadKind) {
	if choice < 1 || choice>>readShift > int64(client.ReadSequential) {
		return -1, client.ReadLog
	}
	return int(choice&(1<<readShift-1)) - 1, client.ReadKind(choice >> readShift)
}

// suffix returns the end of a choice's text for a read outside the log: "read [lease]".
func suffix(read client.ReadKind) string {
	if read == client.ReadLog {
		return ""
	}
	return " [" + read.String() + "]"
}

// outside has the data of a read outside the log.
type outside struct {
	read client.ReadKind // ReadLog for all other operations
	// void: a lease read that was answered while clocks exceeded their declared error.
	void  bool
	floor uint64 // the answer must not be from a state before this log index
	index uint64 // log index of the state that the answer is from
}

// linear reports whether the read has a linearizable guarantee.
func (o *outside) linear() bool { return o.read != client.ReadLog && !o.read.Own() && !o.void }

// asks records the guarantee of a read when it begins.
func (s *customSession) asks(id uint64, read client.ReadKind) (o outside) {
	o.read = read
	if read == client.ReadSequential || read == client.ReadStale && s.plan.Monotonic {
		o.floor = s.seen[id]
	}
	return o
}

// answered records the log index of the state that an answer is from.
func (s *customSession) answered(id uint64, at int, index uint64) {
	s.seen[id] = max(s.seen[id], index)
	o := &s.notes[at].outside
	if o.index = index; o.read != client.ReadLog {
		o.void = o.read == client.ReadLease && s.clocksBroken
		if o.linear() {
			s.history[at].ReadAt = index
		}
	}
}

// ways returns the kinds of reads outside the log.
func ways() [waysCount]client.ReadKind {
	return [waysCount]client.ReadKind{client.ReadLeader, client.ReadFollower, client.ReadLease, client.ReadStale, client.ReadSequential}
}

const waysCount = 5

// finalReads returns the number of reads outside the log that every client must complete in the
// final phase.
func (s *customSession) finalReads() uint64 {
	if !s.plan.FinalReads || len(s.readers) == 0 {
		return 0
	}
	return waysCount
}

// Final implements Session. The final operations are a write, a read of each kind, one operation of
// each choice, and from some clients reads from all servers in turn.
func (s *customSession) Final(id, k uint64) (int64, bool) {
	reads, all := s.finalReads(), uint64(len(s.app.Choices))
	reader := func() int { return s.readers[(id+k)%uint64(len(s.readers))] }
	switch {
	case k == 0:
		for i := range s.app.Choices {
			if s.app.Choices[i].Write {
				return joined(i, client.ReadLog), true
			}
		}
		panic("workload: no choice writes")
	case k <= reads:
		return joined(reader(), ways()[(id+k)%reads]), true
	case k <= reads+all:
		return joined(int(k-reads-1), client.ReadLog), true
	case reads > 0 && id <= visitors && k <= reads+all+visits:
		return joined(reader(), client.ReadFollower), true
	}
	return 0, false
}

// Finals implements Session. The write and the reads must complete. The reads from all servers come
// at the slower pace.
func (s *customSession) Finals() (owed, brisk uint64) {
	owed = 1 + s.finalReads()
	return owed, owed + uint64(len(s.app.Choices))
}

// Read implements Session.
func (s *customSession) Read(choice int64) client.ReadKind {
	_, read := parted(choice)
	return read
}

// Asked implements Session.
func (s *customSession) Asked(id, seq uint64) client.ReadKind {
	if at := s.find(id, seq); at >= 0 {
		return s.notes[at].outside.read
	}
	return client.ReadLog
}

// ClocksBroken implements Session.
func (s *customSession) ClocksBroken() { s.clocksBroken = true }

// linearizable returns the operations that the model judges as one history, and their positions in
// the session's history. It leaves out reads with a weaker guarantee, and reads without an answer,
// which change nothing.
func (s *customSession) linearizable(list []checker.GenericOperation) (judged []checker.GenericOperation, places []int) {
	for at := range list {
		if o := &s.notes[at].outside; o.read == client.ReadLog || o.linear() && list[at].Return != checker.NoReturn {
			judged, places = append(judged, list[at]), append(places, at)
		}
	}
	return judged, places
}

// judgeReads checks reads with a weaker guarantee than linearizability. An answer must not be from
// a state before the one that the client has already seen. It must also match the state after the
// log entry that it names. For that, the model follows the committed order, with each read after
// its entry. If the model rejects another answer first, it cannot check the reads after it.
func (s *customSession) judgeReads(order []checker.Execution, j *Judgement) {
	var mixed []checker.GenericOperation
	var places []int
	own := 0
	list := s.heard()
	for at := range list {
		o, g := &s.notes[at].outside, list[at]
		answered := g.Return != checker.NoReturn
		switch {
		case o.read == client.ReadLog:
		case !answered:
			continue
		case o.read == client.ReadStale:
			j.Stages.StaleReads++
		case o.read == client.ReadSequential:
			j.Stages.SequentialReads++
		default:
			j.Stages.CurrentReads++
			if o.void {
				j.Stages.OutOfContractReads++
			}
		}
		if o.read != client.ReadLog && o.index < o.floor {
			s.breaks(j, at, s.wentBehind(at), "read-went-back", "", fmt.Sprintf("its answer is from the state after entry %d; its client had seen that after entry %d before it asked", o.index, o.floor))
		}
		if g.ReadAt = 0; o.read != client.ReadLog {
			if o.linear() || o.index == 0 {
				// Judge checks linearizable reads; a read from before the first entry has no
				// position.
				continue
			}
			g.ReadAt = o.index
			own++
		}
		if g.Invoke = 1; answered {
			g.Return = 2 // as if all operations were concurrent
		}
		mixed, places = append(mixed, g), append(places, at)
	}
	explainer, can := s.app.Model.(checker.Explainer)
	if own == 0 || !can {
		return
	}
	positions := checker.WitnessOrder(mixed, order, nil)
	m, found, err := explainer.Misfit(mixed, positions)
	if err != nil || !found || m.Kind != checker.MisfitAnswer || m.At < 0 || m.Unknown {
		return
	}
	if at := places[m.At]; s.notes[at].outside.read != client.ReadLog {
		detail := fmt.Sprintf("model %s: the answer should be from the state after entry %d, but does not match it: %s", s.app.Model.Name(), s.notes[at].outside.index, s.answeredWith(at))
		if m.State != "" {
			detail += "; that state: " + m.State
		}
		s.breaks(j, at, m.Against(explainer, mixed, positions), s.notes[at].outside.read.String()+"-read-of-no-state",
			s.operationName(at)+" "+m.Mark(explainer, mixed, positions), detail)
	}
}

// wentBehind names a read, and the earlier operation of its client whose answer came from a newer state.
func (s *customSession) wentBehind(at int) checker.Evidence {
	read := &s.history[at]
	e := checker.Evidence{}.With(read.Client, read.Seq)
	for i := at - 1; i >= 0; i-- {
		if g := &s.history[i]; g.Client == read.Client && g.Return <= read.Invoke && s.notes[i].outside.index == s.notes[at].outside.floor {
			return e.With(g.Client, g.Seq)
		}
	}
	return e
}

// breaks records that a read broke its guarantee.
func (s *customSession) breaks(j *Judgement, at int, against checker.Evidence, rule, mark, detail string) {
	told := 0
	for i := range j.Violations {
		if j.Violations[i].Rule == rule {
			told++
		}
	}
	if told < checker.MaxViolationsOfARule {
		g := &s.history[at]
		j.Violations = append(j.Violations, checker.Violation{
			Property: checker.SessionOrder, Rule: rule, Step: s.notes[at].step, Against: against, Mark: mark,
			Detail: string(s.Describe(nil, g.Client, g.Seq)) + ": " + detail,
		})
	}
}
