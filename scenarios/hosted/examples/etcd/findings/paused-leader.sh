#!/bin/bash
# Shows the defect of paused-leader.md on three real processes, without the simulator. It needs curl, and the ports
# 23791 to 23793 and 23801 to 23803 of this machine. It makes at most 20 tries of about 9 seconds.
#
#     go build -o /tmp/etcd go.etcd.io/etcd/server/v3 && findings/paused-leader.sh /tmp/etcd
set -u
etcd=$(realpath "$1")
work=$(mktemp -d)
cd "$work" || exit
pids=()
trap 'kill -KILL "${pids[@]}"; wait; rm -rf "$work"' EXIT

for n in 1 2 3; do
	"$etcd" --name "n$n" --initial-cluster n1=http://127.0.0.1:23801,n2=http://127.0.0.1:23802,n3=http://127.0.0.1:23803 \
		--listen-client-urls "http://127.0.0.1:2379$n" --advertise-client-urls "http://127.0.0.1:2379$n" \
		--listen-peer-urls "http://127.0.0.1:2380$n" --initial-advertise-peer-urls "http://127.0.0.1:2380$n" 2>"log$n" &
	pids[n]=$!
done
exec 2>/dev/null
ask() { curl -s --noproxy '*' --max-time 0.5 "http://127.0.0.1:2379$1/v3/$2" -d "$3"; }
sleep 5

for try in $(seq 20); do
	leader=
	for n in 1 2 3; do
		ask $n maintenance/status '{}' | grep -qE '"member_id":"([0-9]+)".*"leader":"\1"' && leader=$n
	done
	[ -n "$leader" ] || { sleep 1; continue; }
	follower=$((leader % 3 + 1))
	ask $follower lease/grant "{\"ID\":$try,\"TTL\":5}" | grep -q '"TTL":"5"' || continue
	kill -STOP "${pids[leader]}"
	for ((end = SECONDS + 7; SECONDS < end; )); do
		renewed=$(ask $follower lease/keepalive "{\"ID\":$try}")
		sleep 0.1
	done
	kill -CONT "${pids[leader]}"
	sleep 1
	if grep -q '"TTL":"5"' <<<"$renewed" && ask $follower lease/timetolive "{\"ID\":$try}" | grep -q '"TTL":"-1"'; then
		echo "try $try: the lease is gone, about 1 second after n$follower has confirmed a TTL of 5 seconds"
		exit 1
	fi
	echo "try $try: the lease lives"
done
