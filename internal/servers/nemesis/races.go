package nemesis

// The profile races has rounds. Each is a setup that changes the state of one server in one way, while the lines of holds.go keep some of
// its goroutines back. The search plans a round only when the one before has ended, because each teaches it further gaps.

import (
	"slices"

	"raftsim/internal/servers/clusterfile"
	"raftsim/scenarios"
	"raftsim/sim"
)

// These are the rounds, and their holds.
const (
	PurposeRaceTerm sim.Purpose = 210 + iota
	PurposeRaceElection
	PurposeRaceVote
	PurposeRaceWrite
	PurposeRaceInstall
	PurposeRaceStop
	PurposeHold
)

// IsRace reports whether a purpose is that of a round.
func IsRace(p sim.Purpose) bool { return PurposeRaceTerm <= p && p <= PurposeRaceStop }

var races = Profile{
	Name: "races", doc: "goroutines are held between two of their steps, while the term and the log of their server change",
	shape: shape{length: 1, density: 1},
	needs: needs{needsAll: []string{"aimed", "partition", "goroutine"}, suits: func(f *clusterfile.File) bool { return winners.suits(f) && hasGoServer(f) }},
	focus: focusOnRaces(),
}

func hasGoServer(f *clusterfile.File) bool {
	for _, role := range f.Servers {
		for _, source := range role.Builds {
			if source.Binary == "" {
				return true
			}
		}
	}
	return false
}

func focusOnRaces() focus {
	f := focusOnSetups((*planner).beginRaces)
	usual := f.setOptions
	f.noTakeHolders = true
	f.snapshotsSoon = func(d *Draw) bool { return !d.onceIn("races.no snapshots", 4) }
	f.setOptions = func(d *Draw, o *scenarios.Options) {
		usual(d, o)
		if !d.onceIn("races.hasty clients", 4) { // the wrong response of a held goroutine must still find its client
			o.Workload.OperationTimeout = max(o.Workload.OperationTimeout, min(8*d.file.Timeout, d.file.Recovery/4))
		}
	}
	return f
}

// raceRounds says how far the profile has come.
type raceRounds struct {
	at           int64         // of all lines
	left         []sim.Purpose // in their order
	hasSnapshots bool          // a round has led to one
	stops        int           // the rounds with SIGTERM so far
}

// beginRaces plans a first round without holds, in which the servers pass most of their gaps. The shutdowns come last, because a
// restart would undo what a race has done to the memory of a server. Before them, each server leads once.
func (p *planner) beginRaces(now int64) {
	left := slices.Concat(
		slices.Repeat([]sim.Purpose{PurposeRaceTerm}, 6), slices.Repeat([]sim.Purpose{PurposeRaceWrite}, 6),
		slices.Repeat([]sim.Purpose{PurposeRaceElection, PurposeRaceInstall}, 2), []sim.Purpose{PurposeRaceElection, PurposeRaceVote},
	)
	for i := range left {
		other := p.words.Below(uint64(i + 1))
		left[i], left[other] = left[other], left[i]
	}
	left = slices.Concat(left, slices.Repeat([]sim.Purpose{PurposeElect}, len(p.servers)-1), slices.Repeat([]sim.Purpose{PurposeRaceStop}, 5))
	p.races = raceRounds{at: now + p.timeouts(1, 1)/2, left: left}
	p.planSetup(PurposeRaceInstall, p.races.at, Setup{Steps: Reset | p.helpInElections(), Times: 1})
}

// ReachedSnapshot is the event of a round whose writes have led to a sign of a snapshot.
func (n *Nemesis) ReachedSnapshot() { n.planner.races.hasSnapshots = true }

func (p *planner) helpInElections() Steps {
	if p.permittedSteps(Clocks) == 0 {
		return PauseVoters
	}
	return Clocks
}

// planNextRound leaves out the rounds that could show nothing.
func (p *planner) planNextRound() {
	for len(p.races.left) > 0 && len(p.setups.waiting) == 0 {
		round := p.races.left[0]
		p.races.left = p.races.left[1:]
		steps, phases := p.drawRound(round)
		picked := p.gaps.choose(round, phases, &p.words)
		isNew := func(phase Phase) bool { return p.gaps.watches[phase] == 0 && !p.gaps.knowsAny(phase) }
		isIdle := picked == nil && !slices.ContainsFunc(phases, isNew)
		if !p.mayPlay(round) || IsRace(round) && isIdle {
			continue
		}
		times := int(p.words.Between(1, 2))
		if round == PurposeRaceTerm { // then each of its writes has its own key, and hides no loss of another
			times = 1
		}
		p.planSetup(round, p.races.at, Setup{Steps: steps | p.helpInElections(), Key: p.anyKey(), Times: times})
		if round == PurposeRaceStop {
			p.races.stops++
		}
		number := p.setups.planned
		p.gaps.rounds[number] = round
		var keys []sim.Key
		for _, t := range picked {
			line := p.gaps.lineOf(t, number, &p.words)
			if !slices.Contains(keys, line.Key) { // two kinds of goroutines can share a gap
				keys = append(keys, line.Key)
				p.addHolds(p.plan(nil, line.Key, line.Value))
			}
		}
	}
}

func (p *planner) mayPlay(round sim.Purpose) bool {
	switch round {
	case PurposeRaceVote:
		return p.permittedSteps(Restart) != 0
	case PurposeRaceStop:
		endsAtOnce := p.races.stops > 0 && !p.gaps.knowsAny(Stopping)
		return Permits(p.file, PurposeTermAt) && !endsAtOnce
	}
	return true
}

// drawRound returns the words of a round, and the phases in which it holds goroutines.
func (p *planner) drawRound(round sim.Purpose) (Steps, []Phase) {
	switch round {
	case PurposeRaceTerm:
		return p.drawChangeOfTerm()
	case PurposeRaceElection:
		return p.onceIn(2, Previous) | p.onceIn(3, Waits), []Phase{Campaigning}
	case PurposeRaceVote:
		return p.onceIn(2, Previous), []Phase{Voting}
	case PurposeRaceWrite:
		steps, phase := p.drawLoad(2)
		ending := p.anyPermitted(0, Restart|CutFollower)
		if phase == Loaded { // a wrong snapshot shows only after a restart
			ending = p.anyPermitted(0, Restart, Restart, Restart, Restart|CutFollower)
		}
		if ending.Has(CutFollower) {
			ending |= Reset
		}
		return steps | ending | p.onceIn(2, Previous), []Phase{phase}
	case PurposeRaceInstall:
		steps := Reset | p.onceIn(2, Previous) | p.anyPermitted(0, 0, Restart)
		if p.words.Below(2) == 0 {
			return steps, []Phase{CatchingUp}
		}
		load, phase := p.drawLoad(3)
		if phase == Leading {
			phase = Following
		}
		return steps | load&ToSnapshot, []Phase{phase}
	case PurposeRaceStop:
		steps, phase := p.drawLoad(5)
		if p.words.Below(4) == 0 {
			return steps & AtFollower, []Phase{Stopping}
		}
		return steps, []Phase{phase}
	}
	return CatchUp | Read, nil
}

// drawLoad draws a server and its work. One in so many loads lasts until a snapshot.
func (p *planner) drawLoad(odds uint64) (Steps, Phase) {
	steps := p.onceIn(3, AtFollower)
	switch {
	case p.races.hasSnapshots && p.words.Below(odds) == 0:
		return steps | ToSnapshot, Loaded
	case steps.Has(AtFollower):
		return steps, Following
	}
	return steps, Leading
}

// drawChangeOfTerm has both endings. Some races do harm only if the old leader has writes of its own, and its successor is cut off
// at the release. Others show more often without that.
func (p *planner) drawChangeOfTerm() (Steps, []Phase) {
	const overwrites = LoneWrites | Swap
	steps := p.anyPermitted(
		overwrites|HearsVotes, overwrites|HearsVotes, overwrites|HearsVotes|Behind, overwrites|Behind, overwrites|HearsVotes|Waits,
		HearsVotes, HearsVotes|LoneWrites, HearsAppends, HearsAppends|Swap, Twice, Twice|overwrites, AtFollower, AtFollower|Swap,
	)
	steps |= p.onceIn(2, Previous) | p.anyPermitted(Serve|Read, Serve|Read, Serve|Read, Serve, Serve, Serve, Serve, 0)
	phases := []Phase{Leading}
	switch {
	case steps.Has(AtFollower):
		return steps&^Read | Serve, []Phase{Following}
	case steps.Has(LoneWrites): // an earlier hold could keep these out of the log
		phases = []Phase{Alone, Leading}
	}
	if steps.Has(Twice) {
		phases = append(phases, Returning)
	}
	return steps, phases
}

func raceFaults() (all []ownFault) {
	const ofAll, ofLoad = Previous | Clocks | PauseVoters, AtFollower | ToSnapshot
	for i, row := range []struct {
		name  string
		words Steps
		doc   string
	}{
		{"race-term", LoneWrites | Behind | Serve | Read | HearsVotes | HearsAppends | Swap | Twice | Waits | AtFollower, "the leader loses its term, and comes back"},
		{"race-election", Waits, "a candidate is overtaken by another one"},
		{"race-vote", 0, "a follower gets two requests for its vote in one term"},
		{"race-write", ofLoad | Restart | CutFollower | Reset, "further writes follow a write"},
		{"race-install", ToSnapshot | Restart | Reset, "a follower misses many writes, and catches up"},
		{"race-stop", ofLoad, "a server gets SIGTERM during its work"},
	} {
		all = append(all, ownFault{spec: sim.Spec{
			Purpose: PurposeRaceTerm + sim.Purpose(i), Name: row.name, Fault: true, Timed: true, Fields: sim.FieldOrdinal,
			Value: setupFormat{words: ofAll | row.words},
			Doc:   "a round for lines hold-goroutine: " + row.doc,
			Words: func(*sim.Vocabulary, sim.Disturbance) string { return planWords + row.doc },
		}})
	}
	return append(all, holdFault())
}
