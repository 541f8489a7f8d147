package nemesis

// Raft must be safe whichever server wins an election, but by chance it is mostly one that has all entries. The profile winners
// has a line "elect" for each term. At the end each server leads once, so that the clients see what it has applied.

import (
	"fmt"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

var winners = Profile{
	Name: "winners", doc: "the seed chooses who wins each election, and at the end each server leads once",
	shape: shape{length: 1, density: 1},
	needs: needs{
		needsAll: []string{"aimed", "partition"},
		suits:    func(f *clusterfile.File) bool { return canElect(f) && f.Plan.HasWrites() },
	},
	focus: focusOnSetups((*planner).planWinners),
}

func (p *planner) planWinners(now int64) {
	at, help := now+p.timeouts(1, 1)/2, Clocks|RestartVoters
	if p.permittedSteps(Clocks) == 0 {
		help |= PauseVoters
	}
	elect := func(steps Steps, times int64) {
		p.planSetup(PurposeElect, at, Setup{Steps: steps | help, Key: p.anyKey(), Times: int(times)})
	}
	for range p.words.Between(2, 3) {
		switch p.words.Below(9) {
		case 0, 1: // Figure 8 of the Raft paper: two leaders take turns, and each has an entry that the other lacks
			elect(CatchUp|LoneWrites|p.onceIn(2, Previous), p.words.Between(1, 2))
			elect(Former|Repair, p.words.Between(3, 9))
			elect(Former|Serve|p.onceIn(2, Heal), 1)
		case 2, 3: // a server falls behind, and is then needed for the majority
			elect(p.drawEnd()|p.onceIn(2, Previous)|Serve|CutFollower|SwapFollowers|Lag, p.words.Between(4, 16))
			elect(p.anyPermitted(Behind, Behind, Behind, Former)|p.drawWork(), p.words.Between(1, 3))
		case 4, 5: // a former leader comes back with many entries that must not count
			elect(CatchUp|LoneWrites|p.anyPermitted(Restart, Reboot, 0)|Read, p.words.Between(2, 9))
			elect(p.anyPermitted(Restart, Reboot)|KeepCut|Serve|p.anyPermitted(Heal, Heal, SwapFollowers, SwapFollowers, 0), 1)
			elect(Behind|Read, 1)
		case 6: // a leader gets a response from its earlier life
			elect(CatchUp|StallFollower|Restart|Same|Read, p.words.Between(4, 16))
			if oldLeader.fits(p.file) {
				p.planSetup(PurposeOldLeader, at, p.drawOldLeader())
			}
		case 7: // a voter has just compacted its log
			elect(CatchUp|Serve|CutFollower|ToSnapshot, 2)
			elect(p.anyPermitted(Restart, Restart, 0)|Behind|Read, 1)
		default:
			for range 2 {
				elect(p.drawEnd()|p.anyPermitted(0, 0, Previous, Former, Behind)|p.drawWork(), 1<<p.words.Below(4))
			}
		}
	}
	// If the log has no terms, only the clients can show two leaders in one. Both get writes, which no later round may overwrite.
	if !p.file.Servers[0].LogsTerm() {
		elect(CatchUp|LoneWrites|Restart, 1)
		elect(LoneWrites|RestartOthers|Former|Read, 2)
	}
	help &^= RestartVoters // a restart would undo what a server has applied
	for range len(p.servers) - 1 {
		elect(CatchUp|Restart|Read, 1)
	}
}

// drawEnd draws how a term ends.
func (p *planner) drawEnd() Steps { return p.anyPermitted(0, LoneWrites, LoneWrites, Restart, Reboot) }

// drawWork draws what the winner does.
func (p *planner) drawWork() Steps {
	serve := Serve | p.onceIn(3, Heal) | p.onceIn(2, CutFollower) | p.onceIn(3, SwapFollowers) | p.onceIn(4, Lag)
	return p.anyPermitted(0, Repair, serve&^Lag, serve, serve|SlowLeader, serve|SlowFollowers)
}

func electFault() ownFault {
	return ownFault{spec: sim.Spec{
		Purpose: PurposeElect, Name: "elect", Fault: true, Timed: true, Fields: sim.FieldOrdinal, Value: setupFormat{words: stepsOfElect, hasAlternatives: true},
		Doc:   "the term of the leader ends, a chosen server gets help to win the election, and the clients ask it",
		Words: electWords,
	}}
}

// electWords leaves the lesser words of the line to the events of the run.
func electWords(_ *sim.Vocabulary, d sim.Disturbance) string {
	s := SetupOf(d.Value)
	end := s.text(map[Steps]string{
		0: "is cut off", LoneWrites: "is cut off and gets " + evidence.Counted(s.Times, "write"), Restart: "restarts", Reboot: "loses power",
	})
	winner := s.text(map[Steps]string{0: "a follower", Former: "the former leader", Behind: "a server that was cut off, if any", Same: "the same server"})
	work := s.text(map[Steps]string{
		Repair: ", which then begins to replicate its log", Serve: ", which then gets reads and writes", Read: ", which then gets reads",
	})
	return planWords + fmt.Sprintf("the leader %s, and the next election favours %s%s", end, winner, work)
}
