// Package progress checks that a cluster serves its clients: during the faults (progress.go, steady.go), and at the deadlines
// after them (deadlines.go). exemptions.go and slowness.go say when it need not, and shown.go when a run may end early.
package progress

import (
	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/sim"
)

// Judge checks the progress of one run after another.
type Judge struct {
	*facts.Cluster
	// QuietUntil is when the quiet time of the cluster has ended: sim.Never while it lasts, and 0 without one.
	QuietUntil sim.Time

	servers []*Server // by id - 1
	fronts  []*Front

	waits     waitJudge
	end       quietEnd
	detours   map[detourKey][]detour // see rotation.go; for lookups only
	shedAt    sim.Time               // when a server that no fault slows down last dropped a request
	catchUpAt sim.Time               // when NoteCatchUp last saw that commits wait for a voter that catches up
	askers    []sim.ProcID           // scratch of workingQuorum
}

// Server has the facts about the progress of one server.
type Server struct {
	*facts.Node
	judge  *Judge
	others Others

	finalRead    finalRead
	followerRead followerRead
	replay       replay
	movement     movement
	fullAt       sim.Time // when it last refused a request as busy
	batchAt      sim.Time // when it last left entries for its state machine to apply later
	lastAtLook   uint64   // the last entry of its log when NoteCatchUp last ran
}

// Others is what the judge needs to know from the other watchers of a server.
type Others interface {
	// OwnCommit returns the last term in which the server has led, and when it committed an entry of it, or sim.Never.
	OwnCommit() (term uint64, at sim.Time)
	// OwesNothing reports whether no rule waits for this leader, and its members have sent no more than they need.
	OwesNothing(members faults.Side) bool
	// Lost returns the entry that the disk has lost, while the log is older than that.
	Lost() raft.EntryID
}

// Front has the outages of a front.
type Front struct {
	proc       sim.ProcID
	out        bool     // an outage is in effect
	worksSince sim.Time // the last outage ended then
}

// Reset begins a new run without servers, and reuses the memory of the last one.
func (j *Judge) Reset(c *facts.Cluster) {
	*j = Judge{
		Cluster: c, servers: j.servers[:0], fronts: j.fronts[:0], askers: j.askers,
		waits: j.waits, end: quietEnd{applied: j.end.applied[:0], pieces: j.end.pieces[:0]},
	}
	j.waits.reset(j)
}

// AddServer makes n the next server.
func (j *Judge) AddServer(n *Server, node *facts.Node, others Others) {
	*n = Server{Node: node, judge: j, others: others}
	j.servers = append(j.servers, n)
}

// AddFront makes f the front with this id.
func (j *Judge) AddFront(f *Front, id sim.ProcID) {
	*f = Front{proc: id}
	j.fronts = append(j.fronts, f)
}

// leader returns the leader of the highest term that has one now, or nil.
func (j *Judge) leader() *Server {
	if id := j.Run.Leader(); id != 0 {
		return j.servers[id-1]
	}
	return nil
}

// TimeIs is called before each event.
func (j *Judge) TimeIs(now sim.Time) {
	if now >= j.waits.next {
		j.judgeWaits()
	}
}

// EndedEarly is called instead of the last two deadlines.
func (j *Judge) EndedEarly() {
	j.RecordApplied()
	j.judgeConvergence()
}

// PreVoteVaries is called when a server restarts with another option for pre-vote than the others.
func (j *Judge) PreVoteVaries() { j.waits.noPreVote = j.Exempt(checker.ExemptNoPreVote, true) }

// ChunkArrived is called when a server gets a part of a snapshot.
func (j *Judge) ChunkArrived() { j.end.pieceAt = j.Run.Now() }

// Recovered is called when the server has read its disk.
func (n *Server) Recovered(initial *raft.InitialState) {
	n.replay = replay{last: initial.Offset + uint64(len(initial.Entries))}
}

// RequestShed is called when the server drops a request that has waited for too long.
func (n *Server) RequestShed() {
	if now := n.judge.Run.Now(); now > n.SlowUntil {
		n.judge.shedAt = now
	}
}

// RefusedAsBusy is called when the server has no place for a request.
func (n *Server) RefusedAsBusy() { n.fullAt = n.judge.Run.Now() }

// ApplyDeferred is called when the server leaves committed entries for its state machine to apply later.
func (n *Server) ApplyDeferred() { n.batchAt = n.judge.Run.Now() }

// OutageChanged is called when an outage begins or ends. out says whether one is in effect.
func (f *Front) OutageChanged(out bool, now sim.Time) { f.out, f.worksSince = out, now }
