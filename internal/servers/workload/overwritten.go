package workload

import (
	"cmp"
	"slices"
)

// provingOldRead returns the named operations, or others if only those prove that the first one saw an old value.
// The last change in the checker's order may overlap the read or its write, and then proves nothing.
func (k *keyHistory) provingOldRead(named []*operation) []*operation {
	get := named[0]
	if k.overwritten(get, named) != nil {
		return named
	}
	var judged []*operation
	for at, o := range k.workload.history {
		if k.ops[at] != nil {
			judged = append(judged, o)
		}
	}
	if proof := k.overwritten(get, judged); proof != nil {
		return proof
	}
	return named
}

// presence has two answered operations after which a key had one value: the first to end, and the last to begin.
type presence struct{ first, last *operation }

// overwritten returns those of the given operations which prove that another value had replaced the one that a get saw,
// and the writes of both values. It returns nil if they do not prove it.
//
// Each value is written once. So it is enough that the other value was there at some time after the seen one, and
// at some time before the get began.
func (k *keyHistory) overwritten(get *operation, among []*operation) []*operation {
	if !get.isRead() || get.seen == "" {
		return nil
	}
	values, of := presences(among, get.ret)
	seen := of[get.seen].first
	for _, value := range slices.Backward(values) {
		other := of[value]
		if seen != nil && value != get.seen && seen.ret < other.last.call && other.first.ret < get.call {
			return distinct([]*operation{get, other.last, other.first, k.writers[value], seen, k.writers[get.seen]})
		}
	}
	return nil
}

// presences returns the values that the responses before a time show, and the presence of each.
func presences(ops []*operation, before int64) (values []string, of map[string]presence) {
	of = map[string]presence{}
	for _, o := range ops {
		value, known := o.leaves()
		if o.outcome != answered || o.ret >= before || !known || value == "" {
			continue
		}
		if of[value].first == nil {
			values = append(values, value)
		}
		p := cmp.Or(of[value], presence{first: o, last: o})
		if o.ret < p.first.ret {
			p.first = o
		}
		if o.call > p.last.call {
			p.last = o
		}
		of[value] = p
	}
	return values, of
}
