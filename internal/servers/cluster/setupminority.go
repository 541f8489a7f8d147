package cluster

// The setups minority-kill, minority-power and minority-cut, and their rule: while a minority of a kind is out, and all other
// servers work, a read and a write must get a response within the key recovery. Then each single server must respond,
// as setupsurvivors.go says.
//
// A server can be ready long before it has joined the others or caught up with them. So the first miss of a series is no
// violation: the minority comes back, the cluster gets a whole recovery, and the setup is repeated.
//
// Timers and full queues can stop the others long after they have served. So one outage of a series lasts a whole recovery.

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// minorities is the state of these setups in a series.
type minorities struct {
	hasBegun  bool // a minority has been out; before that, the cluster may still be adding its members
	hasRested bool // the cluster has had its whole recovery
	hasLasted bool // it has served after a long outage
	isOver    bool // further lines would only wait in vain

	shown     map[string]service         // by Role.RaftCluster: the best that all its servers have done
	contacted map[sim.ProcID]faults.Side // by machine: the servers that it has dialled or written to during the last request
}

// outage is the time in which one minority is out.
type outage struct {
	first  sim.ProcID // of the side
	side   faults.Side
	fault  sim.Purpose
	served bool
	missed *miss // if the servers are to blame
}

// miss is the last request without a response.
type miss struct {
	*workload.Request
	isAlone bool // other servers have served
}

// takeMinorityOut reports whether the line has had a verdict.
func (p *player) takeMinorityOut(line sim.Disturbance) bool {
	first, fault := nemesis.FirstOfMinority(line.Value), nemesis.FaultOfMinority(line.Key.Purpose())
	for p.awaitWholeCluster() {
		if server := cmp.Or(first, p.Leader()); server != 0 && p.minorities.hasBegun {
			p.learnService(server)
		}
		p.minorities.hasBegun = true
		leader, began := p.Leader(), p.Now()
		o := p.beginOutage(cmp.Or(first, leader), fault)
		if o.side == 0 {
			return false
		}
		p.demandService(&o)
		if o.missed != nil && p.minorities.hasRested {
			p.findNoFailover(o)
		}
		p.endOutage(o)
		if o.missed == nil || p.minorities.hasRested {
			const leastTimeouts = 2
			p.sleep(max(leastTimeouts*p.file.Timeout, min(p.Now().Sub(began), p.recovery()))) // retries have slowed down meanwhile
			return o.served || o.missed != nil
		}
		p.say(0, "the cluster gets %v to settle, and then another try", p.recovery())
		p.minorities.hasRested = true
		p.sleep(p.recovery())
		if o.side.Has(leader) {
			first = 0
		}
	}
	return false
}

func (p *player) countOutage(hasVerdict bool) {
	p.outages += evidence.One(hasVerdict)
	p.skipsOutage = p.skipsOutage || !hasVerdict
}

// awaitWholeCluster reports whether all servers work, and have responded to a read and a write.
func (p *player) awaitWholeCluster() bool {
	if p.minorities.isOver || p.hasLastingExcuse() {
		return false
	}
	p.restoreCalm()
	isWhole := func() bool { return !p.rolling.active && p.workload.Serves() && p.worksWithout(0) }
	if !p.wait(p.recovery(), isWhole) && !p.isCutShort() {
		p.presumeReady()
	}
	p.minorities.isOver = !isWhole() || p.firstUnserved(0) != nil
	return !p.minorities.isOver
}

// presumeReady is for servers that write the line of the key ready only at their first start. They have had all the time for it.
func (p *player) presumeReady() {
	for _, n := range p.servers() {
		if n.lacksOnlyLine() {
			n.life.logReady = true
			n.checkReady()
		}
	}
}

// worksWithout reports whether all servers outside a side are ready, reach each other, and have no excuse.
func (p *player) worksWithout(side faults.Side) bool {
	hindered := faults.SideOf(p.stage.Servers...) &^ side &^ faults.SideOf(p.connected()...)
	return hindered == 0 && !p.hasLastingExcuse()
}

// beginOutage takes a server out, and as many of the next ones as its kind can do without.
func (p *player) beginOutage(first sim.ProcID, fault sim.Purpose) outage {
	o := outage{first: first, fault: fault}
	if first == 0 || !p.node(first).role.OwesFailover(p.file.Lineup(p.config.Servers)) {
		return o
	}
	voters := p.leaders.VotersWith(first)
	most := min((voters.Len()-1)/2, int(cmp.Or(p.file.MaxDown, clusterfile.MostDown)))
	if p.leaders.HasSeveralGroups(first) { // a group may have fewer members than there are servers
		most = min(most, 1)
	}
	for _, server := range append([]sim.ProcID{first}, p.after(first, voters&^faults.SideOf(first))...)[:most] {
		if !p.node(server).role.NoFailover && !p.node(server).isSpared() && !p.nemesis.Excepts(server, fault) {
			o.side |= faults.SideOf(server)
		}
	}
	if fault == nemesis.PurposeRepartition {
		p.cut(o.side)
		return o
	}
	for _, server := range p.after(0, o.side) {
		p.restart(server, fault)
		p.node(server).CancelRestart()
	}
	return o
}

func (p *player) endOutage(o outage) {
	p.cut(0)
	for _, server := range p.after(0, o.side) {
		if n := p.node(server); !n.up() && !n.GivenUp() && !p.faultsEnded {
			n.ScheduleRestart(0)
		}
	}
}

// demandService gives no verdict if another fault comes in between, or if the clients do not make the requests.
func (p *player) demandService(o *outage) {
	lastFault, restarts := p.striking, p.counts.Restarts
	unanswered := p.firstMiss(o)
	if unanswered == nil && !p.minorities.hasLasted {
		p.writeDuringRecovery(o.side)
		unanswered = p.firstMiss(o)
		p.minorities.hasLasted = unanswered == nil
	}
	isUndisturbed := p.striking == lastFault && p.counts.Restarts == restarts && p.worksWithout(o.side)
	switch {
	case unanswered == nil:
		o.served = true
		p.say(0, "the servers have responded to a read and a write without %v", o.side)
	case isUndisturbed && unanswered.HasEnded() && !p.isCutShort():
		o.missed = unanswered
	}
}

// writeDuringRecovery lets a recovery pass, with some writes that the servers of a side miss.
func (p *player) writeDuringRecovery(out faults.Side) {
	const writes = 10
	servers := p.askedOutside(out)
	for i := range writes {
		p.sleep(p.recovery() / writes)
		p.send(workload.Request{IsWrite: true, Server: servers[i%len(servers)]})
	}
}

// firstMiss returns nil if the other servers serve together, and each of them then responds.
func (p *player) firstMiss(o *outage) *miss {
	if r := p.firstUnserved(o.side); r != nil {
		return &miss{Request: r}
	}
	for _, server := range p.askedPeersOf(o.first, o.side) {
		if r := p.firstBelow(p.owedByEach(o.first), []sim.ProcID{server}, o.side); r != nil {
			return &miss{Request: r, isAlone: true}
		}
	}
	return nil
}

// firstUnserved returns nil if some server outside a side serves a read, and some a write.
func (p *player) firstUnserved(out faults.Side) *workload.Request {
	return p.firstBelow(service{read: served, write: served}, p.askedOutside(out), out)
}

// firstBelow asks some servers in turn, for a read and then for a write. It returns nil when both have got what is owed.
// It gives up only when a request that began after the recovery has failed at each server.
func (p *player) firstBelow(owed service, servers []sim.ProcID, out faults.Side) *workload.Request {
	deadline, late := p.Now().Add(p.recovery()), 0
	r, failures := workload.Request{}, 0
	for len(servers) > 0 {
		if p.Now() >= deadline {
			late++
		}
		r.Server = servers[failures%len(servers)]
		sent, hasEnded := p.request(r)
		isMet := sent.HasEnded() && p.reactionTo(sent, out) >= owed.to(sent)
		switch {
		case isMet && r.IsWrite:
			return nil
		case isMet:
			r.IsWrite, late = true, 0
		case !hasEnded, late == len(servers):
			return sent
		default:
			failures++
			p.sleep(p.file.Timeout / 2)
		}
	}
	return &r
}

// askedOutside returns the servers outside a side that some client asks.
func (p *player) askedOutside(side faults.Side) []sim.ProcID {
	var asked faults.Side
	for i := range p.config.Plan.Clients {
		asked |= faults.SideOf(p.asked(stage.ClientBase + sim.ProcID(i+1))...)
	}
	return p.after(0, asked&^side)
}

func (p *player) findNoFailover(o outage) {
	p.minorities.isOver = true
	how := "down"
	if o.fault == nemesis.PurposeRepartition {
		how = "cut off"
	}
	v := checker.Violation{Property: checker.Liveness, Rule: nemesis.RuleNoFailover, Against: o.missed.Evidence()}
	v.Parts.Advice = fmt.Sprintf(". If your system has no failover by design, add %s = false to [[server]] in %s", clusterfile.KeyFailover, p.file.Name())
	failing := "the other servers"
	if o.missed.isAlone {
		v.Node, failing = uint64(o.missed.Server), "the cluster served, but "+stage.NameOf(o.missed.Server)
	}
	if o.side.Len() > 1 {
		v.Parts.Advice += ". If it keeps fewer copies of a key than it has servers, set max_down under [faults] instead"
	}
	v.Detail = fmt.Sprintf("with only %v %s, %s gave no response to %s for %v. The last error was %.200q%s",
		o.side, how, failing, o.missed.Name(), p.recovery(), o.missed.Reason(), v.Parts.Advice)
	p.noteStandstill()
	p.add(v)
}

// addMinorityNeed says whether a run with faults has checked that rule, and why none can.
func (d *director) addMinorityNeed(c *evidence.Counts) {
	if !slices.ContainsFunc(d.stage.Servers, d.leaders.HasSpare) {
		return
	}
	need := evidence.Need{Name: "fault-tolerance", Text: "service while a minority is out", Optional: true}
	need.Met = evidence.One(d.outages > 0 && !d.skipsOutage)
	roles := d.file.Lineup(d.config.Servers)
	switch at := slices.IndexFunc(roles, func(r *clusterfile.Role) bool { return r.NoFailover }); {
	case at >= 0:
		need.Help, need.Met = fmt.Sprintf("the servers %q have %s = false", roles[at].Name, clusterfile.KeyFailover), 0
	case nemesis.TriesMinorities(d.file):
		need.Help = fmt.Sprintf("one seed in %d checks it, if all servers come back from their faults", nemesis.MinorityPeriod)
	default:
		need.Help = "permit kill, power or partition"
	}
	c.AddNeed(need)
}
