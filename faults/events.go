package faults

import (
	"time"

	"raftsim/sim"
)

// Faults that follow an event of the run, such as an election. The world reports the events, and the
// faults strike one nanosecond later, before any message has arrived.

// Event is something that happened in a run.
type Event uint8

const (
	NoEvent          Event = iota
	LeaderElected          // a server has begun to lead
	ChangeRequested        // a leader has appended a change of the membership to its log
	ChunkStored            // a server has stored a chunk of a snapshot
	SnapshotReceived       // a server has all chunks of a snapshot, which are not durable yet
	SnapshotDurable        // a received snapshot is durable
)

// Happened tells the faults that wait for an event that it has happened.
func (e *Engine) Happened(what Event) {
	now := e.kernel.Now()
	for i := range e.aims {
		if a := &e.aims[i]; a.awaits == what && !a.done {
			e.kernel.LookAt(now, uint32(i))
		}
	}
}

// HappenedTo is Happened for an event of one server. A fault that waits for it is told once.
func (e *Engine) HappenedTo(id sim.ProcID, what Event) {
	for i := range e.aims {
		if a := &e.aims[i]; a.awaits == what && !a.done {
			a.awaits, a.subject = NoEvent, id
			e.kernel.LookAt(e.kernel.Now(), uint32(i))
		}
	}
}

// wishes returns the words for the changes that an operator asks new leaders for.
func wishes() []string { return []string{"any", "voter"} }

const wishVoter = 1 // one voter joins or leaves, so an even number of voters becomes odd, or an odd one even

// askLeaders makes an operator ask the leader for a change of the membership, and then each new
// leader for another one, as soon as it is elected.
func (e *Engine) askLeaders(a *aim) (again time.Duration) {
	now := e.kernel.Now()
	if now > a.until || a.step == seriesMax {
		a.done = true
		return 0
	}
	a.awaits = LeaderElected
	if now >= a.next {
		again = 3 * e.fraction(1)
		a.next = now.Add(again)
	}
	leader := e.world.Leader()
	if leader == 0 {
		return again
	}
	which, pick, joint := decodePick(a.what.Value.N)
	pick = hash(pick<<8 | uint64(a.step))
	w := sim.KnobWords(pick, "change")
	c := drawChange(&w)
	if which == wishVoter {
		c = [...]change{changeAdd, changeRemove}[w.Below(2)]
	}
	m := e.membership()
	if after := m.changedBy(c, pick%picksMax, leader); after != m {
		v := membersValue(sim.Time(e.nextInstant()), after.voters, after.learners, joint || c == changeSwap)
		v.For = atOnce
		e.aimed(a, a.step, PurposeMembers, sim.Subject{}, v)
	}
	a.step++
	return again
}

// times returns the words for the number of changes at which the cluster is split: 1, 2 or 3.
func times() []string { return []string{"once", "twice", "thrice"} }

// splitAtChanges splits the cluster as soon as a leader has a change of the membership in its log. At
// the next changes it splits the cluster in other ways and for longer times, so that servers meet that
// were apart before. In turn, the leader keeps the smallest majority of its configuration, which can
// commit the change, and less than a majority.
func (e *Engine) splitAtChanges(a *aim) time.Duration {
	if a.awaits == NoEvent {
		a.awaits = ChangeRequested
		return 0
	}
	leader := e.world.Leader()
	if leader == 0 {
		return 0
	}
	more, pick, _ := decodePick(a.what.Value.N)
	draw, others := hash(pick<<8|uint64(a.step)), e.membership().voters&^SideOf(leader)
	half := (others.Len() + 1) / 2
	with := half
	if uint64(a.step)&1 == pick&1 {
		with = int(draw % uint64(max(half, 1)))
	}
	side := SideOf(leader) | chooseMany(others, draw%picksMax, with) | ClientsBoth
	a.step++
	e.aimed(a, a.step, PurposeSplit, sim.Subject{}, sim.Value{At: e.nextInstant(), For: a.what.Value.For * int64(a.step), N: int64(side)})
	a.done = a.step > int(more)
	return 0
}
