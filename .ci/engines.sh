# The stages of .ci/nightly that give the files of simrun init ci to real engines. Each engine runs in namespaces of its own,
# so it reaches only its own loopback, and all its processes end with the stage.

stage_slurm() {
	can_isolate "a night on Slurm" || return 0
	if ! from_debian slurmctld slurmd slurm-client munge jq || ! from_conda rclone; then
		skip "a night on Slurm" "it needs Debian, and rclone 1.65 or micromamba"
		return
	fi
	faulty_project slurm
	sh ci/simrun.sh build
	rm -rf .git sim cluster.toml simrun-ci/simrun
	isolated night_on_slurm
}

stage_gitlab() {
	can_isolate "jobs of GitLab" || return 0
	if ! has_new_node || ! from_debian rsync jq; then
		skip "jobs of GitLab" "they need Debian, and Node.js 26 or micromamba"
		return
	fi
	npm install --silent --ignore-scripts --prefix "$work/npm" gitlab-ci-local@4.75.1
	PATH=$PATH:$work/npm/node_modules/.bin
	faulty_project gitlab
	isolated nights_on_gitlab
}

stage_kubernetes() {
	can_isolate "manifests of Kubernetes" || return 0
	if ! { from_conda etcd && from_conda kube-apiserver kubernetes-server && from_conda kubectl kubernetes-client; }; then
		skip "manifests of Kubernetes" "they need micromamba"
		return
	fi
	faulty_project kubernetes
	isolated manifests_on_kubernetes
}

# can_isolate WHAT fails, and notes a skipped check, if this machine cannot make the namespaces.
can_isolate() {
	has_native "$1" || return
	unshare --net --pid --fork --mount-proc ip link set lo up 2>/dev/null && return
	skip "$1" "it needs root, namespaces and iproute2"
	return 1
}

# from_debian PACKAGE... installs the packages if one is missing.
from_debian() {
	dpkg --status "$@" &>/dev/null && return
	grep -qsx ID=debian /etc/os-release || return
	install_packages "$@" >/dev/null || exit
}

# has_new_node puts Node.js 26 into the PATH, unless that or a newer one is there. gitlab-ci-local needs it.
has_new_node() {
	node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null && return
	from_conda new-node 'nodejs>=26' && PATH=$work/conda-new-node/bin:$PATH
}

# faulty_project ENGINE enters a new repository with jobs, and with a server that loses writes. $state is a folder for the engine.
faulty_project() {
	build simrun
	export state=$work/$1
	mkdir -p "$state/project"
	cd "$state/project"
	git init --quiet --initial-branch main
	"$work/simrun" init cluster >/dev/null
	sed -i '/folder.Sync()/d' sim/server/main.go
	"$work/simrun" init ci "$1" --shards 2 --source unused >/dev/null
	# The jobs get the program of this tree, in place of one from a clone.
	sed -i -e '/^\tgit /d' -e "s|^\tgo build .*|\tcp '$work/simrun' \"\$program\"|" ci/simrun.sh
	echo 'include: [{ local: ci/simrun.gitlab-ci.yml }]' >.gitlab-ci.yml
	git add --all
	git -c user.name=ci -c user.email=ci@example.test commit --quiet --message "A server that loses writes"
	commit=$(git rev-parse --short=7 HEAD)
	export commit
}

# isolated FUNCTION runs it in the namespaces. With only the address 127.0.0.1, getaddrinfo would find no host.
isolated() {
	timeout --foreground --signal KILL 15m unshare --net --uts --pid --kill-child --mount-proc bash -euo pipefail -c "$(declare -f)
		ip link set lo up && ip address add 127.0.0.2/8 dev lo && hostname localhost
		$1" && return
	tail -n 25 "$state"/*.log simrun-ci/logs/* 2>/dev/null
	return 1
}

# eventually COMMAND... repeats a command until it succeeds.
eventually() {
	local deadline=$((SECONDS + 90))
	until "$@" &>/dev/null; do
		[ "$SECONDS" -lt "$deadline" ] || { echo "this does not succeed: $*" && return 1; }
		sleep 0.5
	done
}

# exits CODE COMMAND...
exits() {
	local code=0
	"${@:2}" || code=$?
	[ "$code" = "$1" ] || { echo "exit code $code, want $1: ${*:2}" >&2 && return 1; }
}

# has_planted_bug FOLDER RUNS checks the report of a complete night.
has_planted_bug() {
	jq -c '.store | {runs: [.plans[].runs], findings: [.findings[].identity]}' "$1/report.json"
	jq -e --argjson runs "$2" '.store | [.plans[].runs] == [$runs] and any(.findings[]; .identity | startswith("DUR/missing-sync: the rename in main.put"))' "$1/report.json"
	grep -q "$commit" "$1/report.md"
}

start_s3() {
	mkdir -p "$state/s3/bucket"
	unset "${!AWS_@}" "${!RCLONE_@}"
	export RCLONE_CONFIG=/dev/null RCLONE_CONFIG_S3_TYPE=s3 RCLONE_CONFIG_S3_PROVIDER=Rclone RCLONE_CONFIG_S3_ENV_AUTH=false \
		RCLONE_CONFIG_S3_ENDPOINT=http://127.0.0.1:9000 RCLONE_CONFIG_S3_REGION=local \
		RCLONE_CONFIG_S3_ACCESS_KEY_ID=test RCLONE_CONFIG_S3_SECRET_ACCESS_KEY=test-secret
	rclone serve s3 --addr 127.0.0.1:9000 --auth-key test,test-secret "$state/s3" &>"$state/s3.log" &
	eventually rclone lsd s3:
}

# start_slurm gives each worker its own SIMRUN_DATA, so only S3 connects them. To kill $first_worker ends all its processes.
start_slurm() {
	export SLURM_CONF=$state/slurm.conf
	mkdir "$state"/{controller,w1,w2}
	printf '#!/bin/sh\necho "export SIMRUN_DATA=%s/home/$SLURMD_NODENAME"\n' "$state" >"$state/prolog"
	chmod +x "$state/prolog"
	cat >"$SLURM_CONF" <<-END
		ClusterName=test
		SlurmctldHost=localhost(127.0.0.1)
		AuthInfo=socket=$state/munge.socket,cred_expire=10
		StateSaveLocation=$state/controller
		SlurmctldPidFile=$state/controller.pid
		SlurmdSpoolDir=$state/%n
		SlurmdPidFile=$state/%n.pid
		SlurmdParameters=config_overrides
		SlurmdTimeout=10
		SchedulerParameters=sched_interval=1,batch_sched_delay=0
		ProctrackType=proctrack/linuxproc
		TaskProlog=$state/prolog
		MailProg=/bin/true
		NodeName=w1 NodeHostname=localhost NodeAddr=127.0.0.1 Port=7001 CPUs=2
		NodeName=w2 NodeHostname=localhost NodeAddr=127.0.0.1 Port=7002 CPUs=2
		PartitionName=all Nodes=w1,w2 Default=YES
	END
	mungekey --create --keyfile "$state/munge.key"
	munged --foreground --key-file "$state/munge.key" --socket "$state/munge.socket" \
		--pid-file "$state/munge.pid" --seed-file "$state/munge.seed" &>"$state/munge.log" &
	eventually test -S "$state/munge.socket"
	slurmctld -D &>"$state/controller.log" &
	unshare --pid --kill-child --mount-proc bash -c 'slurmd -D -N w1 & wait' &>"$state/w1.log" &
	first_worker=$!
	slurmd -D -N w2 &>"$state/w2.log" &
}

# as_user COMMAND... runs it as an ordinary user without Go.
as_user() {
	setpriv --reuid nobody --regid nogroup --clear-groups env -u XDG_CACHE_HOME HOME="$state/home" PATH="$state/bin" "$@"
}

# has_uploaded_runs SHARD looks for a checkpoint with runs in the files of the S3 server.
has_uploaded_runs() {
	{ "$state/../simrun" report "$state/s3/bucket/ci/shards/one/$1.store" --format json || true; } | jq -en 'input.store.plans[0].runs > 0'
}

night_on_slurm() {
	local night lost seeds=${RAFTSIM_SLURM_SEEDS:-60}
	mkdir "$state"/{bin,home}
	ln -s /usr/bin/* "$state/bin"
	rm -f "$state"/bin/{go,rclone}
	cp "$(command -v rclone)" "$state/bin"
	chmod a+x "$state/.."
	chown -R nobody . "$state/home"
	start_s3
	start_slurm
	export SIMRUN_REMOTE=s3:bucket/ci SIMRUN_MAY_BE_FIRST=true
	export SIMRUN_FLAGS="--seeds 1-$seeds --time 10m --checkpoint 200ms --workers 1 --shrink 0 --hang 5m"
	as_user sh ci/simrun-slurm.sh one &>"$state/night.log" &
	night=$!
	eventually compgen -G "$state/home/w1/shards/one/*.store"
	lost=$(basename "$state"/home/w1/shards/one/*.store .store)
	eventually has_uploaded_runs "$lost"
	kill -KILL "$first_worker"
	echo "a newer build" >simrun-ci/bundle.tar.gz
	as_user sh ci/simrun.sh watch one &>"$state/watch.log" && return 1
	grep -E '[1-9][0-9]* runs?' "$state/watch.log"
	exits 1 wait "$night"
	test -f "$state/home/w2/shards/one/$lost.ended"
	tr -s " \n" " " <"simrun-ci/logs/one-$lost.log" | grep -oE "goes on after [1-9][0-9]* runs?"
	rclone copy s3:bucket/ci "$state/kept"
	has_planted_bug "$state/kept/report" "$seeds"
	has_planted_bug "$state/kept/report/race" "$seeds"
	exits 1 "$state/../simrun" report "$state/kept/store" >/dev/null
	next_night_on_slurm
}

# next_night_on_slurm begins with only the store in S3, and kills a campaign, but not its worker.
next_night_on_slurm() {
	local night campaign='^[^ ]*/simrun .* campaign .* --shard 1/2'
	cp simrun-ci/bundles/one/bundle.tar.gz simrun-ci
	rm -rf "$state"/home/w? "$state/kept"
	SIMRUN_MAY_BE_FIRST=false SIMRUN_FLAGS+=" --seeds 1-20" as_user sh ci/simrun-slurm.sh two &>"$state/night.log" &
	night=$!
	eventually pgrep -f "$campaign"
	kill -KILL "$(pgrep --oldest -f "$campaign")"
	exits 1 wait "$night"
	rclone copy s3:bucket/ci "$state/kept"
	has_planted_bug "$state/kept/report" 20
	has_planted_bug "$state/kept/report/race" 20
	jq -e '.store.nights | length == 2' "$state/kept/report/report.json"
	diff -r "$state/kept/store" "$state/home/w2/store"
	test ! -e "$state/kept/shards/one"
}

# pipeline SOURCE ID runs the jobs in shells, each in its own copy of the project. They use the Go caches of this machine.
pipeline() {
	gitlab-ci-local --shell-isolation --force-shell-executor --no-artifacts-to-source --home "$state" \
		--variable CI_PIPELINE_SOURCE="$1" --variable CI_PIPELINE_ID="$2" --variable CI_DEFAULT_BRANCH=main \
		--variable GOCACHE="$(go env GOCACHE)" --variable GOMODCACHE="$(go env GOMODCACHE)" \
		--variable SIMRUN_FLAGS="--seeds 8-9 --workers 1 --shrink 0 --hang 5m" &>"$state/pipeline-$2.log"
}

nights_on_gitlab() {
	local report=.gitlab-ci-local/artifacts/simrun-report/simrun-ci/report id
	for id in 1 2; do
		exits 1 pipeline schedule "$id"
		has_planted_bug "$report" 2
		jq -e ".store.nights | length == $id" "$report/report.json"
	done
	exits 1 pipeline push 3
	grep -m 1 "^simrun-change .*DUR/missing-sync" "$state/pipeline-3.log" # gitlab-ci-local exports no artifact of this job
}

kube() {
	kubectl --kubeconfig /dev/null --cache-dir "$state/cache" --server https://127.0.0.1:6443 --token test \
		--certificate-authority "$state/certificates/apiserver.crt" --warnings-as-errors "$@"
}

manifests_on_kubernetes() {
	openssl genrsa -out "$state/key" 2048
	echo test,admin,1,system:masters >"$state/tokens"
	etcd --data-dir "$state/etcd" --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 &>"$state/etcd.log" &
	kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 127.0.0.1 \
		--endpoint-reconciler-type none --cert-dir "$state/certificates" --token-auth-file "$state/tokens" \
		--service-account-issuer https://127.0.0.1:6443 --service-account-key-file "$state/key" \
		--service-account-signing-key-file "$state/key" &>"$state/apiserver.log" &
	eventually kube label namespace default pod-security.kubernetes.io/warn=restricted
	kube create --validate=strict -f ci/simrun-night.yaml -f ci/simrun-change.yaml
	kube create job --from=cronjob/simrun simrun-first
	# The server must notice an unknown field, and a pod that is not restricted.
	sed s/backoffLimit/backofLimit/ ci/simrun-change.yaml | exits 1 kube create --validate=strict -f -
	sed /runAsNonRoot/d ci/simrun-change.yaml | exits 1 kube create -f -
}
