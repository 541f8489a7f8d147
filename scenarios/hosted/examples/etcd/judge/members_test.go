package judge

import (
	"testing"

	. "raftsim/scenarios/hosted/examples/etcd/history"
)

func TestMembers(t *testing.T) {
	hashed := func(server string, compacted int64, sum uint32) step {
		return step{Report: Report{Hashes: []Hash{{Server: server, Revision: 9, Compacted: compacted, Sum: sum}}}}
	}
	lists := func(what, first, second string) step {
		return step{Report: Report{Lists: []List{{Server: "n1", What: what, Items: []string{first}}, {Server: "n2", What: what, Items: []string{second}}}}}
	}
	tell(t,
		legal("equal members", hashed("n1", 3, 1), hashed("n2", 3, 1), lists("leases", "7", "7")),
		legal("hashes after other compactions", hashed("n1", 3, 1), hashed("n2", 4, 2)),
		legal("a list is missing", lists("members", "7", "7")).omitting("the leases changed"),
		legal("a hash is missing", lists("members", "7", "7")).omitting("no hash"),
		breaks("same-hash", "the hashes differ", hashed("n1", 3, 1), hashed("n2", 3, 2)),
	)
	for _, what := range []string{"members", "leases", "alarms", "users-and-roles"} {
		tell(t, breaks("same-"+what, "the lists differ", lists(what, "7", "8")))
	}
}

func TestPermissions(t *testing.T) {
	enabled, role, writes := Fact{}, Fact{User: "ann", Role: "red"}, Fact{Role: "red", Prefix: "a", Write: true}
	changes := func(c AuthChange) step { return step{Report: Report{AuthChanges: []AuthChange{c}}} }
	permit, forbid := changes(AuthChange{Set: []Fact{enabled, role, writes}}), changes(AuthChange{Clear: []Fact{role}})
	write := put("a/1", "1").as("ann")
	nested := asks(Request{Txn: &Txn{Else: []Request{{Txn: &Txn{Then: []Request{puts("b", "2")}}}}}}).as("ann")
	tell(t,
		legal("authentication is not enabled", write.at(2)),
		legal("a user has a permission", permit, write.at(2)),
		legal("a user lacks one", permit, get("a").as("ann").refused(Denied)),
		legal("a change overlaps", permit, forbid, write.at(2).overlapping()),
		legal("a change may happen", permit, changes(AuthChange{Clear: []Fact{writes}, Unknown: true}), write.at(2), write.refused(Denied)),
		breaks("permission-is-needed", "a user has lost the role", permit, forbid, write.at(2)).
			saying("c1#3 put a/1=1 as ann at n1 succeeded, but ann may not write a*"),
		breaks("permission-is-needed", "an unfinished operation began later", permit, forbid, write.at(2), unfinished()),
		legal("an unfinished operation may give the role", permit, forbid, unfinished(), write.at(2)).omitting("within an operation"),
		breaks("permission-is-needed", "a writer reads", permit, get("a").as("ann").finds(1)),
		breaks("permission-is-needed", "a nested transaction", permit, nested.gets(Response{Revision: 1, Succeeded: true})).
			saying("c1#2 nested txn as ann at n1 succeeded, but ann may not write b*"),
		breaks("permission-is-honored", "root may not compact", permit, compact(1).refused(Denied)),
		breaks("permission-is-honored", "a user is denied", permit, write.refused(Denied)),
		breaks("permission-is-honored", "root is denied", permit, put("a", "1").refused(Denied)),
	)
}
