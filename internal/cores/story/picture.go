package story

import (
	"fmt"

	"raftsim/raft"
)

// maxColumns is the number of log entries that a picture shows. It shows the last ones.
const maxColumns = 20

// draw writes a picture of all logs.
func (s *Story) draw() {
	from, last, wide := ^uint64(0), uint64(0), 1
	for i, n := range s.servers {
		if l := s.log(n.Proc); !n.Host.Spare() {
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
	for _, n := range s.servers {
		if n.Host.Spare() {
			continue
		}
		b = s.drawRow(append(b[:0], indent...), n, from, last, wide)
		s.out.Tell(b)
	}
	s.buffer = b
}

func (s *Story) drawRow(b []byte, n *Server, from, last uint64, wide int) []byte {
	term, role := "-", "down"
	commit := uint64(0)
	if n.Host.Up() {
		st := n.Host.Status()
		commit = st.Commit
		term = fmt.Sprintf("t%d", st.Term)
		if role = ""; n.Host.Running() && st.Role != raft.StateFollower {
			role = [...]string{raft.StateLeader: "leads", raft.StateCandidate: "stands", raft.StatePreCandidate: "asks"}[st.Role]
		}
		if n.Host.Paused() {
			role = "paused"
		}
	}
	b = fmt.Appendf(b, "n%-3d %-4s %-6s", n.ID, term, role)
	log := s.log(n.Proc)
	for i := from; i <= last; i++ {
		bar := byte(' ')
		if n.Host.Up() && i == commit+1 {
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
	if n.Host.Up() && commit == last {
		b = append(b, '|')
	}
	for len(b) > 0 && b[len(b)-1] == ' ' {
		b = b[:len(b)-1]
	}
	return b
}
