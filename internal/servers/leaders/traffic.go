package leaders

// Without the key leads or a known library, raftsim guesses the leader from the writes between servers. It reads no byte of them.
// A guess only aims faults. There are two signs:
//
//   - An election. A server syncs, and begins to talk to another one. That one syncs and responds, and the first writes to it
//     again at once. A vote looks like that, and so does the replication of an entry. A pre-vote has no sync, and a forwarded
//     request has the syncs in the other order. This sign comes with the first message of a term, which the setups need.
//   - A hub. For a while, one server exchanges clearly more writes with the others than any of them does.

import (
	"slices"
	"time"

	"raftsim/faults"
	"raftsim/sim"
)

// traffic has the recent writes and syncs of the servers.
type traffic struct {
	silence time.Duration // ends a talk
	period  time.Duration // over which the writes are counted
	groups  []faults.Side // the servers that may share a leader, the likeliest first

	servers   int
	pairs     []pair     // see between
	syncedAt  []sim.Time // by server
	periodEnd sim.Time
	lastHub   sim.ProcID // of the last period with an exchange
}

// pair is what two servers have written to each other. Its arrays have the server with the lower number first.
type pair struct {
	lastAt sim.Time
	opener sim.ProcID // of the last talk
	stage  talkStage
	writes [2]int
	waited [2]time.Duration // the silences that each has ended
}

// talkStage says how much of an election a talk has shown.
type talkStage uint8

const (
	talkOfOtherKind talkStage = iota
	talkOpened
	talkOpenerSynced
	talkPeerSynced
	talkPeerResponded
)

func newTraffic(servers int, groups []faults.Side, timeout time.Duration) *traffic {
	return &traffic{
		silence: timeout / 10, period: timeout / 2, groups: groups,
		servers: servers, pairs: make([]pair, servers*servers), syncedAt: make([]sim.Time, servers+1),
	}
}

func (t *traffic) between(a, b sim.ProcID) *pair {
	return &t.pairs[int(min(a, b)-1)*t.servers+int(max(a, b)-1)]
}

func (t *traffic) isRecent(at, now sim.Time) bool { return at > 0 && now.Sub(at) <= t.silence }

// peers returns the other servers of a group.
func (t *traffic) peers(server sim.ProcID, group faults.Side) (all []sim.ProcID) {
	for peer := sim.ProcID(1); int(peer) <= t.servers; peer++ {
		if peer != server && group.Has(peer) {
			all = append(all, peer)
		}
	}
	return all
}

// synced takes the end of a sync.
func (t *traffic) synced(server sim.ProcID, now sim.Time) {
	t.syncedAt[server] = now
	for peer := sim.ProcID(1); int(peer) <= t.servers; peer++ {
		p := t.between(server, peer)
		switch isOpener := p.opener == server; {
		case !t.isRecent(p.lastAt, now):
		case p.stage == talkOpened && isOpener:
			p.stage = talkOpenerSynced
		case p.stage == talkOpened:
			p.stage = talkOfOtherKind
		case p.stage == talkOpenerSynced && !isOpener:
			p.stage = talkPeerSynced
		}
	}
}

// wrote takes a write, and returns the server that seems to lead in place of the given one, or 0.
func (t *traffic) wrote(from, to, leader sim.ProcID, now sim.Time) (successor sim.ProcID) {
	if now >= t.periodEnd {
		hub := t.hub()
		if hub != leader && (hub == t.lastHub || leader == 0) { // a candidate that loses is the hub of one period
			successor = hub
		}
		t.beginPeriod(hub, now)
	}
	p := t.between(from, to)
	t.follow(p, from, to, now)
	if p.opener == from && p.stage == talkPeerResponded && from != leader && t.hasVotes(from, to, now) {
		t.beginPeriod(from, now)
		return from
	}
	return successor
}

func (t *traffic) follow(p *pair, from, to sim.ProcID, now sim.Time) {
	switch {
	case !t.isRecent(p.lastAt, now) && t.isRecent(t.syncedAt[from], now):
		p.opener, p.stage = from, talkOpenerSynced
	case !t.isRecent(p.lastAt, now):
		p.opener, p.stage = from, talkOpened
	case p.stage == talkPeerSynced && from != p.opener:
		p.stage = talkPeerResponded
	}
	end := 0
	if from > to {
		end = 1
	}
	p.writes[end]++
	p.waited[end] += min(now.Sub(p.lastAt), t.period)
	p.lastAt = now
}

// hasVotes reports whether enough servers have responded for a majority in the group of two servers. It uses their votes up.
func (t *traffic) hasVotes(candidate, voter sim.ProcID, now sim.Time) bool {
	at := slices.IndexFunc(t.groups, func(group faults.Side) bool { return group.Has(candidate) && group.Has(voter) })
	if at < 0 {
		return false
	}
	voters := slices.DeleteFunc(t.peers(candidate, t.groups[at]), func(peer sim.ProcID) bool {
		p := t.between(candidate, peer)
		return p.opener != candidate || p.stage != talkPeerResponded || !t.isRecent(p.lastAt, now)
	})
	if len(voters) < t.groups[at].Len()/2 {
		return false
	}
	for _, peer := range voters {
		t.between(candidate, peer).stage = talkOfOtherKind
	}
	return true
}

func (t *traffic) beginPeriod(hub sim.ProcID, now sim.Time) {
	if slices.ContainsFunc(t.pairs, pair.isExchange) {
		t.lastHub = hub
	}
	t.periodEnd = now.Add(t.period)
	for i := range t.pairs {
		t.pairs[i].writes, t.pairs[i].waited = [2]int{}, [2]time.Duration{}
	}
}

func (p pair) isExchange() bool { return p.writes[0] > 0 && p.writes[1] > 0 }

// hub returns that of the first group that has one, or 0.
func (t *traffic) hub() sim.ProcID {
	for _, group := range t.groups {
		if hub := t.hubOf(group); hub != 0 {
			return hub
		}
	}
	return 0
}

// share is the part of a server in the exchanges of a period.
type share struct {
	server        sim.ProcID
	peers, writes int
}

func (t *traffic) hubOf(group faults.Side) sim.ProcID {
	var shares []share
	for _, server := range t.peers(0, group) {
		s := share{server: server}
		for _, peer := range t.peers(server, group) {
			if p := t.between(server, peer); p.isExchange() {
				s.peers++
				s.writes += p.writes[0] + p.writes[1]
			}
		}
		if s.peers > 0 {
			shares = append(shares, s)
		}
	}
	slices.SortStableFunc(shares, func(a, b share) int { return b.writes - a.writes })
	const leadInTenths = 13
	switch {
	case len(shares) == 0, shares[0].peers < group.Len()/2:
		return 0
	case len(shares) == 2: // the one that asks ends the long silences
		if p := t.between(shares[0].server, shares[1].server); p.waited[0] < p.waited[1] {
			return shares[1].server
		}
		return shares[0].server
	case 10*shares[0].writes > leadInTenths*shares[1].writes:
		return shares[0].server
	}
	return 0
}
