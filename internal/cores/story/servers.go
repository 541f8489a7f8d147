package story

import (
	"raftsim/faults"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/raft"
)

func (s *Story) Recovered(n *Server, initial *raft.InitialState) {
	if s == nil {
		return
	}
	s.startLine(n.Proc)
	s.received[n.ID-1] = received{}
	log := s.log(n.Proc)
	log.reset(initial.Offset)
	log.snapshot = initial.Snapshot.Index
	for i := range initial.Entries {
		log.append(initial.Entries[i].Index, s.show(&initial.Entries[i]))
	}
	if n.Host.Restarted() {
		s.addClause(n.Proc, as(kind.Started, "term", initial.HardState.Term, "last", log.last()).milestone(), "starts%s, in term %d", log.endText(), initial.HardState.Term)
	} else {
		s.Started(n)
	}
}

func (s *Story) EntryAppended(n *Server, e *raft.Entry) {
	if s == nil {
		return
	}
	s.startLine(n.Proc)
	log := s.log(n.Proc)
	log.append(e.Index, s.show(e))
	if n.Status.Role == raft.StateLeader && e.Term == n.Status.Term {
		s.addClause(n.Proc, log.changed(kind.Appended, e.Index, e.Index), "appends %s", log.contentText(e.Index, e.Index))
		return
	}
	s.addSends()
	if s.stores.last == 0 {
		s.stores.first = e.Index
	}
	s.stores.last = e.Index
}

// LogTruncated is called before the entries from index on are removed.
func (s *Story) LogTruncated(n *Server, from uint64) {
	if s != nil {
		s.removeFrom(n, from, s.justReceived(n))
	}
}

// removeFrom tells a removal with the message that the server has handled for it. An append needs no mention: it is the usual one.
func (s *Story) removeFrom(n *Server, from uint64, on arrival) {
	log := s.log(n.Proc)
	first, last, after := max(from, log.first), log.last(), ""
	if from > last {
		return
	}
	if on.from != 0 && on.kind != raft.MsgApp {
		after = ", after " + on.String()
	}
	removal := log.entriesAs(kind.Removed, first, last).with("entries", log.indexText(first, last), "on", on.String())
	s.addClause(n.Proc, removal.milestone(), "removes %s%s", log.contentText(first, last), after)
	log.truncate(from)
	s.drawPending = true
}

func (s *Story) SnapshotInstalled(n *Server, index, term uint64) {
	if s == nil {
		return
	}
	on := s.received[n.ID-1].snapshot
	if on.entry.Index != index { // the installation has waited for the disk, and another snapshot has arrived
		on = arrival{}
	}
	s.removeFrom(n, max(index+1, s.log(n.Proc).first), on)
	s.addClause(n.Proc, as(kind.Installed, "index", index, "term", term).milestone(), "installs a snapshot up to %d/t%d", index, term)
	s.log(n.Proc).reset(index)
	s.log(n.Proc).snapshot = index
}

func (s *Story) Committed(n *Server, from, to uint64, first bool) {
	if s == nil {
		return
	}
	log := s.log(n.Proc)
	f := log.entriesAs(kind.Learned, from, to)
	if first {
		f = log.changed(kind.Committed, from, to)
	}
	hasJustLed := s.steppedDown == turn{s.run.Now(), n.Proc} // a leader that commits its own removal reports both at once
	if first && (n.Status.Role == raft.StateLeader || hasJustLed) {
		s.addClause(n.Proc, f, "commits %s", log.contentText(from, to))
	} else {
		s.addClause(n.Proc, f, "learns that %s %s committed", log.indexText(from, to), isOrAre(from, to))
	}
	s.saidMany, s.saidCommitted = from < to || s.saidCommitted > 0, to
}

func isOrAre(first, last uint64) string {
	if first < last {
		return "are"
	}
	return "is"
}

func (s *Story) Applied(n *Server, index uint64) {
	if s == nil {
		return
	}
	if s.at == s.run.Now() && s.proc == n.Proc && index <= s.saidCommitted {
		if !s.saidApplied && s.record == nil { // a record has it in the state
			s.saidApplied = true
			s.addGathered()
			if s.saidMany {
				s.line = append(s.line, ", applies them"...)
			} else {
				s.line = append(s.line, ", applies it"...)
			}
		}
		return
	}
	// A follower always applies the entries that it knows to be committed.
	if n.Status.Role == raft.StateLeader {
		s.addClause(n.Proc, s.log(n.Proc).entriesAs(kind.Applied, index, index), "applies %s", s.log(n.Proc).indexText(index, index))
	}
}

func (s *Story) RoleChanged(n *Server, st *raft.Status) {
	if s == nil {
		return
	}
	was := n.Status
	led := was.Role == raft.StateLeader
	switch {
	case led && st.Role != raft.StateLeader && st.Term == was.Term:
		text := "steps down"
		if st.Stalled {
			text += ": it reports that its disk or its state machine hangs"
		}
		s.addClause(n.Proc, as(kind.SteppedDown, "term", st.Term).milestone(), "%s", text)
		s.steppedDown = turn{s.run.Now(), n.Proc}
		s.drawPending = true
	case led && st.Term != was.Term:
		s.addClause(n.Proc, as(kind.SteppedDown, "term", st.Term).milestone(), "steps down, and goes to term %d", st.Term)
		s.drawPending = true
	case was.Role == raft.StateCandidate && st.Role == raft.StateFollower && st.Term > was.Term:
		s.addClause(n.Proc, as(kind.Followed, "term", st.Term).milestone(), "gives up its election, and goes to term %d", st.Term)
	case was.Role == raft.StateCandidate && st.Role == raft.StateFollower:
		s.addClause(n.Proc, as(kind.Followed, "term", st.Term), "follows in term %d", st.Term)
	case st.Term > was.Term+1 && was.Term > 0 && st.Role == raft.StateFollower:
		s.addClause(n.Proc, as(kind.Followed, "term", st.Term), "goes from term %d to term %d", was.Term, st.Term)
	case st.Term > was.Term && st.Role == raft.StateFollower && s.recording():
		s.addClause(n.Proc, as(kind.EnteredTerm, "term", st.Term).routine(), "enters term %d", st.Term)
	}
	switch {
	case st.Role == raft.StatePreCandidate && was.Role != raft.StatePreCandidate:
		s.addClause(n.Proc, as(kind.TimedOut, "term", st.Term).milestone(), "begins an election")
	case st.Role == raft.StateCandidate && (was.Role != raft.StateCandidate || st.Term != was.Term):
		s.addClause(n.Proc, as(kind.Stood, "term", st.Term).milestone(), "stands for election in term %d", st.Term)
		s.received[n.ID-1].votes = nil
	case st.Role == raft.StateLeader && (!led || st.Term != was.Term):
		s.addClause(n.Proc, s.withVotes(n, as(kind.Led, "term", st.Term).milestone()), "leads term %d", st.Term)
		s.received[n.ID-1].votes = nil
		s.drawPending = true
	}
}

func (s *Story) OldTermNotCounted(n *Server, index uint64) {
	if s != nil {
		s.addClause(n.Proc, s.log(n.Proc).entriesAs(kind.NotCommitted, index, index), "does not commit %s, an entry of an earlier term, although a majority has it", s.log(n.Proc).indexText(index, index))
	}
}

func (s *Story) ChangeRefused(n *Server) {
	if s != nil {
		s.addClause(n.Proc, as(kind.RefusedChange, "term", n.Status.Term), "refuses a change of the membership: it has not committed an entry of its own term yet")
	}
}

// KeptDown says that the run tests whether the other servers make progress alone.
func (s *Story) KeptDown(servers faults.Side) {
	if s != nil && servers.Len() > 0 {
		s.remark(as(kind.KeptDown, "servers", servers.String()).milestone(), "%s must stay down for a while: the other servers must make progress alone", servers)
	}
}

func (s *Story) ProcessEnded(n *Server, how stage.DeathCause) {
	if s == nil {
		return
	}
	// Package stage writes the event.
	s.addClause(n.Proc, fact{}, "%s", [...]string{
		stage.Alive: "ends", stage.Crashed: "crashes", stage.PowerLost: "loses power", stage.Panicked: "panics", stage.Halted: "halts", stage.Removed: "is taken out of service",
	}[how])
	s.drawPending = true
}
