package workload

import (
	"cmp"
	"slices"
	"strconv"
)

// Next is the optional operation that takes an id.
const Next = "next"

// These are the values of Settings.Positions.
const (
	ofStore        = "store"
	ofKey          = "key"
	ofKeyTilDelete = "key-until-delete"
)

// RecentPosition is the placeholder that chooseRecentPosition sets.
const RecentPosition = "position"

// chooseRecentPosition gives an unjudged operation, such as a compaction, a position that a response has named. The plainest
// choice is the newest one. The others are that of the last delete, and one of the last few.
func (w *Workload) chooseRecentPosition(o *operation) {
	if w.plan.positions == "" || o.verb.does != unjudged || o.verb.optional {
		return
	}
	const choices, mostRecent = 4, 8
	var recent []uint64
	var newest, deleted uint64
	for at := len(w.history) - 1; at >= 0 && len(recent) < mostRecent; at-- {
		other := w.history[at]
		position := cmp.Or(other.results.CurrentPosition, other.results.Position)
		sharesPositions := !other.is(Next) && (w.plan.positions == ofStore || other.key == o.key)
		if position == nil || !sharesPositions {
			continue
		}
		newest = max(newest, *position)
		if other.verb.does == deletes {
			deleted = max(deleted, *position)
		}
		if !slices.Contains(recent, *position) {
			recent = append(recent, *position)
		}
	}
	chosen := newest
	switch choice := o.Draw % choices; {
	case choice == 1 && deleted > 0:
		chosen = deleted
	case choice == 2 && len(recent) > 0:
		chosen = recent[int(o.Draw/choices)%len(recent)]
	}
	o.setInput(RecentPosition, strconv.FormatUint(chosen, 10))
}
