package judge

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

// wrongListings returns the first scan that repeats a key, and the first one with a foreign key.
func (ch *Transactions) wrongListings() []checker.Violation {
	var repeated, foreign checker.Violation
	for _, o := range ch.History {
		if len(o.Repeated) > 0 && repeated.Rule == "" {
			repeated = Contradiction(workplan.WrongListing, fmt.Sprintf("%s lists %.60q twice", o.Label(), o.Repeated[0].Key), []*history.Operation{o})
			repeated.Mark = "scan repeats a key"
		}
		if len(o.Foreign) > 0 && foreign.Rule == "" {
			text := fmt.Sprintf("%s lists %.60q, which no client wrote", o.Label(), cmp.Or(o.Foreign[0].Key, o.Foreign[0].Value))
			foreign = Contradiction(workplan.WrongListing, text, []*history.Operation{o})
			foreign.Mark = "scan has a row that no client wrote"
			foreign.Detail += history.WithAdvice("The checker expects only the keys of the clients in a scan")
		}
	}
	return history.Distinct([]checker.Violation{repeated, foreign})
}

// MissedByScan returns the zero value if a scan can have seen the newest state. What get misses too has its own finding.
func (ch *Transactions) MissedByScan(scan *history.Operation) (v checker.Violation) {
	lastGet := map[string]*history.Operation{}
	for _, o := range ch.History {
		if o.IsRead() && !ch.config.Gone(o.Asked) {
			lastGet[o.Key] = o
		}
	}
	for _, s := range scan.Steps {
		get := lastGet[s.Key]
		if get != nil && get.Seen == s.Value {
			continue
		}
		k := ch.keyHistory(s.Key, ch.budget())
		k.judgeWrites()
		r := k.missedBy(ch.PartOf(scan, s))
		if k.undecided {
			ch.undecidedKeys = append(ch.undecidedKeys, s.Key)
		}
		if r == nil {
			continue
		}
		text := fmt.Sprintf("%s at %s lacks the last write of %s", scan.Label(), scan.EndedAt, s.Key)
		v = Contradiction(workplan.WrongListing, text, history.Distinct(append(k.evidence(r), get)))
		v.Mark, v.At = "scan did not catch up", int64(scan.Ended)
		return v
	}
	return v
}

func (ch *Transactions) addListingEvidence(c *evidence.Counts) {
	if slices.ContainsFunc(ch.History, func(o *history.Operation) bool { return o.HasBareValue }) {
		c.AddNeed(evidence.Need{
			Name: "listed-keys", Text: "swapped keys in listings that have only values",
			Help: "set row_key for scan, or Row.Key in Go", Optional: true,
		})
	}
}
