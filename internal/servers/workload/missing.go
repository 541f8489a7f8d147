package workload

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/sim"
)

// explainMissing adds to some violations that an operation has only got errors that mean "missing", also for a key with a
// value. The rule missing = [404] gives a wrong path that meaning. It reports whether there is such an operation.
func (ch *keyCheck) explainMissing(violations []checker.Violation) bool {
	works := make(map[string]bool) // by the name of an operation
	hasValue := make(map[int]bool) // by key: after its last write
	var doubted []*operation
	for _, o := range ch.history {
		switch {
		case o.outcome != answered:
		case o.reason == "":
			works[o.Name] = true
			hasValue[o.key] = o.verb.does != deletes && (hasValue[o.key] || !o.isRead() && !o.refused())
		case hasValue[o.key]:
			doubted = append(doubted, o)
		}
	}
	at := slices.IndexFunc(doubted, func(o *operation) bool { return !works[o.Name] })
	if at < 0 {
		return false
	}
	for i := range violations {
		v := &violations[i]
		v.Parts.Advice = fmt.Sprintf(". Each %s got %s, which the key missing covers: check the method and the path of that request",
			doubted[at].Name, sim.Printable(doubted[at].reason))
		v.Detail += v.Parts.Advice
	}
	return true
}
