package nemesis

// A leader may answer a read only if a majority has confirmed it after the read came. The setup ask-old-leader gives a deposed
// leader a read, and then confirmations that are older.

import (
	"slices"

	"raftsim/internal/servers/clusterfile"
	"raftsim/scenarios"
	"raftsim/sim"
)

var oldLeader = Profile{
	Name: "old-leader", doc: "a deposed leader gets a read, and then the packets from before the election",
	shape: shape{length: 1, density: 1},
	needs: needs{
		needsAll: []string{"aimed"}, needsOne: []string{"pause", "suspend", "partition"},
		suits: func(f *clusterfile.File) bool { return canElect(f) && f.Plan.HasCurrentReads() && f.Plan.HasWrites() },
	},
	focus: focusOnSetups((*planner).planOldLeaders),
}

// focusOnSetups returns the focus of a run that has only setups. Its window is short, because they last as long as they need.
func focusOnSetups(plan func(p *planner, now int64)) focus {
	const timeouts = 2
	return focus{
		isFocused: true, isWide: true, chances: map[string]int64{"torn": 50, "upgrade": 90}, onlyChances: true, earlyOnceIn: neverEarly,
		countServers: (*Draw).serversThatElect, jumps: no[*Draw], noSureFaults: yes[*Nemesis], noHousekeeping: true, upgradesAtOnce: true,
		serving: plan,
		setOptions: func(d *Draw, o *scenarios.Options) {
			d.setElections(o)
			o.Run.Window = timeouts * d.file.Timeout
			o.Faults.Window, o.Faults.Meet, o.Faults.MeetAt = o.Run.Window, sim.Ratio{}, 0
		},
	}
}

func (p *planner) planOldLeaders(now int64) {
	const rounds = 10
	at := now + p.timeouts(1, 1)/2
	for range rounds {
		p.planSetup(PurposeOldLeader, at, p.drawOldLeader())
	}
}

func (p *planner) drawOldLeader() Setup {
	stop := p.anyPermitted(Pause, Pause, Suspend, Suspend, 0)
	if !Permits(p.file, PurposeRepartition) {
		stop = p.anyPermitted(Pause, Suspend)
	}
	return Setup{Steps: stop | p.anyPermitted(ViaFollower, ViaFollower, DeafFollower, 0) | p.onceIn(3, Clocks), Key: p.anyKey(), Times: int(p.words.Between(1, 12))}
}

func (p *planner) anyKey() int { return int(p.words.Below(uint64(max(p.config.Plan.Keys, 1)))) }

func (p *planner) onceIn(n uint64, s Steps) Steps {
	if p.words.Below(n) != 0 {
		return 0
	}
	return s
}

// anyPermitted returns one of the choices that the file permits, or 0.
func (p *planner) anyPermitted(choices ...Steps) Steps {
	choices = slices.DeleteFunc(choices, func(s Steps) bool { return p.permittedSteps(s) != s })
	if len(choices) == 0 {
		return 0
	}
	return choices[p.words.Below(uint64(len(choices)))]
}

func oldLeaderFault() ownFault {
	return ownFault{spec: sim.Spec{
		Purpose: PurposeOldLeader, Name: "ask-old-leader", Fault: true, Timed: true, Fields: sim.FieldOrdinal, Value: setupFormat{words: stepsOfOldLeader, hasAlternatives: true},
		Doc: "the leader is stopped during a read; after another one has acknowledged a write, it gets a read, and then its old packets",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			stop := SetupOf(d.Value).text(map[Steps]string{0: "cut off", Pause: "paused", Suspend: "suspended"})
			return planWords + "the leader is " + stop + " during a read, its successor gets a write, and the old leader gets a read"
		},
	}}
}
