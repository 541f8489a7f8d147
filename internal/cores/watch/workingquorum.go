package watch

import (
	"math/bits"
	"slices"

	"raftsim/faults"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/sim"
)

// This file finds quorums that work. It looks at the simulated world only: at processes, machines,
// disks and links, and at nothing that servers claim.
//
//   - A server works while its process has recovered, its machine runs, and its disk completes
//     syncs. If its disk was damaged, it works again when it has joined again.
//   - A link works while it is not cut, loses nothing, and delivers within a heartbeat interval.
//   - A quorum works if it is a majority of the voters, all of these servers work, and all links
//     between them work, in both directions. Other servers may do anything.
//   - A client reaches the quorum if its links with all these servers work. Fronts between them,
//     and their links, must work too. Unless servers forward requests, the client must also reach
//     any other server that may lead.

// health says since when a process and its machine work.
type health struct {
	since   sim.Time // may lie in the future: a disk stalls until then
	down    sim.Time // when the process last ended
	damaged bool     // a fault has damaged the disk
	failed  bool     // the process has ended or refused to start, and no fault explains that
}

// disturbed notes that the server does not work before a time.
func (h *health) disturbed(until sim.Time) { h.since = max(h.since, until) }

// worksSince reports whether a server has worked since a time, and its disk was never damaged.
func (n *Server) worksSince(at sim.Time) bool { return !n.health.damaged && n.runsSince(at) }

// runsSince reports whether a server has worked since a time. Its disk may have lost data before.
// Clients cannot tell why a server is down. So with OnlyClients, a server that no fault has struck
// should work, even if it has failed.
func (n *Server) runsSince(at sim.Time) bool {
	running := n.host.Running() || n.health.failed && n.watcher.config.OnlyClients
	return running && !n.host.Paused() && n.health.since <= at
}

// workingQuorum returns a quorum that has worked since a time and that the client has reached since
// then, 0 if there is none.
func (w *Watcher) workingQuorum(cl Client, since sim.Time) faults.Side {
	askers := w.workingAskers(cl, since)
	if askers == nil {
		return 0
	}
	voters := w.run.Voters()
	var working uint32 // bit i stands for server i
	var links [32]uint32
	for _, n := range w.servers {
		if !voters.Has(n.proc) {
			continue
		}
		reached := w.reached(askers, n.proc, since)
		if !reached && !w.config.Forwards && w.mayLead(n, since) {
			return 0
		}
		if !reached || !n.worksSince(since) {
			continue
		}
		for _, o := range w.servers[:n.id-1] {
			if working>>o.id&1 != 0 && w.linked(n.proc, o.proc, since) {
				links[n.id] |= 1 << o.id
				links[o.id] |= 1 << n.id
			}
		}
		working |= 1 << n.id
	}
	return faults.Side(connected(&links, working, voters.Len()/2+1))
}

// workingAskers returns the client and all fronts. It returns nil unless the fronts, and their links with the
// client, have worked since a time.
func (w *Watcher) workingAskers(cl Client, since sim.Time) []sim.ProcID {
	w.askers = append(w.askers[:0], stage.ClientBase+sim.ProcID(cl.ID()))
	for _, f := range w.fronts {
		if f.out || f.worksSince > since || !w.linked(f.proc, w.askers[0], since) {
			return nil
		}
		w.askers = append(w.askers, f.proc)
	}
	return w.askers
}

// isUndisturbed reports whether no server has been able to disturb a working quorum since a time. Each other
// server is a voter that works and has links with the quorum and with all such voters, or it is down, or
// none of its messages reaches them. Without check-quorum it must not lead, because it would keep clients.
func (w *Watcher) isUndisturbed(quorum faults.Side, since sim.Time) bool {
	group, voters := quorum, w.run.Voters()
	for _, n := range w.servers {
		lacksLink := func(o *Server) bool { return group.Has(o.proc) && !w.linked(n.proc, o.proc, since) }
		if !group.Has(n.proc) && voters.Has(n.proc) && n.worksSince(since) && !slices.ContainsFunc(w.servers, lacksLink) {
			group |= faults.SideOf(n.proc)
		}
	}
	for _, n := range w.servers {
		if group.Has(n.proc) || !n.host.Up() && n.health.down <= since {
			continue
		}
		hears := func(o *Server) bool { return group.Has(o.proc) && w.run.CutSince(n.proc, o.proc) > since }
		if w.lacksCheckQuorum() && (!n.runsSince(since) || n.host.Status().Role == raft.StateLeader) || slices.ContainsFunc(w.servers, hears) {
			return false
		}
	}
	return true
}

// reached reports whether all links between the askers and a server have worked since a time.
func (w *Watcher) reached(askers []sim.ProcID, server sim.ProcID, since sim.Time) bool {
	isCutOff := func(asker sim.ProcID) bool { return !w.linked(asker, server, since) }
	return !slices.ContainsFunc(askers, isCutOff)
}

func (w *Watcher) linked(a, b sim.ProcID, since sim.Time) bool {
	return w.run.ReliableSince(a, b) <= since && w.run.ReliableSince(b, a) <= since
}

// mayLead reports whether a server may have led since a time. It cannot lead while its process is
// down, or while it is cut off from a majority.
func (w *Watcher) mayLead(n *Server, since sim.Time) bool {
	if !n.host.Up() && n.health.down <= since {
		return false
	}
	voters, contacts := w.run.Voters(), 1
	for _, o := range w.servers {
		if o != n && voters.Has(o.proc) && w.run.CutSince(n.proc, o.proc) > since && w.run.CutSince(o.proc, n.proc) > since {
			contacts++
		}
	}
	return 2*contacts > voters.Len()
}

// connected returns so many servers of a set that all have links with each other, 0 if there are
// not so many. The cost is exponential only where many links are missing.
func connected(links *[32]uint32, among uint32, size int) uint32 {
	for bits.OnesCount32(among) >= size {
		id := bits.TrailingZeros32(among)
		among &^= 1 << id
		if size == 1 {
			return 1 << id
		}
		if others := connected(links, among&links[id], size-1); others != 0 {
			return others | 1<<id
		}
	}
	return 0
}
