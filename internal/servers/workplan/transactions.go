package workplan

import (
	"cmp"
	"slices"

	"raftsim/internal/check/evidence"
	"raftsim/internal/check/txn"
)

// These optional operations of the model kv are transactions.
const (
	Scan    = "scan"
	PutBoth = "put-both"
	GetPut  = "get-put"
	Txn     = "txn"
)

// These are their placeholders.
const (
	OtherKey   = "other"
	OtherValue = "other_value"
)

// These are the rules for transactions.
const (
	NotIsolated  = "not-isolated"
	WrongListing = "wrong-listing"
)

func transactionOperations(model string) map[string]Answer {
	if model != "kv" {
		return nil
	}
	return map[string]Answer{Scan: ListAnswer, PutBoth: AnyAnswer, GetPut: ValueAnswer, Txn: AnyAnswer}
}

// IsTransaction reports whether the verb has a list of steps.
func (v Verb) IsTransaction() bool {
	return v.Optional && slices.Contains([]string{Scan, PutBoth, GetPut, Txn}, v.Name)
}

// HasTransactions reports whether some verb is a transaction.
func (p *Plan) HasTransactions() bool { return slices.ContainsFunc(p.Verbs, Verb.IsTransaction) }

// FewestKeys returns the number of keys that a run needs.
func (p *Plan) FewestKeys() int {
	if p.HasTransactions() {
		return 2
	}
	return 1
}

// planTransactions checks Settings.Isolation. It gives the transactions to every run, since an anomaly needs several kinds.
func (p *Plan) planTransactions(s *Settings) *SettingError {
	var err error
	p.Isolation, err = txn.ParseLevel(cmp.Or(s.Isolation, txn.StrictSerializable.String()))
	switch {
	case err != nil:
		return wrong("isolation", "%v, not %q", err, s.Isolation)
	case s.Isolation != "" && !p.HasTransactions():
		return wrong("isolation", "needs the model kv with one of the operations scan, put-both, get-put and txn")
	case p.Keys < p.FewestKeys():
		return wrong("keys", "must be at least %d for transactions and listings", p.FewestKeys())
	}
	for at, v := range p.Verbs {
		if v.IsTransaction() {
			p.Verbs[at].always = !v.seldom
		}
	}
	return nil
}

// isolationPromises has two entries, because the levels have no total order.
func (p *Plan) isolationPromises(t *evidence.Tested) {
	if !p.HasTransactions() {
		return
	}
	count := func(holds bool) int64 { return int64(evidence.One(holds)) }
	level := p.Isolation
	t.AddPromise(RulesOfResponses(), "workload.isolation", 1+count(level <= txn.Snapshot)+count(level <= txn.Serializable))
	t.AddPromise(RulesOfResponses(), "order in workload.isolation", 1+count(level.Sessions())+2*count(level.RealTime()))
	t.NoteLoose(evidence.Rules{"LIN/"}, "workload.isolation", level > txn.Serializable || !level.RealTime())
}
