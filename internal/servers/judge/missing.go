package judge

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// explainMissing adds to some violations that an operation has only got errors that mean "missing", also for a key with a
// value. The rule missing = [404] gives a wrong path that meaning. It reports whether there is such an operation.
func (ch *Keys) explainMissing(violations []checker.Violation) bool {
	works := make(map[string]bool) // by the name of an operation
	hasValue := make(map[int]bool) // by key: after its last write
	var doubted []*history.Operation
	for _, o := range ch.History {
		switch {
		case o.Outcome != history.Answered:
		case o.Reason == "":
			works[o.Name] = true
			hasValue[o.KeyNumber] = o.Verb.Does != workplan.Deletes && (hasValue[o.KeyNumber] || !o.IsRead() && !o.Refused())
		case hasValue[o.KeyNumber]:
			doubted = append(doubted, o)
		}
	}
	at := slices.IndexFunc(doubted, func(o *history.Operation) bool { return !works[o.Name] })
	if at < 0 {
		return false
	}
	for i := range violations {
		v := &violations[i]
		v.Parts.Advice = fmt.Sprintf(". Each %s got %s, which the key missing covers: check the method and the path of that request",
			doubted[at].Name, sim.Printable(doubted[at].Reason))
		v.Detail += v.Parts.Advice
	}
	return true
}
