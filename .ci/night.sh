# The night makes the pieces of .ci/checks.sh one after the other, and keeps their results across commits. It needs .ci/stages.sh.
#
# Its folder is RAFTSIM_NIGHT, or raftsim/night in the user's folder for state. That has the worktree, the last log of each piece,
# and results.txt with one line for each piece:
#
#     PIECE passed|failed COMMIT SEED END REAL_SECONDS CPU_SECONDS GO_VERSION
#
# A failed piece gets its seed again until it passes. A piece that is interrupted, or that must skip a check, keeps its old line.

night=${RAFTSIM_NIGHT:-${XDG_STATE_HOME:-${HOME:-}/.local/state}/raftsim/night}
[[ $night == /* ]] || night=$OLDPWD/$night
results=$night/results.txt
piece_limit=3h # a piece that takes longer has failed

# run_night TIME [NAME...] begins pieces until the time has passed, each at most once. It gives each the newest commit of this checkout.
# Exit code 1: the results have a failure; 2: a mistake in the arguments or the results; 130: a signal has ended the night.
run_night() {
	local seconds piece tried=' ' interrupted=''
	if [[ ! ${1:-} =~ ^([1-9][0-9]{0,5})([smh])$ ]]; then
		echo "$0: --time needs a time such as 90m or 8h" >&2
		exit 2
	fi
	case ${BASH_REMATCH[2]} in s) seconds=1 ;; m) seconds=60 ;; h) seconds=3600 ;; esac
	seconds=$((seconds * BASH_REMATCH[1]))
	mkdir -p "$night/logs"
	exec 9>"$night/lock"
	if ! flock --nonblock 9; then
		echo "$0: another night is using $night" >&2
		exit 2
	fi
	trap 'interrupted=1; end_jobs' INT TERM HUP
	while [ -z "$interrupted" ]; do
		update_worktree
		(in_worktree --list "${@:2}") >"$common/pieces"
		read_results >"$common/results"
		piece=$(next_piece)
		[ -n "$piece" ] || break
		tried+="$piece "
		run_piece "$piece"
		[ "$SECONDS" -lt "$seconds" ] || break
	done
	[ -z "$interrupted" ] || exit 130
	print_results
	exit
}

update_worktree() {
	[ -d "$night/worktree/.git" ] || git init --quiet "$night/worktree"
	git -C "$night/worktree" fetch --quiet --update-shallow "$PWD" HEAD 9>&-
	git -C "$night/worktree" checkout --quiet --force --detach FETCH_HEAD
	git -C "$night/worktree" clean --quiet -ffdx
}

# in_worktree ARGUMENT... runs the script of the worktree with $seed, and without the variables that could make a piece check less.
# It replaces its shell. So the program timeout leads the process group of a job, and ends all of it.
in_worktree() {
	unset "${!RAFTSIM_@}" "${!RAPID_@}" "${!SIM_@}" GOFLAGS
	RAPID_SEED=${seed:-} RAFTSIM_EXT4_SEED=${seed:-} exec timeout --kill-after=1m "$piece_limit" "$night/worktree/.ci/nightly" "$@" 9>&-
}

# read_results prints the lines of results.txt. It refuses a line that it cannot read, because that may be a failure.
read_results() {
	[ -e "$results" ] || return 0
	awk '
		{ sub(/\r$/, "") }
		NF == 0 { next }
		NF == 8 && $2 ~ /^(passed|failed)$/ && $4 ~ /^[0-9]+$/ && !seen[$1]++ { print; next }
		{ print FILENAME ":" FNR ": a piece must have one line: PIECE passed|failed COMMIT SEED END REAL CPU GO" > "/dev/stderr"; exit 2 }' "$results"
}

# next_piece prints the first piece that this night has not tried: a failed one, then one that never ran, then the oldest.
next_piece() {
	awk -v tried="$tried" '
		FILENAME ~ /results$/ { rank[$1] = ($2 == "failed" ? 1 : 3) " " $5; next }
		index(tried, " " $1 " ") { next }
		{ own = ($1 in rank) ? rank[$1] : "2 " }
		first == "" || own < lowest { first = $1; lowest = own }
		END { print first }' "$common/results" "$common/pieces"
}

run_piece() {
	local piece=$1 log=$night/logs/${1//\//-}.log commit seed code=0 result=passed real user system TIMEFORMAT='%0R %0U %0S'
	commit=$(git -C "$night/worktree" rev-parse --short=12 HEAD)
	seed=$(awk -v piece="$piece" '$1 == piece && $2 == "failed" { print $4 }' "$common/results")
	seed=${seed:-$((RANDOM << 15 | RANDOM | 1 << 31))}
	echo "$piece begins on $commit with the seed $seed"
	{ time run_to_end "$piece" "$log.new" || code=$?; } 2>"$common/time"
	if [ -n "$interrupted" ]; then
		echo "    interrupted"
		return
	fi
	mv "$log.new" "$log"
	if [ "$code" != 0 ]; then
		result=failed
	elif grep -m 1 '^SKIPPED ' "$log"; then
		return
	fi
	read -r real user system < <(tail -n 1 "$common/time")
	echo "    $result after ${real}s; its log is $log"
	{
		read_results | awk -v piece="$piece" '$1 != piece'
		echo "$piece $result $commit $seed $(date -u +%FT%TZ) $real $((user + system)) $(go -C "$night/worktree" env GOVERSION | cut -d' ' -f1)"
	} | sort >"$results.new"
	sync "$results.new"
	mv "$results.new" "$results"
}

# run_to_end PIECE LOG runs a piece as a job, so that a signal reaches this script at once.
run_to_end() {
	local job
	set -m
	in_worktree "$1" &>"$2" </dev/null &
	job=$!
	set +m
	[ -z "$interrupted" ] || end_jobs
	wait "$job" && return
	wait_for_fewer_jobs 1
	return 1
}

# print_results names the pieces that have not passed since the last release, on this commit or one before it. It fails if a piece has failed.
print_results() {
	local piece result commit seed _ current=' ' missing=() failed=0 all release=${released[${#released[@]} - 1]}
	read_results >"$common/results"
	all=$(env -u RAFTSIM_SERVERS .ci/nightly --list)
	git rev-list --abbrev-commit --abbrev=12 "$release..HEAD" >"$common/commits" 2>/dev/null || true # a shallow clone may lack the release
	while read -r piece result commit seed _; do
		if [ "$result" = failed ]; then
			failed=1
			echo "FAILED on $commit: $piece"
			if grep -qxF "$piece" <<<"$all"; then
				echo "    to repeat it here: RAPID_SEED=$seed RAFTSIM_EXT4_SEED=$seed .ci/nightly $piece"
			else
				echo "    this commit has no such piece: run its checks with RAPID_SEED=$seed, and delete its line when they pass"
			fi
		elif grep -q "^$commit" "$common/commits"; then
			current+="$piece "
		fi
	done <"$common/results"
	for piece in $all; do [[ $current == *" $piece "* ]] || missing+=("$piece"); done
	echo "The results of the night are in $results."
	echo "${#missing[@]} of $(wc -l <<<"$all") pieces have not passed since the release ${release:0:8}${missing[0]:+:}"
	[ "${#missing[@]}" = 0 ] || echo "${missing[*]}" | fold -s -w 116 | sed 's/^/    /'
	return "$failed"
}
