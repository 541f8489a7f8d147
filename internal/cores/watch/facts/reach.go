package facts

import (
	"slices"

	"raftsim/sim"
)

// This file says since when servers and links work, as progress/workingquorum.go defines that.

// ReachesQuorumSince returns the time since which a leader has worked, and has reached a majority
// that works. In a joint configuration, that is a majority of both halves. It returns sim.Never if
// it does not, and if it is not a voter.
func (n *Node) ReachesQuorumSince() sim.Time {
	conf := n.Host.Configuration()
	if !conf.IsVoter(n.ID) {
		return sim.Never
	}
	since := max(n.ConfiguredAt, n.ReachesSince(n))
	for _, voters := range [...][]uint64{conf.Voters, conf.Outgoing} {
		if len(voters) == 0 {
			continue
		}
		times := n.Cluster.times[:0]
		for _, id := range voters {
			times = append(times, n.countsOnSince(n.Cluster.Nodes[id-1]))
		}
		slices.Sort(times)
		since = max(since, times[len(times)/2])
		n.Cluster.times = times
	}
	return since
}

// countsOnSince is ReachesSince for a voter whose responses a leader needs. A voter in a later term drops its
// requests, and only a Strict core promises to tell the leader so.
func (n *Node) countsOnSince(voter *Node) sim.Time {
	if voter.Status.Term > n.Status.Term && !n.Cluster.Config.Abilities.Strict {
		return sim.Never
	}
	return n.ReachesSince(voter)
}

// ReachesSince returns the time since which another server, or n itself, has worked and n has
// reached it. It returns sim.Never if it does not, or if the disk of that server was damaged.
func (n *Node) ReachesSince(o *Node) sim.Time {
	if o.Health.Damaged {
		return sim.Never
	}
	return n.ReachesDamagedSince(o)
}

// ReachesDamagedSince is ReachesSince for a server whose disk may have been damaged.
func (n *Node) ReachesDamagedSince(o *Node) sim.Time {
	now := n.Cluster.Run.Now()
	if o != n && o.JoinedAfter > 0 && n.Status.ConfIndex <= o.JoinedAfter {
		return sim.Never // n knows only the former member with this id, which is gone
	}
	if !o.RunsSince(now) || len(o.Writes) > 0 && o.IsSlow(o.Writes[0].At) {
		return sim.Never
	}
	since := max(o.Health.Since, o.SlowWrite)
	if o != n {
		since = max(since, n.Cluster.Run.ReliableSince(n.Proc, o.Proc), n.Cluster.Run.ReliableSince(o.Proc, n.Proc))
	}
	return since
}

// IsSlow reports whether a write that began at a time takes longer than half an election timeout.
func (n *Node) IsSlow(began sim.Time) bool {
	return n.Cluster.Run.Now().Sub(began) > n.Cluster.Config.Raft.ElectionTimeout/2
}

// Health says since when a process and its machine work.
type Health struct {
	Since   sim.Time // may lie in the future: a disk stalls until then
	Down    sim.Time // when the process last ended
	Damaged bool     // a fault has damaged the disk
}

// Disturbed notes that the server does not work before a time.
func (h *Health) Disturbed(until sim.Time) { h.Since = max(h.Since, until) }

// RunsSince reports whether a server has worked since a time. Its disk may have lost data before.
func (n *Node) RunsSince(at sim.Time) bool {
	return n.Host.Running() && !n.Host.Paused() && n.Health.Since <= at
}
