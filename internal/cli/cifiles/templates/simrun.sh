#!/bin/sh
# The steps of the jobs that search for bugs. "simrun init ci" wrote this file, and you may edit it.
#
#     sh ci/simrun.sh build               build the program and the bundle for the workers, and replay the seed files
#     sh ci/simrun.sh install             run the command "install" below; build also does so
#     sh ci/simrun.sh program             build only the program, which is enough for report
#     sh ci/simrun.sh pin NIGHT           keep the bundle and known.toml for a night; the first shard also does so
#     sh ci/simrun.sh shard NIGHT I N     run shard I of N, or resume it
#     sh ci/simrun.sh watch NIGHT         report what the shards have saved so far
#     sh ci/simrun.sh wait NIGHT N LIMIT  wait until N shards have ended, for at most LIMIT seconds
#     sh ci/simrun.sh report NIGHT        merge the shards into the store, prune it, and report
#     sh ci/simrun.sh change NAME         replay the stored cases and run new seeds, on a copy of the store
#     sh ci/simrun.sh try NIGHT           run and report a short night on this machine, in simrun-ci/try
#
# NIGHT and NAME are words of letters, digits and "-". They select the seeds, so a job that runs again
# tests the same seeds. The exit codes of report, change and try are those of "simrun report".
# After exit code 75 (object storage has failed) or one above 128 (a signal), run the step again.
#
#     SIMRUN_FLAGS              more flags for each campaign
#     SIMRUN_DATA               another folder for the store, the bundles, the shards and the report; the same path on each worker
#     SIMRUN_REMOTE             rclone also keeps those here, like s3:bucket/simrun, so workers need no shared folder
#     SIMRUN_GIT_LOGIN          a secret for private repositories, https://USER:TOKEN@HOST; also set "private" below
#     SIMRUN_INSTALLED=true     build leaves out the step install
#     SIMRUN_WORK               another folder for the store and the report of change
#     SIMRUN_MAY_BE_FIRST=true  a night without a store of earlier nights can be green
#     SIMRUN_NUMBER             the number of the night: report notices if the store lacks the one before
#     SIMRUN_BEFORE             the number of that night, if the numbers have gaps
set -eu
cd "$(dirname "$0")/.."
rescued=$PWD/ci/simrun-store # a copy of a lost store: report merges it, if it exists
cd @FOLDER@
top=@TOP@ # of the repository

night_time=@TIME@ # of each shard; the time limit of its job must be a tenth and 20 minutes longer
change_time=@CHANGE_TIME@
# Real servers get these further times with the race detector, which needs up to three times the memory. Empty: none.
race_night_time=@RACE_TIME@
race_change_time=@RACE_CHANGE_TIME@
scenarios=@SCENARIOS@ # empty: all that a campaign runs by default
known=known.toml # the list of known violations, if this file exists
install=@INSTALL@ # a command that installs or builds what a checkout lacks, such as the binary of a server
foreign_seeds=@FOREIGN_SEEDS@ # the jobs replay all seed files of the repository, unless their paths match this
private= # private modules, as in GOPRIVATE: git.example.com/team
bundle_days=7 # how long the bundle of a night is kept

program=simrun-ci/@NAME@
bundle=simrun-ci/bundle.tar.gz
built=simrun-ci/built.txt # the checksum and the commit of the last build
replayed=simrun-ci/replayed.txt # what was replayed, the output, and the exit code
data=${SIMRUN_DATA:-simrun-ci}
work=${SIMRUN_WORK:-simrun-ci}
remote=${SIMRUN_REMOTE:-}
shard_name= # of the shard that this step runs
unpacked= # the folder of the bundle that this step uses

# CI images forbid another Go than their own. But the lines "go" and "toolchain" of a module may need one.
[ "${GOTOOLCHAIN:-}" != local ] || export GOTOOLCHAIN=auto
[ -z "$private" ] || export GOPRIVATE="$private"
if [ -n "${SIMRUN_GIT_LOGIN:-}" ]; then # variables keep the secret out of files, and so out of caches and images
	login=${SIMRUN_GIT_LOGIN%/}/ n=${GIT_CONFIG_COUNT:-0}
	export "GIT_CONFIG_KEY_$n=url.$login.insteadOf" "GIT_CONFIG_VALUE_$n=${login%%://*}://${login##*@}"
	export GIT_CONFIG_COUNT=$((n + 1))
fi

build_program() {
	# All shards need the same program, so it must not depend on the path or on the files of the job.
	mkdir -p simrun-ci
	echo '*' >simrun-ci/.gitignore
	rm -f "$bundle" "$program" "$replayed" # after a failed build, no night may test the older code
	GOFLAGS="-trimpath $(go env GOFLAGS)"
	export GOFLAGS
@BUILD@
}

from_source() { exec @CALL@ "$@"; }

# become_simrun replaces its shell, so that signals reach the program.
become_simrun() {
	[ -z "$unpacked" ] || exec "$unpacked/simrun" --bundle "$unpacked"@BUNDLE_FLAGS@ "$@"
	[ -x "$program" ] || chmod +x "$program" # an artifact can lose the mode
	from_source "$@"
}

simrun() (become_simrun "$@")

# A store would take the build with the race detector for a change of the servers. So that build has a store and a
# report of its own, each in the folder "race" of the usual one. Commands for that store need the flag.
with_race() { simrun --race "$@"; }

build() {
	rm -rf "$data/report" # if this build fails, no night replaces the last report
	(build_program)
	[ -n "${SIMRUN_INSTALLED:-}" ] || run_install
	compile simrun
	builder=simrun
	if [ -n "$race_night_time$race_change_time" ]; then
		builder=with_race
		compile with_race
	fi
	"$builder" bundle -o "$bundle"
	echo "$(build_sum) $(commit)" >"$built"
	replay_seeds
}

run_install() { sh -ec "$install" || exit 2; }

# seed_files lists the committed seed files, from the top folder. An image may lack git, so it also looks into testdata.
seed_files() (
	cd "$top"
	{
		git -c core.quotePath=false ls-files '*.seed' 2>/dev/null || true
		find . -type f -path '*/testdata/*' -name '*.seed' 2>/dev/null | cut -c 3-
	} | grep -vE "$foreign_seeds" | sort -u
)

# replay_seeds needs the source, which workers may lack. So it only notes its verdict, and the search still runs.
replay_seeds() {
	names=$(seed_files)
	subject="$(commit) $(echo "$names" | cksum)"
	[ "$(head -n 1 "$replayed" 2>/dev/null)" != "$subject" ] || return 0
	set --
	while read -r name; do
		[ -z "$name" ] || set -- "$@" "$top/$name"
	done <<NAMES
$names
NAMES
	verdict=0
	echo "$subject" >"$replayed.part"
	if [ $# -gt 0 ]; then
		[ ! -f "$known" ] || set -- --known "$known" "$@"
		(@REPLAYER@ replay --hang 5m "$@") >>"$replayed.part" 2>&1 || verdict=$?
	fi
	echo "$verdict" >>"$replayed.part"
	mv "$replayed.part" "$replayed"
}

# publish_seeds follows the reports. It prints that replay, and adds its verdict to code.
publish_seeds() {
	[ -f "$replayed" ] || return 0
	sed '1d;$d' "$replayed"
	verdict=$(tail -n 1 "$replayed")
	[ "$verdict" -ne 0 ] || return 0
	say error "The job is not green: a seed file of the repository does not pass."
	case $code in 0 | 3) code=$verdict ;; esac
}

build_sum() { cat "$program" "$bundle" 2>/dev/null | cksum | tr ' ' -; }

# commit prints the commit and a checksum of the edits since then, or nothing outside a repository.
commit() {
	head=$(git rev-parse --verify HEAD 2>/dev/null) || return 0
	echo "$head $(git diff HEAD | cksum)"
}

# compile COMMAND runs a shard without seeds.
compile() {
	rm -rf simrun-ci/build
	# shellcheck disable=SC2086 # both variables are lists of words
	"$1" campaign $scenarios --store simrun-ci/build/store --out simrun-ci/build/out --pages ${SIMRUN_FLAGS:-} --seeds 1 --shard 2/2 --quiet >/dev/null
}

# storage ARGUMENT... runs rclone. Its exit codes must not pass for verdicts.
storage() { rclone "$@" || storage_failed; }

# if_stored ARGUMENT... does the same, and accepts a folder that does not exist.
if_stored() { rclone "$@" || [ $? -eq 3 ] || storage_failed; }

storage_failed() {
	say error "rclone has failed. Check that it is installed, and can read and write SIMRUN_REMOTE."
	exit 75
}

# download NAME FOLDER FLAG... adds the files of a remote folder to a local one.
download() {
	[ -n "$remote" ] || return 0
	from=$remote/$1
	shift
	if_stored copy --size-only "$from" "$@"
}

# files STORE TEST... lists the complete files that pass the tests of find.
files() (
	cd "$1" || exit
	shift
	find . -type f ! -name '*.part' "$@" | cut -c 3-
)

# upload_shard sends the new files of this shard. A checkpoint needs the files that were written before it,
# so checkpoints are listed first, and sent last.
upload_shard() (
	checkpoints=$(files "$folder.store" -name 'shard-*')
	for names in "$(files "$folder.store" ! -name 'shard-*')" "$checkpoints"; do
		printf %s "$names" | grep -vxFf "$folder.sent" >"$folder.new" || continue
		storage copy --no-traverse --files-from-raw "$folder.new" "$folder.store" "$remote/$shard_name.store"
		cat "$folder.new" >>"$folder.sent"
	done
)

# unpack FILE FOLDER
unpack() {
	mkdir -p "$2"
	tar -xzf "$1" -C "$2" || {
		say error "The bundle cannot be unpacked. Build it again, and start a new night."
		exit 2
	}
}

# use_night NIGHT [BUNDLE] selects the bundle and the known.toml of a night. If the night has none, it gets BUNDLE.
# Without any bundle, the step uses the program and the source.
use_night() {
	pinned=$data/bundles/$1
	[ -d "$pinned" ] || pin "$1" "${2:-}"
	if [ ! -d "$pinned" ]; then
		[ ! -f "$program" ] || return 0
		echo "the night $1 has no bundle: check its name, or run sh ci/simrun.sh build" >&2
		exit 2
	fi
	if has_other_bundle; then
		say warning "The night $1 keeps its first bundle. To test this build, start a night with another name."
	fi
	unpacked=$pinned/files known=$pinned/known.toml replayed=$pinned/replayed.txt
}

has_other_bundle() { [ -d "$pinned" ] && [ -f "$bundle" ] && ! cmp -s "$bundle" "$pinned/bundle.tar.gz"; }

# start_night NIGHT refuses older code, whose verdict would pass for that of the new code.
start_night() {
	[ -d "$data/bundles/$1" ] || check_commit
	use_night "$1" "$bundle"
	if has_other_bundle; then
		echo "the name $1 is taken: choose another one, or delete $PWD/$bundle to resume that night" >&2
		exit 2
	fi
}

check_commit() {
	[ -f "$built" ] || return 0
	read -r sum old <"$built"
	[ "$sum" = "$(build_sum)" ] || return 0 # the bundle was built elsewhere
	new=$(commit)
	if [ -n "$new" ] && [ "$new" != "$old" ]; then
		echo "the last build is not from the current commit and its edits: run sh ci/simrun.sh build" >&2
		exit 2
	fi
}

pin() {
	mkdir -p "$data/bundles"
	draft=$(mktemp -d "$data/bundles/draft.XXXXXX")/$1
	mkdir "$draft"
	if [ -f "$2" ]; then
		cp "$2" "$draft/bundle.tar.gz"
		if [ -f "$known" ]; then cat "$known"; fi >"$draft/known.toml"
		[ ! -f "$replayed" ] || cp "$replayed" "$draft/replayed.txt"
		[ -z "$remote" ] || storage copy --ignore-existing "$draft" "$remote/bundles/$1"
	fi
	[ -z "$remote" ] || if_stored copy --ignore-times "$remote/bundles/$1" "$draft"
	if [ -f "$draft/bundle.tar.gz" ]; then
		unpack "$draft/bundle.tar.gz" "$draft/files"
		mv "$draft" "$data/bundles/" 2>/dev/null || [ -d "$pinned" ] # among several shards, the first one wins
	fi
	rm -rf "${draft%/*}"
}

# supervise ARGUMENT... runs the program, and passes signals on, so that it writes a checkpoint. Meanwhile it uploads a shard.
supervise() {
	stopped=false status=0 child=''
	trap 'stopped=true; kill -TERM "$child" 2>/dev/null || true' INT TERM
	become_simrun "$@" &
	child=$!
	! "$stopped" || kill -TERM "$child"
	if [ -n "$remote" ] && [ -n "$shard_name" ]; then
		while sleep 1 && kill -0 "$child" 2>/dev/null; do upload_shard || true; done &
	fi
	wait "$child" || status=$?
	until wait; do :; done # a signal ends a wait early
	trap 'exit 143' INT TERM
	! "$stopped" || status=143
	return "$status"
}

# campaign STORE NIGHT FLAG... runs the seeds that follow from NIGHT and the build.
campaign() {
	into=$1 night=$2
	shift 2
	# An image can be older than the 5 days for which the cache keeps the go.mod of a server's version.
	touch -c "${XDG_CACHE_HOME:-${HOME:-}/.cache}"/raftsim/native-module-* 2>/dev/null || true
	[ ! -f "$known" ] || set -- --known "$known" "$@"
	# shellcheck disable=SC2086 # both variables are lists of words
	supervise campaign $scenarios --store "$into" --night "$night" --seeds random --out "$into.out" --pages "$@" ${SIMRUN_FLAGS:-}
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
	! has_store "$data/store" || cp -R "$data/store/." "$1"
	download store "$1"
	has_store "$1" || say warning "There is no store of earlier nights, so this job replays no stored case."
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
	use_night "$1" "$bundle"
	shard_name=shards/$1/$2
	folder=$data/$shard_name
	rm -f "$folder.ended"
	[ -z "$remote" ] || if_stored delete "$remote/shards/$1" --include "/$2.ended"
	if [ ! -d "$folder.store" ]; then
		rm -rf "$folder.copy"
		copy_store "$folder.copy"
		download "$shard_name.store" "$folder.copy"
		files "$folder.copy" >"$folder.sent"
		mv "$folder.copy" "$folder.store"
	fi
	echo .gitignore >>"$folder.sent" # some versions of grep need at least one pattern
	code=0
	recorded campaign "$folder.store" "$1" --shard "$2/$3" --time "$night_time" || code=$?
	[ "$code" -ne 0 ] || recorded race_campaign "$folder.store" "$1" "$race_night_time" --shard "$2/$3" || code=$?
	[ -z "$remote" ] || upload_shard
	[ "$code" -le 128 ] || return "$code" # after a signal, the engine may start the shard again
	: >"$folder.ended"
	[ -z "$remote" ] || storage copy "$folder.ended" "$remote/shards/$1"
	return "$code"
}

watch_night() {
	night=$1 code=0
	use_night "$night"
	copies=$work/watch # a download must not write into a running shard
	rm -rf "$copies"
	mkdir -p "$copies/empty"
	download store "$copies/store"
	download "shards/$night" "$copies/$night"
	watch_part "" simrun
	if [ -n "$race_night_time" ]; then
		usual=$code
		printf '\nWith the race detector:\n\n'
		watch_part /race with_race
		join_verdicts
	fi
	return "$code"
}

# watch_part PART COMMAND reports on the usual stores, for an empty PART, or on those in /race.
watch_part() {
	part=$1
	set -- "$2" report
	for folder in "$data/store" "$data/shards/$night"/*.store "$copies/store" "$copies/$night"/*.store; do
		! has_store "$folder$part" || set -- "$@" "$folder$part"
	done
	[ $# -gt 2 ] || set -- "$@" "$copies/empty"
	"$@" --night "$night" || code=$?
}

wait_for_shards() {
	left=$3 i=1
	while [ "$i" -le "$2" ]; do
		[ -f "$data/shards/$1/$i.ended" ] || (download "shards/$1" "$data/shards/$1" --include '/*.ended') || true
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

# publish_race STORE NIGHT FOLDER follows publish.
publish_race() {
	usual=$code
	printf '\nWith the race detector:\n\n' | tee -a "${GITHUB_STEP_SUMMARY:-/dev/null}"
	publish "$1/race" "$2" "$3/race" with_race
	join_verdicts
}

# join_verdicts keeps the graver of usual and code. The last line must not say green if only the second report is.
join_verdicts() {
	case $usual in 0 | 3) ;; *) code=$usual ;; esac
	[ "$usual" -eq 0 ] || printf '\nWithout the race detector, the report above is not green.\n'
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

# upload_store sends the store. Then it deletes only those remote files that this job has read and pruned.
upload_store() {
	storage copy --size-only --exclude '*.part' "$data/store" "$remote/store"
	while read -r name; do
		[ -f "$data/store/$name" ] || echo "$name"
	done <"$data/store.before" >"$data/store.pruned"
	[ ! -s "$data/store.pruned" ] || storage delete --files-from-raw "$data/store.pruned" "$remote/store"
}

# remove_earlier deletes the shards of other nights, which are merged, and old bundles.
remove_earlier() {
	for folder in "$data"/shards/*; do
		if [ -d "$folder" ] && [ "$folder" != "$data/shards/$night" ]; then
			[ -z "$remote" ] || if_stored delete "$remote/shards/${folder##*/}"
			rm -rf "$folder"
		fi
	done
	find "$data/bundles" -mindepth 1 -maxdepth 1 -mtime "+$bundle_days" ! -name "$night" -exec rm -rf {} +
	[ -z "$remote" ] || if_stored delete --min-age "${bundle_days}d" --exclude "/$night/**" "$remote/bundles"
}

report() {
	night=$1 code=0 failed=0 copied=true not_first=true
	rm -rf "$data/report" # this step may fail before it writes a new one
	use_night "$night" "$bundle"
	if [ -n "$remote" ]; then
		mkdir -p "$data/store"
		download store "$data/store"
		download shards "$data/shards"
		files "$data/store" >"$data/store.before"
	fi
	first=$data/shards/$night/may-be-first # so a second report of this night does not need the variable
	if [ "${SIMRUN_MAY_BE_FIRST:-}" = true ]; then
		not_first=false
		mkdir -p "${first%/*}"
		: >"$first"
		[ -z "$remote" ] || storage copy "$first" "$remote/shards/$night"
		has_store "$data/store" || has_store "$rescued" ||
			say warning "There is no store of earlier nights. If this is not the first night, THE STORE WAS LOST."
	elif [ -f "$first" ] && has_store "$data/store"; then
		not_first=false
	fi
	merge "" --not-first="$not_first" --number "${SIMRUN_NUMBER:-0}" --before "${SIMRUN_BEFORE:-0}"
	if "$copied" && [ -n "$race_night_time" ]; then
		merge /race
	fi
	[ -z "$remote" ] || upload_store
	! "$copied" || remove_earlier
	publish "$data/store" "$night" "$data/report" simrun
	[ -z "$race_night_time" ] || publish_race "$data/store" "$night" "$data/report"
	[ -z "$remote" ] || storage copy "$data/report" "$remote/report"
	if grep -qs '^ *"store_lost": true' "$data/report/report.json"; then
		say error "THE STORE WAS LOST, unless this is the first night. To bring it back, commit a copy, like the one in an earlier artifact, as ci/simrun-store for one night."
	elif grep -qs '^ *"nights_lost"' "$data/report/report.json"; then
		say error "THE STORE LACKS THE NIGHT BEFORE. If that night has an artifact, commit its store as ci/simrun-store for one night."
	fi
	publish_seeds
	[ "$failed" -eq 0 ] || code=$failed
	return "$code"
}

change() {
	code=0 failed=0
	rm -rf "$work/change" "$work/change.bundle"
	if [ ! -f "$program" ] && [ -f "$bundle" ]; then # in a checkout, the source may be newer than the bundle
		unpacked=$work/change.bundle
		unpack "$bundle" "$unpacked"
	fi
	[ ! -x "$program" ] || [ ! -w simrun-ci ] || replay_seeds
	copy_store "$work/change"
	recorded campaign "$work/change" "change-$1" --time "$change_time" || failed=$?
	publish "$work/change" "change-$1" "$work/report" simrun
	if [ "$failed" -eq 0 ] && [ -n "$race_change_time" ]; then
		recorded race_campaign "$work/change" "change-$1" "$race_change_time" || failed=$?
		publish_race "$work/change" "change-$1" "$work/report"
	fi
	if [ "$code" -eq 3 ] && grep -qs '^ *"search_unfinished": true' "$work/report/report.json" "$work/report/race/report.json"; then
		say warning "This job has only a copy of the store, so no later job goes on with its search for a finding. To confirm the fix here, raise change_time and race_change_time in ci/simrun.sh. Or list the finding in known.toml until a night calls it fixed: simrun report STORE FINDING prints its entry."
	fi
	publish_seeds
	[ "$failed" -eq 0 ] || code=$failed
	return "$code"
}

# try_night leaves the store of the real nights alone, and takes as long as the job for a change.
try_night() {
	data=simrun-ci/try remote='' SIMRUN_MAY_BE_FIRST=true SIMRUN_NUMBER=0 SIMRUN_BEFORE=0
	night_time=$change_time race_night_time=$race_change_time
	start_night "$1"
	shard "$1" 1 1
	report "$1"
}

usage() {
	echo "usage: sh ci/simrun.sh build | install | program | pin NIGHT | shard NIGHT I N | watch NIGHT | wait NIGHT N LIMIT | report NIGHT | change NAME | try NIGHT" >&2
	exit 2
}

for word in "$@"; do
	case $word in '' | *[!A-Za-z0-9-]*) usage ;; esac
done
case $remote in *://*)
	echo "SIMRUN_REMOTE must be a path of rclone, like s3:bucket/simrun, and not a URL" >&2
	exit 2
	;;
esac
export SIMRUN_NIGHT="${2:-}" # the store gets this name as it is, also on a machine where another variable holds it
trap 'exit 143' INT TERM # the first process of a container ignores a signal without a handler
case ${1:-}/$# in
build/1) build ;;
install/1) run_install ;;
program/1) build_program ;;
pin/2) start_night "$2" ;;
watch/2) watch_night "$2" ;;
shard/4) shard "$2" "$3" "$4" ;;
wait/4) wait_for_shards "$2" "$3" "$4" ;;
report/2) report "$2" ;;
change/2) change "$2" ;;
try/2) try_night "$2" ;;
*) usage ;;
esac
