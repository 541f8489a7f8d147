#!/bin/bash
# Shows the defect of no-log.md. strace lets each sync of the folder "member" fail. common.sh has the usage and the exit codes.
source "$(dirname "$0")/common.sh" || exit 2
need strace
members=1

try() {
	tracer=(strace -D -f -o calls -e trace=fsync -e inject=fsync:error=EIO -P "$work/n1.etcd/member")
	start 1
	await ended 1
	logged 1 'failed to fsync the parent data directory' || missed "the sync has not failed"
	logged 1 'wal\.\(\*WAL\)\.Save\(0x0' || absent "the member has ended without a call of a nil log"
	shows "the member has panicked in WAL.Save, and its folder has:" $(ls n1.etcd/member)
}
tries 3
