package judge

import (
	"slices"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// aboutKeys reports whether the model can carry out the call.
func (c call) aboutKeys() bool {
	return c.Range != nil || c.Put != nil || c.Delete != nil || c.Txn != nil
}

// linearizable reports whether the call must see all that was answered before it. A transaction need not if it has
// only serializable ranges.
func (c call) linearizable() bool {
	strict := func(r history.Request) bool { return r.Range == nil || !r.Range.Serializable }
	if c.Txn != nil {
		return slices.ContainsFunc(c.Txn.Then, strict) || slices.ContainsFunc(c.Txn.Else, strict)
	}
	return c.TimeToLive == 0 && strict(c.Request)
}

// wrote reports whether the response says that the call has made its revision.
func (c call) wrote() (changed bool) {
	if c.Response != nil {
		eachDone(c.Request, *c.Response, func(r history.Request, got history.Response) {
			changed = changed || r.Put != nil || r.Delete != nil && got.Count > 0
		})
	}
	return changed
}

// eachDone visits a request, and those in it that the response says were carried out.
func eachDone(r history.Request, got history.Response, visit func(history.Request, history.Response)) {
	if visit(r, got); r.Txn == nil {
		return
	}
	for i, part := range branch(r.Txn, got.Succeeded) {
		if i < len(got.Responses) {
			eachDone(part, got.Responses[i], visit)
		}
	}
}

// parts returns a request, and all requests in it.
func parts(r history.Request) []history.Request {
	all := []history.Request{r}
	if r.Txn != nil {
		for _, part := range slices.Concat(r.Txn.Then, r.Txn.Else) {
			all = append(all, parts(part)...)
		}
	}
	return all
}

// LeaseOf returns the lease that a request names, or 0. No request of the client names two.
func LeaseOf(r history.Request) int64 {
	for _, part := range parts(r) {
		if part.Put != nil && part.Put.Lease != 0 {
			return part.Put.Lease
		}
	}
	return max(r.Revoke, r.TimeToLive)
}
