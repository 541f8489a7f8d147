package cluster

// The rounds in which the term changes. The comments of nemesis.Steps say what the words of their lines do.

import (
	"raftsim/faults"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// changeTerm gives the leader a successor, and lets it learn of that. A further leader then shows the harm.
func (r round) changeTerm() bool {
	const lastKey = 2 // it leaves the first two, which the earlier writes have
	if r.Has(nemesis.AtFollower) {
		return r.changeTermOfFollower()
	}
	old, chosen := r.leader(), r.follower()
	r.work(old)
	if r.Has(nemesis.HearsVotes) {
		r.mute(old, r.others(old))
	} else {
		r.isolate(old)
	}
	if r.Has(nemesis.LoneWrites) { // the first write is in its log when the second one is held
		r.request(r.writeOf(0), r.moment())
		r.beginPhase(old, nemesis.Alone)
		r.offer(r.writeOf(1))
		r.sleep(r.timeout / 2)
	}
	if !r.help(chosen, old) {
		return false
	}
	successor := r.leader()
	r.isolate(old)
	if r.Has(nemesis.Serve) {
		r.writeLater()
	}
	if r.Has(nemesis.Read) {
		r.readAll(successor)
	}
	r.bringBack(old, successor)
	if r.Has(nemesis.Swap) {
		r.isolate(successor)
	}
	if !r.Has(nemesis.Twice) {
		r.goOn()
	}
	if !r.Has(nemesis.Swap) {
		r.openGate()
		r.request(r.writeOf(lastKey), r.timeout)
		r.sleep(r.moment())
		r.isolate(successor)
	}
	next := old
	if r.Has(nemesis.Behind) {
		next = r.third(old, successor)
	}
	if !r.helpAnyOf(next, successor) {
		return false
	}
	if r.Has(nemesis.Twice) {
		r.sleep(r.moment())
		r.goOn()
	}
	return r.showBoth(old)
}

// bringBack lets the old leader learn of the new term, from its successor or only from the responses of the followers.
func (r round) bringBack(old, successor sim.ProcID) {
	r.beginPhase(old, nemesis.Returning)
	if r.Has(nemesis.HearsAppends) {
		r.openGate()
	} else {
		r.separate(faults.SideOf(old), faults.SideOf(successor))
	}
	r.setRate(old, 0)
	r.sleep(r.timeout / 2)
	if r.Has(nemesis.Waits) {
		r.sleep(2 * r.timeout)
	}
	r.calmDown(successor)
	r.holds.EndPhase()
}

// changeTermOfFollower lets only the victim hear of a write. The next leader lacks that write, unless the victim has it in time.
func (r round) changeTermOfFollower() bool {
	old, victim := r.leader(), r.follower()
	r.mute(old, r.others(old)&^faults.SideOf(victim))
	r.beginPhase(victim, nemesis.Following)
	r.offer(r.writeOf(0))
	r.holds.EndPhase()
	r.isolate(old)
	if !r.helpAnyOf(r.third(victim, old), old) {
		return false
	}
	successor := r.leader()
	if r.Has(nemesis.Serve) {
		r.writeLater()
	}
	if r.Has(nemesis.Swap) { // the old leader hears its response, and the successor cannot repair its log
		r.isolate(successor)
	}
	r.goOn()
	if victim == successor {
		return r.readAll(victim)
	}
	r.isolate(successor)
	return r.helpAnyOf(victim, successor) && r.showBoth(victim)
}

// overtakeCandidate lets a rival win the next term while a candidate is held. With the word waits, that candidate does not hear of
// the rival, and campaigns again.
func (r round) overtakeCandidate() bool {
	old, victim := r.leader(), r.follower()
	r.request(r.writeOf(0), r.timeout)
	r.isolate(old)
	hasWon := r.help(victim, old)
	if !r.holds.HoldsAny(victim) {
		return hasWon && r.readAll(r.leader())
	}
	if hasWon { // it may not know yet that the write is committed
		r.offer(workload.Request{Key: r.Key, Server: victim})
	}
	if r.Has(nemesis.Waits) {
		r.isolate(victim)
	} else {
		r.mute(victim, r.others(victim))
	}
	if !r.helpAnyOf(r.third(victim, old), victim) {
		return false
	}
	r.writeLater()
	if r.Has(nemesis.Waits) {
		r.setClocks(r.Setup, victim, fastClock)
		r.sleep(2 * r.timeout)
		r.setClocks(r.Setup, victim, 0)
	} else {
		r.openGate()
		r.sleep(r.moment())
	}
	r.goOn()
	r.openGate()
	r.sleep(r.moment())
	return r.awaitLeader() && r.readAll(r.leader())
}

// awaitLeader gives the cluster the time for a further election, unless its last leader responds.
func (r round) awaitLeader() bool {
	r.calmDown(r.leader())
	isElected := r.elected(0)
	if r.request(r.writeOf(0), r.timeout) || isElected() {
		return true
	}
	return r.helpAnyOf(r.leader(), 0)
}

// askTwice lets two candidates of one term ask the victim for its vote. They cannot hear each other. The leader becomes one of
// them by a restart, which keeps its term.
func (r round) askTwice() bool {
	second, victim := r.leader(), r.follower()
	first := r.third(victim, second)
	var firsts, seconds faults.Side
	for i, server := range r.after(second, r.voters()&^faults.SideOf(first, second, victim)) {
		if i%2 == 0 {
			firsts |= faults.SideOf(server)
		} else {
			seconds |= faults.SideOf(server)
		}
	}
	firsts, seconds = firsts|faults.SideOf(first), seconds|faults.SideOf(second)
	r.separate(firsts, seconds)
	r.restart(second, faults.PurposeCrashAt)
	r.beginPhase(victim, nemesis.Voting)
	r.helpWithout(r.Setup, first, seconds, r.holds.HasCaught)
	hasCaught := r.holds.HasCaught()
	r.holds.EndPhase()
	if hasCaught {
		r.helpWithout(r.Setup, second, firsts, nil)
		r.calmDown(r.leader())
		r.writeLater()
		r.goOn()
		r.offer(workload.Request{IsWrite: true, Key: r.Key, Server: first})
	}
	r.openGate()
	return r.awaitLeader() && r.readAll(r.leader())
}
