#!/bin/sh
# The steps of the jobs that search for bugs. "simrun init ci" wrote this file, and you may edit it.
#
#     sh ci/simrun.sh build               build the program, and all that its campaigns would download and compile
#     sh ci/simrun.sh program             build only the program, which is enough for report
#     sh ci/simrun.sh shard NIGHT I N     run shard I of N, or resume it
#     sh ci/simrun.sh wait NIGHT N LIMIT  wait until N shards have ended, for at most LIMIT seconds
#     sh ci/simrun.sh report NIGHT        merge the shards into the store, prune it, and report
#     sh ci/simrun.sh change NAME         replay the stored cases and run new seeds, on a copy of the store
#
# NIGHT and NAME are words of letters, digits and "-". They select the seeds, so a job that runs again
# tests the same seeds. The exit codes of report and change are those of "simrun report".
#
#     SIMRUN_FLAGS              more flags for each campaign
#     SIMRUN_DATA               another folder for the store, the shards and the report
#     SIMRUN_WORK               another folder for the store and the report of change
#     SIMRUN_MAY_BE_FIRST=true  a night without a store of earlier nights can be green
#     SIMRUN_NUMBER             the number of the night: report notices if the store lacks the one before
set -eu
cd "$(dirname "$0")/.."
rescued=$PWD/ci/simrun-store # a copy of a lost store: report merges it, if it exists
cd @FOLDER@

night_time=@TIME@ # of each shard; if you raise it, also raise the time limits of the jobs
change_time=@CHANGE_TIME@
# Real servers get these further times with the race detector, which needs up to three times the memory. Empty: none.
race_night_time=@RACE_TIME@
race_change_time=@RACE_CHANGE_TIME@
scenarios=@SCENARIOS@ # empty: all that a campaign runs by default
known=known.toml # the list of known violations, if this file exists

program=simrun-ci/@NAME@
data=${SIMRUN_DATA:-simrun-ci}

build_program() {
	# All shards need the same program, so it must not depend on the path or on the files of the job.
	mkdir -p simrun-ci
	echo '*' >simrun-ci/.gitignore
	GOFLAGS="-trimpath $(go env GOFLAGS)"
	export GOFLAGS
@BUILD@
}

simrun() { @CALL@ "$@"; }

# A store would take the build with the race detector for a change of the servers. So that build has a store and a
# report of its own, each in the folder "race" of the usual one. Commands for that store need the flag.
with_race() { simrun --race "$@"; }

build() {
	(build_program)
	compile simrun
	[ -z "$race_night_time$race_change_time" ] || compile with_race
}

# compile COMMAND runs a shard without seeds.
compile() {
	rm -rf simrun-ci/build
	# shellcheck disable=SC2086 # both variables are lists of words
	"$1" campaign $scenarios --store simrun-ci/build/store --out simrun-ci/build/out --pages ${SIMRUN_FLAGS:-} --seeds 1 --shard 2/2 --quiet >/dev/null
}

# campaign STORE NIGHT FLAG... runs the seeds that follow from NIGHT and the build.
campaign() {
	into=$1 night=$2
	shift 2
	# An image can be older than the 5 days for which the cache keeps the go.mod of a server's version.
	touch -c "${XDG_CACHE_HOME:-${HOME:-}/.cache}"/raftsim/native-module-* 2>/dev/null || true
	[ ! -f "$known" ] || set -- --known "$known" "$@"
	# shellcheck disable=SC2086 # both variables are lists of words
	simrun campaign $scenarios --store "$into" --night "$night" --seeds random --out "$into.out" --pages "$@" ${SIMRUN_FLAGS:-}
}

# race_campaign STORE NIGHT TIME FLAG... does nothing if TIME is empty.
race_campaign() {
	outer=$1 night=$2 time=$3
	shift 3
	[ -z "$time" ] || campaign "$outer/race" "$night" --race --time "$time" --hang 5m --out "$outer.out/race" "$@"
}

# recorded COMMAND... succeeds also if the command ends with a verdict, which the report will repeat.
recorded() {
	"$@" || {
		verdict=$?
		case $verdict in 1 | 3 | 4) ;; *) return "$verdict" ;; esac
	}
}

has_store() { [ -n "$(ls "$1" 2>/dev/null)" ]; }

# copy_store FOLDER adds the files of the store to a folder.
copy_store() {
	mkdir -p "$1"
	if has_store "$data/store"; then
		cp -R "$data/store/." "$1"
	else
		say warning "There is no store of earlier nights, so this job replays no stored case."
	fi
}

# say warning|error TEXT prints a line that stands out.
say() {
	if [ -n "${GITHUB_STEP_SUMMARY:-}" ]; then
		echo "::$1 title=simrun::$2"
		printf '> **%s**\n\n' "$2" >>"$GITHUB_STEP_SUMMARY"
	else
		printf '\n*** %s: %s\n\n' "$1" "$2"
	fi
}

shard() {
	folder=$data/shards/$1/$2
	rm -f "$folder.ended"
	if [ ! -d "$folder.store" ]; then
		copy_store "$folder.copy"
		mv "$folder.copy" "$folder.store"
	fi
	code=0
	recorded campaign "$folder.store" "$1" --shard "$2/$3" --time "$night_time" || code=$?
	[ "$code" -ne 0 ] || recorded race_campaign "$folder.store" "$1" "$race_night_time" --shard "$2/$3" || code=$?
	[ "$code" -gt 128 ] || : >"$folder.ended" # after a signal, the engine may start the shard again
	return "$code"
}

wait_for_shards() {
	left=$3 i=1
	while [ "$i" -le "$2" ]; do
		if [ -f "$data/shards/$1/$i.ended" ]; then
			i=$((i + 1))
		elif [ "$left" -gt 0 ]; then
			sleep 10
			left=$((left - 10))
		else
			say warning "Shard $i has not ended after $3 seconds. The report does not wait for it."
			return
		fi
	done
}

# publish STORE NIGHT FOLDER COMMAND writes the report in all formats, and sets code to its exit code unless that is 0.
publish() {
	rm -rf "$3"
	mkdir -p "$3"
	for format in html:index.html junit:junit.xml json:report.json markdown:report.md; do
		recorded "$4" report "$1" --night "$2" --format "${format%:*}" -o "$3/${format#*:}" >/dev/null || code=$?
	done
	format=text
	[ -z "${GITHUB_STEP_SUMMARY:-}" ] || format=github
	"$4" report "$1" --night "$2" --format "$format" || code=$?
}

# publish_race STORE NIGHT FOLDER follows publish, and keeps the graver exit code.
publish_race() {
	usual=$code
	printf '\nWith the race detector:\n\n' | tee -a "${GITHUB_STEP_SUMMARY:-/dev/null}"
	publish "$1/race" "$2" "$3/race" with_race
	case $usual in 0 | 3) ;; *) code=$usual ;; esac
}

# merge PART FLAG... merges and prunes the usual store, for an empty PART, or that in /race. It sets failed after an error.
merge() {
	part=$1 merged=0
	shift
	mkdir -p "$data/store$part"
	set -- "$@" "$data/store$part"
	for folder in "$rescued" "$data"/shards/*/*.store; do
		! has_store "$folder$part" || set -- "$@" "$folder$part"
	done
	simrun merge "$@" --out "$data/store$part" --night "$night" >/dev/null || merged=$?
	case $merged in
	0 | 1 | 3 | 4 | 70) simrun prune "$data/store$part" || failed=$? ;; # a verdict: all files were copied
	*) failed=$merged copied=false ;;
	esac
}

report() {
	night=$1 code=0 failed=0 copied=true not_first=true
	if [ "${SIMRUN_MAY_BE_FIRST:-}" = true ]; then
		not_first=false
		has_store "$data/store" || has_store "$rescued" ||
			say warning "There is no store of earlier nights. If this is not the first night, THE STORE WAS LOST."
	fi
	merge "" --not-first="$not_first" --number "${SIMRUN_NUMBER:-0}"
	if "$copied" && [ -n "$race_night_time" ]; then
		merge /race
	fi
	if "$copied"; then
		for folder in "$data"/shards/*; do # a volume still has the shards of earlier nights
			[ "$folder" = "$data/shards/$night" ] || rm -rf "$folder"
		done
	fi
	publish "$data/store" "$night" "$data/report" simrun
	[ -z "$race_night_time" ] || publish_race "$data/store" "$night" "$data/report"
	if grep -qs '^ *"store_lost": true' "$data/report/report.json"; then
		say error "THE STORE WAS LOST, unless this is the first night. To bring it back, commit a copy, like the one in an earlier artifact, as ci/simrun-store for one night."
	elif grep -qs '^ *"nights_lost"' "$data/report/report.json"; then
		say error "THE STORE LACKS THE NIGHT BEFORE. If that night has an artifact, commit its store as ci/simrun-store for one night."
	fi
	[ "$failed" -eq 0 ] || code=$failed
	return "$code"
}

change() {
	code=0 failed=0 work=${SIMRUN_WORK:-simrun-ci}
	rm -rf "$work/change"
	copy_store "$work/change"
	recorded campaign "$work/change" "change-$1" --time "$change_time" || failed=$?
	publish "$work/change" "change-$1" "$work/report" simrun
	if [ "$failed" -eq 0 ] && [ -n "$race_change_time" ]; then
		recorded race_campaign "$work/change" "change-$1" "$race_change_time" || failed=$?
		publish_race "$work/change" "change-$1" "$work/report"
	fi
	[ "$failed" -eq 0 ] || code=$failed
	return "$code"
}

usage() {
	echo "usage: sh ci/simrun.sh build | program | shard NIGHT I N | wait NIGHT N LIMIT | report NIGHT | change NAME" >&2
	exit 2
}

for word in "$@"; do
	case $word in '' | *[!A-Za-z0-9-]*) usage ;; esac
done
case ${1:-}/$# in
build/1) build ;;
program/1) build_program ;;
shard/4) shard "$2" "$3" "$4" ;;
wait/4) wait_for_shards "$2" "$3" "$4" ;;
report/2) report "$2" ;;
change/2) change "$2" ;;
*) usage ;;
esac
