# The small form of the night makes each piece once, with its smallest budget. It finds the pieces that a change has broken, but not
# the rare failures that the night looks for. So it never writes to the night's results. It needs .ci/checks.sh.
#
# Without names, it remembers which pieces have passed for the commit, so after an interruption the same command goes on with the
# others. That needs a checkout without changes.

export RAFTSIM_NIGHTLY=once RAFTSIM_KILL_ROUNDS=1 RAFTSIM_EXT4_LOSSES=50 RAFTSIM_PACKAGE_SEEDS=1 RAFTSIM_BUGS_SIMILAR=1 RAFTSIM_SLURM_SEEDS=20
export RAFTSIM_BENCH="classic/index members/half reported/selfcount races/close lab/win library/localread" # few runs find these
export GOGC=${GOGC:-400} # most of the time is the compiler's
server_seeds=1 first_seed=1 memory_runs=20

# run_once [NAME...]
run_once() {
	local piece check
	select_pieces "$@"
	script="$0 --once" stages=()
	for piece in "${selected[@]}"; do
		check=$(smallest_form_of "$piece")
		if [ -n "$check" ]; then echo "left out: $piece, whose smallest form is in $check"; else stages+=("$piece"); fi
	done
	[ "${#stages[@]}" -gt 0 ] || exit 0
	[ $# -gt 0 ] || remember_passes once
	run_stages
}

# smallest_form_of PIECE prints the check that already makes the piece with a small budget, if there is one.
smallest_form_of() {
	local part=${1#*/}
	case $1 in
	grid/5-of-* | arm64/engine/linux/*) ;; # these are the smallest parts; the others would take hours
	grid/*) echo ".ci/run grid" ;;
	arm64/*) echo ".ci/prerelease emulated" ;;
	command/TestGridOfFailingTests/*) echo ".ci/run command" ;;
	race | 32bit) echo ".ci/prerelease short-$1" ;;
	packages) echo ".ci/prerelease debian" ;;
	servers/*/busy | servers/*/folder) echo ".ci/prerelease replays" ;;
	test/*) [ -n "$(night_folders | folders_of_part "$part")" ] || echo ".ci/run" ;;
	promises/Test*) [[ ${part%/*} =~ $(night_tests internal/dev/grid) ]] || echo ".ci/run grid" ;;
	esac
}

# A test that matches this has checks that only the night makes. The short forms of all other tests are in .ci/run.
night_call='(testlevel[.](Night|Cases)|pagetest[.]Check)[(]'

night_folders() { folders_with "$night_call"; }
night_tests() { tests_with "$night_call" "$1"; }

# These two replace the stages of .ci/checks.sh, and run only such tests.
stage_test() {
	install_c_tools
	has_browser || true
	local folder failed=0
	for folder in $(night_folders | folders_of_part "$1"); do
		go test -C "$folder" -timeout="$test_limit" -run "$(night_tests "$folder")" . || failed=1
	done
	return "$failed"
}

stage_promises() {
	if [ "$1" = others ]; then
		long_tests ./internal/dev/grid -run "$(night_tests internal/dev/grid)" -skip "^($(sweeps | paste -sd'|' -))\$"
	else
		long_test ./internal/dev/grid "$1"
	fi
}
