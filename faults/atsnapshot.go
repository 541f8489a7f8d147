package faults

import (
	"time"

	"raftsim/sim"
)

// A server receives and installs a snapshot within a few message delays. So other events rarely meet
// that by chance, although the server's log, state and configuration are all being replaced.

// encounters returns the words for what a received snapshot meets.
func encounters() []string {
	return []string{"any", "election", "appends", "late-chunks", "snapshots", "members", "transfer", "crash", "power"}
}

const (
	meetAny        = iota // another one of the following for each snapshot
	meetElection          // the leader is cut off or crashes
	meetAppends           // the receiver's disk hangs, so entries and reads arrive before the snapshot is durable
	meetLateChunks        // the next messages of the leader arrive when the receiver has moved on
	meetSnapshots         // the receiver and the leader take snapshots of their own
	meetMembers           // an operator asks for another membership
	meetTransfer          // the leader is asked to hand over to the receiver
	meetCrash             // the receiver crashes
	meetPower             // the receiver loses power
	encountersEnd
)

// atSnapshot lays the next step. Steps with even numbers make a member fall behind the leader's log.
// The others come when any server receives a snapshot.
func (e *Engine) atSnapshot(a *aim) (again time.Duration) {
	what, pick, _ := decodePick(a.what.Value.N)
	lot, leader := sim.KnobWords(pick<<8|uint64(a.step), "at-snapshot"), e.world.Leader()
	if a.step%2 == 1 {
		if what == meetAny {
			what = 1 + int64(lot.Below(encountersEnd-1))
		}
		again = e.meetSnapshot(a, what, &lot)
		if a.step++; a.step == seriesMax {
			return 0
		}
		return again
	}
	if leader == 0 {
		if a.leaderLooks++; a.leaderLooks > pairLooks {
			return 0
		}
		return e.fraction(leaderLooksPerTimeout)
	}
	m := e.membership()
	if late := choose((m.voters|m.learners)&^SideOf(leader), lot.Below(picksMax)).First(); late != 0 {
		fault := [...]sim.Purpose{PurposeIsolate, PurposeIsolate, PurposeCrashAt}[lot.Below(3)]
		now, away := e.nextInstant(), a.what.Value.For
		e.aimed(a, a.step, fault, sim.Subject{A: late}, sim.Value{At: now, For: away})
		e.aimed(a, a.step, PurposeSnapshot, sim.Subject{A: leader}, sim.Value{At: now + away*3/4, N: 1})
	}
	a.awaits = [...]Event{ChunkStored, ChunkStored, SnapshotReceived, SnapshotReceived, SnapshotDurable}[lot.Below(5)]
	a.step++
	return 0
}

// meetSnapshot lays the event that the snapshot of a.subject meets. It returns how long that takes.
func (e *Engine) meetSnapshot(a *aim, what int64, lot *sim.Words) time.Duration {
	t, leader, receiver := e.fraction(1), e.world.Leader(), sim.Subject{A: a.subject}
	now := e.nextInstant()
	soon, takes := now+int64(lot.Below(2))*logBetween(lot, t/300, t/5), logBetween(lot, t/5, 2*t)
	if what == meetElection {
		takes = logBetween(lot, 2*t, 3*t)
	}
	if what == meetAppends || lot.Below(2) == 0 {
		e.aimed(a, a.step, PurposeStall, receiver, sim.Value{At: now, For: takes})
	}
	switch {
	case what == meetCrash:
		e.aimed(a, a.step, PurposeCrashAt, receiver, sim.Value{At: soon, For: logBetween(lot, t/50, t)})
	case what == meetPower:
		e.aimed(a, a.step, PurposePowerAt, receiver, sim.Value{At: soon, For: logBetween(lot, t/50, t)})
	case leader == 0 || leader == a.subject:
	case what == meetElection:
		fault := [...]sim.Purpose{PurposeIsolate, PurposeCrashAt}[lot.Below(2)]
		e.aimed(a, a.step, fault, sim.Subject{A: leader}, sim.Value{At: soon, For: takes})
	case what == meetLateChunks:
		e.aimed(a, a.step, PurposeHold, sim.Subject{A: leader}, sim.Value{At: now, For: 2 * takes, N: logBetween(lot, t/20, t/2)})
	case what == meetSnapshots:
		e.aimed(a, a.step, PurposeSnapshot, receiver, sim.Value{At: soon, N: 1})
		e.aimed(a, a.step, PurposeSnapshot, sim.Subject{A: leader}, sim.Value{At: now + takes/2, N: 1})
	case what == meetMembers:
		m := e.membership()
		if after := m.changedBy(drawChange(lot), lot.Below(picksMax), leader); after != m {
			v := membersValue(sim.Time(soon), after.voters, after.learners, drawJoint(lot))
			v.For = atOnce
			e.aimed(a, a.step, PurposeMembers, sim.Subject{}, v)
		}
	case what == meetTransfer:
		e.aimed(a, a.step, PurposeTransfer, sim.Subject{}, transferValue(sim.Time(soon), a.subject))
	}
	return time.Duration(takes) + t/2
}
