package progress

import (
	"math/bits"
	"slices"

	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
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

// worksSince reports whether a server has worked since a time, and its disk was never damaged.
func (n *Server) worksSince(at sim.Time) bool { return !n.Health.Damaged && n.RunsSince(at) }

// workingQuorum returns a quorum that has worked since a time and that the client has reached since
// then, 0 if there is none.
func (j *Judge) workingQuorum(cl facts.Client, since sim.Time) faults.Side {
	askers := j.workingAskers(cl, since)
	if askers == nil {
		return 0
	}
	voters := j.Run.Voters()
	var working uint32 // bit i stands for server i
	var links [32]uint32
	for _, n := range j.servers {
		if !voters.Has(n.Proc) {
			continue
		}
		reached := j.reached(askers, n.Proc, since)
		if !reached && !j.Config.Forwards && j.mayLead(n, since) {
			return 0
		}
		if !reached || !n.worksSince(since) {
			continue
		}
		for _, o := range j.servers[:n.ID-1] {
			if working>>o.ID&1 != 0 && j.linked(n.Proc, o.Proc, since) {
				links[n.ID] |= 1 << o.ID
				links[o.ID] |= 1 << n.ID
			}
		}
		working |= 1 << n.ID
	}
	return faults.Side(connected(&links, working, voters.Len()/2+1))
}

// workingAskers returns the client and all fronts. It returns nil unless the fronts, and their links with the
// client, have worked since a time.
func (j *Judge) workingAskers(cl facts.Client, since sim.Time) []sim.ProcID {
	j.askers = append(j.askers[:0], stage.ClientBase+sim.ProcID(cl.ID()))
	for _, f := range j.fronts {
		if f.out || f.worksSince > since || !j.linked(f.proc, j.askers[0], since) {
			return nil
		}
		j.askers = append(j.askers, f.proc)
	}
	return j.askers
}

// isUndisturbed reports whether no server has been able to disturb a working quorum since a time. Each other
// server is a voter that works and has links with the quorum and with all such voters, or it is down, or
// none of its messages reaches them. Without check-quorum it must not lead, because it would keep clients.
func (j *Judge) isUndisturbed(quorum faults.Side, since sim.Time) bool {
	group, voters := quorum, j.Run.Voters()
	for _, n := range j.servers {
		lacksLink := func(o *Server) bool { return group.Has(o.Proc) && !j.linked(n.Proc, o.Proc, since) }
		if !group.Has(n.Proc) && voters.Has(n.Proc) && n.worksSince(since) && !slices.ContainsFunc(j.servers, lacksLink) {
			group |= faults.SideOf(n.Proc)
		}
	}
	for _, n := range j.servers {
		if group.Has(n.Proc) || !n.Host.Up() && n.Health.Down <= since {
			continue
		}
		hears := func(o *Server) bool { return group.Has(o.Proc) && j.Run.CutSince(n.Proc, o.Proc) > since }
		if j.LacksCheckQuorum() && (!n.RunsSince(since) || n.Host.Status().Role == raft.StateLeader) || slices.ContainsFunc(j.servers, hears) {
			return false
		}
	}
	return true
}

// reached reports whether all links between the askers and a server have worked since a time.
func (j *Judge) reached(askers []sim.ProcID, server sim.ProcID, since sim.Time) bool {
	isCutOff := func(asker sim.ProcID) bool { return !j.linked(asker, server, since) }
	return !slices.ContainsFunc(askers, isCutOff)
}

func (j *Judge) linked(a, b sim.ProcID, since sim.Time) bool {
	return j.Run.ReliableSince(a, b) <= since && j.Run.ReliableSince(b, a) <= since
}

// mayLead reports whether a server may have led since a time. It cannot lead while its process is
// down, or while it is cut off from a majority.
func (j *Judge) mayLead(n *Server, since sim.Time) bool {
	if !n.Host.Up() && n.Health.Down <= since {
		return false
	}
	voters, contacts := j.Run.Voters(), 1
	for _, o := range j.servers {
		if o != n && voters.Has(o.Proc) && j.Run.CutSince(n.Proc, o.Proc) > since && j.Run.CutSince(o.Proc, n.Proc) > since {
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
