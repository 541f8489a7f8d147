package raft

import (
	"math"

	"raftsim/raft/quorum"
)

// progressState says how a leader sends entries to a follower.
type progressState uint8

const (
	// progressProbe: the leader searches for the point where the logs agree. It sends one append
	// for each answer or heartbeat.
	progressProbe progressState = iota
	// progressReplicate: the logs agree up to match. The leader sends appends without waiting for
	// answers.
	progressReplicate
	// progressSnapshot: the log no longer has the entries after match, so the leader sends a
	// snapshot.
	progressSnapshot
)

// progress is the state of a member, as this server knows it. Only a leader uses match, next and
// the flow control.
type progress struct {
	id    uint64
	state progressState
	vote  voteState
	// paused stops appends until an answer arrives. In progressProbe it is set after every append,
	// and in progressReplicate while the window is full.
	paused bool
	// match is the last entry that is known to be durable on the member. It does not decrease
	// (R07), except in forgotten.
	match uint64
	// next is the first entry that was not sent yet. It is above match.
	next uint64
	// sentBefore is the last entry that was sent before the newest heartbeat.
	sentBefore uint64
	// sentCommit is the largest commit index that an append has sent to the follower. If the append
	// is lost, heartbeats send it again. So an append that only has a new commit index needs no
	// answer.
	sentCommit uint64
	// patient means that the follower's host does not wait for commitments, according to its last
	// answer.
	patient bool
	// epoch is the index of the configuration entry that made this a member, 0 for the first
	// configuration.
	epoch uint64
	// contact is contactOf the beginning of the newest answered round, or 0 if there is none in
	// this term.
	contact uint64
	// round is the newest answered round, or 0 if there is none in this term.
	round uint64
	// lossRound is the newest round of a refusal that said that the follower may have lost entries, or 0.
	lossRound uint64
	inflight  inflight
	// sending is the snapshot that is being sent, in progressSnapshot. It is nil after the leader
	// has given up, until the follower answers again.
	sending *sending
}

type voteState uint8

const (
	voteMissing voteState = iota
	voteGranted
	voteRefused
)

// resetForTerm resets pr for a new leader, which knows nothing about the follower. next is the
// index after its own last entry (paper §5.3).
func (pr *progress) resetForTerm(next uint64) {
	pr.state = progressProbe
	pr.paused = false
	pr.match = 0
	pr.next = next
	pr.sentBefore = next - 1
	pr.sentCommit = 0
	pr.patient = false
	pr.contact = 0
	pr.sending = nil
	pr.round, pr.lossRound = 0, 0
	pr.inflight.reset()
}

// reportsLoss records a refusal of a follower that abstains. It returns false if the leader has had
// one of that round or a later one. The leader would otherwise begin again for each late refusal, and
// the appends that it sends again would cause more refusals. A new loss shows in a later round.
func (pr *progress) reportsLoss(round uint64) bool {
	news := round > pr.lossRound
	pr.lossRound = max(pr.lossRound, round)
	return news
}

// forgotten records that the follower has lost entries that it acknowledged. It may still have the
// entry at hint. Only here match decreases.
func (pr *progress) forgotten(hint uint64) {
	pr.match = 0
	pr.becomeProbe()
	pr.next = hint + 1
}

func (pr *progress) becomeProbe() {
	pr.state = progressProbe
	pr.paused = false
	pr.next = pr.match + 1
	pr.sentCommit = min(pr.sentCommit, pr.match)
	pr.sending = nil
	pr.inflight.reset()
}

func (pr *progress) becomeReplicate() {
	pr.state = progressReplicate
	pr.paused = false
	pr.next = pr.match + 1
	pr.sending = nil
	pr.inflight.reset()
}

// becomeSnapshot stops appends, because the snapshot contains the entries that the follower needs
// next.
func (pr *progress) becomeSnapshot(s *sending) {
	pr.state = progressSnapshot
	pr.paused = false
	pr.sentCommit = min(pr.sentCommit, pr.match)
	pr.sending = s
	pr.inflight.reset()
}

// told records that an append has sent this commit index.
func (pr *progress) told(commit uint64) { pr.sentCommit = max(pr.sentCommit, commit) }

// sent records an append of n entries up to last, with this size and commit index. The follower can
// only use the commit index up to last.
func (pr *progress) sent(n int, bytes, last, commit uint64) {
	pr.told(min(commit, last))
	switch pr.state {
	case progressProbe:
		pr.paused = true
	case progressReplicate:
		if n > 0 {
			pr.next = last + 1
		}
		// An append without entries also counts, because with a window of one, nothing else may be
		// sent before its answer. An append that was forced in spite of a full window does not
		// count: its answer frees the window or ends it.
		if !pr.inflight.full() {
			pr.inflight.add(last, bytes)
		}
		pr.paused = pr.inflight.full()
	}
}

// acked records that all entries up to index are durable on the follower. It returns false if that
// was known.
func (pr *progress) acked(index uint64) bool {
	if pr.state == progressReplicate {
		pr.inflight.freeTo(index)
		pr.paused = pr.inflight.full()
	}
	if index <= pr.match {
		return false
	}
	pr.match = index
	pr.next = max(pr.next, index+1)
	return true
}

// rejected records that the follower does not have the entry at index, and that the search
// continues at hint. It returns false for an old rejection.
func (pr *progress) rejected(index, hint uint64) bool {
	if pr.state == progressSnapshot {
		return false // an answer to an append before the snapshot
	}
	if pr.state == progressReplicate {
		// Appends can overtake each other. The rejection of an append that arrived too early means
		// nothing if a later answer covers that gap.
		if index <= pr.match {
			return false
		}
		pr.becomeProbe()
		return true
	}
	// In progressProbe, only the newest append counts. Every log has entry 0. A server with a newer
	// term rejects it to inform a deposed leader.
	if index == 0 || pr.next-1 != index {
		return false
	}
	pr.next = max(min(index, hint+1), pr.match+1)
	pr.paused = false
	return true
}

// inflight is the window of unanswered appends, the oldest first. It is a ring that grows when
// needed.
type inflight struct {
	limit int
	ring  []flight
	start int
	count int
	bytes uint64 // size of the data in all of them
}

// flight is an append: its last entry, and the size of its data.
type flight struct{ last, bytes uint64 }

func (f *inflight) full() bool { return f.count >= f.limit }

func (f *inflight) reset() { f.start, f.count, f.bytes = 0, 0, 0 }

func (f *inflight) add(last, bytes uint64) {
	if f.count == len(f.ring) {
		grown := make([]flight, min(f.limit, max(8, 2*len(f.ring))))
		for i := range f.count {
			grown[i] = f.at(i)
		}
		f.ring, f.start = grown, 0
	}
	i := f.start + f.count
	if i >= len(f.ring) {
		i -= len(f.ring)
	}
	f.ring[i] = flight{last, bytes}
	f.count++
	f.bytes += bytes
}

func (f *inflight) at(i int) flight {
	i += f.start
	if i >= len(f.ring) {
		i -= len(f.ring)
	}
	return f.ring[i]
}

// freeTo removes the appends that end at or before index. An answer to an append also answers the
// earlier ones.
func (f *inflight) freeTo(index uint64) {
	for f.count > 0 && f.ring[f.start].last <= index {
		f.bytes -= f.ring[f.start].bytes
		if f.start++; f.start == len(f.ring) {
			f.start = 0
		}
		f.count--
	}
}

// tracker has the configuration in force, and the progress of each member.
type tracker struct {
	self   uint64
	config quorum.Joint
	voter  bool // self is in config
	// peers are all members, in ascending order of their ids: voters, learners, and this server
	// itself.
	peers []progress
	blank progress // progress of a new member
}

// newTracker returns a tracker without members. apply adds them.
func newTracker(self uint64, maxInflight int) tracker {
	return tracker{self: self, blank: progress{next: 1, inflight: inflight{limit: maxInflight}}}
}

// peer returns the member with this id, or nil. Clusters are small, so a scan is faster than a map.
func (t *tracker) peer(id uint64) *progress {
	for i := range t.peers {
		if t.peers[i].id == id {
			return &t.peers[i]
		}
	}
	return nil
}

// matched returns the match of each member to package quorum.
type matched struct{ *tracker }

func (t matched) AckedIndex(voter uint64) (uint64, bool) {
	if pr := t.peer(voter); pr != nil {
		return pr.match, true
	}
	return 0, false
}

// contacted returns the contact of each member to package quorum. A leader is always in contact
// with itself.
type contacted struct{ *tracker }

func (t contacted) AckedIndex(voter uint64) (uint64, bool) {
	if voter == t.self {
		return math.MaxUint64, true
	}
	if pr := t.peer(voter); pr != nil {
		return pr.contact, true
	}
	return 0, false
}

// contactOf converts a time to a number with the same order. 0 is left for "never".
func contactOf(at int64) uint64 { return uint64(at) ^ 1<<63 }

// timeOf is the inverse of contactOf.
func timeOf(contact uint64) int64 { return int64(contact ^ 1<<63) }

// VoteOf returns the votes to package quorum.
func (t *tracker) VoteOf(voter uint64) (granted, found bool) {
	if pr := t.peer(voter); pr != nil {
		return pr.vote == voteGranted, pr.vote != voteMissing
	}
	return false, false
}

func (t *tracker) clearVotes() {
	for i := range t.peers {
		t.peers[i].vote = voteMissing
	}
}

// recordVote records the answer of a voter. Only the first one counts, so that a repeated message
// is not a second vote (E01).
func (t *tracker) recordVote(voter uint64, granted bool) {
	pr := t.peer(voter)
	if pr == nil || pr.vote != voteMissing {
		return
	}
	pr.vote = voteRefused
	if granted {
		pr.vote = voteGranted
	}
}
