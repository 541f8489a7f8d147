#!/bin/bash
# Shows the defect of snapshot-order.md. It delays one call of n3, as a slow disk would. common.sh has the usage and the exit codes.
source "$(dirname "$0")/common.sh" || exit 2
need python3

# hold FILE takes a lease on a file, so that an open of that file waits until this process ends.
hold() {
	exec python3 - "$1" >held <<'END'
import fcntl, os, signal, sys, time
signal.signal(signal.SIGIO, lambda *_: print("an open waits", flush=True))
fcntl.fcntl(os.open(sys.argv[1], os.O_RDONLY | os.O_CREAT, 0o600), fcntl.F_SETLEASE, fcntl.F_RDLCK)
print("leased", flush=True)
time.sleep(600)
END
}

try() {
	start 1 --snapshot-catchup-entries 1
	start 2 --snapshot-catchup-entries 1
	put 1 1000
	start 3
	for _ in $(seq 20); do put 3 1000; done
	status=$(call 3 maintenance/status '{}')
	index=$(field raftIndex <<<"$status")
	stop 3 TERM
	for _ in $(seq 120); do put 1 1000; done # n3 now needs a snapshot from the leader

	hold "$(printf 'n3.etcd/member/snap/%016x-%016x.snap' "$(field raftTerm <<<"$status")" "$index")" &
	pid[4]=$!
	await grep -qs leased held
	kill -STOP "${pid[1]}" "${pid[2]}"
	start 3 --snapshot-count 10 # with this count, it begins a snapshot of its own at once
	await grep -q waits held
	kill -CONT "${pid[1]}" "${pid[2]}"
	await logged 3 'applied incoming Raft snapshot'
	stop 4
	put 3 1000
	stop 3 TERM
	grep -E 'applied incoming Raft snapshot|saved snapshot to disk' n3.log | tail -1 | grep -q "\"snapshot-index\":$index}" ||
		missed "the own snapshot of n3 is not its last one"

	start 3
	await logged 3 "$ready|failed to read WAL"
	! logged 3 "$ready" || absent "n3 has saved its own snapshot last, and has started again"
	shows "n3 ends with $(grep -o '"failed to read WAL[^}]*len(ents): [0-9]*' n3.log)"
}
tries 10
