#!/bin/bash
# Shows the defect of old-database.md on real processes, without the simulator. It needs curl, and the ports 23791-23793
# and 23801-23803 of this machine. It stands in for the power loss: it kills the member, and undoes the one rename.
#
#     go build -o /tmp/etcd go.etcd.io/etcd/server/v3 && findings/old-database.sh /tmp/etcd
set -eu
etcd=$(realpath "$1")
work=$(mktemp -d)
cd "$work"
declare -A pid
trap 'kill -9 "${pid[@]}" 2>/dev/null; wait 2>/dev/null; rm -rf "$work"' EXIT

start() {
	"$etcd" --name "n$1" --data-dir "n$1" --snapshot-count 10 --snapshot-catchup-entries 1 \
		--listen-client-urls "http://127.0.0.1:2379$1" --advertise-client-urls "http://127.0.0.1:2379$1" \
		--listen-peer-urls "http://127.0.0.1:2380$1" --initial-advertise-peer-urls "http://127.0.0.1:2380$1" \
		--initial-cluster n1=http://127.0.0.1:23801,n2=http://127.0.0.1:23802,n3=http://127.0.0.1:23803 2>>"n$1.log" &
	pid[$1]=$!
}
stop() { kill -9 "${pid[$1]}" && { wait "${pid[$1]}" 2>/dev/null || true; }; }
call() { curl -sf --noproxy '*' --max-time 3 --retry 30 --retry-delay 1 --retry-all-errors "http://127.0.0.1:2379$1/v3/kv/$2" -d "$3"; }
put() { call 1 put "{\"key\":\"$(printf "$1" | base64)\"}" >/dev/null; }
keys() { echo "n$1 has $(call "$1" range '{"key":"AA==","range_end":"AA==","count_only":true}' | grep -o '"count":"[0-9]*"' | tr -dc 0-9) keys"; }

for n in 1 2 3; do start $n; done
put first
keys 3
stop 3
for i in $(seq 30); do put "key$i"; done

ln n3/member/snap/db old-db # keeps the file that the rename replaces
start 3
keys 3
until grep -q "closed old backend file" n3.log; do sleep 0.1; done
stop 3

index=$(grep -o '"incoming-snapshot-index":[0-9]*' n3.log | tail -1 | tr -dc 0-9)
mv n3/member/snap/db "n3/member/snap/$(printf %016x "$index").snap.db"
mv old-db n3/member/snap/db
start 3
echo "after the power loss, with linearizable reads:"
keys 1
keys 3
grep -o '"msg":"Skipping snapshot backend.*' n3.log | tail -1
