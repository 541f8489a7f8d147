#!/bin/bash
# Shows the defect of progress.md. It runs the program in the folder "progress" against one member. common.sh has the usage and the exit codes.
source "$(dirname "$0")/common.sh" || exit 2
need go
members=1
source=$(realpath "$(dirname "$0")/progress")

try() {
	go build -C "$source" -o "$work/progress"
	start 1
	put 1 1000
	./progress 127.0.0.1:23791 && absent "the watch has got its event first" || code=$?
	((code == 1)) || missed "the program cannot tell"
	shows "the notification has come before the event"
}
tries 10
