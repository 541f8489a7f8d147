# The finite checks that take too long for .ci/run. .ci/prerelease makes them with fixed seeds, and .ci/nightly with new ones.

checks=(cross release full test command manual promises grid kill ext4 32bit wasm race arm64 servers gotools packages findings scripts bench cifiles slurm gitlab kubernetes)
test_limit=2h # of each package, or of each test with a process of its own
seeds=${RAFTSIM_DIGEST_SEEDS:-1000}

source .ci/stages.sh
source .ci/engines.sh
export RAFTSIM_NIGHTLY=1 # see internal/dev/testlevel
GOFLAGS+=" -count=1"     # many tests draw new cases each time, so Go must not repeat their last results

# stage_cross compiles the packages that differ on arm64, and the program for browsers.
stage_cross() {
	GOOS=linux GOARCH=arm64 CGO_ENABLED=0 go vet ./cmd/simrun ./internal/{engine,servers,gotest,command,bundle,crash,dev}/... ./internal/engine/native/testdata/guest
	GOOS=js GOARCH=wasm build simrun.wasm -trimpath # with the flag of simrun view, so that Go compiles it only once
}

# stage_release builds the archive for this machine twice, in a clone with a version tag. Then it uses the archive as a new user does.
stage_release() {
	local platform unpacked program
	if ! git rev-parse --quiet --verify HEAD >/dev/null; then
		skip "archive of a release" "this is no git repository"
		return
	fi
	platform=$(go env GOHOSTOS)/$(go env GOHOSTARCH)
	git clone -q . "$work/clone"
	git -C "$work/clone" tag v0.0.1
	"$work/clone/.ci/release" v0.0.1 "$work/archives" "$platform"
	(umask 077 && TZ=Asia/Tokyo "$work/clone/.ci/release" v0.0.1 "$work/archives-again" "$platform" >/dev/null)
	diff -r "$work/archives" "$work/archives-again" || {
		echo "the second archive has other bytes"
		return 1
	}
	tar xzf "$work"/archives/*.tar.gz -C "$work"
	unpacked=$work/simrun-v0.0.1-${platform%/*}-${platform#*/}
	program=$unpacked/simrun
	"$program" --version | grep "^simrun v0.0.1 (commit $(git rev-parse --short=12 HEAD))" || {
		"$program" --version
		return 1
	}
	"$program-hosted" --version | grep "v0.0.1"
	ls "$unpacked/scenarios/hosted/examples/etcd/cluster.toml"
	go -C "$unpacked" test -count=1 ./internal/dev/pagetest -run '^TestLinksOfTheRepository$'
	has_native "real servers with the archive" || return 0
	mkdir "$work/starter"
	cd "$work/starter"
	"$program" init cluster
	"$program" --cluster . campaign mixed --seeds 1-3
}

# stage_full runs the short forms of all tests. Unlike .ci/run, it follows all tutorials of the manual.
stage_full() {
	install_c_tools
	has_browser || true
	modules+=(tools "${examples[@]}")
	in_modules full_tests ./...
}

# stage_test runs the long forms of the tests, except those of the three packages that the next four stages have.
stage_test() {
	install_c_tools
	has_browser || true
	modules+=("${examples[@]}")
	in_modules long_tests
}

long_tests() { go list ./... | grep -vxE 'raftsim/internal/(command|dev/pagetest|dev/grid)' | on_each_core test test_package; }

test_package() { go test -timeout="$test_limit" "$1"; }

stage_command() {
	install_c_tools
	install_python
	in_processes ./internal/command
}

# stage_manual follows all pages, also those that build etcd.
stage_manual() {
	install_c_tools
	install_python
	[ "${CI:-}" != true ] || command -v jq >/dev/null || install_packages jq || true
	has_browser || true
	in_processes ./internal/dev/pagetest
}

# stage_promises gives correct servers up to 1,000 seeds with each check, to find false alarms.
stage_promises() { in_processes ./internal/dev/grid TestGrid; }

stage_grid() {
	has_native "the grid" || return 0
	go test -timeout="$test_limit" -run '^TestGrid$' ./internal/dev/grid
}

# stage_gotools uses the command test with Delve and with gotestsum.
stage_gotools() {
	has_native "Delve and gotestsum" || return 0
	build simrun
	GOBIN=$work go install github.com/go-delve/delve/cmd/dlv@v1.27.2
	GOBIN=$work go install gotest.tools/gotestsum@v1.13.0
	RAFTSIM_GO_TOOLS=$work go test -timeout=20m -run '^(TestDelve|TestGotestsum)' ./internal/command
}

stage_kill() { RAFTSIM_KILL_ROUNDS=${RAFTSIM_KILL_ROUNDS:-100} go test -timeout="$test_limit" ./raft/server -run TestKilledMembers; }

# stage_ext4 checks that the disk models of real servers can leave each state that a real ext4 leaves.
stage_ext4() {
	local check="power losses of a real ext4"
	has_native "$check" || return 0
	truncate --size=16M "$work/image"
	mkdir "$work/mounted"
	if ! { mkfs.ext4 -q "$work/image" && unshare --mount mount -o loop "$work/image" "$work/mounted"; } &>/dev/null; then
		skip "$check" "they need root, mkfs.ext4 and loop devices"
		return
	fi
	RAFTSIM_EXT4_LOSSES=${RAFTSIM_EXT4_LOSSES:-2000} RAFTSIM_EXT4_SEED=${RAFTSIM_EXT4_SEED:-$(date +%s)} \
		go test -v -timeout="$test_limit" ./internal/engine/linux/files -run TestAllowsWhatExt4Leaves
}

stage_32bit() { on_32_bits "$seeds" "$test_limit"; }
stage_wasm() { in_webassembly "$seeds"; }
stage_race() { with_race_detector "$seeds" "$test_limit"; }

# stage_arm64 runs the tests of the engine, and the comparisons with the real kernel, on an emulated arm64. It leaves out a test
# that moves the go command. The comparisons use /tmp, because a shared folder does not behave as a disk does.
stage_arm64() {
	if ! hash qemu-system-aarch64 cpio apt-get 2>/dev/null || ! grep -qs '^VERSION_CODENAME=bookworm' /etc/os-release; then
		skip "real servers on arm64" "they need Debian 12 with qemu-system-arm and cpio"
		return
	fi
	GOARCH=arm64 CGO_ENABLED=0 go test -c -o "$work/arm64/bin/" ./internal/command ./internal/engine/{native,build,linux/files,linux/sockets,linux/system}
	local part failed=0
	for part in engine/build engine/build:stamps engine/native engine/linux/{files,system,sockets} command; do
		unless_passed "arm64-$part" test_on_arm64 "$part" || failed=1
	done
	return "$failed"
}

# test_on_arm64 PACKAGE[:GROUP] boots the emulator for one package below internal, or for a group of its tests.
test_on_arm64() {
	local package=${1%:*}
	local tests="${package##*/}.test -test.timeout 90m" script
	case $1 in
	engine/native) script="TMPDIR=/tmp $tests -test.run TestSameAsTheRealKernel; $tests -test.skip TestSameAsTheRealKernel" ;;
	engine/build) script="$tests -test.skip '^TestBinaryDependsOnNoFolder|^TestStamp'" ;;
	engine/build:stamps) script="$tests -test.run ^TestStamp" ;;
	command) script="$tests -test.run '^Test(TestsStartPrograms|Cover|NativeTests|RacesOfTests|RaceAndDeadlockOfAServer)\$'" ;;
	*) script="TMPDIR=/tmp $tests" ;;
	esac
	echo "    internal/$1"
	RAFTSIM_ARM64_SECONDS=${RAFTSIM_ARM64_SECONDS:-10800} .ci/arm64 "$work/arm64" "
		export RAFTSIM_FULL=1 RAFTSIM_SKIPPED=\$TMPDIR/skipped
		touch \$RAFTSIM_SKIPPED
		cd internal/$package
		$script" || return
	cat "$work/arm64/tmp/skipped" >>"$work/skipped"
}

stage_servers() {
	has_native "real servers" || return 0
	source .ci/servers.sh
	replay_servers
}

# stage_packages runs the examples from Debian's packages. They must have only their known findings, and must repeat a run.
# These packages have no service, unlike zookeeperd and openvswitch-switch. So no server starts outside the simulator.
stage_packages() {
	local check="servers from Debian's packages" example
	local packages=(zookeeper openjdk-17-jre-headless openvswitch-common libdqlite0 python3 python3-kazoo gcc libc6-dev binutils)
	has_native "$check" || return 0
	if ! dpkg -s "${packages[@]}" &>/dev/null; then
		if [ "${CI:-}" != true ] || [ "$(id -u)" != 0 ] || ! grep -qs '^VERSION_CODENAME=bookworm' /etc/os-release; then
			skip "$check" "they need ${packages[*]}; with CI=true, this script installs them as root on Debian 12"
			return
		fi
		install_packages "${packages[@]}"
	fi
	build simrun
	for example in scenarios/hosted/examples/{dqlite,ovsdb,zookeeper}; do
		"$work/simrun" --cluster "$example" run calm --twice
		"$work/simrun" --cluster "$example" campaign mixed --seeds "1-${RAFTSIM_PACKAGE_SEEDS:-10}" --known "$example/known.toml" --shrink 0 --hang 10m -v | tee "$work/${example##*/}.log"
	done
	check_dqlite
	"$work/simrun" --cluster scenarios/hosted/examples/zookeeper/kazoo.toml run calm --twice
}

# check_dqlite follows its campaign. Some server must have had a snapshot, and the stored crash must still happen.
check_dqlite() {
	local example=scenarios/hosted/examples/dqlite
	"$work/simrun" --cluster "$example" replay "$example/failed-write.seed" >"$work/dqlite-replay.log" || true
	grep milestone_a_server_has_a_snapshot "$work/dqlite.log"
	grep SIGSEGV "$work/dqlite-replay.log"
}

# stage_findings replays each stored case of the examples. It must show its finding.
stage_findings() {
	has_native "stored cases of real servers" || return 0
	go run ./internal/dev/knownbugs replay
}

# stage_fixes shows that the releases with a fix do not have the known bugs of docs/evidence/findings.md.
stage_fixes() {
	has_native "fixes of known bugs" || return 0
	go run ./internal/dev/knownbugs check --similar "${RAFTSIM_BUGS_SIMILAR:-30}"
}

# stage_scripts runs each script and program of a finding against the real server. Each must show its defect.
stage_scripts() {
	has_native "scripts of findings" || return 0
	local name failed=0
	cd scenarios/hosted/examples
	go build -C etcd -o "$work/etcd" go.etcd.io/etcd/server/v3
	go build -C nats -o "$work/" github.com/nats-io/nats-server/v2 ./findings/reproduce
	go build -C dragonboat -o "$work/" ./findings/export
	for name in etcd/findings/*.sh; do [ ! -x "$name" ] || shows_defect "$name" "$work/etcd" || failed=1; done
	for name in $(sed -n 's|^    /tmp/reproduce /tmp/nats-server ||p' nats/findings/*.md); do
		shows_defect "$work/reproduce" "$work/nats-server" "$name" || failed=1
	done
	shows_defect "$work/export" || failed=1
	return "$failed"
}

# shows_defect COMMAND... demands exit code 1, unless the command names something that this machine lacks.
shows_defect() {
	local code=0 lack
	"$@" &>"$work/output" || code=$?
	echo "    ${*//$work\//}: exit code $code"
	if lack=$(grep -E '^cannot tell: (a power loss|this script) needs' "$work/output"); then
		skip "${*//$work\//}" "$lack"
	elif [ "$code" != 1 ]; then
		cat "$work/output"
		return 1
	fi
}

# stage_bench counts the runs until fixed seeds find each planted bug of real servers. To store new counts, add --rewrite.
stage_bench() {
	has_native "benchmark of the search" || return 0
	go run ./internal/dev/knownbugs bench classic members library --seeds 10001-10100 --first --counts internal/dev/knownbugs/testdata/counts.txt
}

# from_conda PROGRAM [PACKAGE] puts a program of conda-forge into the PATH if it is missing there. It fails without micromamba.
from_conda() {
	command -v "$1" >/dev/null && return
	command -v micromamba >/dev/null || return
	micromamba create --quiet --yes --prefix "$work/conda-$1" --override-channels --channel conda-forge "${2:-$1}" >/dev/null || exit
	PATH=$PATH:$work/conda-$1/bin
}

# stage_cifiles checks the files of simrun init ci with the linters and schemas of their engines. It contacts no engine.
stage_cifiles() {
	local repository=$work/repository engine
	build simrun
	tool github.com/rhysd/actionlint/cmd/actionlint
	go build -C tools -o "$work/" ./kubecheck
	git init --quiet "$repository"
	mkdir "$repository/a module"
	cp go.mod "$repository/a module"
	for engine in github gitlab kubernetes slurm; do (cd "$repository/a module" && "$work/simrun" init ci "$engine" >/dev/null); done
	cd "$repository"
	if from_conda shellcheck; then
		shellcheck ci/*.sh
	else
		skip "shellcheck of simrun init ci" "neither shellcheck nor micromamba is installed"
	fi
	"$work/actionlint"
	"$work/kubecheck" ci/simrun-*.yaml
	if from_conda check-jsonschema; then
		check-jsonschema --builtin-schema vendor.github-workflows .github/workflows/*.yml
		check-jsonschema --builtin-schema vendor.gitlab-ci ci/simrun.gitlab-ci.yml
	else
		skip "schemas of GitHub and GitLab" "neither check-jsonschema nor micromamba is installed"
	fi
}
