#!/bin/bash
# Shows the defect of ttl-loop.md on three real processes, without the simulator. It needs curl, strace, and the ports
# 23791 to 23793 and 23801 to 23803 of this machine. It kills the leader, and counts the attempts of a follower to connect to it.
#
#     go build -o /tmp/etcd go.etcd.io/etcd/server/v3 && findings/ttl-loop.sh /tmp/etcd
set -eu
etcd=$(realpath "$1")
work=$(mktemp -d)
cd "$work"
trap 'kill -9 $(jobs -p) $(cat n*.pid) 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT

# n1 has the shortest timeout, so it leads. The long timeout of the others leaves time for two requests.
for n in 1 2 3; do
	strace -f --seccomp-bpf -e trace=connect -o "n$n.calls" bash -c 'echo $$ >"$0.pid"; exec "$@"' "n$n" \
		"$etcd" --name "n$n" --election-timeout $((n == 1 ? 1000 : 20000)) --initial-election-tick-advance=false \
		--initial-cluster n1=http://127.0.0.1:23801,n2=http://127.0.0.1:23802,n3=http://127.0.0.1:23803 \
		--listen-client-urls "http://127.0.0.1:2379$n" --advertise-client-urls "http://127.0.0.1:2379$n" \
		--listen-peer-urls "http://127.0.0.1:2380$n" --initial-advertise-peer-urls "http://127.0.0.1:2380$n" 2>"n$n.log" &
done
call() { curl -s --noproxy '*' --max-time "$1" "http://127.0.0.1:23792/v3/lease/$2" -d "$3" >/dev/null; }
until call 10 grant '{"ID":1,"TTL":600}' || ((SECONDS > 20)); do sleep 1; done

{ kill -9 "$(cat n1.pid)" && wait %1; } 2>/dev/null || true
attempts() { grep -c 'htons(23801)' n2.calls; }
for request in keepalive timetolive; do
	before=$(attempts)
	call 1 "$request" '{"ID":1}' || true
	echo "one $request: $(($(attempts) - before)) attempts in a second"
done
