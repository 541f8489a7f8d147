package judge

// A wrong read that has its finding must not come again under another name. But all other reads must still be checked,
// or a known entry for that finding would hide other bugs. Fewer reads never make a history illegal.

import (
	"slices"

	"raftsim/internal/check/txn"
)

// mostWrongReads bounds the checks of one key, and those of the transactions.
const mostWrongReads = 1000

// readOfKey is a read of the operation with a call, or the condition of a cas.
type readOfKey struct {
	call       int64
	key, value string
}

// wrongReads returns reads without which each of wrongKeys is linearizable.
// keyHistory.judge takes back far more: each read that would get the same mark if it were wrong.
func (ch *Transactions) wrongReads(wrongKeys []string) (wrong map[readOfKey]bool, isComplete bool) {
	wrong = map[readOfKey]bool{}
	for _, key := range wrongKeys {
		k := ch.keyHistory(key, ch.budget())
		for count := 0; ; count++ {
			r := k.refusal(historyOf(k.ops, ch.Plan.Weak()))
			if k.undecided || count == mostWrongReads {
				return nil, false
			}
			if r == nil {
				break
			}
			wrong[k.takeBack(r.Misfit.Line)] = true
		}
	}
	return wrong, true
}

// takeBack leaves out one read or condition, and returns it.
func (k *keyHistory) takeBack(at int) readOfKey {
	o := k.ops[at]
	if o.IsRead() {
		k.ops[at] = nil
		return readOfKey{call: o.Call, key: o.Key, value: o.Seen}
	}
	k.ops[at] = withoutCondition(o)
	return readOfKey{call: o.Call, key: o.Key, value: o.Old}
}

// dropReadsOf removes few of the reads that show an anomaly: if possible, only those of its edges of the kind cut.
// A cycle of blind writes rests on the reads of their keys.
func dropReadsOf(a *txn.Anomaly, ops []txn.Transaction, cut txn.EdgeKind) {
	makes := func(kind txn.EdgeKind) func(int, txn.Step) bool {
		return func(id int, s txn.Step) bool {
			return slices.ContainsFunc(a.Cycle, func(e txn.Edge) bool {
				reader := e.From
				if kind == txn.WriteRead {
					reader = e.To
				}
				isSameRead := reader == id && e.Key == s.Key && e.Value == s.Value
				return e.Kind == kind && isSameRead
			})
		}
	}
	isPart := func(id int, s txn.Step) bool {
		if a.Cycle == nil && a.Type != txn.NoOrder {
			return id == a.Transactions[0] && s.Key == a.Key && s.Value == a.Value
		}
		return slices.Contains(a.Transactions, id)
	}
	needsSearch := func(id int, s txn.Step) bool {
		namesNoWrite := s.Kind == txn.Differs || !s.Value.Present
		return a.Type == txn.NoOrder && namesNoWrite && isPart(id, s)
	}
	seesCycle := func(_ int, s txn.Step) bool {
		return slices.ContainsFunc(a.Cycle, func(e txn.Edge) bool {
			return e.Key == s.Key && (e.Value == s.Value || e.Newer == s.Value)
		})
	}
	sharesKey := func(_ int, s txn.Step) bool {
		return slices.ContainsFunc(a.Cycle, func(e txn.Edge) bool { return e.Key == s.Key })
	}
	for _, shows := range []func(int, txn.Step) bool{
		makes(cut), makes(txn.ReadWrite), makes(txn.WriteRead), needsSearch, isPart, seesCycle, sharesKey,
	} {
		dropped := 0
		for i, t := range ops {
			ops[i].Steps = slices.DeleteFunc(t.Steps, func(s txn.Step) bool { return s.Kind != txn.Write && shows(t.ID, s) })
			dropped += len(t.Steps) - len(ops[i].Steps)
		}
		if dropped > 0 {
			return
		}
	}
}
