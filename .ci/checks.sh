# The finite checks that take too long for .ci/run. Each is in one of two lists. .ci/prerelease makes the first on the commit itself.
# The night makes the second in pieces of about 20 minutes: a whole stage, or each NAME/PART that the function parts_NAME prints.

commit_checks=(repeats oldetcd pages findings wasm cross release gotools cifiles)
night_checks=(test command manual promises grid kill ext4 race 32bit arm64 servers packages children scripts fixes bench slurm gitlab kubernetes)
test_limit=2h # of each package
seeds=${RAFTSIM_DIGEST_SEEDS:-1000}

source .ci/stages.sh
source .ci/engines.sh
source .ci/servers.sh
export RAFTSIM_NIGHTLY=1 # see internal/dev/testlevel
GOFLAGS+=" -count=1"     # many tests draw new cases each time, so Go must not repeat their last results

# pieces_of STAGE... prints the names of the pieces of these stages.
pieces_of() {
	local name
	for name in "$@"; do
		if declare -F "parts_$name" >/dev/null; then "parts_$name" | sed "s|^|$name/|"; else echo "$name"; fi
	done
}

# long_tests PACKAGE FLAG... runs the tests that the flags select. A selection that has lost its tests must not pass.
long_tests() {
	go test -timeout="$test_limit" "$@" | tee "$work/tests.log"
	! grep -F 'no tests to run' "$work/tests.log"
}

# fractions N prints the names of N parts for testlevel.InPart.
fractions() { seq -f "%g-of-$1" "$1"; }

# stage_cross compiles the packages that differ on arm64, and the program for browsers.
stage_cross() {
	GOOS=linux GOARCH=arm64 CGO_ENABLED=0 go vet ./cmd/simrun ./internal/{engine,servers,gotest,cli/enginecmd,bundle,crash,dev}/... ./internal/engine/native/testdata/guest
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
	ls "$unpacked/scenarios/hosted/examples/etcd/cluster.toml"
	go -C "$unpacked" test -count=1 ./internal/dev/pagetest -run '^TestLinksOfTheRepository$'
	has_native "real servers with the archive" || return 0
	mkdir "$work/starter"
	cd "$work/starter"
	"$program" init cluster
	"$program" --cluster . campaign mixed --seeds 1-3
}

# stage_repeats runs the tests that .ci/run leaves out, in whole or in part: see testlevel.Repeats.
stage_repeats() {
	local call='testlevel[.](With)?Repeats[(]' folder failed=0
	install_c_tools
	install_python
	has_browser || true
	for folder in $(folders_with "$call"); do
		(cd "$folder" && full_tests -run "$(tests_with "$call" .)" .) || failed=1
	done
	return "$failed"
}

# folders_with PATTERN prints the folders whose tests match.
folders_with() { grep -rlE --include='*_test.go' "$1" -- * | xargs dirname | sort -u; }

# tests_with PATTERN FOLDER prints a pattern for the names of the tests whose functions match.
tests_with() {
	awk -F'[ (]' -v call="$1" '
		/^func / { test = $2 }
		$0 ~ call && test ~ /^Test/ && !seen[test]++ { names = names bar test; bar = "|" }
		END { print "^(" names ")$" }' "$2"/*_test.go
}

# stage_oldetcd checks the module that adapts older releases of etcd's Raft.
stage_oldetcd() {
	tool honnef.co/go/tools/cmd/staticcheck
	with_old_releases go mod tidy -diff -modfile
	with_old_releases lint_adapter go vet
	with_old_releases lint_adapter "$work/staticcheck"
	cd scenarios/etcdraft/old
	go vet ./...
	"$work/staticcheck" ./...
	full_tests ./...
}

# with_old_releases COMMAND... runs a command for each release of etcd's Raft that scenarios/etcdraft/old can use. The last argument
# is the go.mod of that release.
with_old_releases() (
	cd scenarios/etcdraft/old
	for file in go.mod v*.mod; do
		"$@" "$file" || {
			echo "in scenarios/etcdraft/old, this failed: $* $file"
			return 1
		}
	done
)

# lint_adapter COMMAND... FILE checks the package that adapts a release, which only builds with the go.mod FILE. It does so in a copy
# of that module, because staticcheck cannot take -modfile.
lint_adapter() {
	local file=${!#} copy=$work/adapter
	mkdir -p "$copy"
	sed -E "s|=> (\..*)|=> \"$PWD/\1\"|" "$file" >"$copy/go.mod"
	cp "${file%.mod}.sum" "$copy/go.sum"
	(cd "$copy" && "${@:1:$#-1}" raftsim/scenarios/etcdraft/old/library)
}

# stage_full runs the short forms of all tests. It is in no list, because other stages run each of them.
stage_full() {
	install_c_tools
	has_browser || true
	modules+=(tools "${examples[@]}")
	in_modules full_tests ./...
}

# A package belongs to the last of these folders that holds it, and otherwise to the part "others".
parts_test() {
	printf '%s\n' others checker raft sim internal/engine internal/servers internal/dev scenarios \
		internal/dev/mutants
}

# stage_test PART runs the long forms of the tests, except those of the three packages that the next stages have.
# The module simclient has no long forms.
stage_test() {
	install_c_tools
	has_browser || true
	modules=($(printf '%s\n' "${modules[@]}" | grep -vxF scenarios/hosted/simclient))
	in_modules go list -find -f '{{.Dir}}' ./... >"$work/folders"
	folders_of_part "$1" <"$work/folders" | on_each_core test_package
}

folders_of_part() {
	local folder part parts last
	parts=$(parts_test)
	while read -r folder; do
		folder=${folder#"$PWD"/} last=others
		for part in $parts; do [[ $folder/ != "$part"/* ]] || last=$part; done
		[[ $last != "$1" || $folder =~ ^internal/(cli/enginecmd|dev/pagetest|dev/grid)$ ]] || echo "$folder"
	done
}

test_package() { go test -C "$1" -timeout="$test_limit" .; }

parts_command() { echo TestExportedTest && fractions 2 | sed 's|^|TestGridOfFailingTests/|'; }

# stage_command TEST[/PART] has the tests of the command that have a long form. .ci/run has the others.
stage_command() { long_test ./internal/cli/enginecmd "$1"; }

# long_test PACKAGE TEST[/PART] runs one test, or a part of its cases.
long_test() {
	local part=
	[[ $2 != */* ]] || part=${2#*/}
	RAFTSIM_PART=$part long_tests "$1" -run "^${2%/*}\$"
}

# parts_manual prints the pages with commands that are about the project, and not for its users.
parts_manual() { sed -nE 's,^\s*"(evidence|project)/(.+\.md)":.*,\2,p' internal/dev/pagetest/guidelist_test.go; }

# stage_manual PAGE follows one of those pages.
stage_manual() { follow_pages -run "^TestCommandsOfTheGuides\$/^$1\$"; }

# stage_pages follows all other pages, also those that build etcd.
stage_pages() { follow_pages -run '^TestCommandsOf' -skip "^TestCommandsOfTheGuides\$/^($(parts_manual | paste -sd'|' -))\$"; }

follow_pages() {
	install_c_tools
	install_python
	[ "${CI:-}" != true ] || command -v jq >/dev/null || install_packages jq || true
	has_browser || true
	long_tests ./internal/dev/pagetest "$@"
}

# sweeps prints the tests of package grid that give a correct server many seeds.
sweeps() {
	awk -F'[ (]' '/^func / { test = $2 } /mustPass\(|testlevel\.(Size|Cases)\(/ && test ~ /^Test/ && !seen[test]++ { print test }' internal/dev/grid/*_test.go
}

parts_promises() { sweeps | grep -vxE 'TestGrid|TestWatches' && fractions 3 | sed 's|^|TestWatches/|' && echo others; }

# stage_promises TEST[/PART] gives correct servers up to 1,000 seeds with each check, to find false alarms.
stage_promises() {
	if [ "$1" = others ]; then
		long_tests ./internal/dev/grid -skip "^($(sweeps | paste -sd'|' -))\$"
	else
		long_test ./internal/dev/grid "$1"
	fi
}

parts_grid() { fractions 9; }

stage_grid() {
	has_native "the grid" || return 0
	long_test ./internal/dev/grid "TestGrid/$1"
}

# stage_gotools uses the command test with Delve and with gotestsum.
stage_gotools() {
	has_native "Delve and gotestsum" || return 0
	build simrun
	GOBIN=$work go install github.com/go-delve/delve/cmd/dlv@v1.27.2
	GOBIN=$work go install gotest.tools/gotestsum@v1.13.0
	RAFTSIM_GO_TOOLS=$work go test -timeout=20m -run '^(TestDelve|TestGotestsum)' ./internal/cli/enginecmd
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

parts_arm64() { printf '%s\n' engine/build:{stamps,godebug,others} engine/native:{kernel,others} engine/linux/{files,system,sockets} cli/enginecmd; }

# stage_arm64 PACKAGE[:GROUP] runs the tests of a package below internal on an emulated arm64. It leaves out a test that moves the
# go command. The comparisons with the real kernel use /tmp, because a shared folder does not behave as a disk does.
stage_arm64() {
	has_emulator || return 0
	local package=${1%:*}
	local tests="${package##*/}.test -test.timeout 90m" script
	case $1 in
	engine/native:kernel) script="TMPDIR=/tmp $tests -test.run TestSameAsTheRealKernel" ;;
	engine/native:others) script="$tests -test.skip TestSameAsTheRealKernel" ;;
	engine/build:stamps) script="$tests -test.run ^TestStamp" ;;
	engine/build:godebug) script="$tests -test.run ^TestGodebug" ;;
	engine/build:others) script="$tests -test.skip '^TestBinaryDependsOnNoFolder|^TestStamp|^TestGodebug'" ;;
	cli/enginecmd) script="$tests -test.run '^Test(TestsStartPrograms|Cover|NativeTests|RacesOfTests|RaceAndDeadlockOfAServer)\$'" ;;
	*) script="TMPDIR=/tmp $tests" ;;
	esac
	GOARCH=arm64 CGO_ENABLED=0 go test -c -o "$work/arm64/bin/" "./internal/$package"
	RAFTSIM_ARM64_SECONDS=${RAFTSIM_ARM64_SECONDS:-10800} .ci/arm64 "$work/arm64" "
		export RAFTSIM_FULL=1 RAFTSIM_SKIPPED=\$TMPDIR/skipped
		touch \$RAFTSIM_SKIPPED
		cd internal/$package
		$script"
	cat "$work/arm64/tmp/skipped" >>"$RAFTSIM_SKIPPED"
}

# has_emulator fails, and notes a skipped check, if .ci/arm64 cannot run. With CI=true, it first tries to install what that needs.
has_emulator() {
	[ "${CI:-}" != true ] || hash qemu-system-aarch64 cpio 2>/dev/null || install_packages qemu-system-arm cpio || true
	hash qemu-system-aarch64 cpio apt-get 2>/dev/null && grep -qs '^VERSION_CODENAME=bookworm' /etc/os-release && return
	skip "real servers on arm64" "they need Debian 12 with qemu-system-arm and cpio"
	return 1
}

# stage_packages runs the examples from Debian's packages. They must have only their known findings, and must repeat a run.
stage_packages() {
	local check="servers from Debian's packages" example
	local packages=(zookeeper openjdk-17-jre-headless openvswitch-common libdqlite0 python3 python3-kazoo gcc libc6-dev binutils)
	has_native "$check" || return 0
	has_packages "$check" "${packages[@]}" || return 0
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

# stage_children runs Redis and PostgreSQL from Debian's packages. They must pass, must repeat a run, and must show their documented losses.
stage_children() {
	local check="Redis and PostgreSQL" packages=(redis-server postgresql-15 gcc libc6-dev) example code
	has_native "$check" || return 0
	has_packages "$check" "${packages[@]}" || return 0
	build simrun
	for example in scenarios/hosted/examples/{redis,postgres}; do
		"$work/simrun" --cluster "$example" run mixed --seed 7 --twice
		"$work/simrun" --cluster "$example" campaign mixed --seeds "7-$((6 + ${RAFTSIM_PACKAGE_SEEDS:-10}))" --shrink 0 --hang 10m
		code=0
		"$work/simrun" replay "$example"/*.seed --experiments off --hang 10m >"$work/loss.log" || code=$?
		[ "$code" = 1 ]
		grep DUR/write-lost "$work/loss.log"
	done
}

# has_packages CHECK PACKAGE... fails, and notes a skipped check, unless Debian's packages are there. With CI=true, it first installs them.
has_packages() {
	local policy=/usr/sbin/policy-rc.d failed=0
	if dpkg -s "${@:2}" &>/dev/null; then return; fi
	if [ "${CI:-}" != true ] || [ "$(id -u)" != 0 ] || ! grep -qs '^VERSION_CODENAME=bookworm' /etc/os-release; then
		skip "$1" "they need ${*:2}; with CI=true, this script installs them as root on Debian 12"
		return 1
	fi
	if [ -e "$policy" ]; then
		install_packages "${@:2}" || exit
		return
	fi
	printf '#!/bin/sh\nexit 101\n' >"$policy" # so no server starts outside the simulator
	chmod +x "$policy"
	install_packages "${@:2}" || failed=1
	rm "$policy"
	[ "$failed" = 0 ] || exit 1
}

# stage_findings replays each stored case of the examples. It must show its finding.
stage_findings() {
	has_native "stored cases of real servers" || return 0
	go run ./internal/dev/knownbugs replay
}

# parts_fixes prints SERVER@VERSION for the releases whose known bugs have a stored case.
parts_fixes() {
	awk -F'"' '
		/^\[\[(bug|defect)\]\]/ { is_bug = /bug/ }
		is_bug && /^version = / { version = $2 }
		is_bug && /^case = / { split(FILENAME, folders, "/"); print folders[4] "@" version }' scenarios/hosted/examples/*/bugs.toml | sort -u
}

# stage_fixes [SERVER@VERSION] shows that the releases with a fix do not have the known bugs of scenarios/hosted/examples/README.md.
stage_fixes() {
	has_native "fixes of known bugs" || return 0
	go run ./internal/dev/knownbugs check --similar "${RAFTSIM_BUGS_SIMILAR:-30}" "$@"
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
	go run ./internal/dev/knownbugs bench ${RAFTSIM_BENCH:-classic members reported leases races lab library} --seeds 10001-10100 --first --counts internal/dev/knownbugs/testdata/counts.txt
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
	GOBIN=$work go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12 # it compiles only with the YAML module that it names itself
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
