#!/bin/bash
# Shows both forms of the defect of false-corruption.md. common.sh has the usage and the exit codes.
source "$(dirname "$0")/common.sh" || exit 2

delete_from() { call 1 kv/deleterange "{\"key\":\"$1\",\"range_end\":\"/w==\"}" | field revision; }
compact() { ask 1 kv/compaction "{\"revision\":$1,\"physical\":$2}" >/dev/null; }
hash_of() { ask 1 maintenance/hashkv "{\"revision\":$1}" | field hash; }
alarm() { ask 1 maintenance/alarm '{}' | grep -q CORRUPT; }

# compacted REVISION notes a hash, and succeeds when the answer is the one that the finished compaction has stored.
compacted() {
	answer=$(call 1 maintenance/hashkv "{\"revision\":$1}")
	(($(field compact_revision <<<"$answer") == $1)) || return 0
	field hash <<<"$answer" >>hashes
	return 1
}

# compact_from KEY deletes that key and all later ones, and compacts their history. It counts the hashes of one revision meanwhile.
compact_from() {
	puts=$(printf '{"request_put":{"key":"%s"}},' $(seq 1000 1099))
	for _ in $(seq 15); do call 1 kv/txn "{\"success\":[${puts%,}]}" >/dev/null; done
	revision=$(delete_from "$1")
	compact "$revision" false
	: >hashes
	await compacted "$revision"
	(($(wc -l <hashes) > 3)) || missed "the compaction was too quick"
	different=$(sort -u hashes | wc -l)
	echo "keys left: $(($1 - 1000)); hashes of revision $revision during its compaction: $different"
}

try() {
	# The small batches let a short history stand for a long one.
	for n in 1 2 3; do start $n --corrupt-check-time 500ms --compaction-batch-limit 5; done
	put 1 1000
	compact "$(call 1 kv/put '{"key":"1001"}' | field revision)" true
	revision=$(delete_from 1000)
	before=$(hash_of "$revision")
	compact "$revision" true
	after=$(hash_of "$revision")
	echo "keys left: 0; hash of revision $revision before its compaction: $before, and stored by it: $after"

	compact_from 1001
	! alarm || missed "the alarm has come while a key was left"
	compact_from 1000
	! alarm || shows "the cluster has the alarm CORRUPT"
	((different == 1)) || missed "the hash has changed, but the check has not compared it"
	((before == after)) || shows "the stored hash differs"
	absent "each revision has one hash"
}
tries 5
