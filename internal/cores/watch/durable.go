package watch

import (
	"raftsim/internal/run/disk"
	"raftsim/raft"
	"raftsim/raft/storage"
	"raftsim/sim"
)

// This file derives from the tickets of a server which entries are durable. If disks are judged by
// their bytes, disks.go decides instead.

// write is a write in progress. When its ticket completes, the log is on disk up to last.
type write struct {
	ticket, last uint64
	at           sim.Time // when it began
}

// writeSubmitted records the write of a Ready. Entries that it replaces no longer become durable by
// earlier writes.
func (n *Server) writeSubmitted(rd *raft.Ready, handed uint64) {
	if rd.Ticket == 0 {
		return
	}
	if len(rd.Entries) > 0 {
		for i := range n.writes {
			n.writes[i].last = min(n.writes[i].last, rd.Entries[0].Index-1)
		}
	}
	n.writes = append(n.writes, write{ticket: rd.Ticket, last: min(n.reported.last, handed), at: n.watcher.run.Now()})
}

// writeCompleted tells the judges that a ticket and all earlier ones have completed.
func (n *Server) writeCompleted(c disk.Completion) {
	if c.Err != nil || c.Ticket >= storage.InternalTickets-1 {
		return
	}
	if len(n.writes) > 0 && n.isSlow(n.writes[0].at) {
		n.slowWrite = n.watcher.run.Now()
	}
	n.syncedAt = n.watcher.run.Now()
	done := 0
	for done < len(n.writes) && n.writes[done].ticket <= uint64(c.Ticket) {
		n.watcher.judges.Durable(n.id, n.writes[done].last)
		done++
	}
	n.writes = n.writes[:copy(n.writes, n.writes[done:])]
}
