#!/bin/bash
# Shows the defect of failed-sync.md with a failed write and a power loss of a real ext4. It needs root. common.sh has the usage
# and the exit codes.
source "$(dirname "$0")/common.sh" || exit 2
need_disk "$@"
members=1

try() {
	new_disk
	flags=(--data-dir disk/n1 --backend-batch-interval 1h) # so that only the log has the puts at the power loss
	start 1 "${flags[@]}"
	put 1 1000

	# The device has no room for further blocks, so it fails their writes.
	mount -o "remount,size=$(df --output=used -B1 device | tail -1 | tr -d ' ')" device
	ask 1 kv/put "{\"key\":\"1000\",\"value\":\"$(yes | head -c 20000 | base64 -w0)\"}" >/dev/null || true
	mount -o remount,size=1G device
	await ended 1
	logged 1 'failed to save Raft hard state and entries' || missed "the sync of the log has not failed"

	start 1 "${flags[@]}"
	for key in 1001 1002 1003; do put 1 "$key"; done
	lose_power 1
	start 1 "${flags[@]}"
	left=$(keys 1)
	((left == 4)) || shows "the member has confirmed 4 keys, and has $left after the power loss"
	absent "the member has all 4 keys"
}
tries 10
