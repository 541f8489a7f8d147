package judge

import (
	"testing"

	. "raftsim/scenarios/hosted/examples/etcd/history"
)

func TestMembers(t *testing.T) {
	hashed := func(compacted int64, sum uint32) step {
		return step{Report: Report{Hashes: []Hash{{Revision: 9, Compacted: compacted, Sum: sum}}}}
	}
	leases := func(first, second string) step {
		return step{Report: Report{Lists: []List{{What: "alarms"}, {What: "leases", Items: []string{first}}, {What: "leases", Items: []string{second}}}}}
	}
	tell(t,
		legal("equal members", hashed(3, 1), hashed(3, 1), leases("7", "7")),
		legal("hashes after other compactions", hashed(3, 1), hashed(4, 2)),
		breaks("same-hash", "the hashes differ", hashed(3, 1), hashed(3, 2)),
		breaks("same-leases", "the lists differ", leases("7", "8")),
	)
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
		breaks("permission-is-needed", "a user has lost the role", permit, forbid, write.at(2)),
		breaks("permission-is-needed", "a writer reads", permit, get("a").as("ann").finds(1)),
		breaks("permission-is-needed", "a nested transaction", permit, nested.gets(Response{Revision: 1, Succeeded: true})),
		breaks("permission-is-honored", "a user is denied", permit, write.refused(Denied)),
		breaks("permission-is-honored", "root is denied", permit, put("a", "1").refused(Denied)),
	)
}
