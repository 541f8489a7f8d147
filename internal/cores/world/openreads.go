package world

import (
	"slices"

	"raftsim/raft/client"
)

// operation identifies an operation of a client.
type operation struct{ client, seq uint64 }

// readArrived records a read that the server has to answer. Some faults are aimed at such servers.
func (n *node) readArrived(r *client.Request) {
	if r.Kind != client.KindRead || r.Read.Own() || len(n.openReads) == maxOpenReads {
		return
	}
	if op := (operation{r.Client, r.Seq}); !slices.Contains(n.openReads, op) {
		n.openReads = append(n.openReads, op)
	}
}

// readAnswered removes an answered read. A leader lookup reuses the operation's number, so its
// reply does not complete the read.
func (n *node) readAnswered(r *client.Reply) {
	if r.Status == client.ReplyWho {
		return
	}
	if i := slices.Index(n.openReads, operation{r.Client, r.Seq}); i >= 0 {
		n.openReads = slices.Delete(n.openReads, i, i+1)
	}
}

// maxOpenReads bounds the memory for reads that are never answered.
const maxOpenReads = 1 << 10
