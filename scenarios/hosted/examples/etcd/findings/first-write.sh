#!/bin/bash
# Shows the defect of first-write.md. A limit on the size of files stands for the full disk. common.sh has the usage and the exit codes.
source "$(dirname "$0")/common.sh" || exit 2
need prlimit
members=1

try() {
	tracer=(prlimit --fsize=8000) # less than two of the four pages
	start 1
	await ended 1
	logged 1 'file too large' || missed "the first write has not failed"
	tracer=()
	start 1
	await logged 1 "$ready|failed to open database"
	! logged 1 "$ready" || absent "the second start serves clients"
	shows "the second start ends with $(grep -o '"error":"[^"]*"' n1.log | tail -1)"
}
tries 3
