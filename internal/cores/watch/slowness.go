package watch

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/raft"
	"raftsim/sim"
)

// Slowness says which progress a cluster need not make, because the options of the run make it too
// slow. The zero value belongs to a cluster that must make all of it.
type Slowness struct {
	Leaders   bool // heartbeats and votes wait too long at servers, disks or links
	Answers   bool // clients may wait for an answer until the run ends
	Faults    bool // the same, but only before the faults end
	Turns     bool // other clients may take all places at the leader until the run ends
	Writes    bool // a write of many entries may take longer than an election timeout
	Applies   bool // the same for a state machine that applies them
	Snapshots bool // a server may receive a snapshot until the run ends
	Doubled   bool // most messages arrive twice, so there are more answers
}

// outOfLuck reports whether a client has got no answer only because other clients took all places
// at the leader. A server has refused it as busy, and it may have asked askedServers others since
// then, for one timeout each. Another client has written.
func (w *Watcher) outOfLuck(cl Client) bool {
	busy, timeout := cl.Waits().Busy, max(w.config.Raft.ElectionTimeout, w.config.AttemptTimeout)
	areTurnsSlow := w.config.Slowness.Turns || !w.config.Abilities.FastCatchUp // the estimate is for a leader that sends entries at once
	if !areTurnsSlow || busy == 0 || w.run.Now() > busy.Add(askedServers*timeout) {
		return false
	}
	return slices.ContainsFunc(w.clients, Client.Wrote)
}

// catchesUp reports whether a server that has applied nothing new is about to: it writes entries,
// or has got more than this number of parts of snapshots. That is progress only if it takes long.
func (n *Server) catchesUp(pieces uint64) bool {
	w, slow := n.watcher, &n.watcher.config.Slowness
	replays := n.replaysAfter(w.run.Now().Add(-w.config.Raft.ElectionTimeout))
	return w.exempt(checker.ExemptSlowCatchUp, replays || n.steppedLately() || slow.Leaders || slow.Writes && len(n.writes) > 0 || slow.Applies && n.applies()) ||
		w.exempt(checker.ExemptSlowSnapshots, slow.Snapshots && n.pieces > pieces)
}

// applies reports whether a server has committed entries that wait for its disk or its state machine. A batch takes
// less than leadingTimeouts, unless the options excuse a missing leader too.
func (n *Server) applies() bool {
	works := len(n.writes) > 0 || n.watcher.run.Now() <= n.batchAt.Add(n.timeouts(leadingTimeouts))
	return works && n.reported.commit > n.appliedIndex()
}

// replay is the work of a state machine on the log that its server had at its start.
type replay struct {
	last uint64   // the last entry of that log
	end  sim.Time // of the work on those of its entries that the state machine has got so far
}

// noteReplay takes an entry that a server applies. That takes one instant, and the state machine is busy afterwards.
func (n *Server) noteReplay(e *raft.Entry) {
	if cost := n.watcher.config.ApplyCost; cost > 0 && e.Index <= n.replay.last {
		n.replay.end = max(n.replay.end, n.watcher.run.Now()).Add(cost)
	}
}

// replaysAfter reports whether the replay keeps the state machine busy after a time.
func (n *Server) replaysAfter(at sim.Time) bool { return n.replay.end > max(at, 0) }

// A server catches up at full speed if it needs at most catchUpSlack times Config.EntryTime for an entry.
// That estimate is for a mean link and a mean entry.
const catchUpSlack = 3

// noteCatchUp is called once per election timeout. It notes whether the leader can commit only with voters
// that lack committed entries, and get them at full speed. No leader can end that wait sooner (thesis §4.2.1).
// Other entries do not count, because a leader may have accepted too many. Clients also wait for a leader that replays its log.
func (w *Watcher) noteCatchUp(leader *Server) {
	var behind, ready faults.Side
	for _, n := range w.servers {
		got := n.reported.last - min(n.lastAtLook, n.reported.last)
		n.lastAtLook = n.reported.last
		fullSpeed := catchUpSlack*time.Duration(got)*w.config.EntryTime >= w.config.Raft.ElectionTimeout
		if leader != nil && n.reported.last < leader.reported.commit && fullSpeed || leader != nil && n.steppedLately() {
			behind |= faults.SideOf(n.proc)
		} else if n.host.Running() {
			ready |= faults.SideOf(n.proc)
		}
	}
	if behind != 0 && !leader.hasQuorum(ready) || leader != nil && leader.replaysAfter(w.run.Now()) {
		w.catchUpAt = w.run.Now()
	}
}

// hasQuorum reports whether a set of servers is a quorum of the configuration that n has.
func (n *Server) hasQuorum(among faults.Side) bool {
	conf := n.host.Configuration()
	return among.HasMajorityOf(conf.Voters) && among.HasMajorityOf(conf.Outgoing)
}

// majorityLost reports whether each possible leader needs a server whose disk a fault has damaged. Such a
// server does not start, or it abstains until a leader gives it the lost entries. Faults damage a minority,
// but a case may shrink the membership to it. A candidate needs all committed entries, and counts votes by
// its newest configuration, also before that is committed. Servers with newer logs refuse it.
func (w *Watcher) majorityLost() bool {
	leader := w.server(w.run.Leader())
	isLost := func(n *Server) bool {
		return n.health.damaged && (!n.host.Running() || leader == nil && n.beliefs.lost.NewerThan(n.lastEntry()))
	}
	canLead := func(c *Server) bool {
		var helpers faults.Side
		for _, n := range w.servers {
			if !isLost(n) && (c == leader || !n.lastEntry().NewerThan(c.lastEntry())) {
				helpers |= faults.SideOf(n.proc)
			}
		}
		canStand := leader == nil && c.host.Running() && !isLost(c) && c.lastEntry().Index >= w.judges.LedgerEnd()
		return (c == leader || canStand) && c.hasQuorum(helpers)
	}
	return slices.ContainsFunc(w.servers, isLost) && !slices.ContainsFunc(w.servers, canLead)
}

// lastEntry returns the last entry of the log of a server, or zero if it is down.
func (n *Server) lastEntry() raft.EntryID {
	return raft.EntryID{Index: n.status.LastIndex, Term: n.status.LastTerm}
}
