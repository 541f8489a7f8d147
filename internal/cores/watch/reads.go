package watch

import (
	"slices"

	"raftsim/raft/client"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// This file tracks reads that bypass the log: the oldest state that each may see, and the lease
// that it may rely on.

// openRead is a read that a server has yet to answer from its state. Everything up to floor was
// committed when a server first received the read, so the answer must include it. elected was the
// newest term with a leader at that time, so a leader of an earlier term must not confirm the read.
type openRead struct {
	client, seq    uint64
	floor, elected uint64
	lease          bool
	arrived        sim.Time // at this server
}

// readArrived records a read that the server has to answer.
func (n *Server) readArrived(r *client.Request) {
	if r.Kind != client.KindRead {
		return
	}
	if r.Read.Own() {
		if r.Index > n.AppliedIndex() {
			n.watcher.Tally.ReadsWaited++
			if r.Read == client.ReadSequential {
				n.watcher.Tally.SequentialWaited++
			}
		}
		return
	}
	if r.Read == client.ReadFollower {
		n.progress.FollowerReadArrived()
	}
	asked := n.watcher.firstRead(r.Client, r.Seq)
	if len(n.openReads) == maxOpenReads {
		return
	}
	if slices.ContainsFunc(n.openReads, func(o openRead) bool { return o.client == r.Client && o.seq == r.Seq }) {
		return
	}
	n.openReads = append(n.openReads, openRead{r.Client, r.Seq, asked.floor, asked.elected, r.Read == client.ReadLease, n.watcher.Run.Now()})
}

// firstRead holds the last committed index and the highest term with a leader at the time when a
// server first received a read.
type firstRead struct{ seq, floor, elected uint64 }

// firstRead returns these facts for a read, and records them if the read is new. All attempts of an
// operation share them, because the answer to one attempt may be the result of another.
func (w *Watcher) firstRead(id, seq uint64) firstRead {
	asked := w.firstReads[id]
	for i := len(asked) - 1; i >= 0; i-- {
		if asked[i].seq == seq {
			return asked[i]
		}
	}
	if len(asked) == maxFirstReads {
		asked = asked[:copy(asked, asked[maxFirstReads/2:])]
	}
	now := firstRead{seq, w.Checker.LedgerEnd(), w.Checker.LastTerm()}
	w.firstReads[id] = append(asked, now)
	return now
}

// maxFirstReads bounds the memory per client. No client still waits for an answer to an older read.
const maxFirstReads = 256

// maxOpenReads bounds the memory for reads that are never answered.
const maxOpenReads = 1 << 10

func (n *Server) readConfirmed(client, seq, term uint64) {
	n.watcher.Story.ReadConfirmed(&n.Told, client, workload.Operation(seq))
	for i := range n.openReads {
		if r := &n.openReads[i]; r.client == client && r.seq == seq {
			if !r.lease || !n.watcher.leasesVoid {
				n.watcher.Checker.ReadConfirmed(n.ID, term, r.elected)
				n.judgeReadQuorum(r, term)
			}
			return
		}
	}
}

// finishRead removes a read from the open reads of the server, and reports whether it was there. A
// leader lookup reuses the operation's number, so its reply does not complete the read.
func (n *Server) finishRead(r *client.Reply) (read openRead, found bool) {
	if r.Status == client.ReplyWho {
		return openRead{}, false
	}
	for i, o := range n.openReads {
		if o.client == r.Client && o.seq == r.Seq {
			n.openReads = append(n.openReads[:i], n.openReads[i+1:]...)
			return o, true
		}
	}
	return openRead{}, false
}
