#!/bin/sh
# For jobs that already call this script. "simrun init ci" writes jobs with a store and a report.
#
# Runs one shard of a nightly campaign:
#
#     sh shard.sh SHARD SHARDS NIGHT [FLAG...]
#
# NIGHT is a number that all shards of a night have in common, like 20261223. The seeds begin at
# NIGHT times one million, so each night tests other runs. All FLAGs go to simrun campaign. Seed files
# of violations are in the folder "failures".
set -eu

if [ $# -lt 3 ]; then
	echo "usage: sh shard.sh SHARD SHARDS NIGHT [FLAG...]" >&2
	exit 2
fi
shard=$1 shards=$2 night=$3
shift 3
case $night in
*[!0-9]* | '')
	echo "shard.sh: NIGHT \"$night\": must be a number, like 20261223" >&2
	exit 2
	;;
esac

exec "${SIMRUN:-simrun}" campaign --seeds "${night}000000-" --shard "$shard/$shards" --out failures "$@"
