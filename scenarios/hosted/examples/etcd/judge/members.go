package judge

import (
	"slices"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// checkMembers checks that the members have the same data. checkAnswers compares their keys with the model.
func (r *run) checkMembers() {
	type hashed struct {
		history.Hash
		in *report
	}
	first := map[[2]int64]hashed{}
	for _, in := range r.reports {
		for _, h := range in.Hashes {
			span := [2]int64{h.Compacted, h.Revision}
			if other, found := first[span]; !found {
				first[span] = hashed{h, in}
			} else if other.Sum != h.Sum {
				r.broken("same-hash", of(in, other.in), "from the compaction at %d up to revision %d, %s has the hash %d, and %s has %d", h.Compacted, h.Revision, h.Server, h.Sum, other.Server, other.Sum)
			}
		}
		for _, l := range in.Lists {
			other := in.Lists[slices.IndexFunc(in.Lists, func(other history.List) bool { return other.What == l.What })]
			if !slices.Equal(l.Items, other.Items) {
				r.broken("same-"+l.What, of(in), "%s has the %s %q, and %s has %q", l.Server, l.What, l.Items, other.Server, other.Items)
			}
		}
	}
}
