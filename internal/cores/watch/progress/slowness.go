package progress

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/sim"
)

// outOfLuck reports whether a client has got no answer only because other clients took all places
// at the leader. A server has refused it as busy, and it may have asked askedServers others since
// then, for one timeout each. Another client has written.
func (j *Judge) outOfLuck(cl facts.Client) bool {
	busy, timeout := cl.Waits().Busy, max(j.Config.Raft.ElectionTimeout, j.Config.AttemptTimeout)
	areTurnsSlow := j.Config.Slowness.Turns || !j.Config.Abilities.FastCatchUp // the estimate is for a leader that sends entries at once
	if !areTurnsSlow || busy == 0 || j.Run.Now() > busy.Add(askedServers*timeout) {
		return false
	}
	return slices.ContainsFunc(j.Clients, facts.Client.Wrote)
}

// catchesUp reports whether a server that has applied nothing new is about to: it writes entries,
// or has got more than this number of parts of snapshots. That is progress only if it takes long.
func (n *Server) catchesUp(pieces uint64) bool {
	j, slow := n.judge, &n.judge.Config.Slowness
	replays := n.replaysAfter(j.Run.Now().Add(-j.Config.Raft.ElectionTimeout))
	return j.Exempt(checker.ExemptSlowCatchUp, replays || n.SteppedLately() || slow.Leaders || slow.Writes && len(n.Writes) > 0 || slow.Applies && n.applies()) ||
		j.Exempt(checker.ExemptSlowSnapshots, slow.Snapshots && n.Pieces > pieces)
}

// applies reports whether a server has committed entries that wait for its disk or its state machine. A batch takes
// less than LeadingTimeouts, unless the options excuse a missing leader too.
func (n *Server) applies() bool {
	works := len(n.Writes) > 0 || n.judge.Run.Now() <= n.batchAt.Add(n.Timeouts(facts.LeadingTimeouts))
	return works && n.Reported.Commit > n.AppliedIndex()
}

// replay is the work of a state machine on the log that its server had at its start.
type replay struct {
	last uint64   // the last entry of that log
	end  sim.Time // of the work on those of its entries that the state machine has got so far
}

// Applied takes an entry that a server applies. That takes one instant, and the state machine is busy afterwards.
func (n *Server) Applied(e *raft.Entry) {
	if cost := n.judge.Config.ApplyCost; cost > 0 && e.Index <= n.replay.last {
		n.replay.end = max(n.replay.end, n.judge.Run.Now()).Add(cost)
	}
}

// replaysAfter reports whether the replay keeps the state machine busy after a time.
func (n *Server) replaysAfter(at sim.Time) bool { return n.replay.end > max(at, 0) }

// A server catches up at full speed if it needs at most catchUpSlack times Config.EntryTime for an entry.
// That estimate is for a mean link and a mean entry.
const catchUpSlack = 3

// NoteCatchUp is called once per election timeout. It notes whether the leader can commit only with voters
// that lack committed entries, and get them at full speed. No leader can end that wait sooner (thesis §4.2.1).
// Other entries do not count, because a leader may have accepted too many. Clients also wait for a leader that replays its log.
func (j *Judge) NoteCatchUp() {
	leader := j.leader()
	var behind, ready faults.Side
	for _, n := range j.servers {
		got := n.Reported.Last - min(n.lastAtLook, n.Reported.Last)
		n.lastAtLook = n.Reported.Last
		fullSpeed := catchUpSlack*time.Duration(got)*j.Config.EntryTime >= j.Config.Raft.ElectionTimeout
		if leader != nil && n.Reported.Last < leader.Reported.Commit && fullSpeed || leader != nil && n.SteppedLately() {
			behind |= faults.SideOf(n.Proc)
		} else if n.Host.Running() {
			ready |= faults.SideOf(n.Proc)
		}
	}
	if behind != 0 && !leader.HasQuorum(ready) || leader != nil && leader.replaysAfter(j.Run.Now()) {
		j.catchUpAt = j.Run.Now()
	}
}

// majorityLost reports whether each possible leader needs a server whose disk a fault has damaged. Such a
// server does not start, or it abstains until a leader gives it the lost entries. Faults damage a minority,
// but a case may shrink the membership to it. A candidate needs all committed entries, and counts votes by
// its newest configuration, also before that is committed. Servers with newer logs refuse it.
func (j *Judge) majorityLost() bool {
	leader := j.leader()
	isLost := func(n *Server) bool {
		return n.Health.Damaged && (!n.Host.Running() || leader == nil && n.others.Lost().NewerThan(n.lastEntry()))
	}
	canLead := func(c *Server) bool {
		var helpers faults.Side
		for _, n := range j.servers {
			if !isLost(n) && (c == leader || !n.lastEntry().NewerThan(c.lastEntry())) {
				helpers |= faults.SideOf(n.Proc)
			}
		}
		canStand := leader == nil && c.Host.Running() && !isLost(c) && c.lastEntry().Index >= j.Checker.LedgerEnd()
		return (c == leader || canStand) && c.HasQuorum(helpers)
	}
	return slices.ContainsFunc(j.servers, isLost) && !slices.ContainsFunc(j.servers, canLead)
}

// lastEntry returns the last entry of the log of a server, or zero if it is down.
func (n *Server) lastEntry() raft.EntryID {
	return raft.EntryID{Index: n.Status.LastIndex, Term: n.Status.LastTerm}
}
