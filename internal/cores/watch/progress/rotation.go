package progress

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft/client"
	"raftsim/sim"
)

// This file excuses a wait that a load balancer has caused. In a case without the line spread, all requests share one
// rotation, and clients that retry in step with it can miss the leader for ever. Stored cases need that rotation to keep
// their runs. Each seed chooses the line, so a campaign never uses this exemption.

// A detour is a time in which balancers have sent each attempt of a client to a server that could not bring it to a working leader.
type detour struct {
	from, until sim.Time
	isOver      bool
}

// detourKey names the commands or the reads of a client.
type detourKey struct {
	client uint64
	reads  bool
}

func commandsOf(cl facts.Client) detourKey { return detourKey{client: cl.ID()} }
func readsOf(cl facts.Client) detourKey    { return detourKey{client: cl.ID(), reads: true} }

// RequestRotated is called when a balancer with a shared rotation sends a request to a server.
func (j *Judge) RequestRotated(to uint64, r *client.Request) {
	isRead := r.Kind == client.KindRead
	followsOpenCommand := r.Kind == client.KindCommand && r.Prev >= r.Ack // the leader may keep it until that one arrives
	if followsOpenCommand || isRead && r.Read.Own() {
		return
	}
	if j.detours == nil {
		j.detours = make(map[detourKey][]detour)
	}
	key, now := detourKey{client: r.Client, reads: isRead}, j.Run.Now()
	all, misses := j.detours[key], j.missesLeader(j.servers[to-1])
	if len(all) == 0 || all[len(all)-1].isOver {
		if !misses {
			return
		}
		all = append(all, detour{from: now})
		j.detours[key] = all
	}
	last := &all[len(all)-1]
	if misses {
		last.until = now.Add(j.Config.AttemptTimeout)
	} else {
		last.until, last.isOver = min(last.until, now), true
	}
}

// missesLeader reports whether the cluster has a working leader, which a request to this server does not reach.
func (j *Judge) missesLeader(n *Server) bool {
	leader, now := j.leader(), j.Run.Now()
	if leader == nil || leader == n || leader.ReachesQuorumSince() > now {
		return false
	}
	forwards := j.Config.Forwards && n.Status.Lead == leader.ID && leader.ReachesSince(n.Node) <= now
	return !forwards
}

// excusesByRotation reports whether one detour has taken more than half of a wait that began at a time.
func (j *Judge) excusesByRotation(key detourKey, since sim.Time) bool {
	now := j.Run.Now()
	isLong := func(d detour) bool { return min(d.until, now).Sub(max(d.from, since)) > now.Sub(since)/2 }
	return j.Exempt(checker.ExemptSharedRotation, slices.ContainsFunc(j.detours[key], isLong))
}
