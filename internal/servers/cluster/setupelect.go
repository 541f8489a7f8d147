package cluster

// The setup elect. The comments of nemesis.Steps say what the words of its line do.

import (
	"cmp"
	"slices"
	"time"

	"raftsim/faults"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// elect reports whether an election has taken place, and the winner has done its work.
// The chosen server need not have won: a correct Raft refuses some.
func (p *player) elect(s nemesis.Setup) bool {
	if s.Has(nemesis.CatchUp) {
		p.heal()
	}
	if !p.settle() {
		return false
	}
	leader := p.leader()
	chosen := p.chooseWinner(s, leader)
	p.endTerm(s, leader, chosen)
	if !p.helpToWin(s, chosen) {
		p.group++ // this one may be gone, or have a single member
		p.restoreCalm()
		return false
	}
	p.former, leader = leader, p.leader()
	p.setClocks(s, leader, 0)
	hasWorked := true
	switch {
	case s.Has(nemesis.Repair):
		p.responses, p.syncs = 0, 0
		p.wait(p.file.Timeout/2, func() bool { return p.responses > 0 || p.syncs >= s.Times })
	case s.Has(nemesis.Serve):
		hasWorked = p.readAll(leader) && p.serve(s, leader)
	case s.Has(nemesis.Read):
		hasWorked = p.readAll(leader)
	}
	p.behind = cmp.Or(p.partition.side.First(), p.behind)
	return hasWorked && !p.isCutShort()
}

// heal ends the partition, and gives the servers the time to catch up.
func (p *player) heal() {
	p.cut(0)
	p.sleep(p.file.Timeout)
}

func (p *player) chooseWinner(s nemesis.Setup, leader sim.ProcID) sim.ProcID {
	others := p.followers(leader)
	if s.Has(nemesis.KeepCut) && p.partition.side.Len() < len(others) {
		others = slices.DeleteFunc(others, p.partition.side.Has)
	}
	switch {
	case s.Has(nemesis.Same) && s.Has(nemesis.Restart|nemesis.Reboot):
		return leader
	case s.Has(nemesis.Former) && slices.Contains(others, p.former):
		return p.former
	case s.Has(nemesis.Behind) && slices.Contains(others, p.behind):
		return p.behind
	case s.Has(nemesis.Previous):
		return others[len(others)-1]
	}
	return others[0]
}

func (p *player) endTerm(s nemesis.Setup, leader, chosen sim.ProcID) {
	write := workload.Request{IsWrite: true, Key: s.Key, Server: leader}
	if s.Has(nemesis.StallFollower) {
		p.writeSome(write, s.Times-1)
		p.stall(p.followers(leader)[0], p.file.Timeout)
		p.ask(write)
	}
	if s.Has(nemesis.LoneWrites) {
		p.cut(faults.SideOf(leader))
		p.setClocks(s, leader, slowClock) // so that it does not step down
		for range s.Times {               // the last clients go on waiting
			p.send(write)
			write.Key++
		}
		p.sleep(p.file.Timeout / 20)
	}
	switch {
	case s.Has(nemesis.Restart):
		p.restart(leader, faults.PurposeCrashAt)
	case s.Has(nemesis.Reboot):
		p.restart(leader, faults.PurposePowerAt)
	}
	for _, other := range p.followers(leader) {
		if s.Has(nemesis.RestartOthers) && other != chosen {
			p.restart(other, faults.PurposeCrashAt)
		}
	}
	switch mayWinAgain := chosen == leader || !p.Up(leader) && !s.Has(nemesis.LoneWrites); {
	case !mayWinAgain:
		p.cut(faults.SideOf(leader))
	case !s.Has(nemesis.KeepCut):
		p.cut(0)
	}
}

// helpToWin reports whether any server that is not cut off has won.
func (p *player) helpToWin(s nemesis.Setup, chosen sim.ProcID) bool {
	return p.helpWithout(s, chosen, p.partition.side, nil)
}

// helpWithout reports whether any server outside a side has won, or isOver has come to hold. That may be nil.
func (p *player) helpWithout(s nemesis.Setup, chosen sim.ProcID, away faults.Side, isOver func() bool) bool {
	timeout, hasWinner := p.file.Timeout, p.elected(away)
	isElected := func() bool { return hasWinner() || isOver != nil && isOver() }
	rivals := p.after(chosen, p.voters()&^away&^faults.SideOf(chosen))
	help := "is chosen to win the next election"
	if s.Has(nemesis.Clocks) {
		help += ": its clock runs fast, and the others run slowly"
	}
	p.say(chosen, "%s", help)
	p.setClocks(s, chosen, fastClock)
	if s.Has(nemesis.PauseVoters) {
		p.pauseUntilElectionTimeout(rivals)
	}
	if p.wait(timeout, isElected) {
		return true
	}
	// A voter that has heard a leader may refuse its vote until it restarts, or until a timeout has passed on its own clock.
	hurry := func(rate int64) {
		for _, rival := range rivals {
			if s.Has(nemesis.Clocks) {
				p.setRate(rival, rate)
			}
		}
	}
	for _, rival := range rivals {
		if s.Has(nemesis.RestartVoters) {
			p.restart(rival, faults.PurposeCrashAt)
		}
	}
	hurry(halfClock)
	if p.wait(3*timeout, isElected) {
		return true
	}
	hurry(fastClock)
	return p.wait(longestElection*timeout, isElected)
}

// pauseUntilElectionTimeout holds back servers that count ticks, and those whose timer would fire first.
func (p *player) pauseUntilElectionTimeout(servers []sim.ProcID) {
	if slices.ContainsFunc(servers, p.nemesis.ExceptedSide(faults.PurposePause).Has) || !p.inject(faults.PurposePause) {
		return
	}
	for _, server := range servers {
		p.Pause(server)
		defer p.Resume(server)
	}
	p.sleep(2 * p.file.Timeout)
}

// setClocks gives one server a rate, and slows the other voters, if the line permits that.
func (p *player) setClocks(s nemesis.Setup, one sim.ProcID, rate int64) {
	if !s.Has(nemesis.Clocks) {
		return
	}
	for _, other := range p.followers(one) {
		p.setRate(other, slowClock)
	}
	p.setRate(one, rate)
}

// serve reports whether the last write has got a response.
func (p *player) serve(s nemesis.Setup, leader sim.ProcID) bool {
	const writesAfterSwap = 2
	write := workload.Request{IsWrite: true, Key: s.Key, Server: leader}
	if s.Has(nemesis.Heal) {
		p.heal()
	}
	if s.Has(nemesis.CutFollower) {
		p.cut(p.minority(leader, p.partition.side, 0))
	}
	if s.Has(nemesis.ToSnapshot) {
		return p.writeUntilSnapshot(write)
	}
	writes := s.Times
	if away := p.partition.side; s.Has(nemesis.SwapFollowers) && away != 0 {
		p.writeSome(write, writes)
		writes = writesAfterSwap
		p.cut(p.minority(leader, 0, away))
	}
	if s.Has(nemesis.Lag) && p.inject(nemesis.PurposeLag) {
		length := 2 * p.file.Timeout
		p.say(leader, "has one connection to each other server that holds its data back for %v", length)
		p.keepWindowOpen(length)
		p.node(leader).beginLag(length)
		defer func(until sim.Time) { p.sleep(until.Sub(p.Now())) }(p.Now().Add(length + p.file.Timeout/20))
	}
	p.writeSome(write, writes-1)
	if s.Has(nemesis.SlowLeader) {
		p.stall(leader, p.file.Timeout/2)
	}
	if s.Has(nemesis.SlowFollowers) {
		for _, follower := range p.followers(leader) {
			p.stall(follower, p.file.Timeout/2)
		}
	}
	return p.ask(write)
}

// writeUntilSnapshot reports whether all writes have got a response. The last one is then the end of the snapshot.
func (p *player) writeUntilSnapshot(write workload.Request) bool {
	const mostWrites = 128
	before := p.snapshots
	for i := 0; i < mostWrites && p.snapshots == before; i++ {
		if !p.ask(write) {
			return false
		}
		p.sleep(4 * p.config.Disk.SyncLatency)
	}
	p.sleep(p.file.Timeout / 2) // the followers learn of the commit
	return true
}

// writeSome stops at the first write without a response.
func (p *player) writeSome(write workload.Request, count int) {
	for range count {
		if !p.ask(write) {
			return
		}
	}
}

// minority adds followers to a side until only a bare majority is left. It takes none of the spared ones.
func (p *player) minority(leader sim.ProcID, side, spared faults.Side) faults.Side {
	for _, follower := range p.followers(leader) {
		if more := side | faults.SideOf(follower)&^spared; 2*more.Len() < p.voters().Len() {
			side = more
		}
	}
	return side
}

func (p *player) stall(server sim.ProcID, length time.Duration) {
	if p.injectAt(server, faults.PurposeStall) {
		p.say(server, "completes no sync for %v", length)
		p.StallDisk(server, length)
	}
}

// readAll reads all keys, and reports whether each read has got a response.
func (p *player) readAll(server sim.ProcID) bool {
	for key := range p.config.Plan.Keys {
		if !p.ask(workload.Request{Key: key, Server: server}) {
			return false
		}
	}
	return true
}
