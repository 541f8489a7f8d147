package story

import (
	"fmt"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/sim"
)

// fact is what a clause of the story says, as data for the record. A clause with the zero fact has no
// event.
type fact struct {
	kind   string
	values []any // pairs of a name and a value
}

func as(kind string, values ...any) fact { return fact{kind, values} }

func (f fact) with(values ...any) fact { return fact{f.kind, append(f.values, values...)} }

func (f fact) milestone() fact { return f.with("mark", 1) }

func (f fact) routine() fact { return f.with("mark", -1) }

// about adds the operation that a fact concerns.
func (f fact) about(client, seq uint64) fact {
	return f.with("client", stage.ClientBase+sim.ProcID(client), "number", seq)
}

func handled(client, seq uint64) fact { return as(kind.Handled).about(client, seq) }

func aboutVote(kind string, candidate, term uint64) fact {
	return as(kind, "peer", sim.ProcID(candidate), "term", term)
}

// entriesAs returns a fact about entries of the log. It names their operation if they hold just one.
func (l *shownLog) entriesAs(kind string, first, last uint64) fact {
	f := as(kind, "first", first, "last", last)
	if e, ok := l.at(last); ok {
		f = f.with("term", e.term)
	}
	var only operation
	for i := max(first, l.first); i <= min(last, l.last()); i++ {
		switch e, _ := l.at(i); {
		case e.of == operation{}:
		case only == operation{}:
			only = e.of
		case only != e.of:
			return f
		}
	}
	if only == (operation{}) {
		return f
	}
	return f.about(only.client, only.seq)
}

// changed is entriesAs for a fact that is a milestone if one of the entries changes the membership.
func (l *shownLog) changed(kind string, first, last uint64) fact {
	f := l.entriesAs(kind, first, last)
	for _, index := range l.changes {
		if first <= index && index <= last {
			return f.milestone()
		}
	}
	return f
}

// note writes the event of a clause.
func (s *Story) note(proc sim.ProcID, f fact, text string) {
	if f.kind != "" {
		s.record.Add(proc, f.kind, text, f.values...)
	}
}

// recording reports whether the story goes into a record. The next methods write what only a record has.
func (s *Story) recording() bool { return s != nil && s.record != nil }

func (s *Story) Started(n *Server) {
	if s.recording() {
		s.addClause(n.Proc, as(kind.Started, "mark", n.Host.Restarted()), "starts")
	}
}

func (s *Story) StartRefused(n *Server, err error) {
	if s.recording() {
		s.addClause(n.Proc, as(kind.RefusedStart, "error", fmt.Sprint(err)).milestone(), "refuses to start: %v", err)
	}
}

func (s *Story) SnapshotTaken(n *Server, meta *raft.SnapshotMeta) {
	if s.recording() {
		s.addClause(n.Proc, as(kind.TookSnapshot, "index", meta.Index, "term", meta.Term), "takes a snapshot up to %s with the %s",
			entryName(meta.Index, meta.Term), membersText(&meta.ConfState))
	}
}

func (s *Story) SnapshotDurable(n *Server, index uint64) {
	if s.recording() {
		s.log(n.Proc).snapshot = index
	}
}

// Tell adds a remark that belongs to no process. kind is that of its event, and values are pairs of a name and a value.
func (s *Story) Tell(kind, text string, values ...any) {
	if s != nil {
		s.remark(as(kind, values...), "%s", text)
	}
}

// RecordViolations writes those violations into the record that an earlier call has not written.
func (s *Story) RecordViolations(found *checker.Findings) {
	if !s.recording() {
		return
	}
	for all := found.All(); s.violations < len(all); s.violations++ {
		s.record.AddViolation(all[s.violations])
	}
}
