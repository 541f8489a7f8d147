package watch

import (
	"raftsim/faults"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/raft"
)

func (s *story) recovered(n *Server, initial *raft.InitialState) {
	if s == nil {
		return
	}
	s.startLine(n.proc)
	s.received[n.id-1] = received{}
	log := s.log(n.proc)
	log.reset(initial.Offset)
	log.snapshot = initial.Snapshot.Index
	for i := range initial.Entries {
		log.append(initial.Entries[i].Index, s.show(&initial.Entries[i]))
	}
	if n.host.Restarted() {
		s.addClause(n.proc, as(kind.Started, "term", initial.HardState.Term, "last", log.last()).milestone(), "starts%s, in term %d", log.endText(), initial.HardState.Term)
	} else {
		s.started(n)
	}
}

func (s *story) entryAppended(n *Server, e *raft.Entry) {
	if s == nil {
		return
	}
	s.startLine(n.proc)
	log := s.log(n.proc)
	log.append(e.Index, s.show(e))
	if n.status.Role == raft.StateLeader && e.Term == n.status.Term {
		s.addClause(n.proc, log.changed(kind.Appended, e.Index, e.Index), "appends %s", log.contentText(e.Index, e.Index))
		return
	}
	s.addSends()
	if s.stores.last == 0 {
		s.stores.first = e.Index
	}
	s.stores.last = e.Index
}

// logTruncated is called before the entries from index on are removed.
func (s *story) logTruncated(n *Server, from uint64) {
	if s == nil {
		return
	}
	if log := s.log(n.proc); from <= log.last() {
		s.addClause(n.proc, log.entriesAs(kind.Removed, max(from, log.first), log.last()).milestone(), "removes %s", log.contentText(max(from, log.first), log.last()))
		log.truncate(from)
		s.drawPending = true
	}
}

func (s *story) snapshotInstalled(n *Server, index, term uint64) {
	if s == nil {
		return
	}
	s.addClause(n.proc, as(kind.Installed, "index", index, "term", term).milestone(), "installs a snapshot up to %d/t%d", index, term)
	s.log(n.proc).reset(index)
	s.log(n.proc).snapshot = index
}

func (s *story) committed(n *Server, from, to uint64, first bool) {
	if s == nil {
		return
	}
	log := s.log(n.proc)
	f := log.entriesAs(kind.Learned, from, to)
	if first {
		f = log.changed(kind.Committed, from, to)
	}
	hasJustLed := s.steppedDown == turn{s.watcher.run.Now(), n.proc} // a leader that commits its own removal reports both at once
	if first && (n.status.Role == raft.StateLeader || hasJustLed) {
		s.addClause(n.proc, f, "commits %s", log.contentText(from, to))
	} else {
		s.addClause(n.proc, f, "learns that %s %s committed", log.indexText(from, to), isOrAre(from, to))
	}
	s.saidMany, s.saidCommitted = from < to || s.saidCommitted > 0, to
}

func isOrAre(first, last uint64) string {
	if first < last {
		return "are"
	}
	return "is"
}

func (s *story) applied(n *Server, index uint64) {
	if s == nil {
		return
	}
	if s.at == s.watcher.run.Now() && s.proc == n.proc && index <= s.saidCommitted {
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
	if n.status.Role == raft.StateLeader {
		s.addClause(n.proc, s.log(n.proc).entriesAs(kind.Applied, index, index), "applies %s", s.log(n.proc).indexText(index, index))
	}
}

func (s *story) roleChanged(n *Server, st *raft.Status) {
	if s == nil {
		return
	}
	was := &n.status
	led := was.Role == raft.StateLeader
	switch {
	case led && st.Role != raft.StateLeader && st.Term == was.Term:
		s.addClause(n.proc, as(kind.SteppedDown, "term", st.Term).milestone(), "steps down%s", s.stepDownWords(n, st))
		s.steppedDown = turn{s.watcher.run.Now(), n.proc}
		s.drawPending = true
	case led && st.Term != was.Term:
		s.addClause(n.proc, as(kind.SteppedDown, "term", st.Term).milestone(), "steps down%s", s.termWords(n, st.Term))
		s.drawPending = true
	case was.Role == raft.StateCandidate && st.Role == raft.StateFollower && st.Term > was.Term:
		s.addClause(n.proc, as(kind.Followed, "term", st.Term).milestone(), "gives up its election%s", s.termWords(n, st.Term))
	case was.Role == raft.StateCandidate && st.Role == raft.StateFollower:
		s.addClause(n.proc, as(kind.Followed, "term", st.Term), "follows in term %d", st.Term)
	case st.Term > was.Term+1 && was.Term > 0 && st.Role == raft.StateFollower:
		s.addClause(n.proc, as(kind.Followed, "term", st.Term), "goes from term %d to term %d", was.Term, st.Term)
	case st.Term > was.Term && st.Role == raft.StateFollower && s.recording():
		s.addClause(n.proc, as(kind.EnteredTerm, "term", st.Term).routine(), "enters term %d", st.Term)
	}
	switch {
	case st.Role == raft.StatePreCandidate && was.Role != raft.StatePreCandidate && s.hearsLeader(n):
		s.addClause(n.proc, as(kind.TimedOut, "term", st.Term).milestone(), "begins an election"+soonAfterLeader)
	case st.Role == raft.StatePreCandidate && was.Role != raft.StatePreCandidate:
		s.addClause(n.proc, as(kind.TimedOut, "term", st.Term).milestone(), "hears from no leader")
	case st.Role == raft.StateCandidate && (was.Role != raft.StateCandidate || st.Term != was.Term):
		s.addClause(n.proc, as(kind.Stood, "term", st.Term).milestone(), "stands for election in term %d", st.Term)
		s.received[n.id-1].votes = nil
	case st.Role == raft.StateLeader && (!led || st.Term != was.Term):
		s.addClause(n.proc, s.withVotes(n, as(kind.Led, "term", st.Term).milestone()), "leads term %d", st.Term)
		s.received[n.id-1].votes = nil
		s.drawPending = true
	}
}

func (s *story) oldTermNotCounted(n *Server, index uint64) {
	if s != nil {
		s.addClause(n.proc, s.log(n.proc).entriesAs(kind.NotCommitted, index, index), "does not commit %s, an entry of an earlier term, although a majority has it", s.log(n.proc).indexText(index, index))
	}
}

func (s *story) changeRefused(n *Server) {
	if s != nil {
		s.addClause(n.proc, as(kind.RefusedChange, "term", n.status.Term), "refuses a change of the membership: it has not committed an entry of its own term yet")
	}
}

// keptDown says that the run tests whether the other servers make progress alone.
func (s *story) keptDown(servers faults.Side) {
	if s != nil && servers.Len() > 0 {
		s.remark(as(kind.KeptDown, "servers", servers.String()).milestone(), "%s must stay down for a while: the other servers must make progress alone", servers)
	}
}

func (s *story) processEnded(n *Server, how stage.DeathCause) {
	if s == nil {
		return
	}
	// Package stage writes the event.
	s.addClause(n.proc, fact{}, "%s", [...]string{
		stage.Alive: "ends", stage.Crashed: "crashes", stage.PowerLost: "loses power", stage.Panicked: "panics", stage.Halted: "halts", stage.Removed: "is taken out of service",
	}[how])
	s.drawPending = true
}
