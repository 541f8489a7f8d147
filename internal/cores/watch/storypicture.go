package watch

import (
	"fmt"

	"raftsim/raft"
)

// maxColumns is the number of log entries that a picture shows. It shows the last ones.
const maxColumns = 20

// draw writes a picture of all logs.
func (s *story) draw() {
	w := s.watcher
	from, last, wide := ^uint64(0), uint64(0), 1
	for i, n := range w.servers {
		if l := s.log(n.proc); !n.host.Spare() {
			from, last = min(from, l.first), max(last, l.last())
			if k := len(s.logs[i].entries); k > 0 {
				wide = max(wide, len(fmt.Sprint(l.entries[k-1].term)))
			}
		}
	}
	if last == 0 {
		return
	}
	wide = max(wide, len(fmt.Sprint(last)))
	if last >= maxColumns {
		from = max(from, last-maxColumns+1)
	}
	s.writeHeld()
	const indent = indent + "|  "
	b := fmt.Appendf(s.buffer[:0], "%s%-16s", indent, "")
	for i := from; i <= last; i++ {
		b = fmt.Appendf(b, " %*d", wide, i)
	}
	s.out.Tell(b)
	for _, n := range w.servers {
		if n.host.Spare() {
			continue
		}
		b = s.drawRow(append(b[:0], indent...), n, from, last, wide)
		s.out.Tell(b)
	}
	s.buffer = b
}

func (s *story) drawRow(b []byte, n *Server, from, last uint64, wide int) []byte {
	term, role := "-", "down"
	commit := uint64(0)
	if n.host.Up() {
		st := n.host.Status()
		commit = st.Commit
		term = fmt.Sprintf("t%d", st.Term)
		if role = ""; n.host.Running() && st.Role != raft.StateFollower {
			role = [...]string{raft.StateLeader: "leads", raft.StateCandidate: "stands", raft.StatePreCandidate: "asks"}[st.Role]
		}
		if n.host.Paused() {
			role = "paused"
		}
	}
	b = fmt.Appendf(b, "n%-3d %-4s %-6s", n.id, term, role)
	log := s.log(n.proc)
	for i := from; i <= last; i++ {
		bar := byte(' ')
		if n.host.Up() && i == commit+1 {
			bar = '|'
		}
		e, ok := log.at(i)
		switch {
		case ok:
			b = fmt.Appendf(b, "%c%*d", bar, wide, e.term)
		case i < log.first:
			b = fmt.Appendf(b, "%c%*s", bar, wide, ".")
		default:
			b = fmt.Appendf(b, "%c%*s", bar, wide, "")
		}
	}
	if n.host.Up() && commit == last {
		b = append(b, '|')
	}
	for len(b) > 0 && b[len(b)-1] == ' ' {
		b = b[:len(b)-1]
	}
	return b
}
