package beliefs

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// receivedPart is the beginning of a snapshot that a server has stored.
type receivedPart struct {
	index, term, bytes uint64
	leaderTerm         uint64 // in which it has arrived
}

// chunkStored is called with each chunk of a Ready. Two leaders may encode one state in different ways.
func (n *Server) chunkStored(c *raft.Chunk, term uint64) {
	before, why := n.beliefs.received, ""
	n.beliefs.received = receivedPart{index: c.Index, term: c.Term, bytes: c.Offset + uint64(len(c.Data)), leaderTerm: term}
	switch {
	case !n.Cluster.Config.OwnCore:
	case c.Index <= n.beliefs.commit:
		why = "it has committed all entries of that snapshot"
	case c.Offset > 0 && before.leaderTerm != term:
		why = "the bytes before them are from another leader"
	case c.Index < before.index && before.leaderTerm == term:
		why = "its leader has begun to send a newer snapshot"
	}
	if why != "" {
		n.Cluster.AddMarked(checker.Evidence{}, checker.StateMachineSafety, "wrong-chunk-stored", why, n.ID, fmt.Sprintf(
			"n%d stores the bytes from %d on of the snapshot of entry %d, although %s", n.ID, c.Offset, c.Index, why))
	}
}

// judgeInstallation is called with each Ready of package raft. A snapshot replaces the log, so its write must be the only one.
func (n *Server) judgeInstallation(rd *raft.Ready) {
	installing := n.beliefs.snapshot.installing
	if installing && rd.Ticket != 0 || rd.Snapshot != nil && len(n.Writes) > 1 { // writes has that of this Ready
		n.actsDuringInstall("has another write under way")
	}
	for i := range rd.Messages {
		if installing && rd.Messages[i].Type == raft.MsgHeartbeatResp {
			n.actsDuringInstall("answers a heartbeat")
		}
	}
}

func (n *Server) actsDuringInstall(act string) {
	n.Cluster.AddMarked(checker.Evidence{}, checker.Durability, "acts-during-install", act, n.ID, fmt.Sprintf(
		"n%d %s while a snapshot replaces its log, and is not durable yet", n.ID, act))
}
