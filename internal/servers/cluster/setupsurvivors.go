package cluster

// This file says what each single server owes while a minority is out. Its clients need a response from it, but a follower may
// refuse or redirect. So it owes no more than the servers of its Raft cluster have all shown while none was out.

import (
	"slices"

	"raftsim/faults"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// reaction is what a client has got from the server that it asked first. A greater one is better.
type reaction uint8

const (
	silent  reaction = iota // the time of the operation has run out
	refused                 // an error has come before that
	sentOn                  // the client has tried a server that is out, or has left this one alone, by its own choice
	served
)

// service has the reactions to a read and to a write.
type service struct{ read, write reaction }

func (s service) to(r *workload.Request) reaction {
	if r.IsWrite {
		return s.write
	}
	return s.read
}

// reactionTo takes a request that has ended.
func (p *player) reactionTo(r *workload.Request, out faults.Side) reaction {
	named := p.serversIn(r.Redirect()) &^ faults.SideOf(r.Server)
	leadsAstray := named != 0 && named&^out == 0
	contacted := p.minorities.contacted[r.Client()]
	wentElsewhere := contacted&out != 0 || out != 0 && !contacted.Has(r.Server)
	switch {
	case r.IsAnswered():
		return served
	case leadsAstray:
		return refused
	case wentElsewhere:
		return sentOn
	case r.Took() < p.config.OperationTimeout:
		return refused
	}
	return silent
}

func (p *player) serversIn(text string) (named faults.Side) {
	hosts := requests.HostsIn(text)
	for _, id := range p.stage.Servers {
		if slices.Contains(hosts, stage.NameOf(id)) || slices.Contains(hosts, clusterfile.AddressOf(id).String()) {
			named |= faults.SideOf(id)
		}
	}
	return named
}

// contacts takes a dial or a write of one machine to another.
func (d *director) contacts(from, to sim.ProcID) {
	if p := d.playing; p != nil && p.minorities.contacted != nil && to != 0 && to < stage.ClientBase {
		p.minorities.contacted[from] |= faults.SideOf(to)
	}
}

// request sends a request, and reports whether it has ended.
func (p *player) request(r workload.Request) (sent *workload.Request, hasEnded bool) {
	p.minorities.contacted = map[sim.ProcID]faults.Side{}
	sent = p.send(r)
	return sent, sent.HasBegun() && p.wait(p.workload.ClosingTime(), sent.HasEnded)
}

// askedPeersOf returns the servers outside a side that some client asks, and that form a Raft cluster with a given server.
func (p *player) askedPeersOf(server sim.ProcID, out faults.Side) []sim.ProcID {
	return slices.DeleteFunc(p.askedOutside(out), func(other sim.ProcID) bool {
		role := p.node(other).role
		return role.NoFailover || role.RaftCluster() != p.node(server).role.RaftCluster()
	})
}

// learnService asks each peer of a server while none is out.
func (p *player) learnService(server sim.ProcID) {
	peers, name := p.askedPeersOf(server, 0), p.node(server).role.RaftCluster()
	if len(peers) == 0 {
		return
	}
	if p.minorities.shown == nil {
		p.minorities.shown = map[string]service{}
	}
	best := p.minorities.shown[name]
	best.read = max(best.read, p.commonReaction(peers, workload.Request{}))
	best.write = max(best.write, p.commonReaction(peers, workload.Request{IsWrite: true}))
	p.minorities.shown[name] = best
}

// commonReaction returns the worst reaction of some servers. No design lets only one of several servers stay silent, so an
// earlier outage has blocked that one, and it does not count.
func (p *player) commonReaction(servers []sim.ProcID, r workload.Request) reaction {
	const tries = 2 // a follower may first have to notice that its connection is dead
	all := make([]reaction, len(servers))
	for i, server := range servers {
		r.Server = server
		for try := 0; try < tries && all[i] != served; try++ {
			if sent, hasEnded := p.request(r); hasEnded {
				all[i] = max(all[i], p.reactionTo(sent, 0))
			}
		}
	}
	slices.Sort(all)
	if all[0] == silent && len(all) >= clusterfile.FewestWithSpare {
		return all[1]
	}
	return all[0]
}

// owedByEach returns what each peer of a server must do. Before the rest, a miss is no violation, so it demands the most.
func (p *player) owedByEach(server sim.ProcID) service {
	if !p.minorities.hasRested {
		return service{read: sentOn, write: sentOn}
	}
	shown := p.minorities.shown[p.node(server).role.RaftCluster()]
	return service{read: min(shown.read, sentOn), write: min(shown.write, sentOn)}
}
