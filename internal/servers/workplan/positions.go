package workplan

import (
	"slices"

	"raftsim/internal/check/evidence"
)

// Next is the optional operation that takes an id.
const Next = "next"

// WrongPosition is the rule for positions, ids and versions.
const WrongPosition = "wrong-position"

// These are the values of Settings.Positions.
const (
	OfStore        = "store"
	OfKey          = "key"
	OfKeyTilDelete = "key-until-delete"
)

// RecentPosition is the placeholder for a position that a response has named.
const RecentPosition = "position"

// PositionRequests is what the requests of a client do with positions.
type PositionRequests struct {
	Fields     []PositionField
	Senders    []string // the operations that send RecentPosition
	SharesIDs  bool     // the request for Next has no key
	SendsAfter bool     // the request for Watch names the position before its start
}

// PositionField is the place of a position in the responses to an operation.
type PositionField struct {
	Operation, Place string
	IsCurrent        bool
}

func positionOperations(model string) map[string]Answer {
	if verbsOf(model) == nil {
		return nil
	}
	return map[string]Answer{Next: AnyAnswer}
}

// planPositions checks Settings.Positions. It gives Next to every run, because one without ids is inconclusive.
func (p *Plan) planPositions(*Settings) *SettingError {
	if at := IndexOf(p.Verbs, Next); p.Has(Next) {
		p.Verbs[at].always = !p.Verbs[at].seldom
	}
	switch {
	case !slices.Contains([]string{"", OfStore, OfKey, OfKeyTilDelete}, p.Positions):
		return wrong("positions", "must be store, key or key-until-delete, not %q", p.Positions)
	case p.Positions != "" && (p.Model == OwnModel || p.Model == SetModel || p.IsQueue()):
		return wrong("positions", "is only for the models kv, register, log and lock: remove it for the model %s", p.Model)
	}
	return nil
}

func (p *Plan) positionPromises(t *evidence.Tested) {
	if p.Positions != "" {
		t.AddPromise(RulesOfResponses(), "workload.positions", int64(slices.Index([]string{"", OfKeyTilDelete, OfKey, OfStore}, p.Positions)))
		t.NoteLoose(evidence.Rules{"LIN/" + WrongPosition, "LIN/" + WrongWatch}, "workload.positions", p.Positions != OfStore)
	}
}

// CountsIDsByKey reports whether each key has its own ids.
func (p *Plan) CountsIDsByKey() bool {
	isShared := slices.ContainsFunc(p.kinds, func(k ClientKind) bool { return k.Positions.SharesIDs })
	return p.Positions != "" && p.Positions != OfStore && !isShared
}
