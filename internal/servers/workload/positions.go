package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// positionCheck lets operations use the positions that responses have named.
type positionCheck struct {
	idleCheck
	judged *judge.Positions
}

func newPositionCheck(base idleCheck, _ []check) check {
	return &positionCheck{idleCheck: base, judged: judge.NewPositions(base.judges)}
}

// begin gives an unjudged operation, such as a compaction, a position that a response has named. The plainest
// choice is the newest one. The others are that of the last delete, and one of the last few.
func (ch *positionCheck) begin(o *history.Operation) {
	if ch.Plan.Positions == "" || o.Verb.Does != workplan.Unjudged || o.Verb.Optional {
		return
	}
	const choices, mostRecent = 4, 8
	var recent []uint64
	var newest, deleted uint64
	for at := len(ch.History) - 1; at >= 0 && len(recent) < mostRecent; at-- {
		other := ch.History[at]
		position := cmp.Or(other.Results.CurrentPosition, other.Results.Position)
		sharesPositions := !other.Is(workplan.Next) && (ch.Plan.Positions == workplan.OfStore || other.KeyNumber == o.KeyNumber)
		if position == nil || !sharesPositions || other.Outcome != history.Answered {
			continue
		}
		newest = max(newest, *position)
		if other.Verb.Does == workplan.Deletes {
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
	o.SetInput(workplan.RecentPosition, strconv.FormatUint(chosen, 10))
	if slices.Contains(ch.Plan.KindOf(o.ClientID).Positions.Senders, o.Name) {
		o.Details = fmt.Sprintf(" (position=%d)", chosen)
	}
}

// TakeVersion takes a note of the client of package requests: a value, a space, and its version.
func (ch *positionCheck) TakeVersion(who sim.ProcID, note string) {
	if c := ch.clientOf(who); c != nil && c.current != nil {
		value, version, _ := strings.Cut(note, " ")
		ch.judged.SawVersion(c.current, value, version)
	}
}

func (ch *positionCheck) judge(j *verdicts) { ch.judged.Judge(&j.Verdict) }

func (ch *positionCheck) addEvidence(c *evidence.Counts) { ch.judged.AddEvidence(c) }

func (ch *positionCheck) hadWork(*evidence.Counts) bool { return ch.judged.HadWork() }
