package cluster

// The rounds of the profile races. Each begins a phase in which package holds catches goroutines of one server, the victim. It then changes
// the state of that server, and releases them before anything can repair what they do. At last a leader shows the harm to the clients.
// The steps depend only on the lines of the case, and not on what the search has learned.

import (
	"slices"
	"time"

	"raftsim/faults"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// round plays one line.
type round struct {
	*player
	nemesis.Setup
	timeout time.Duration
}

// playRound reports whether the round came to its end.
func (p *player) playRound(line sim.Disturbance) (isComplete bool) {
	number := line.Key.Subject().Ordinal
	r := round{player: p, Setup: nemesis.SetupOf(line.Value), timeout: p.file.Timeout}
	p.cut(0)
	if !p.settle() {
		return false
	}
	p.sleep(p.trial.Holds.DelayOf(number))
	p.holds.BeginRound(slices.DeleteFunc(p.nemesis.HoldsOf(number), p.trial.Holds.Drops))
	r.calmDown(p.leader())
	switch line.Key.Purpose() {
	case nemesis.PurposeRaceTerm:
		isComplete = r.changeTerm()
	case nemesis.PurposeRaceElection:
		isComplete = r.overtakeCandidate()
	case nemesis.PurposeRaceVote:
		isComplete = r.askTwice()
	case nemesis.PurposeRaceWrite:
		isComplete = r.overtakeWrite()
	case nemesis.PurposeRaceInstall:
		isComplete = r.install()
	case nemesis.PurposeRaceStop:
		isComplete = r.shutDown()
	}
	p.holds.EndPhase()
	p.openGate()
	p.cut(0)
	r.goOn()
	if !isComplete {
		p.group++ // this one may be gone, or have a single member
		p.restoreCalm()
		p.sleep(2 * r.timeout)
	}
	p.sleep(r.timeout / 2)
	return isComplete && !p.isCutShort()
}

// moment is enough for a few messages and syncs.
func (r round) moment() time.Duration { return r.timeout / 8 }

// calmDown slows the clocks of the followers, so that they outwait a leader that is held up.
func (r round) calmDown(leader sim.ProcID) { r.setClocks(r.Setup, leader, 0) }

// beginPhase also lets the search learn from the servers whose work is known then.
func (r round) beginPhase(victim sim.ProcID, phase nemesis.Phase) {
	leader, voters := r.leader(), r.voters()
	r.holds.BeginPhase(victim, func(server sim.ProcID) nemesis.Phase {
		isSteady := phase == nemesis.Leading || phase == nemesis.Following
		switch {
		case r.isCutShort(), !voters.Has(server):
		case server == victim, phase == nemesis.Loaded:
			return phase
		case isSteady && server == leader:
			return nemesis.Leading
		case isSteady:
			return nemesis.Following
		case phase == nemesis.Campaigning && server != leader:
			return nemesis.Voting
		}
		return nemesis.NoPhase
	})
}

// goOn releases the goroutines in two turns, and gives them the time to act.
func (r round) goOn() {
	for _, server := range r.stage.Servers {
		if r.holds.ReleaseFirst(server) {
			r.sleep(r.moment())
		}
	}
	if r.holds.ReleaseAll() {
		r.sleep(r.moment())
	}
}

// offer sends a request, and waits only briefly, because its handler may be held. It leaves one client free for later ones.
func (r round) offer(request workload.Request) {
	hasRoom := func() bool {
		r.offered = slices.DeleteFunc(r.offered, func(sent *workload.Request) bool { return !sent.HasBegun() || sent.HasEnded() })
		return len(r.offered) < max(r.config.Plan.Clients-1, 1)
	}
	if r.wait(r.moment(), hasRoom) {
		r.request(request, r.moment())
	}
}

// request is offer, but also takes the last client. It reports whether a response has come in time.
func (r round) request(request workload.Request, patience time.Duration) bool {
	r.workload.Direct(&request)
	r.wait(r.timeout, request.HasBegun)
	r.workload.Direct(nil)
	if !request.HasBegun() {
		return false
	}
	r.offered = append(r.offered, &request)
	r.wait(patience, request.HasEnded)
	if request.IsAnswered() && request.IsWrite {
		r.holds.Acknowledged()
	}
	return request.IsAnswered()
}

// writeOf returns a write for the leader. Its key lies so far after that of the line.
func (r round) writeOf(key int) workload.Request {
	return workload.Request{IsWrite: true, Key: r.Key + key, Server: r.leader()}
}

// writeLater makes the writes that follow a hold. They leave out the key of the line, so that no harm to it is overwritten.
func (r round) writeLater() {
	for i := range r.Times {
		if !r.request(r.writeOf(i+1), r.timeout) {
			return
		}
	}
}

// work lets the victim pass the gaps of a write, a read and a heartbeat. With the word to-snapshot, it then passes those of a snapshot.
func (r round) work(victim sim.ProcID) {
	phase := nemesis.Following
	if victim == r.leader() {
		phase = nemesis.Leading
	}
	r.beginPhase(victim, phase)
	r.offer(r.writeOf(0))
	if !r.Has(nemesis.LoneWrites) { // these need the client
		r.offer(workload.Request{Key: r.Key, Server: r.leader()})
	}
	r.sleep(r.timeout / 2)
	if r.Has(nemesis.ToSnapshot) {
		r.beginPhase(victim, nemesis.Loaded)
		r.writeMany(r.holds.HasCaught)
	}
	r.holds.EndPhase()
}

// writeMany writes until there is a sign of a snapshot. Such signs can be false, so it makes enough writes for a small threshold.
func (r round) writeMany(isEnough func() bool) {
	const fewest, most = 12, 40
	before := r.snapshots
	for i := 0; i < fewest || i < most && r.snapshots == before; i++ {
		if isEnough() || !r.request(r.writeOf(i), r.timeout) {
			return
		}
	}
	r.wait(r.timeout/2, isEnough)
	if r.snapshots > before {
		r.nemesis.ReachedSnapshot()
	}
}

// follower returns the one that the line chooses.
func (r round) follower() sim.ProcID {
	return r.chooseWinner(nemesis.Setup{Steps: r.Steps & nemesis.Previous}, r.leader())
}

// victim returns the leader, unless the line has the word at-follower.
func (r round) victim() sim.ProcID {
	if r.Has(nemesis.AtFollower) {
		return r.follower()
	}
	return r.leader()
}

// third returns the next voter that is neither of two servers.
func (r round) third(one, other sim.ProcID) sim.ProcID {
	rest := r.after(one, r.voters()&^faults.SideOf(one, other))
	if len(rest) == 0 { // the members have changed
		return one
	}
	return rest[0]
}

// help lets a server campaign without another one, and reports whether any has won. It ends early if a goroutine is caught.
func (r round) help(chosen, away sim.ProcID) bool {
	isElected := r.elected(faults.SideOf(away))
	r.beginPhase(chosen, nemesis.Campaigning)
	r.helpWithout(r.Setup, chosen, faults.SideOf(away), r.holds.HasCaught)
	if r.holds.HasCaught() {
		r.setClocks(r.Setup, chosen, slowClock)
		r.sleep(r.moment())
	} else if isElected() {
		r.calmDown(r.leader())
	}
	r.holds.EndPhase()
	return isElected()
}

// helpAnyOf is help for a server whose log may be too old. Then another one takes its turn.
func (r round) helpAnyOf(chosen, away sim.ProcID) bool {
	isElected, until := r.elected(faults.SideOf(away)), r.Now().Add(2*r.timeout)
	r.helpWithout(r.Setup, chosen, faults.SideOf(away), func() bool { return r.Now() >= until })
	if !isElected() {
		return r.help(r.third(chosen, away), away)
	}
	r.calmDown(r.leader())
	return true
}

// show lets the victim lead, without a server that could repair it, and the clients read all keys. With the word restart, the
// victim has only what it has stored.
func (r round) show(victim, away sim.ProcID) bool {
	if victim == r.leader() && !r.Has(nemesis.Restart) {
		return r.readAll(victim)
	}
	r.isolate(away)
	if r.Has(nemesis.Restart) {
		r.restart(victim, faults.PurposeCrashAt)
		r.wait(r.recovery(), func() bool { return r.Ready(victim) })
	}
	r.endCut()
	return r.help(victim, away) && r.readAll(r.leader())
}

// endCut heals the partition. Without the word reset, TCP then brings the servers all that they have missed.
func (r round) endCut() {
	for _, server := range r.after(0, r.partition.side) {
		if r.Has(nemesis.Reset) && r.injectAt(server, nemesis.PurposeReset) {
			r.node(server).reset(nemesis.ResetServers)
		}
	}
	r.cut(0)
}

// showBoth lets the clients read at the leader. If that is not the victim, the victim then catches up and leads, because a race may
// have changed only its own state.
func (r round) showBoth(victim sim.ProcID) bool {
	leader := r.leader()
	hasServed := r.readAll(leader)
	return hasServed && (leader == victim || r.show(victim, leader))
}

// overtakeWrite lets later writes overtake the work for a write, or for a snapshot.
func (r round) overtakeWrite() bool {
	victim, away := r.victim(), r.leader()
	if victim == away {
		away = r.follower()
	}
	if r.Has(nemesis.CutFollower) { // only the victim then brings the writes into the next term
		r.cut(r.minority(r.leader(), 0, faults.SideOf(victim, away)))
	}
	r.work(victim)
	if r.request(r.writeOf(0), r.timeout) {
		r.writeLater()
	}
	if victim != r.leader() {
		r.sleep(r.timeout / 2) // it learns of the commit
	}
	if r.Has(nemesis.CutFollower) { // or else a heartbeat could make it store its state again
		r.isolate(victim)
	}
	r.goOn()
	return r.show(victim, away)
}

// install lets a follower catch up, likely from a snapshot. Its goroutines are held from before that, or while it does.
func (r round) install() bool {
	victim := r.follower()
	r.work(victim)
	r.cut(faults.SideOf(victim))
	r.beginPhase(0, nemesis.Loaded)
	r.writeMany(r.holds.HasCaught)
	r.beginPhase(victim, nemesis.CatchingUp)
	r.endCut()
	r.wait(2*r.timeout, r.holds.HasCaught)
	r.sleep(r.moment())
	r.holds.Did(victim, "was cut off and came back")
	r.beginPhase(0, nemesis.Leading) // a snapshot may have fallen into the first work, and would then pass for a part of each write
	r.writeLater()
	r.sleep(r.timeout / 2)
	r.holds.EndPhase()
	r.goOn()
	return r.show(victim, r.leader())
}

// shutDown lets the goroutines go on when the shutdown waits. The runtime releases those that are left just before the exit.
func (r round) shutDown() bool {
	victim := r.victim()
	r.setRate(victim, 0)
	r.work(victim)
	if !r.Up(victim) || !r.MayStop(victim) || !r.injectAt(victim, nemesis.PurposeTermAt) {
		return false
	}
	n := r.node(victim)
	lives := n.lives
	hasExited := func() bool { return !n.up() || n.lives != lives }
	r.beginPhase(victim, nemesis.Stopping)
	n.terminate(time.Millisecond)
	n.setAlarm()
	r.wait(time.Duration(r.Times)*r.moment(), hasExited)
	if r.holds.HasCaught() { // the rest of the server works on
		r.offer(r.writeOf(1))
		r.wait(r.timeout/2, hasExited)
	}
	r.holds.EndPhase()
	r.goOn()
	r.wait(grace(r.file), hasExited)
	r.wait(r.recovery(), func() bool { return r.Ready(victim) })
	return victim != r.leader() || r.help(r.follower(), 0)
}
