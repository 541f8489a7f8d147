package judge

import (
	"slices"
	"strconv"
	"strings"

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
				r.broken("same-hash", of(in, other.in), "%s has the hash %d for revision %d, but %s has %d. Both have compacted up to revision %d", h.Server, h.Sum, h.Revision, other.Server, other.Sum, max(h.Compacted, 0))
			}
		}
		for _, l := range in.Lists {
			other := in.Lists[slices.IndexFunc(in.Lists, func(other history.List) bool { return other.What == l.What })]
			if !slices.Equal(l.Items, other.Items) {
				r.broken("same-"+l.What, of(in), "the %s differ: only %s has %s, and only %s has %s", strings.ReplaceAll(l.What, "-", " "),
					l.Server, onlyIn(l, other), other.Server, onlyIn(other, l))
			}
		}
		if len(in.Lists) > 0 && !in.Unknown {
			r.noteUncompared(in)
		}
	}
}

func onlyIn(l, other history.List) string {
	return listText(slices.DeleteFunc(slices.Clone(l.Items), func(item string) bool { return slices.Contains(other.Items, item) }), strconv.Quote)
}

// noteUncompared names what the comparison after the faults lacks. The client leaves out a list that has changed while it
// read the members, and the hash of a member that does not answer in time.
func (r *run) noteUncompared(in *report) {
	for _, what := range []string{"members", "leases", "alarms", "users-and-roles"} {
		if !slices.ContainsFunc(in.Lists, func(l history.List) bool { return l.What == what }) {
			r.leaveOut("the " + strings.ReplaceAll(what, "-", " ") + " changed while the client read them, so the judge did not compare these lists")
		}
	}
	for _, l := range in.Lists {
		if !slices.ContainsFunc(in.Hashes, func(h history.Hash) bool { return h.Server == l.Server && h.Compacted == in.Hashes[0].Compacted }) {
			r.leaveOut("a member gave no hash after the faults, or one for another compaction, so the judge did not compare it")
		}
	}
}
