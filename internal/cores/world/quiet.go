package world

import (
	"slices"

	"raftsim/raft/client"
	"raftsim/sim"
)

// quietSession lets the cluster recover without the help of steady writes. These would bring a follower that
// is stuck a newer snapshot, or a new append. While it is quiet, the clients together make one operation through
// the log after each election, and one after the faults. A correct Raft may need that one to commit older entries.
type quietSession struct {
	*outageSession
	world           *World
	isQuiet, isOver bool
	hasElected      bool
	writer          operation // that operation; zero if a client may begin it
	wroteAt         sim.Time  // when it was completed, or sim.Never
}

// elected is called when a server begins to lead.
func (s *quietSession) elected() {
	after := s.world.config.QuietAfter
	if after > 0 && s.hasElected && s.kernel.Now() >= sim.Time(after) || s.isQuiet {
		s.allowOneWrite()
	}
	s.hasElected = true
}

// allowOneWrite begins the quiet time, or goes on with it.
func (s *quietSession) allowOneWrite() {
	if !s.isQuiet && !s.isOver {
		s.isQuiet = true
		s.world.watch.QuietBegan()
	}
	s.writer, s.wroteAt = operation{}, sim.Never
}

func (s *quietSession) end() {
	if s.isQuiet {
		s.world.watch.QuietEnded()
	}
	s.isQuiet, s.isOver = false, true
}

// Admits reports whether a client may begin an operation now.
func (s *quietSession) Admits(id, seq uint64, read client.ReadKind) bool {
	if !s.isQuiet || read != client.ReadLog {
		return true
	}
	if s.writer != (operation{}) {
		return false
	}
	s.writer = operation{client: id, seq: seq}
	return true
}

// Complete implements workload.Session.
func (s *quietSession) Complete(id, seq, step, index uint64, result []byte) error {
	if s.writer == (operation{client: id, seq: seq}) {
		s.wroteAt = s.kernel.Now()
	}
	return s.outageSession.Complete(id, seq, step, index, result)
}

// Abandon implements workload.Session.
func (s *quietSession) Abandon(id, seq, step uint64) {
	if s.writer == (operation{client: id, seq: seq}) {
		s.writer = operation{}
	}
	s.outageSession.Abandon(id, seq, step)
}

// lookAtQuietCluster is called once per election timeout after the faults. The members have a whole liveness phase to
// catch up. If its first half ends without the write, they owe nothing, and the usual deadlines demand progress.
func (r *referee) lookAtQuietCluster() {
	w := r.world
	now, faultsEnd, length := w.stage.Kernel.Now(), sim.Time(w.config.Window), w.config.Liveness
	hasWritten := w.quiet.wroteAt <= faultsEnd.Add(length/2)
	switch {
	case hasWritten && w.haveMembersCaughtUp(), !hasWritten && now >= faultsEnd.Add(length/2):
		r.beginLivenessPhase()
	case now >= faultsEnd.Add(length):
		w.watch.CatchUpIsDue()
		r.beginLivenessPhase()
	default:
		w.watch.QuietGoesOn()
		r.scheduleLook(now.Add(w.config.Raft.ElectionTimeout), flagQuiet)
	}
}

// haveMembersCaughtUp reports whether each member that can run has applied all that the leader has committed.
func (w *World) haveMembersCaughtUp() bool {
	leader := w.server(w.Leader())
	if leader == nil {
		return false
	}
	voters, learners := w.Members()
	commit := leader.status().Commit
	return !slices.ContainsFunc(w.nodes[:w.slots()], func(n *node) bool {
		return (voters | learners).Has(n.Proc) && !n.diskLost && !n.GivenUp() && n.appliedIndex() < commit
	})
}
