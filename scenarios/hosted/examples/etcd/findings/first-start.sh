#!/bin/bash
# Shows the defects of first-start.md and first-write.md on a real process, without the simulator. It needs curl, and
# the ports 23791 and 23801 of this machine.
#
#     go build -o /tmp/etcd go.etcd.io/etcd/server/v3 && findings/first-start.sh /tmp/etcd
set -u
etcd=$(realpath "$1")
work=$(mktemp -d)
cd "$work" || exit
trap 'rm -rf "$work"' EXIT

# run lets a cluster of one member run for at most 8 seconds.
run() {
	timeout -s KILL 8 "$etcd" --name n1 --initial-cluster n1=http://127.0.0.1:23801 \
		--listen-client-urls http://127.0.0.1:23791 --advertise-client-urls http://127.0.0.1:23791 \
		--listen-peer-urls http://127.0.0.1:23801 --initial-advertise-peer-urls http://127.0.0.1:23801 "$@" 2>log
}
try() {
	run --data-dir "$1" 2>/dev/null &
	sleep 5
	if curl -sf --noproxy '*' --max-time 2 http://127.0.0.1:23791/v3/kv/put -d '{"key":"YQ=="}' >/dev/null; then
		echo "  the member answers"
	else
		echo "  the member does not answer"
	fi
	wait
	grep -oE '"restarting local member[^}]*|"error":"(invalid database|file size too small)[^"]*"' log | tail -1 | sed 's/^/  /'
}

echo "a good first start:"
try good
echo "after a first start that ends just after it has made its log:"
run --data-dir typo --auth-token typo
try typo
echo "after a first start whose first write is cut short, here by a limit on the size of files:"
(ulimit -f 4 && run --data-dir full)
try full
