#!/bin/bash
# Shows the defect of ttl-loop.md. It kills the leader, and counts the attempts of a follower to connect to it. common.sh has the
# usage and the exit codes.
source "$(dirname "$0")/common.sh" || exit 2
need strace

# attempts REQUEST prints how often n2 connects to n1 while a client waits for one second.
attempts() {
	local before
	before=$(grep -c 'htons(23801)' calls)
	patience=1 ask 2 "lease/$1" '{"ID":1}' >/dev/null || true
	echo $(($(grep -c 'htons(23801)' calls) - before))
}

try() {
	# n1 has the shortest timeout, so it leads. The long timeout of the others leaves time for two requests.
	slow=(--election-timeout 20000 --initial-election-tick-advance=false)
	start 1
	start 3 "${slow[@]}"
	tracer=(strace -D -f --seccomp-bpf -o calls -e trace=connect)
	start 2 "${slow[@]}"
	call 2 lease/grant '{"ID":1,"TTL":600}' >/dev/null
	logged 1 'became leader' || missed "n1 does not lead"
	stop 1
	paused=$(attempts keepalive) # this loop sleeps for 50 ms
	looped=$(attempts timetolive)
	counts="$looped attempts in a second with one LeaseTimeToLive, and $paused with one keep-alive"
	((paused >= 30)) || missed "n2 is too slow for a comparison: $counts"
	((looped < 4 * paused)) || shows "$counts"
	((looped > paused * 3 / 4 && looped < paused * 5 / 4)) || missed "$counts"
	absent "$counts"
}
tries 10
