package watch

import (
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/run/disk"
	"raftsim/raft"
	"raftsim/raft/storage"
)

// This file derives from the tickets of a server which entries are durable. If disks are judged by
// their bytes, package disks decides instead.

// writeSubmitted records the write of a Ready. Entries that it replaces no longer become durable by
// earlier writes.
func (n *Server) writeSubmitted(rd *raft.Ready, handed uint64) {
	if rd.Ticket == 0 {
		return
	}
	if len(rd.Entries) > 0 {
		for i := range n.Writes {
			n.Writes[i].Last = min(n.Writes[i].Last, rd.Entries[0].Index-1)
		}
	}
	n.Writes = append(n.Writes, facts.Write{Ticket: rd.Ticket, Last: min(n.Reported.Last, handed), At: n.watcher.Run.Now()})
}

// writeCompleted tells the judges that a ticket and all earlier ones have completed.
func (n *Server) writeCompleted(c disk.Completion) {
	if c.Err != nil || c.Ticket >= storage.InternalTickets-1 {
		return
	}
	if len(n.Writes) > 0 && n.IsSlow(n.Writes[0].At) {
		n.SlowWrite = n.watcher.Run.Now()
	}
	n.SyncedAt = n.watcher.Run.Now()
	done := 0
	for done < len(n.Writes) && n.Writes[done].Ticket <= uint64(c.Ticket) {
		n.watcher.Checker.Durable(n.ID, n.Writes[done].Last)
		done++
	}
	n.Writes = n.Writes[:copy(n.Writes, n.Writes[done:])]
}
