# The stage servers of .ci/checks.sh. It makes runs of each example of real servers, and replays them under three conditions:
#
#     busy     on one worker, which shares its CPU with two busy threads
#     folder   from a copy in another folder, which builds the programs again
#     user     as the user nobody, who downloads and compiles everything again; this needs root
#
# Each replay starts the real programs, and must have the digest and the verdict of the first run. The examples have open
# findings, so a violation does not fail the stage. The part "memory" shows whether a worker of etcd grows.
#
# RAFTSIM_SERVERS="etcd nats" selects examples. RAFTSIM_SERVER_SEEDS is the number of seeds of each example, and
# RAFTSIM_MEMORY_RUNS that of the runs for memory. Each is at most 1000.

server_seeds=${RAFTSIM_SERVER_SEEDS:-167} # 4 examples x 3 conditions x 167 are 2004 replays
first_seed=400 # it has a long history
memory_runs=${RAFTSIM_MEMORY_RUNS:-1000}
memory_limit=1024 # MiB

parts_servers() {
	local name
	for name in ${RAFTSIM_SERVERS:-$(examples_in_go)}; do
		printf '%s\n' "$name"/{busy,folder,user}
		[ "$name" != etcd ] || echo etcd/memory
	done
}

# stage_servers EXAMPLE/CONDITION
stage_servers() {
	has_native "real servers" || return 0
	if [ "${1#*/}" = user ] && ! { [ "$(id -u)" = 0 ] && command -v setpriv >/dev/null; }; then
		skip "replays as another user" "they need root and setpriv"
		return
	fi
	build simrun
	if [ "$1" = etcd/memory ]; then with_memory; else replay_example "${1%/*}" "${1#*/}"; fi
}

# replay_example NAME CONDITION... makes the first runs of an example, and replays them under each condition.
replay_example() {
	local name=$1 condition equal failed=0
	campaign "$name" scenarios/hosted "$work/out" "$server_seeds" >"$work/results.json" || return
	runs_of "$work/results.json" >"$work/first" || return
	echo "    $name: $(wc -l <"$work/first") first runs, $(cut -d' ' -f3 "$work/first" | sort -u | wc -l) different digests, $(grep -c ' violation ' "$work/first") violations"
	for condition in "${@:2}"; do
		"replay_$condition" "$name" >"$work/results.json" || return
		runs_of "$work/results.json" >"$work/again" || return
		equal=$(grep -cxFf "$work/first" "$work/again") || true
		echo "    $name, $condition: $equal of $server_seeds replays are equal"
		if [ "$equal" != "$server_seeds" ]; then
			diff "$work/first" "$work/again" | sed -n '1,20p' || true
			failed=1
		fi
	done
	return "$failed"
}

# The stage packages runs the other examples.
examples_in_go() { grep -L '^binary = ' "${examples[@]/%//cluster.toml}" | xargs dirname | xargs basename -a; }

copy_examples() {
	mkdir -p "$1"
	cp -r scenarios/hosted/examples scenarios/hosted/simclient "$1"
}

# campaign NAME FOLDER OUT SEEDS [FLAG...] prints the report of a campaign. The array before can hold a command that starts it.
# The faults strike for four or five election timeouts.
campaign() {
	local window=5s
	[ "$1" != nats ] || window=20s
	"${before[@]}" "$work/simrun" --cluster "$2/examples/$1" campaign mixed --seeds "$first_seed-$((first_seed + $4 - 1))" --set run.window=$window --set faults.window=$window \
		--shrink 0 --hang 30m --out "$3" --format json --quiet "${@:5}" || [[ $? == [13] ]]
}
before=()

# runs_of FILE prints seed, verdict and digest of each run in a report.
runs_of() {
	tr -d ' \n' <"$1" | { grep -oE '"seed":"[^"]+","verdict":"[a-z]+",("signature":"[^"]*",)?"digest":"[^"]+"' || true; } |
		awk -F'"' '{ print $4, $8, $(NF - 1) }'
}

# With its usual cache, simrun would not link the programs again.
replay_folder() (
	before=(env GOCACHE="$(go env GOCACHE)" XDG_CACHE_HOME="$work/cache")
	copy_examples "$work/folder" && cd "$work/folder" && campaign "$1" . out "$server_seeds"
)

replay_user() (
	copy_examples "$work/user" && chown -R nobody "$work/user" && chmod a+rx "$work" "$work/simrun" || return
	before=(setpriv --reuid=nobody --regid="$(id -g nobody)" --clear-groups
		env -u GOCACHE -u GOMODCACHE -u GOPATH -u GOENV -u XDG_CACHE_HOME -u XDG_CONFIG_HOME -u TMPDIR HOME="$work/user" GOPROXY="$(go env GOPROXY)")
	cd "$work/user" && campaign "$1" . out "$server_seeds"
)

# The busy threads are nice, so they interrupt the runs and take only a fifth of the time.
replay_busy() (
	cpu=$(taskset -cp $$ | grep -oE '[0-9]+$')
	before=(taskset -c "$cpu")
	trap 'kill $(jobs -p)' EXIT
	for _ in 1 2; do "${before[@]}" nice -n 10 sh -c 'while :; do :; done' >/dev/null & done
	campaign "$1" scenarios/hosted "$work/out" "$server_seeds" --workers 1
)

# with_memory makes runs of etcd on one worker. Four times a second it adds up the resident memory of the worker and its
# guests; so pages that they share count more than once. It compares the peaks of the first and the last fifth of these samples.
with_memory() {
	local job
	local before=(env -u GOGC sh -c 'echo $$ >"$0" && exec "$@"' "$work/pid") # the limit is for Go's default
	campaign etcd scenarios/hosted "$work/out" "$memory_runs" --workers 1 >"$work/results.json" &
	job=$!
	while sleep 0.25 && kill -0 "$job" 2>/dev/null; do
		[ ! -s "$work/pid" ] || ps -o rss=,comm= -p "$(<"$work/pid")" --ppid "$(<"$work/pid")" |
			awk '{ sum += $1 } $2 == "guest" { guests++ } END { if (guests) print int(sum / 1024) }' || true # the worker may just have ended
	done >"$work/memory"
	wait "$job" || return
	awk -v runs="$memory_runs" -v limit="$memory_limit" '
		function peak(from, to, most) { for (; from <= to; from++) if (mib[from] > most) most = mib[from]; return most }
		{ mib[NR] = $1 }
		END {
			fifth = int((NR + 4) / 5); early = peak(1, fifth); late = peak(NR - fifth + 1, NR); all = peak(1, NR)
			printf "    etcd, peak memory of a worker with its guests in %d runs: early %d MiB, late %d MiB, at most %d MiB\n", runs, early, late, all
			if (NR == 0 || all > limit || late > 1.5 * early) { print "    it must be at most " limit " MiB, and must not grow by half"; exit 1 }
		}' "$work/memory"
}
