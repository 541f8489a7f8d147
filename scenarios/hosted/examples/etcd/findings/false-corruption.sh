#!/bin/bash
# Shows the defect of false-corruption.md on three real processes, without the simulator. It needs curl, and the ports
# 23791 to 23793 and 23801 to 23803 of this machine. It shows both forms, each with one key left and with no key left.
#
#     go build -o /tmp/etcd go.etcd.io/etcd/server/v3 && findings/false-corruption.sh /tmp/etcd
set -eu
etcd=$(realpath "$1")
work=$(mktemp -d)
cd "$work"
trap 'kill -9 $(jobs -p); wait 2>/dev/null; rm -rf "$work"' EXIT

# The small batches let a short history stand for a long one.
for n in 1 2 3; do
	"$etcd" --name "n$n" --corrupt-check-time 500ms --compaction-batch-limit 5 \
		--initial-cluster n1=http://127.0.0.1:23801,n2=http://127.0.0.1:23802,n3=http://127.0.0.1:23803 \
		--listen-client-urls "http://127.0.0.1:2379$n" --advertise-client-urls "http://127.0.0.1:2379$n" \
		--listen-peer-urls "http://127.0.0.1:2380$n" --initial-advertise-peer-urls "http://127.0.0.1:2380$n" 2>"n$n.log" &
done
call() { curl -s --noproxy '*' --max-time 20 "http://127.0.0.1:23791/v3/$1" -d "$2"; }
until call kv/range '{"key":"AA=="}' >/dev/null || ((SECONDS > 20)); do sleep 1; done
revision() { grep -o '"revision":"[0-9]*"' | tr -dc 0-9; }
hash_of() { call maintenance/hashkv "{\"revision\":$1}" | grep -oE '"(hash|compact_revision)":"?[0-9]*' | xargs -d '\n' | tr -d '"'; }

echo "The stored hash"
for first in 1001 1000; do
	call kv/put '{"key":"1000"}' >/dev/null
	call kv/compaction "{\"revision\":$(call kv/put '{"key":"1001"}' | revision),\"physical\":true}" >/dev/null
	revision=$(call kv/deleterange "{\"key\":\"$first\",\"range_end\":\"/w==\"}" | revision)
	echo "keys left: $((first - 1000))"
	echo "  revision $revision before its compaction: $(hash_of "$revision")"
	call kv/compaction "{\"revision\":$revision,\"physical\":true}" >/dev/null
	echo "  revision $revision after its compaction:  $(hash_of "$revision")"
done

echo "The hash during a compaction"
puts=$(for key in $(seq 1000 1099); do printf '{"request_put":{"key":"%s"}},' "$key"; done) # four digits are valid base64
for first in 1001 1000; do
	for _ in $(seq 15); do call kv/txn "{\"success\":[${puts%,}]}" >/dev/null; done
	revision=$(call kv/deleterange "{\"key\":\"$first\",\"range_end\":\"/w==\"}" | revision)
	echo "keys left: $(call kv/range '{"key":"AA==","range_end":"AA==","keys_only":true}' | grep -o '"key"' | wc -l)"
	call kv/compaction "{\"revision\":$revision}" >/dev/null
	for _ in 1 2 3 4; do
		echo "  hash of n1 for revision $revision: $(call maintenance/hashkv "{\"revision\":$revision}" | grep -o '"hash":[0-9]*' | tr -dc 0-9)"
		sleep 0.5
	done
	sleep 4
	echo "  alarms: $(call maintenance/alarm '{}' | grep -o '"alarm":"[A-Z]*"' | sort -u)"
	echo "  a put: $(call kv/put '{"key":"1000"}' | grep -o '"message":"[^"]*"' || echo succeeds)"
done
