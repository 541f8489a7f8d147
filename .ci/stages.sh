# What .ci/run, .ci/prerelease and .ci/nightly share. They read this file in the root of the repository.
#
# The stage NAME is the function stage_NAME. Each stage runs in a shell of its own, and ends at its first command that fails.
# It must not depend on other stages, because a user can select it alone. It has the empty folder $work.
# The name NAME/PART gives the function the argument PART.

export GOFLAGS="${GOFLAGS:-} -buildvcs=false" # a checkout that belongs to another user has no readable VCS status
export GOWORK=off                             # a go.work above this folder does not name these modules
unset $(git rev-parse --local-env-vars 2>/dev/null) # a git hook sets GIT_DIR, which would select its repository in every folder
common=$(mktemp -d)                                 # a folder for all stages
trap 'rm -rf "$common"' EXIT

# The programs and the commands in the manual of this commit must still work.
last_release=2ea5a254

# The folders of the modules that have packages. Each has the path raftsim/FOLDER, except the example docs/counter.
modules=(. scenarios/etcdraft scenarios/etcdraft/old scenarios/hosted/simclient internal/cli/cifiles/nights docs/counter)
examples=($(dirname scenarios/hosted/examples/*/go.mod)) # modules whose servers take minutes to build; .ci/run does not start those

# The help of a script is the comment at its top.
if [[ ${1:-} == -h || ${1:-} == --help ]]; then
	sed -n '2,/^[^#]/s/^# \{0,1\}//p' ".ci/${0##*/}"
	exit
fi

passes= # the folder with a file for each stage that has passed, which holds its times; empty if the script remembers nothing
checked_commit=
script=$0 # the command that repeats the stages whose names follow it
at_once=1 # the number of stages that run side by side; above 1, a stage prints its output when it ends
alone=()  # the stages that have no other beside them

# remember_passes SCRIPT lets run_stages leave out the stages that have passed for this commit, with this Go.
remember_passes() {
	if ! checked_commit=$(git rev-parse --quiet --verify HEAD 2>/dev/null) || ! is_checked_commit; then
		echo "$0: these checks are for one commit, so they need a git checkout without changes: see git status" >&2
		exit 2
	fi
	passes=$(git rev-parse --absolute-git-dir)/raftsim-passed/$checked_commit/$1-$(go env GOVERSION GOOS GOARCH | paste -sd- -)
	mkdir -p "$passes"
	echo "commit $checked_commit; to repeat the stages that have passed, delete ${passes%/*}"
}

pass_of() { echo "$passes/${1//\//-}"; }

is_checked_commit() { [ "$(git rev-parse HEAD)" = "$checked_commit" ] && [ -z "$(git status --porcelain --untracked-files=normal)" ]; }

# run_stages [NAME...] runs the named stages, or all in $stages, also after one has failed. It ends with a table.
run_stages() {
	local name width failed unchecked=() interrupted=''
	for name in "$@"; do
		if [[ " ${stages[*]} " != *" $name "* || $name == *" "* ]]; then
			echo "$0: there is no stage \"$name\". The stages are: ${stages[*]}" >&2
			exit 2
		fi
	done
	[ $# -gt 0 ] || set -- "${stages[@]}"
	set -- $(printf '%s\n' "$@" | awk '!seen[$0]++') # the table has one line for each name

	echo "$(go version), $(getconf _NPROCESSORS_ONLN 2>/dev/null || echo '?') cores"
	touch "$common"/{table,skipped}
	trap 'interrupted=1; end_jobs' INT TERM
	for name in "$@"; do
		width=$at_once
		[[ $# -gt 1 && " ${alone[*]:-} " != *" $name "* ]] || width=1
		wait_for_fewer_jobs "$width"
		[ -z "$passes" ] || is_checked_commit || interrupted=1
		if [ -n "$passes" ] && [ -e "$(pass_of "$name")" ]; then
			echo "$name $(grep . "$(pass_of "$name")" || echo 0 0 0) passed earlier" >>"$common/table"
		elif [ -n "$interrupted" ]; then
			echo "$name 0 0 0 not run" >>"$common/table"
		elif [ "$width" = 1 ]; then
			check_stage "$name"
		else
			start_stage "$name"
		fi
	done
	wait_for_fewer_jobs 1

	print_table <"$common/table"
	uniq "$common/skipped"
	failed=$(printf '%s\n' "$@" | grep -vxFf <(awk '$5 == "passed" || $5 == "skipped" { print $1 }' "$common/table") | paste -sd' ' -) || true
	if [ -n "$failed" ]; then
		echo "FAILED after ${SECONDS}s. To repeat: $script $failed"
		exit 1
	elif [ -n "$passes" ] && [ -s "$common/skipped" ]; then
		echo "INCOMPLETE after ${SECONDS}s: install what the skipped checks need, and run $script again"
		exit 3
	fi
	for name in "${stages[@]}"; do [ -z "$passes" ] || [ -e "$(pass_of "$name")" ] || unchecked+=("$name"); done
	echo "PASSED in ${SECONDS}s${unchecked[0]:+, but these stages have not passed on this commit: ${unchecked[*]}}"
}

# check_stage NAME runs a stage, and adds its line to the table.
check_stage() {
	local name=$1 code result work times TIMEFORMAT='%0R %0U %0S'
	work=$(mktemp -d)
	export RAFTSIM_SKIPPED=$work/skipped # tests add to it too: see testlevel.NoteSkipped
	touch "$RAFTSIM_SKIPPED"
	echo "--- $name"
	set +e # in a condition, the shell would ignore set -e in the whole stage
	{ time run_stage "$name" 2>&3 3>&-; } 3>&2 2>"$work/time"
	code=$?
	set -e
	times=$(grep -xE '[0-9]+ [0-9]+ [0-9]+' "$work/time") || times='0 0 0' # after a signal, the shell may print no times
	if [ -n "$interrupted" ]; then
		result="FAILED: ended by a signal or the time limit"
	elif [ -n "$passes" ] && ! is_checked_commit; then
		result="FAILED: the checkout has changed"
	elif [ "$code" -ne 0 ]; then
		result="FAILED with exit code $code"
	elif [ -s "$RAFTSIM_SKIPPED" ]; then
		result="skipped a check"
	else
		result=passed
		[ -z "$passes" ] || echo "$times" >"$(pass_of "$name")"
	fi
	echo "    $result"
	echo "$name $times $result" >>"$common/table"
	cat "$RAFTSIM_SKIPPED" >>"$common/skipped"
	rm -rf "$work" || true # an interrupted program may still write there
}

run_stage() (
	set -e
	if [[ $1 == */* ]]; then "stage_${1%%/*}" "${1#*/}"; else "stage_$1"; fi
)

# start_stage NAME runs check_stage as a job. Job control gives the job a process group, and keeps its programs from ignoring SIGINT.
start_stage() {
	local log=$common/${1//\//-}.log
	echo "$1 has begun; its output goes to $log"
	set -m
	(
		trap 'interrupted=1' INT TERM
		check_stage "$1" &>"$log"
		cat "$log"
	) </dev/null &
	set +m
}

wait_for_fewer_jobs() { while [ "$(jobs -pr | wc -l)" -ge "$1" ]; do wait -n || true; done; }

end_jobs() {
	local job
	for job in $(jobs -pr); do kill -TERM -- "-$job" || true; done
}

# print_table reads a line for each stage: its name, its real, user and system seconds, and its result.
print_table() {
	local row='%7s %7s  %-12s  %s\n' name real user system result all_cpu=0
	printf "\n$row" real CPU stage result
	while read -r name real user system result; do
		printf "$row" "${real}s" "$((user + system))s" "$name" "$result"
		all_cpu=$((all_cpu + user + system))
	done
	printf "$row" "${SECONDS}s" "${all_cpu}s" total ""
}

# skip WHAT WHY notes a check that this machine cannot make. The summary repeats it.
skip() { echo "SKIPPED $1: $2" | tee -a "$RAFTSIM_SKIPPED"; }

# on_each_core FUNCTION [ARGUMENT...] calls the function with each line of its input as the last argument. It makes one call at a time
# on each core, also after one has failed.
on_each_core() {
	xargs -I {} -P "$(getconf _NPROCESSORS_ONLN)" "$BASH" -c "$(declare -p test_limit && declare -f "$1")"'; "$@" || exit 1' bash "$@" {}
}

# in_modules COMMAND... runs a command in each folder of $modules, also after it has failed in one.
in_modules() {
	local module code=0
	for module in "${modules[@]}"; do
		(cd "$module" && "$@") || {
			echo "in $module, this failed: $*"
			code=1
		}
	done
	return "$code"
}

# as_full COMMAND... selects the short forms of tests, with the costly ones: see internal/dev/testlevel. The seed is that of
# internal/dev/fixedseed, which docs/counter cannot import.
as_full() { RAFTSIM_FULL=1 RAFTSIM_NIGHTLY=0 RAPID_SEED=1073741824 "$@"; }

# full_tests ARGUMENT... runs these tests. Go's cache of results would not notice a change in a program that a test builds.
full_tests() { as_full go test -count=1 -vet=off -timeout="$test_limit" "$@"; }

# has_browser fails, and notes a skipped check, if the tests cannot open pages. With CI=true, it first tries to install Chromium.
has_browser() {
	if [ "${CI:-}" = true ] && ! command -v chromium >/dev/null; then
		install_packages chromium &>"$work/installation" || tail -n 5 "$work/installation"
	fi
	command -v chromium >/dev/null && return
	skip "tests in a browser" "chromium is not installed; with CI=true, this script installs it as root on Debian"
	return 1
}

# install_c_tools provides what the tests of cgo need, with CI=true. These tests name what is still missing.
install_c_tools() {
	[ "${CI:-}" = true ] || return 0
	command -v gcc >/dev/null && [ -e /usr/include/sqlite3.h ] || install_packages gcc libc6-dev libsqlite3-dev || true
}

# install_python provides the interpreter for the tests of clients, with CI=true. Without one, it notes a skipped check.
install_python() {
	if [ "${CI:-}" = true ] && ! /usr/bin/python3 -c 'import json' 2>/dev/null; then
		install_packages python3 || true
	fi
	command -v python3 >/dev/null || skip "clients in Python" "python3 is not installed"
}

# has_python_linters fails, and notes a skipped check, without ruff and mypy. Debian 12 has no ruff, so CI=true takes both from conda-forge.
has_python_linters() {
	if [ "${CI:-}" = true ] && command -v micromamba >/dev/null; then
		micromamba create --quiet --yes --prefix "$work/linters" --channel conda-forge ruff=0.16 mypy=2.3 && PATH=$work/linters/bin:$PATH
	fi
	ruff --version 2>/dev/null && mypy --version 2>/dev/null && return
	skip "ruff and mypy" "they are not installed; with CI=true, this script installs them with micromamba"
	return 1
}

install_packages() {
	[ "$(id -u)" = 0 ] && grep -qsx ID=debian /etc/os-release || return
	flock /etc/apt apt-get update && # two stages may run side by side
		DEBIAN_FRONTEND=noninteractive flock /etc/apt apt-get install --yes --no-install-recommends "$@"
}

# has_native WHAT fails, and notes a skipped check, if real servers cannot run here.
has_native() {
	[ "$(go env GOHOSTOS)/$(go env GOHOSTARCH)" != linux/amd64 ] || return 0
	skip "$1" "they need linux/amd64"
	return 1
}

# tool PACKAGE builds a program that tools/go.mod lists, in $work.
tool() { go build -modfile=tools/go.mod -o "$work/" "$1"; }

# build NAME [FLAG...] builds the command as $work/NAME.
build() { go build "${@:2}" -o "$work/$1" ./cmd/simrun; }

# digests FILE SEEDS COMMAND... writes the sorted digests of the first seeds of the scenario mixed.
digests() {
	"${@:3}" campaign mixed --seeds "1-$2" --format json >"$work/results.json"
	grep -oE '"digest": *"[^"]+"' "$work/results.json" | tr -d ' ' | sort >"$1" || {
		echo "the results name no digest"
		return 1
	}
}

# same_digests SEEDS COMMAND... compares the runs of another build or setting with those of the plain build.
same_digests() {
	local reference=$work/digests-$1
	if [ ! -s "$reference" ]; then
		build simrun
		digests "$reference" "$1" "$work/simrun"
	fi
	digests "$work/digests" "$@"
	if ! cmp -s "$reference" "$work/digests"; then
		echo "digests differ from those of the plain build (-reference +this):"
		diff -u "$reference" "$work/digests" | sed -n '1,20p' || true
		return 1
	fi
	echo "    $(wc -l <"$work/digests") digests equal"
}

# on_32_bits SEEDS TIMEOUT tests the packages whose results must not depend on the machine in a 32-bit build, and compares digests.
on_32_bits() {
	local arch=386 why packages
	[ "$(go env GOHOSTARCH)" != arm64 ] || arch=arm
	# Not every kernel runs such programs.
	printf 'package main\n\nfunc main() {}\n' >"$work/empty.go"
	if ! why=$({ CGO_ENABLED=0 GOARCH=$arch go build -o "$work/empty" "$work/empty.go" && "$work/empty"; } 2>&1); then
		skip "GOARCH=$arch tests and digests" "an empty program does not run here: ${why##*: }"
		return
	fi
	packages=$(go list ./sim/... ./raft/... ./network/... ./faults/... ./checker/... \
		./scenarios ./scenarios/workload ./internal/cores/... ./internal/run/{contract,counters,disk,stage} ./internal/dev/{powerloss/logtest,storagetest,vfstest} \
		./internal/register/... ./internal/paxos/... ./internal/engine/linux/...)
	# shellcheck disable=SC2086 # one word per package
	CGO_ENABLED=0 GOARCH=$arch go test -timeout="$2" $packages
	CGO_ENABLED=0 GOARCH=$arch build simrun-32
	same_digests "$1" "$work/simrun-32"
}

# with_race_detector SEEDS TIMEOUT tests the packages that have goroutines, and compares digests.
with_race_detector() {
	local compiler
	compiler=$(go env CC)
	if [ "$(go env CGO_ENABLED)" != 1 ] || ! command -v "${compiler%% *}" >/dev/null; then
		skip "-race tests and digests" "no cgo or no C compiler, which the race detector needs"
		return
	fi
	go test -race -timeout="$2" ./internal/tools/campaign/... ./cmd/...
	build simrun-race -race
	same_digests "$1" "$work/simrun-race"
}

# in_webassembly SEEDS compares digests. It runs the program with wazero, which Go builds on every machine.
in_webassembly() {
	GOBIN=$work go install github.com/tetratelabs/wazero/cmd/wazero@v1.12.0
	GOOS=wasip1 GOARCH=wasm build simrun-wasi
	mkdir "$work/wasi-files"
	same_digests "$1" "$work/wazero" run -mount="$work/wasi-files:/" "$work/simrun-wasi"
}
