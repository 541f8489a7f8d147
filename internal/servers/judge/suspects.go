package judge

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/servers/history"
)

// JudgeSuspects adds the violations of further keys, whose operations are not in the log. Each of them has an unexpected response.
// It reports false if it cannot decide.
func (ch *Keys) JudgeSuspects(keys []string, ops []*history.Operation, j *Verdict) (isDecided bool) {
	var wrong recorded.Judgement
	for _, key := range keys {
		wrong.Refused = append(wrong.Refused, recorded.Refusal{Key: key})
	}
	var own Verdict
	ch.with(ch.WithHistory(slices.Concat(ch.InParts().History, ops))).judgeKeys(&wrong, &own)
	j.Violations = append(j.Violations, own.Violations...)
	return len(own.Violations) > 0
}

// JudgeLagging is Compare for the newest reads of such a key, whose operations it sorts by their calls.
func (ch *Keys) JudgeLagging(ops, newest []*history.Operation) checker.Violation {
	alone := ch.with(ch.WithHistory(ops))
	if v := alone.Compare(newest); v.Rule != "" {
		return v
	}
	var j Verdict // no client has written that state
	alone.Judge(&j, nil)
	return cmp.Or(j.Violations...)
}
