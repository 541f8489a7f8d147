package story

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/run/counters"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// gatheredSends holds the receivers of appends with the same entries.
type gatheredSends struct {
	first, last uint64
	to          []string
}

// addClause adds a clause to the line of a process. It begins a new line if the time or the process
// has changed.
func (s *Story) addClause(proc sim.ProcID, f fact, format string, args ...any) {
	s.startLine(proc)
	s.addGathered()
	s.appendClause(f, format, args...)
}

func (s *Story) startLine(proc sim.ProcID) {
	if now := s.run.Now(); now != s.at || proc != s.proc {
		s.flush()
		s.at, s.proc, s.saidCommitted, s.saidApplied, s.saidPreVote, s.saidLeads, s.leaseRead = now, proc, 0, false, false, false, operation{}
	}
}

// appendClause adds a clause, or counts it if the line ends with the same one.
func (s *Story) appendClause(f fact, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if s.record != nil {
		s.note(s.proc, f, text)
		return
	}
	if len(s.line) > 0 && text == s.clause.text {
		s.clause.times++
		s.line = fmt.Appendf(s.line[:s.clause.end], " (%d times)", s.clause.times)
		return
	}
	if len(s.line) > 0 {
		s.line = append(s.line, "; "...)
	}
	s.line = append(s.line, text...)
	s.clause.text, s.clause.times, s.clause.end = text, 1, len(s.line)
}

// addGathered adds clauses for the entries that were stored and sent.
func (s *Story) addGathered() {
	if s.stores.last > 0 {
		first, last := s.stores.first, s.stores.last
		s.stores.last = 0
		s.appendClause(s.log(s.proc).changed(kind.Stored, first, last), "stores %s", s.log(s.proc).indexText(first, last))
	}
	s.addSends()
}

func (s *Story) addSends() {
	if len(s.sends.to) == 0 {
		return
	}
	to := s.sends.to
	s.sends.to = nil
	s.appendClause(s.log(s.proc).entriesAs(kind.Replicated, s.sends.first, s.sends.last), "sends %s to %s", s.log(s.proc).indexText(s.sends.first, s.sends.last), strings.Join(to, ", "))
	s.sends.to = to[:0]
}

// AddSituation adds a situation to the line of a server.
func (s *Story) AddSituation(n *Server, what counters.Situation) {
	if s == nil || what < counters.SituationNoMajorityWrite { // the situations before it are everyday ones
		return
	}
	s.startLine(n.Proc)
	if slices.Contains(s.situations, what) {
		return
	}
	s.situations = append(s.situations, what)
	if s.record != nil {
		spec := counters.Situations()[what]
		s.record.Add(n.Proc, kind.Situation, spec.Doc, "name", spec.Name)
	}
}

// procWidth is the width of the column with the processes. Clauses begin after indent, and lines
// are broken at lineWidth.
const (
	procWidth = 11
	indent    = "                        "
	lineWidth = 126
)

// maxJoinDelay is the longest time after the first process in which others may join its line.
const maxJoinDelay = sim.Time(20 * time.Millisecond)

// flush ends the line. If another process did the same just before, it only adds the process to the
// previous line.
func (s *Story) flush() {
	s.addGathered()
	if s.record != nil {
		s.situations = s.situations[:0]
		return
	}
	if s.events != nil && len(s.line) > 0 {
		s.events.Event(s.at, s.proc, s.line)
	}
	for i, m := range s.situations {
		s.line = append(append(s.line, [2]string{"  [", ", "}[min(i, 1)]...), counters.Situations()[m].Name...)
	}
	if len(s.situations) > 0 {
		s.line = append(s.line, ']')
	}
	if len(s.line) > 0 {
		if proc := s.config.Vocabulary.AppendProc(nil, s.proc); len(s.held.procs) > 0 && len(s.held.procs)+len(proc) < procWidth && s.at <= s.held.at+maxJoinDelay &&
			bytes.Equal(s.line, s.held.text) {
			s.held.procs = append(append(s.held.procs, ' '), proc...)
		} else {
			s.writeHeld()
			s.held.at, s.held.procs, s.held.text = s.at, proc, append(s.held.text[:0], s.line...)
		}
		s.line = s.line[:0]
	}
	for _, line := range s.disturbances {
		s.writeEvent("!", line)
	}
	s.disturbances, s.situations = s.disturbances[:0], s.situations[:0]
	if s.drawPending && s.run.Now() > s.at { // once for all events of the same time
		s.drawPending = false
		s.draw()
	}
}

// writeHeld writes the previous line, which flush keeps until the next one differs.
func (s *Story) writeHeld() {
	if len(s.held.procs) > 0 {
		s.write(s.held.at, s.held.procs, s.held.text)
		s.held.procs = s.held.procs[:0]
	}
}

// writeEvent writes a line about an event that is not the action of a process.
func (s *Story) writeEvent(mark, text string) {
	s.writeHeld()
	s.write(s.at, []byte(mark), []byte(text))
}

// write writes one line, and breaks it if it is too long.
func (s *Story) write(at sim.Time, proc, text []byte) {
	micros := at / 1000
	s.buffer = fmt.Appendf(s.buffer[:0], "%3d.%06d  %-*s ", micros/1_000_000, micros%1_000_000, procWidth, proc)
	for {
		cut := breakAt(text, lineWidth-len(indent))
		s.buffer = append(s.buffer, bytes.TrimRight(text[:cut], " ")...)
		s.out.Tell(s.buffer)
		if cut == len(text) {
			return
		}
		text = bytes.TrimLeft(text[cut:], " ")
		s.buffer = append(s.buffer[:0], indent...)
	}
}

// breakAt returns the position at which to break a text that has room for this many letters. That
// is the last blank that fits, or else the first one after it.
func breakAt(text []byte, room int) int {
	if len(text) <= room {
		return len(text)
	}
	cut := len(text)
	for i, c := range text {
		if c == ' ' && (i <= room || cut == len(text)) {
			cut = i
		}
		if i > room && cut < len(text) {
			break
		}
	}
	return cut
}

// remark writes a line about the run as a whole.
func (s *Story) remark(f fact, format string, args ...any) {
	s.flush()
	s.at, s.proc = s.run.Now(), 0
	text := fmt.Sprintf(format, args...)
	if s.record != nil {
		s.note(0, f, text)
		return
	}
	if s.events != nil {
		s.events.Event(s.at, s.proc, []byte(text))
	}
	s.writeEvent("-", text)
}
