package progress

import "raftsim/sim"

// finalRead tells whether a server has answered follower reads in the second half of the quiet end.
type finalRead struct {
	asked    sim.Time // when the first one arrived; 0 without one
	floor    uint64   // last index committed at that time
	answered bool
}

// followerRead says when a server last got a follower read, and when it last answered a read.
type followerRead struct{ asked, answered sim.Time }

// FollowerReadArrived is called when the server gets a follower read.
func (n *Server) FollowerReadArrived() {
	now := n.judge.Run.Now()
	if n.judge.end.halfOver && n.finalRead.asked == 0 {
		n.finalRead = finalRead{asked: now, floor: n.judge.Checker.LedgerEnd()}
	}
	n.followerRead.asked = now
}

// ReadAnswered is called when the server answers a read that bypasses the log.
func (n *Server) ReadAnswered() {
	n.followerRead.answered = n.judge.Run.Now()
	n.finalRead.answered = n.finalRead.answered || n.finalRead.asked > 0
}
