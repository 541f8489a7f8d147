#!/bin/bash
# Shows the defect of first-start.md. A wrong flag ends the first start just after it has made its log. common.sh has the usage
# and the exit codes.
source "$(dirname "$0")/common.sh" || exit 2
members=1

try() {
	start 1 --auth-token typo
	await ended 1
	start 1
	await logged 1 "$ready|failed to publish local member"
	! logged 1 "$ready" || absent "the second start serves clients"
	logged 1 'restarting local member.*"commit-index":0' || missed "the second start is slow"
	! logged 1 'starting a new election|added member' || missed "the election is slow"
	shows "the second start has an empty log, knows no voters, and does not serve clients"
}
tries 3
