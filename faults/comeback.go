package faults

import (
	"time"

	"raftsim/sim"
)

// A server leaves its role and gets it back, several times. State that a server should have dropped
// with the role, or that others should have dropped about it, does harm only then.

// formerRoles returns the words for the role that a server returns to.
func formerRoles() []string { return []string{"leader", "voter", "member"} }

const (
	backAsLeader = 0 // it follows in between
	backAsVoter  = 1 // it is a learner in between
	backAsMember = 2 // it is not a member in between
)

// comebackAsks is how often an operator asks for the return of a leader, T/2 apart.
const comebackAsks = 4

// comeback lays the next step of a comeback. Steps with even numbers take the role away.
func (e *Engine) comeback(a *aim) (again time.Duration) {
	role, pick, joint := decodePick(a.what.Value.N)
	leader, t := e.world.Leader(), e.fraction(1)
	if a.leaderLooks++; a.step >= seriesMax || a.leaderLooks > pairLooks {
		return 0
	}
	if leader == 0 {
		return e.fraction(leaderLooksPerTimeout)
	}
	m, lot := e.membership(), hash(pick<<8|uint64(a.step))
	if a.step == 0 {
		if a.subject = leader; role != backAsLeader && pick%3 != 0 {
			a.subject = choose(m.voters, pick).First()
		}
	}
	self, at, away := SideOf(a.subject), sim.Time(e.nextInstant()), length(a.what)
	switch leaves := a.step%2 == 0; {
	case role == backAsLeader && leaves:
		if to := choose(m.voters&^self, lot%picksMax).First(); to != 0 && !e.strikeAbsent(a, lot, max(away, 5*t/2)) {
			e.aimed(a, a.step, PurposeTransfer, sim.Subject{}, transferValue(at, to))
		} else {
			away = max(away, 5*t/2) // enough for an election
		}
		a.asked = 0
	case role == backAsLeader && leader != a.subject && a.asked < comebackAsks && a.step+2 < seriesMax:
		e.aimed(a, a.step, PurposeTransfer, sim.Subject{}, transferValue(at, a.subject))
		a.asked++
		a.step += 2
		return t / 2
	case role == backAsLeader:
		away /= 2
	case leaves && m.voters&^self == 0:
		return 0
	case leaves:
		if m.learners &^= self; role == backAsVoter {
			m.learners |= self
		}
		e.aimed(a, a.step, PurposeMembers, sim.Subject{}, membersValue(at, m.voters&^self, m.learners, joint))
		e.strikeAbsent(a, lot, away)
	default:
		e.aimed(a, a.step, PurposeMembers, sim.Subject{}, membersValue(at, m.voters|self, m.learners, joint))
		away += t
	}
	a.step++
	return max(away, 1)
}

// strikeAbsent lays what happens to the server of a comeback while it is out of its role: it loses its
// memory or its unsynced data, or it keeps both and learns nothing. In three of seven cases nothing
// happens, and the result is false.
func (e *Engine) strikeAbsent(a *aim, lot uint64, away time.Duration) bool {
	faults := [...]sim.Purpose{PurposeCrashAt, PurposePowerAt, PurposeIsolate, PurposePause}
	which := lot >> 16 % 7
	if which >= uint64(len(faults)) {
		return false
	}
	e.aimed(a, a.step, faults[which], sim.Subject{A: a.subject}, sim.Value{At: e.nextInstant(), For: max(int64(away), 1)})
	return true
}
