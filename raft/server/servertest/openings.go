package servertest

import "slices"

// This file has the beginnings of histories that random choices rarely make. A Raft that acts otherwise than
// they expect gets another history, and no report.

// opening is a script for a number of servers.
type opening struct {
	servers int
	play    func(*history) bool
}

func openings() []opening {
	return []opening{
		{3, (*history).twoCandidates}, {3, (*history).snapshotBelowTail}, {3, (*history).snapshotInConflict}, {5, (*history).oldAcknowledgement},
		{3, (*history).appendBelowSnapshot},
	}
}

// twoCandidates lets n1 and n2 ask n3 and each other for a vote in the same term.
func (h *history) twoCandidates() bool {
	const rounds = 2 // for pre-votes and votes
	isRight := h.campaign(h.members[0]) && h.campaign(h.members[1])
	for range rounds {
		isRight = isRight && h.carry(1, 3) && h.carry(2, 3) && h.carry(1, 2) && h.carry(2, 1) &&
			h.carry(3, 1) && h.carry(3, 2) && h.carry(1, 2)
	}
	return isRight
}

// snapshotBelowTail sends n3 a snapshot that ends before the entries which it has acknowledged, and after its commit index.
func (h *history) snapshotBelowTail() bool {
	n1 := h.members[0]
	isBehind := h.lead(1, 2, 3) &&
		h.propose(n1, 2) && h.carry(1, 2) &&
		h.propose(n1, 2) && h.carry(1, 3) &&
		h.carry(2, 1)
	return isBehind && h.snapshot(n1) && h.propose(n1, 0) && h.carry(1, 3)
}

// snapshotInConflict sends n1 a snapshot that ends within its uncommitted entries of an earlier term.
func (h *history) snapshotInConflict() bool {
	n1, n2 := h.members[0], h.members[1]
	return h.lead(1, 2, 3) && h.propose(n1, 6) &&
		h.lead(2, 3) && h.propose(n2, 1) && h.talk(2, 3) &&
		h.snapshot(n2) && h.talk(2, 1)
}

// oldAcknowledgement lets n1 lead again, and hear that n2 has entries which another leader has replaced since.
func (h *history) oldAcknowledgement() bool {
	n1 := h.members[0]
	return h.lead(1, 2, 3, 4, 5) && h.propose(n1, 6) && h.carry(1, 2) &&
		h.lead(3, 4, 5) && h.talk(3, 1) &&
		h.lead(1, 4, 5) && h.propose(n1, 6) && h.carry(2, 1) && h.talk(1, 4)
}

// appendBelowSnapshot lets n3 refuse late appends of n1, which leads again and may then go far back in its log. By then, n3
// has a snapshot, and after it entries that n1 lacks.
func (h *history) appendBelowSnapshot() bool {
	n1, n3 := h.members[0], h.members[2]
	isStale := h.lead(1, 2, 3) && h.propose(n1, 2) && h.talk(1, 2, 3)
	late := slices.DeleteFunc(slices.Clone(h.all), func(l letter) bool { return l.from != 1 || l.to != 3 })
	isStale = isStale && h.lead(3, 1, 2) && h.snapshot(n3) && h.propose(n3, 3)
	h.waiting = nil
	if !isStale || !h.lead(1, 2) || !h.propose(n1, 3) {
		return false
	}
	h.waiting = nil
	hasNewTerm := h.propose(n1, 0) && h.carry(1, 3)
	h.waiting = late
	return hasNewTerm && h.carry(1, 3) && h.carry(3, 1) && h.talk(1, 3)
}

// lead lets a server stand for election, and talk to these voters.
func (h *history) lead(id uint64, voters ...uint64) bool {
	return h.campaign(h.members[id-1]) && h.talk(id, voters...)
}

// talk carries the messages between one server and others, for enough heartbeats to make their logs equal.
func (h *history) talk(id uint64, others ...uint64) bool {
	const heartbeats = 5
	for range heartbeats {
		for _, other := range others {
			if !h.carry(id, other) || !h.carry(other, id) {
				return false
			}
		}
		if m := h.members[id-1]; m.leads && !h.propose(m, 0) {
			return false
		}
	}
	return true
}

// carry delivers the messages that wait on one link.
func (h *history) carry(from, to uint64) bool {
	isOnLink := func(l letter) bool { return l.from == from && l.to == to }
	all := slices.Clone(h.waiting)
	h.waiting = slices.DeleteFunc(h.waiting, isOnLink)
	for _, l := range all {
		if isOnLink(l) && !h.deliver(l) {
			return false
		}
	}
	return true
}
