#!/bin/bash
# Shows the defect of closed-database.md. It removes a member while a client reads from it. strace delays the unlock of the
# database, which widens the window. common.sh has the usage and the exit codes.
source "$(dirname "$0")/common.sh" || exit 2
need strace
members=2

try() {
	start 1 --strict-reconfig-check=false
	tracer=(strace -D -f --seccomp-bpf -o calls -e trace=flock -e inject=flock:delay_enter=1s -P "$work/n2.etcd/member/snap/db")
	start 2
	id=$(call 2 kv/put '{"key":"1000"}' | field member_id)
	call 1 cluster/member/remove "{\"ID\":\"$id\"}" >/dev/null
	await grep -q LOCK_UN calls
	! ended 2 || missed "n2 has ended before the read"
	answer=$(curl -s --noproxy '*' --max-time 10 http://127.0.0.1:23792/v3/kv/range -d '{"key":"1000","serializable":true}' || true)
	await ended 2
	! grep -A8 '^panic' n2.log || shows "n2 has panicked"
	[ -n "$answer" ] || missed "n2 has not answered the read"
	absent "n2 has answered $answer"
}
tries 10
