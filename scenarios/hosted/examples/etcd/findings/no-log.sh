#!/bin/bash
# Shows the defect of no-log.md on a real process, without the simulator. It needs strace, and the ports 23791 and 23801
# of this machine. strace lets each sync of the folder "member" fail.
#
#     go build -o /tmp/etcd go.etcd.io/etcd/server/v3 && findings/no-log.sh /tmp/etcd
set -eu
etcd=$(realpath "$1")
work=$(realpath "$(mktemp -d)")
cd "$work"
trap 'rm -rf "$work"' EXIT

strace -f -o /dev/null -P "$work/data/member" -e trace=fsync -e inject=fsync:error=EIO \
	timeout 10 "$etcd" --data-dir data --initial-cluster default=http://127.0.0.1:23801 \
	--listen-client-urls http://127.0.0.1:23791 --advertise-client-urls http://127.0.0.1:23791 \
	--listen-peer-urls http://127.0.0.1:23801 --initial-advertise-peer-urls http://127.0.0.1:23801 2>log || true
grep -oE '"msg":"failed to (fsync|create WAL).*|^panic: .*|wal\.\(\*WAL\)\.Save\(0x0' log
echo "the folder has:" $(ls data/member)
