package cluster

// The setup ask-old-leader. It only delays packets, which a network may do for any time. So without the words suspend and clocks,
// a correct lease has expired when the old leader gets the read.

import (
	"time"

	"raftsim/faults"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// hold keeps back the packets from the other servers to the old leader.
type hold struct {
	server    sim.ProcID // 0 for none
	bothWays  bool       // it also keeps what that server sends from since on
	since     sim.Time
	electedAt sim.Time
	open      faults.Side // their packets from before electedAt pass
	kept      []sim.Event
}

// askOldLeader reports whether the old leader has got a read after a write of its successor. Setup.Times chooses the Raft group,
// and the follower of the words via-follower and deaf-follower.
func (p *player) askOldLeader(s nemesis.Setup) bool {
	p.restoreCalm()
	p.group = s.Times
	write := workload.Request{IsWrite: true, Key: s.Key}
	if !p.settle() {
		return false
	}
	write.Server = p.leader()
	if !p.ask(write) {
		return false
	}
	p.sleep(p.file.Timeout / 4)
	old := p.leader()
	followers := p.followers(old)
	hasSuccessor := p.elected(faults.SideOf(old))
	p.awaitConfirmation(s, old, followers[s.Times%len(followers)], hasSuccessor)

	goOn := p.stopLeader(old, s)
	defer p.endHold()
	if s.Has(nemesis.Clocks) {
		p.say(0, "the clocks of the other servers run four times as fast, so that they elect a leader soon")
		for _, follower := range followers {
			p.setRate(follower, fastClock)
		}
	}
	isElected := p.wait(longestElection*p.file.Timeout, hasSuccessor)
	p.restoreCalm()
	p.hold.electedAt = p.Now()
	write.Server = p.leader()
	if !isElected || !p.ask(write) {
		goOn()
		return false
	}

	const tripsOfRequest = 6 // with those for a new connection
	read := p.send(workload.Request{Key: s.Key, Server: old})
	goOn()
	p.sleep(tripsOfRequest*2*(p.config.Network.Delay+p.config.Network.Spread) + time.Millisecond)
	for _, from := range p.after(p.leader(), faults.SideOf(followers...)) { // the winner is last, because its packets end the old term
		if !read.HasEnded() {
			p.say(old, "now gets the packets that %s had sent before the election", stage.NameOf(from))
		}
		p.hold.open |= faults.SideOf(from)
		p.deliverKept()
		p.wait(p.file.Timeout/20, read.HasEnded)
	}
	p.wait(p.file.Timeout/4, read.HasEnded)
	isAsked := read.HasReachedItsServer() && !p.isCutShort()
	p.endHold()
	p.sleep(p.file.Timeout)
	return isAsked
}

// awaitConfirmation returns when the leader has asked its followers to confirm it during a read, or when it has a successor.
func (p *player) awaitConfirmation(s nemesis.Setup, leader, follower sim.ProcID, hasSuccessor func() bool) {
	if s.Has(nemesis.DeafFollower) && p.inject(nemesis.PurposeRepartition) {
		p.say(follower, "gets nothing from the leader %s for a while", stage.NameOf(leader))
		p.Block(leader, follower)
		isElected := p.wait(3*p.file.Timeout, hasSuccessor)
		p.Unblock(leader, follower)
		if isElected {
			return
		}
	}
	read := workload.Request{Key: s.Key, Server: leader}
	if s.Has(nemesis.ViaFollower) {
		read.Server = follower
	}
	p.send(read)
	p.heard = 0
	followers := len(p.followers(leader))
	if p.wait(p.file.Timeout, func() bool { return p.heard.Len() >= followers }) {
		p.say(leader, "has sent data to its followers during that read")
	}
}

// stopLeader returns the function that lets the server go on.
func (p *player) stopLeader(server sim.ProcID, s nemesis.Setup) (goOn func()) {
	p.say(server, "gets the packets of the other servers only later")
	p.hold = hold{server: server, since: p.Now()}
	switch {
	case s.Has(nemesis.Pause) && p.injectAt(server, faults.PurposePause):
		p.Pause(server)
		return func() { p.Resume(server) }
	case s.Has(nemesis.Suspend) && p.injectAt(server, faults.PurposeSuspend):
		p.say(server, "is suspended, and its clocks stand still")
		p.Suspend(server)
		return func() { p.Wake(server) }
	}
	p.hold.bothWays = p.inject(nemesis.PurposeLag)
	return func() {}
}

// keepsInHold reports whether the hold keeps a packet back.
func (p *player) keepsInHold(to sim.ProcID, ev sim.Event) bool {
	if p.hold.server == 0 {
		return false
	}
	h, packet := &p.hold, p.stage.Network.Packet(ev.Payload)
	passes := h.open.Has(packet.From) && packet.Sent < h.electedAt
	isInbound := to == h.server && packet.From < stage.ClientBase && !passes
	isOutbound := h.bothWays && packet.From == h.server && packet.Sent > h.since
	if isInbound || isOutbound {
		h.kept = append(h.kept, ev)
	}
	if isOutbound {
		p.keptPackets++
	}
	return isInbound || isOutbound
}

// deliverKept lets the packets arrive again, in their order. Those that still must not pass are kept again.
func (p *player) deliverKept() {
	for _, ev := range p.hold.kept {
		ev.At = p.Now()
		p.stage.Kernel.Schedule(ev)
	}
	p.hold.kept = nil
}

func (p *player) endHold() {
	p.deliverKept()
	p.hold = hold{}
}
