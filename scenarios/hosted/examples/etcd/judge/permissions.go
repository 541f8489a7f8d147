package judge

import (
	"slices"
	"strings"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// facts has the changes of each fact about users and roles, in the order in which the one operator made them.
type facts struct {
	changes map[history.Fact][]factChange
	roles   []string
}

type factChange struct {
	to, unknown bool
	in          *report
}

// checkPermissions checks that a user gets an answer only with all permissions that the request needs, and a refusal
// only without one. A serializable read may be judged by old permissions, and a lease brings in the permissions for
// its other keys. So the judge leaves out such reads, and such refusals.
func (r *run) checkPermissions() {
	f := r.facts()
	for _, c := range r.calls {
		if !c.linearizable() {
			continue
		}
		needs, enabled := needsOf(c.Request), history.Fact{}
		if c.Revoke != 0 && c.Response != nil && r.knows(c.Response.Revision-1) && !r.mayFindNoKeys(c) {
			for _, kv := range r.revisions[c.Response.Revision-1].keys.attachedTo(c.Revoke) {
				needs = append(needs, needsOf(history.Request{Put: &history.Put{Key: kv.Key}})...)
			}
		}
		switch {
		case c.Refusal == history.Denied && c.User == "":
			r.broken("permission-is-honored", of(c.in), "%v was denied, but root may do everything", c)
		case c.Refusal == history.Denied && LeaseOf(c.Request) == 0:
			mayDeny := f.mayBe(enabled, true, c.in) && slices.ContainsFunc(needs, func(n history.Fact) bool { return f.mayLack(c, n) })
			if !mayDeny && !r.excused(c.in) {
				r.broken("permission-is-honored", of(c.in), "%v was denied, but %s may do that", c, c.User)
			}
		case c.Response != nil && c.User != "" && !f.mayBe(enabled, false, c.in):
			if at := slices.IndexFunc(needs, func(n history.Fact) bool { return !f.mayHave(c, n) }); at >= 0 && !r.excused(c.in) {
				verb := "read"
				if needs[at].Write {
					verb = "write"
				}
				r.broken("permission-is-needed", of(c.in), "%v succeeded, but %s may not %s %s*", c, c.User, verb, needs[at].Prefix)
			}
		}
	}
}

// mayFindNoKeys reports whether a write may have taken the last keys from a lease just before its revoke. The revoke then
// answers with the revision of that write, and needs no permission.
func (r *run) mayFindNoKeys(revoke call) bool {
	n := revoke.Response.Revision
	if r.knows(n) && r.revisions[n].events != nil {
		return r.revisions[n].cause != nil
	}
	return slices.ContainsFunc(r.calls, func(c call) bool {
		if !c.unknown() || !c.aboutKeys() || c.in.Call > revoke.in.Return {
			return false
		}
		o := r.execute(n-1, c.Request, history.Response{})
		return o.refusal == "" && len(o.keys.attachedTo(revoke.Revoke)) == 0
	})
}

func (r *run) facts() *facts {
	f := &facts{changes: map[history.Fact][]factChange{}}
	for _, in := range r.reports {
		for _, c := range in.AuthChanges {
			for _, fact := range slices.Concat(c.Set, c.Clear) {
				f.changes[fact] = append(f.changes[fact], factChange{to: slices.Contains(c.Set, fact), unknown: c.Unknown, in: in})
				if fact.Role != "" && !slices.Contains(f.roles, fact.Role) {
					f.roles = append(f.roles, fact.Role)
				}
			}
		}
	}
	return f
}

// mayBe reports whether a fact may have had a value at some time during an operation. All facts begin as false.
func (f *facts) mayBe(fact history.Fact, value bool, in *report) bool {
	before := false
	for _, c := range f.changes[fact] {
		if !c.unknown && c.in.Return < in.Call {
			before = c.to
		} else if c.to == value && c.in.Call < in.Return {
			return true
		}
	}
	return before == value
}

// mayHave reports whether a role of the user may have given a permission.
func (f *facts) mayHave(c call, need history.Fact) bool {
	return slices.ContainsFunc(f.roles, func(role string) bool {
		need.Role = role
		return f.mayBe(history.Fact{User: c.User, Role: role}, true, c.in) && f.mayBe(need, true, c.in)
	})
}

// mayLack reports whether the user may have had no role that gives a permission.
func (f *facts) mayLack(c call, need history.Fact) bool {
	return !slices.ContainsFunc(f.roles, func(role string) bool {
		need.Role = role
		return !f.mayBe(history.Fact{User: c.User, Role: role}, false, c.in) && !f.mayBe(need, false, c.in)
	})
}

// needsOf returns the permissions for both branches of a request, without roles. A prefix ends before the first slash.
// A span of the client that leaves its prefix also has keys that no role may use.
func needsOf(request history.Request) (needs []history.Fact) {
	need := func(span history.Span, read, write bool) {
		prefix, _, _ := strings.Cut(span.Key, "/")
		if span.End == history.Open || span.End > history.Prefix(prefix).End {
			prefix = ""
		}
		if read {
			needs = append(needs, history.Fact{Prefix: prefix})
		}
		if write {
			needs = append(needs, history.Fact{Prefix: prefix, Write: true})
		}
	}
	for _, part := range parts(request) {
		switch {
		case part.Range != nil:
			need(part.Range.Span, true, false)
		case part.Watch != nil:
			need(*part.Watch, true, false)
		case part.Put != nil:
			need(history.Span{Key: part.Put.Key}, part.Put.PrevKV, true)
		case part.Delete != nil:
			need(part.Delete.Span, part.Delete.PrevKV, true)
		case part.Txn != nil:
			for _, c := range part.Txn.If {
				need(c.Span, true, false)
			}
		}
	}
	return needs
}
