package nemesis

import (
	"slices"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// A follower that forwards a request waits for a result, which its process or its connection may not live to get. The first data
// that it sends to another server after a client's request counts as that request.

var forwards = Profile{
	Name: "forwards", doc: "a follower restarts or loses its connections just after it has forwarded a request",
	shape: shape{length: 1, density: 1, breadth: 10},
	needs: needs{
		needsAll: []string{"aimed"}, needsOne: []string{"kill", "reset"},
		suits: func(f *clusterfile.File) bool { return slices.Max(f.ServerCounts()) > 1 },
	},
	focus: focus{
		isFocused: true, isWide: true, noSureFaults: yes[*Nemesis], slotsAtSend: noSlots, atCue: (*Nemesis).drawAtForward,
		shapeLoad: func(_ *Nemesis, load *workload.Config) { load.Thinning = 2 },
	},
}

// request is the last operation that a client has begun at a server. It can have several requests, such as a read and a write.
type request struct {
	operation string
	number    uint64   // of its next request
	since     sim.Time // that request is in a packet from this time on
}

// atForward returns the fault that is aimed at a send. Each part of a timeout has cues of its own.
func (n *Nemesis) atForward(e Send) []sim.Disturbance {
	const parts, mostRequests = 4, 2
	r, now := n.requests[e.From], n.cluster.Now()
	isFresh := r.operation != "" && r.number < mostRequests && e.HeardClient >= r.since && now < e.HeardClient.Add(reaction)
	toLeader := e.To < stage.ClientBase && (e.To == n.leader || !n.knowsLeaders())
	if !isFresh || !toLeader {
		return nil
	}
	n.requests[e.From] = request{operation: r.operation, number: r.number + 1, since: e.HeardClient + 1}
	n.cues.request = r.operation
	period := uint64(now) * parts / uint64(n.file.Timeout)
	id := HashOf(HashStart+period*mostRequests+r.number, r.operation)
	return n.cue(e.From, cueForward, id, 0, func() string { return r.operation })
}

// drawAtForward draws the fate of that cue. The fault comes when the leader has the request, and the server is back at once.
func (n *Nemesis) drawAtForward(words *sim.Words) (sim.Value, bool) {
	if n.cues.kind != cueForward || !n.file.Plan.MayWrite(n.cues.request) || words.Below(3) == 0 {
		return sim.Value{}, false
	}
	way := n.config.Network.Delay + n.config.Network.Spread
	a := aim{delay: way + time.Duration(words.Between(0, int64(n.config.Disk.SyncLatency)))}
	a.blow, _ = n.blowOfRun(words, blowWeights{"kill": 1, "reset": 1})
	return sim.Value{N: a.number(), For: LogBelow(words, int64(n.file.Timeout/32), 5)}, true
}
