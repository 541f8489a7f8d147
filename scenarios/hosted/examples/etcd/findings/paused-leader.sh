#!/bin/bash
# Shows the defect of paused-leader.md. It stops the leader with SIGSTOP for longer than the TTL of a lease. A race inside the
# leader then decides, so a lease that lives proves nothing, and the exit code is never 0. common.sh has the usage and the exit codes.
source "$(dirname "$0")/common.sh" || exit 2
ttl=5

leads() { call "$1" maintenance/status '{}' | grep -qE '"member_id":"([0-9]+)".*"leader":"\1"'; }

# renew notes when it has sent the last keep-alive that was confirmed.
renew() {
	local sent=$SECONDS
	! patience=0.5 ask "$follower" lease/keepalive '{"ID":1}' | grep -q "\"TTL\":\"$ttl\"" || renewed=$sent
}
outlasted() { renew && ((renewed > paused + ttl + 1)); }

try() {
	for n in 1 2 3; do start $n; done
	call 1 lease/grant "{\"ID\":1,\"TTL\":$ttl}" >/dev/null
	for leader in 1 2 3; do ! leads $leader || break; done
	follower=$((leader % 3 + 1))
	kill -STOP "${pid[leader]}"
	paused=$SECONDS renewed=0
	await outlasted
	kill -CONT "${pid[leader]}"
	while ((SECONDS < renewed + ttl - 2)); do
		left=$(call $follower lease/timetolive '{"ID":1}' | field TTL)
		((left != -1 || SECONDS >= renewed + ttl)) || shows "the lease is gone about $((SECONDS - renewed)) s after a keep-alive for $ttl s"
		sleep 0.2
	done
	missed "the lease has outlived the pause"
}
tries 40
