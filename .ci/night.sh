# The night makes the pieces of .ci/checks.sh one after the other, and keeps their results across commits. It needs that file.
#
# Its folder is RAFTSIM_NIGHT, or raftsim/night in the user's folder for state. That has the worktree, the last log of each piece,
# and results.txt with one line for each piece:
#
#     PIECE passed|failed COMMIT SEED END REAL_SECONDS CPU_SECONDS GO_VERSION
#
# A failed piece gets its seed again until it passes on a later commit, or the same one. A piece that is interrupted, or that must
# skip a check, keeps its old line. The files that a failed piece has left are in an archive beside its log.

night=${RAFTSIM_NIGHT:-${XDG_STATE_HOME:-${HOME:-}/.local/state}/raftsim/night}
[[ $night == /* ]] || night=$OLDPWD/$night
results=$night/results.txt
piece_limit=3h # a piece that takes longer has failed

# run_night TIME [NAME...] begins pieces until the time has passed, each at most once. It gives each the newest commit of this checkout.
# Exit code 1: the results have a failure; 2: a mistake in the arguments or the results; 130: a signal has ended the night.
run_night() {
	local seconds piece tried=' ' interrupted='' last_commit=''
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
	create_worktree
	[ -z "$(git status --porcelain)" ] || echo "The night tests only commits, and not the changes in this checkout."
	trap 'interrupted=1; end_jobs' INT TERM HUP
	while [ -z "$interrupted" ]; do
		update_worktree "${@:2}"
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

# create_worktree refuses a folder that it has not made, because the night deletes all other files there.
create_worktree() {
	[ ! -e "$night/worktree/.git/night" ] || return 0
	if ! mkdir "$night/worktree" 2>/dev/null; then
		echo "$0: the night has not made $night/worktree; remove that folder, or set RAFTSIM_NIGHT to another one" >&2
		exit 2
	fi
	git init --quiet "$night/worktree"
	touch "$night/worktree/.git/night"
}

# update_worktree [NAME...] checks out the newest commit, and lists its pieces. If a commit during the night cannot list them, the
# night goes on with the one before.
update_worktree() {
	local commit
	git -C "$night/worktree" fetch --quiet --update-shallow "$PWD" HEAD 9>&-
	for commit in FETCH_HEAD $last_commit; do
		git -C "$night/worktree" checkout --quiet --force --detach "$commit"
		git -C "$night/worktree" clean --quiet -ffdx
		(in_worktree --list "$@") >"$common/pieces" || continue
		last_commit=$(git -C "$night/worktree" rev-parse --short=12 HEAD)
		return
	done
	exit 2
}

# in_worktree ARGUMENT... runs the script of the worktree with $seed, and without the variables that could make a piece check less.
# It replaces its shell. So the program timeout leads the process group of a job, and ends all of it. Only that program keeps the lock.
in_worktree() {
	unset "${!RAFTSIM_@}" "${!RAPID_@}" "${!SIM_@}" GOFLAGS
	RAPID_SEED=${seed:-} RAFTSIM_EXT4_SEED=${seed:-} exec timeout --kill-after=1m "$piece_limit" \
		sh -c 'cd "$0" && exec .ci/nightly "$@" 9>&-' "$night/worktree" "$@"
}

# read_results prints the lines of results.txt. It refuses a line that it cannot read, because that may be a failure.
read_results() {
	[ -e "$results" ] || return 0
	LC_ALL=C awk '
		{ sub(/^\357\273\277/, ""); sub(/\r$/, "") }
		NF == 0 || /^#/ { next }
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
	local piece=$1 log failed_on='' seed='' code=0 result=passed real user system TIMEFORMAT='%0R %0U %0S'
	log=$(log_of "$piece")
	read -r failed_on seed < <(awk -v piece="$piece" '$1 == piece && $2 == "failed" { print $3, $4 }' "$common/results") || true
	seed=${seed:-$((RANDOM << 15 | RANDOM | 1 << 31))}
	echo "$piece begins on $last_commit with the seed $seed; its output goes to $night/running.log"
	{ time run_to_end "$piece" "$night/running.log" || code=$?; } 2>"$common/time"
	if [ -n "$interrupted" ]; then
		echo "    interrupted"
		return
	elif [ "$code" != 0 ]; then
		result=failed
		git -C "$night/worktree" ls-files -z --others | tar -C "$night/worktree" --null -T - -czf "${log%.log}.tar.gz" || true
	elif grep -m 1 '^SKIPPED ' "$night/running.log"; then
		return
	fi
	if [ -n "$failed_on" ] && ! supersedes "$last_commit" "$failed_on"; then
		echo "    $result, but the failure on $failed_on stays, because this commit does not contain that one"
		return
	fi
	mv "$night/running.log" "$log"
	read -r real user system < <(tail -n 1 "$common/time")
	echo "    $result after ${real}s"
	note_result "$piece" "$result $last_commit $seed $(date -u +%FT%TZ) $real $((user + system)) $(go -C "$night/worktree" env GOVERSION | cut -d' ' -f1)"
}

log_of() { echo "$night/logs/${1//\//-}.log"; }

# supersedes NEW OLD tells whether a commit contains an older one, or stands in its place: a rebase has taken OLD out of all branches and
# tags, and NEW was made later. It is false for a commit that this checkout lacks.
supersedes() {
	git merge-base --is-ancestor "$2" "$1" 2>/dev/null && return
	git cat-file -e "$2^{commit}" 2>/dev/null && ! git merge-base --is-ancestor "$1" "$2" &&
		[ -z "$(git for-each-ref --contains "$2" refs/heads refs/tags)" ] &&
		[ "$(git log -1 --format=%ct "$1")" -ge "$(git log -1 --format=%ct "$2")" ]
}

# note_result PIECE TEXT replaces the line of a piece in one step. It keeps all other lines, even those that read_results refuses.
note_result() {
	touch "$results"
	{
		LC_ALL=C awk -v piece="$1" '{ sub(/^\357\273\277/, "") } $1 != piece' "$results"
		echo "$1 $2"
	} | LC_ALL=C sort >"$results.new"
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

# print_results names the pieces that have not passed since the last release, on this commit or one before it. Then it names the
# failed pieces, and fails if there is one.
print_results() {
	local piece result commit seed _ missing=() all
	read_results >"$common/results"
	all=$(RAFTSIM_SERVERS= pieces_of "${night_checks[@]}")
	git rev-list "$last_release..HEAD" >"$common/commits" 2>/dev/null || git rev-list HEAD >"$common/commits" # a shallow clone may lack the release
	for piece in $all; do
		commit=$(awk -v piece="$piece" '$1 == piece && $2 == "passed" { print $3 }' "$common/results")
		[ -n "$commit" ] && grep -q "^$commit" "$common/commits" || missing+=("$piece")
	done
	if [ -e "$results" ]; then echo "The results of the night are in $results."; else echo "No night has run here: $results does not exist."; fi
	echo "${#missing[@]} of $(wc -l <<<"$all") pieces have not passed since the release ${last_release:0:8}${missing[0]:+:}"
	[ "${#missing[@]}" = 0 ] || echo "${missing[*]}" | fold -s -w 116 | sed 's/^/    /'
	while read -r piece result commit seed _; do
		[ "$result" = failed ] || continue
		echo "FAILED on $commit: $piece"
		echo "    its log:        $(log_of "$piece")"
		if grep -qxF "$piece" <<<"$all"; then
			echo "    to repeat it:   RAPID_SEED=$seed RAFTSIM_EXT4_SEED=$seed .ci/nightly $piece"
			echo "    after the fix:  .ci/nightly --time 1s $piece"
		else
			echo "    This commit has no such piece. Run its checks with RAPID_SEED=$seed, and delete its line when they pass."
		fi
	done <"$common/results"
	awk '$2 == "failed" { exit 1 }' "$common/results"
}
