#!/bin/bash
# Shows the defect of snapshot-order.md on three real processes, without the simulator. It needs curl, python3, and the
# ports 23791 to 23793 and 23801 to 23803 of this machine. It delays one call of n3, as a slow disk would.
#
#     go build -o /tmp/etcd go.etcd.io/etcd/server/v3 && findings/snapshot-order.sh /tmp/etcd
set -eu
etcd=$(realpath "$1")
work=$(mktemp -d)
cd "$work"
trap 'kill -9 $(jobs -p) 2>/dev/null; wait 2>/dev/null; rm -rf "$work"' EXIT

start() {
	"$etcd" --name "n$1" --snapshot-catchup-entries 1 "${@:2}" \
		--initial-cluster n1=http://127.0.0.1:23801,n2=http://127.0.0.1:23802,n3=http://127.0.0.1:23803 \
		--listen-client-urls "http://127.0.0.1:2379$1" --advertise-client-urls "http://127.0.0.1:2379$1" \
		--listen-peer-urls "http://127.0.0.1:2380$1" --initial-advertise-peer-urls "http://127.0.0.1:2380$1" 2>"n$1.log" &
}
call() { curl -s --noproxy '*' --max-time 20 --retry 10 --retry-delay 1 --retry-connrefused "http://127.0.0.1:2379$1/v3/$2" -d "$3"; }
put() { for _ in $(seq "$2"); do call "$1" kv/put '{"key":"YQ=="}' >/dev/null; done; }
status() { call 3 maintenance/status '{}' | grep -o "\"$1\":\"[0-9]*\"" | tr -dc 0-9; }

stop() { kill $! && wait $! 2>/dev/null || true; }

start 1
start 2
put 1 1
start 3
put 3 20
own=$(printf 'n3.etcd/member/snap/%016x-%016x.snap' "$(status raftTerm)" "$(status raftIndex)")
stop
put 1 120 # n3 now needs a snapshot from the leader

# With the lower count, n3 begins a snapshot of its own at its start. A lease on that file delays its open.
python3 - "$own" <<'END' &
import fcntl, os, signal, sys, time
signal.signal(signal.SIGIO, signal.SIG_IGN)
fcntl.fcntl(os.open(sys.argv[1], os.O_RDONLY | os.O_CREAT, 0o600), fcntl.F_SETLEASE, fcntl.F_RDLCK)
for _ in range(100):
    time.sleep(0.1)
    if "applied incoming Raft snapshot" in open("n3.log").read():
        break
END
sleep 1
start 3 --snapshot-count 10
put 3 1
grep -E 'applied incoming Raft snapshot|saved snapshot to disk' n3.log

echo "n3 gets SIGTERM, and starts again."
stop
start 3
sleep 3
grep -o '"msg":"failed to read WAL[^}]*len(ents): [0-9]*' n3.log || echo "n3 has read its log"
