#!/bin/bash
# Shows the defect of old-database.md with a power loss of a real ext4. It needs root. common.sh has the usage and the exit codes.
source "$(dirname "$0")/common.sh" || exit 2
need_disk "$@"

try() {
	new_disk
	start 1 --snapshot-catchup-entries 1
	start 2 --snapshot-catchup-entries 1
	start 3 --data-dir disk/n3
	put 3 1000
	stop 3 TERM
	for key in $(seq 1001 1120); do put 1 "$key"; done # n3 now needs a snapshot from the leader

	start 3 --data-dir disk/n3
	await logged 3 'closed old backend file'
	lose_power 3
	compgen -G 'disk/n3/member/snap/*.snap.db' >/dev/null || missed "the rename was durable before the power loss"

	start 3 --data-dir disk/n3
	all=$(keys 1)
	own=$(keys 3)
	((own == all)) || shows "with linearizable reads, n1 has $all keys and n3 has $own"
	absent "the power loss has undone the rename, and n3 has all $all keys"
}
tries 10
