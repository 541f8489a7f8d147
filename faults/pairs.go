package faults

import (
	"time"

	"raftsim/sim"
)

// Pairs of faults around one event. Each fault alone is frequent, but both rarely meet by chance.
// Most failures need several events in a certain order (Yuan et al., OSDI 2014).

// pairs are the pairs, as words of a value.
var pairs = [...]string{"candidate-power", "delivery-crash", "leader-returns", "stall-power"}

const (
	pairCandidatePower = 0 // the leader is cut off, and the next candidate loses power while it syncs its vote
	pairDeliveryCrash  = 1 // the leader crashes just after one of its messages has arrived
	pairLeaderReturns  = 2 // the leader is cut off, and gets the leadership back from its successor
	pairStallPower     = 3 // the disks of all members hang, and then a majority loses power
)

func pairWords() []string {
	words := pairs
	return words[:]
}

// pairLooks is how often a pair looks for its event, T/100 apart.
const pairLooks = 1000

// pair lays the next fault of a pair, if it is time for it.
func (e *Engine) pair(a *aim) (again time.Duration) {
	if a.leaderLooks++; a.leaderLooks > pairLooks {
		return 0
	}
	which, pick, _ := decodePick(a.what.Value.N)
	tick, now, leader := e.fraction(roleLooksPerTimeout), e.nextInstant(), e.world.Leader()
	t, members := 100*tick, e.voters()
	length := max(a.what.Value.For, int64(5*t/2)) // enough for an election
	down := sim.Value{At: now, For: int64(tick) * (10 + int64(hash(pick)%100))}
	switch {
	case which == pairStallPower:
		for _, id := range members {
			e.aimed(a, 0, PurposeStall, sim.Subject{A: id}, sim.Value{At: now, For: length})
		}
		side := chooseMany(SideOf(members...), pick, len(members)/2+1)
		down.At += int64(hash(pick+1)%100) * length / 100
		down.N = int64(side)
		e.aimed(a, 0, PurposeBlackout, sim.Subject{}, down)
		return 0

	case a.step == 0 && leader == 0:
	case which == pairDeliveryCrash:
		w, able := e.world.(interface {
			NextArrival(from sim.ProcID) sim.Time
		})
		if !able {
			return 0
		}
		if at := w.NextArrival(leader); at != sim.Never {
			down.At = int64(at) + 1
			e.aimed(a, 0, PurposeCrashAt, sim.Subject{A: leader}, down)
			return 0
		}

	case a.step == 0: // the two others begin alike
		a.step, a.subject = 1, leader
		e.aimed(a, 0, PurposeIsolate, sim.Subject{A: leader}, sim.Value{At: now, For: length, N: wayBoth})
		for _, id := range members {
			if which == pairCandidatePower && id != leader {
				e.aimed(a, 0, PurposeStall, sim.Subject{A: id}, sim.Value{At: now, For: length})
			}
		}
		a.until = e.kernel.Now().Add(time.Duration(length))
	case which == pairCandidatePower:
		if id := e.world.AboutToWin(); id != 0 && id != a.subject {
			e.aimed(a, 0, PurposePowerAt, sim.Subject{A: id}, down)
			return 0
		}

	case leader == a.subject && a.step > 1:
		return 0 // it leads again
	case e.kernel.Now() > a.until && leader != 0 && leader != a.subject && a.step <= seriesMax:
		e.aimed(a, a.step-1, PurposeTransfer, sim.Subject{}, transferValue(sim.Time(now), a.subject))
		a.step++
		return t / 2 // then it asks again
	}
	return tick
}

// voters returns the voters of the membership in force.
func (e *Engine) voters() (ids []sim.ProcID) {
	for _, id := range e.world.Servers() {
		if e.membership().voters.Has(id) {
			ids = append(ids, id)
		}
	}
	return ids
}
