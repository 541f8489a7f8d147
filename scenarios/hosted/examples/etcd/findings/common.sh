# What the scripts of this folder share. Each shows the defect of its page on real processes, without the simulator:
#
#     go build -o /tmp/etcd go.etcd.io/etcd/server/v3 && findings/old-database.sh /tmp/etcd
#
# The exit code is 1 if the defect shows, 0 if the script has reached the moment of the defect and it is absent, and 2 if the
# script cannot tell. A script needs Linux, curl, and the ports 23791 to 23793 and 23801 to 23803 of 127.0.0.1.
set -u
give_up() { echo "cannot tell: $*" >&2 && exit 2; }
need() { for program; do command -v "$program" >/dev/null || give_up "this script needs $program"; done; }
[[ $# = 1 && -f $1 && -x $1 ]] || give_up "usage: $0 PATH-OF-ETCD"
need curl
etcd=$(realpath "$1")
members=3 # of the cluster
tracer=() # a command that runs the next member
pid=()

# A try ends with one of these three. A command that fails in it counts as a miss.
shown=11 not_shown=10
shows() { echo "the defect shows: $*" && exit $shown; }
absent() { echo "the defect is absent: $*" && exit $not_shown; }
missed() { echo "missed: $*" >&2 && exit 2; }

# tries COUNT calls the script's function "try" in a new folder, until a call has a verdict.
tries() {
	for _ in $(seq "$1"); do
		(
			set -eE
			work=$(realpath "$(mktemp -d)")
			trap 'missed "this failed: $BASH_COMMAND"' ERR
			trap clean_up EXIT
			cd "$work"
			try
		)
		case $? in
		"$shown") exit 1 ;;
		"$not_shown") exit 0 ;;
		esac
	done
	give_up "all $1 tries have missed the moment"
}

clean_up() {
	exec 2>/dev/null
	kill -KILL $(jobs -p) || true
	wait
	umount --lazy "$work/disk" "$work/device" || true
	rm -rf "$work"
}

# await COMMAND... repeats a command until it succeeds, for at most a minute.
await() {
	local end=$((SECONDS + 60))
	until "$@"; do
		((SECONDS < end)) || missed "a minute has passed without: $*"
		sleep 0.05
	done
}

# start N [FLAG...] starts a member with a new log, and waits until it has its ports.
start() {
	local n cluster=
	for n in $(seq "$members"); do cluster+=,n$n=http://127.0.0.1:2380$n; done
	: >"n$1.log"
	"${tracer[@]}" "$etcd" --name "n$1" --initial-cluster "${cluster#,}" \
		--listen-client-urls "http://127.0.0.1:2379$1" --advertise-client-urls "http://127.0.0.1:2379$1" \
		--listen-peer-urls "http://127.0.0.1:2380$1" --initial-advertise-peer-urls "http://127.0.0.1:2380$1" "${@:2}" 2>>"n$1.log" &
	pid[$1]=$!
	await started "$1"
}
started() {
	! ended "$1" || logged "$1" 'starting an etcd server' || missed "n$1 does not start: $(tail -1 "n$1.log" | cut -c-300)"
	logged "$1" 'starting an etcd server'
}
stop() { kill "-${2:-KILL}" "${pid[$1]}" && { wait "${pid[$1]}" || true; } 2>/dev/null; }
ended() { ! kill -0 "${pid[$1]}" 2>/dev/null; }
logged() { grep -qE "$2" "n$1.log"; }
ready='ready to serve client requests'

# ask N PATH BODY makes one request, and call repeats it until it succeeds. field NAME prints a number of the answer.
ask() { curl -sf --noproxy '*' --max-time "${patience:-10}" "http://127.0.0.1:2379$1/v3/$2" -d "$3"; }
call() { await ask "$@"; }
field() { grep -oE "\"$1\":\"?-?[0-9]+" | head -1 | grep -oE -- '-?[0-9]+$'; }
put() { call "$1" kv/put "{\"key\":\"$2\"}" >/dev/null; } # a key of four digits is valid base64
keys() { call "$1" kv/range '{"key":"AA==","range_end":"AA==","count_only":true}' | field count; }

# need_disk "$@" starts the script again with mounts of its own, so that none outlasts it.
need_disk() {
	need unshare mkfs.ext4 losetup
	[ -z "${OWN_MOUNTS:-}" ] || return 0
	{ unshare --mount true && losetup --find; } >/dev/null 2>&1 || give_up "a power loss needs root and a loop device"
	OWN_MOUNTS=1 exec unshare --mount "$BASH" "$0" "$@"
}

# new_disk mounts an ext4 with default options as "disk". Its device is a file in memory.
new_disk() {
	mkdir disk device
	mount -t tmpfs tmpfs device
	mkfs.ext4 -q -b 4096 -E lazy_itable_init=0 device/image 512M >/dev/null
	mount -o loop device/image disk
}

# lose_power N kills a member, and replaces the disk by a copy of its device. The copy lacks all that the kernel had only in memory.
lose_power() {
	local counters before
	counters=/sys/block/$(basename "$(findmnt -no SOURCE disk)")/stat
	stop "$1"
	before=$(cat "$counters")
	cp --sparse=always device/image device/copy
	[ "$(cat "$counters")" = "$before" ] || missed "the kernel has used the device during the copy"
	umount disk
	mount -o loop device/copy disk
}
