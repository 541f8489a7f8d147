# What .ci/run, .ci/prerelease and .ci/nightly share. They read this file in the root of the repository.
#
# The stage NAME is the function stage_NAME. Each stage runs in a shell of its own, and ends at its first command that fails.
# It must not depend on other stages, because a user can select it alone.

export GOFLAGS="${GOFLAGS:-} -buildvcs=false" # a checkout that belongs to another user has no readable VCS status
export GOWORK=off                             # a go.work above this folder does not name these modules
unset $(git rev-parse --local-env-vars 2>/dev/null) # a git hook sets GIT_DIR, which would select its repository in every folder
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export RAFTSIM_SKIPPED=$work/skipped # tests add to it too: see testlevel.NoteSkipped

# The folders of the modules that have packages. Each has the path raftsim/FOLDER, except the example docs/counter.
modules=(. scenarios/etcdraft scenarios/etcdraft/old scenarios/hosted scenarios/hosted/hashicorp scenarios/hosted/simclient internal/command/cifiles/nights docs/counter)
examples=($(dirname scenarios/hosted/examples/*/go.mod)) # modules whose servers take minutes to build; .ci/run does not start those

passes= # the folder with a file for each stage that has passed; empty if the script remembers nothing
checked_commit=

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

is_checked_commit() { [ "$(git rev-parse HEAD)" = "$checked_commit" ] && [ -z "$(git status --porcelain --untracked-files=normal)" ]; }

# run_stages [NAME...] runs the named stages, or all in $stages, also after one has failed. It ends with a table.
run_stages() {
	local name code skips result failed=() interrupted='' TIMEFORMAT='%0R %0U %0S'
	for name in "$@"; do
		if [[ " ${stages[*]} " != *" $name "* || $name == *" "* ]]; then
			echo "$0: there is no stage \"$name\". The stages are: ${stages[*]}" >&2
			exit 2
		fi
	done
	[ $# -gt 0 ] || set -- "${stages[@]}"

	echo "$(go version), $(getconf _NPROCESSORS_ONLN 2>/dev/null || echo '?') cores"
	touch "$work/skipped"
	trap 'interrupted=1' INT TERM
	for name in "$@"; do
		if [ -n "$passes" ] && [ -e "$passes/$name" ]; then
			echo "$name 0 0 0 passed earlier" >>"$work/table"
			continue
		elif [ -n "$interrupted" ]; then
			echo "$name 0 0 0 not run" >>"$work/table"
			failed+=("$name")
			continue
		fi
		echo "--- $name"
		skips=$(wc -l <"$work/skipped")
		set +e # in a condition, the shell would ignore set -e in the whole stage
		{ time run_stage "$name" 2>&3 3>&-; } 3>&2 2>"$work/time"
		code=$?
		set -e
		if [ -n "$interrupted" ]; then
			result="FAILED: ended by a signal or the time limit"
		elif [ -n "$passes" ] && ! is_checked_commit; then
			result="FAILED: the checkout has changed"
			interrupted=1
		elif [ "$code" -ne 0 ]; then
			result="FAILED with exit code $code"
		elif has_skipped; then
			result="skipped a check"
		else
			result=passed
			[ -z "$passes" ] || touch "$passes/$name"
		fi
		[[ $result != FAILED* ]] || failed+=("$name")
		echo "    $result"
		echo "$name $(tail -n 1 "$work/time") $result" >>"$work/table"
	done

	print_table <"$work/table"
	uniq "$work/skipped"
	if [ ${#failed[@]} -gt 0 ]; then
		echo "FAILED after ${SECONDS}s. To repeat: $0 ${failed[*]}"
		exit 1
	elif [ -n "$passes" ] && [ -s "$work/skipped" ]; then
		echo "INCOMPLETE after ${SECONDS}s: install what the skipped checks need, and run $0 again"
		exit 3
	fi
	echo "PASSED in ${SECONDS}s"
}

run_stage() (
	set -e
	"stage_$1"
)

# print_table reads a line for each stage: its name, its real, user and system seconds, and its result.
print_table() {
	local row='%-12s %7s %7s  %s\n' name real user system result all_real=0 all_cpu=0
	printf "\n$row" stage real CPU result
	while read -r name real user system result; do
		printf "$row" "$name" "${real}s" "$((user + system))s" "$result"
		all_real=$((all_real + real))
		all_cpu=$((all_cpu + user + system))
	done
	printf "$row" total "${all_real}s" "${all_cpu}s" ""
}

# skip WHAT WHY notes a check that this machine cannot make. The summary repeats it.
skip() { echo "SKIPPED $1: $2" | tee -a "$work/skipped"; }

# has_skipped tells whether the current stage has skipped a check. $skips is the number of those before it.
has_skipped() { [ "$(wc -l <"$work/skipped")" != "$skips" ]; }

# unless_passed PART COMMAND... runs a part of a long stage. If the script remembers passes, it remembers this part too.
# The shell ignores set -e in COMMAND, so a function must return each failure itself.
unless_passed() {
	local passed=${passes:+$passes/${1//\//:}}
	[ ! -e "$passed" ] || return 0
	"${@:2}" || return 1
	# If the stage has skipped a check, that check may belong to this part.
	if [ -n "$passed" ] && ! has_skipped && is_checked_commit; then touch "$passed"; fi
}

# on_each_core NAME FUNCTION [ARGUMENT...] reads the parts of a stage from its input, and calls the function with each as its last argument.
# It makes one call at a time on each core, also after one has failed. The script remembers a pass as NAME-PART.
on_each_core() {
	local definitions
	definitions=$(declare -p test_limit work passes checked_commit skips && declare -f "$2" unless_passed is_checked_commit has_skipped)
	xargs -I {} -P "$(getconf _NPROCESSORS_ONLN)" "$BASH" -c "$definitions"'; unless_passed "$@"' bash "$1-{}" "${@:2}" {}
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

# in_processes PACKAGE [TEST] runs each test of a package, except TEST, in a process of its own, one on each core. It is for tests that
# change the folder of their process, or that take long. All use one binary, so they share the programs that it keeps in the user's cache.
in_processes() {
	local binary=$work/${1##*/}.test names
	go test -c -vet=off -o "$binary" "$1"
	cd "$1"
	names=$("$binary" -test.list '^(Test|Example|Fuzz)' | grep . | grep -vxF "${2:-}")
	on_each_core "${binary##*/}" test_in_process "$binary" <<<"$names"
	echo "    $(wc -w <<<"$names") tests of $1"
}

test_in_process() {
	local binary=$1 name=$2 output
	if ! output=$("$binary" -test.paniconexit0 -test.timeout="$test_limit" -test.run="^$name\$" 2>&1); then
		printf 'FAIL %s\n%s\n' "$name" "$output"
		return 1
	fi
	[ "$SECONDS" -lt 30 ] || echo "    $name took ${SECONDS}s"
}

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
	apt-get update
	DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "$@"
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
		./scenarios ./scenarios/{ledger,stage,watch,workload,world} ./scenarios/register/... ./internal/paxos/... ./internal/engine/linux/... | grep -v '/guard$')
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
	go test -race -timeout="$2" ./scenarios/campaign/... ./cmd/...
	build simrun-race -race
	same_digests "$1" "$work/simrun-race"
}

# in_webassembly SEEDS compares digests. It runs the program with wazero, which scenarios/hosted requires and Go builds on every machine.
in_webassembly() {
	go build -C scenarios/hosted -o "$work/" github.com/tetratelabs/wazero/cmd/wazero
	GOOS=wasip1 GOARCH=wasm build simrun-wasi
	mkdir "$work/wasi-files"
	same_digests "$1" "$work/wazero" run -mount="$work/wasi-files:/" "$work/simrun-wasi"
}
