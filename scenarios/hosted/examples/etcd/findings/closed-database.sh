#!/bin/bash
# Shows the defect of closed-database.md on real processes, without the simulator. It needs curl, and the ports
# 23791-23792 and 23801-23802 of this machine. It removes a member while clients read from it. That is a race, so it tries 10 times.
#
#     go build -o /tmp/etcd go.etcd.io/etcd/server/v3 && findings/closed-database.sh /tmp/etcd
set -eu
etcd=$(realpath "$1")
work=$(mktemp -d)
cd "$work"
stop() { kill -9 $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; }
trap 'stop; rm -rf "$work"' EXIT

call() { curl -sf --noproxy '*' --max-time 3 --retry 10 --retry-delay 1 --retry-all-errors "http://127.0.0.1:2379$1/v3/$2" -d "$3"; }

for try in $(seq 10); do
	for n in 1 2; do
		"$etcd" --name "n$n" --data-dir "n$n-$try" --strict-reconfig-check=false \
			--listen-client-urls "http://127.0.0.1:2379$n" --advertise-client-urls "http://127.0.0.1:2379$n" \
			--listen-peer-urls "http://127.0.0.1:2380$n" --initial-advertise-peer-urls "http://127.0.0.1:2380$n" \
			--initial-cluster n1=http://127.0.0.1:23801,n2=http://127.0.0.1:23802 2>"n$n.log" &
	done
	id=$(call 2 kv/put '{"key":"YQ=="}' | grep -o '"member_id":"[0-9]*"' | tr -dc 0-9)
	timeout 3 curl -s --noproxy '*' --parallel --parallel-max 16 --fail-early "http://127.0.0.1:23792/v3/kv/range?[1-100000]" \
		-d '{"key":"YQ==","serializable":true}' >/dev/null 2>&1 &
	readers=$!
	sleep 0.2
	call 1 cluster/member/remove "{\"ID\":\"$id\"}" >/dev/null || true
	wait $readers || true
	sleep 0.2
	stop 2>/dev/null
	if grep -A8 '^panic' n2.log; then
		echo "n2 has panicked in try $try"
		exit
	fi
	rm -rf n?-*
done
echo "no panic"
