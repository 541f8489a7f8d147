package pagetest

// These scripts give a page the files that it speaks of.
const (
	starter = "simrun init cluster demo\n"
	// lostWrite follows docs/servers/real-servers.md up to lostFile.
	lostWrite = `sed -i '/folder.Sync()/d' demo/sim/server/main.go
		simrun --cluster demo campaign mixed --seeds 3 --shrink 0 || test $? = 1
		simrun shrink --time 0 simrun-out/mixed-LIN-not-linearizable-3.seed || test $? = 1
	`
	lostFile = "simrun-out/mixed-LIN-not-linearizable-3-small.seed"
	mend     = "sed -i '/folder.Close()/i check(folder.Sync())' demo/sim/server/main.go\n"

	repository = "git init -q && git config user.name reader && git config user.email reader@example.com\n"
	commit     = "git add -A && git commit -q --no-gpg-sign -m change\n"
	// fixedBug has a good tag, a commit with the bug, and its fix in the working tree.
	fixedBug = starter + repository + commit + "git tag v1.2\n" + lostWrite + "git commit -qa --no-gpg-sign -m bug\n" + mend
	// localHost lets the copy stand for git.example.com, and keeps its tag out of the user's module cache.
	localHost = `root=$(git rev-parse --show-toplevel)
		export GIT_ALLOW_PROTOCOL=file:https GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0="url.file://$root.insteadOf" GIT_CONFIG_VALUE_0=https://git.example.com/team/raftsim
		export GOPRIVATE=git.example.com GOSUMDB=off GOPROXY="file://$(go env GOMODCACHE)/cache/download,$(go env GOPROXY)"
		export GOMODCACHE=$root/.modules GOFLAGS="$GOFLAGS -modcacherw"
	`
	// oneBug shortens the command that hunts all planted bugs.
	oneBug = "find testdata/mutants -name '*.patch' ! -name E25.patch -delete\n"
)

// guides has the pages by their paths from the folder docs.
var guides = map[string]guide{
	"reference/command.md": {isShort: true, replace: []string{"1-2000", "1-2", "--stop-at", "--seeds 1 --stop-at"}},
	"ci/continuous-integration.md": {
		prepare: repository + commit,
		replace: []string{"random --time 30m", "621805937287- --time 2s"},
		before: map[string]string{
			"simrun merge": "simrun campaign --store shard-2 --night 42 --shard 2/2 --seeds 621805937287- --time 2s",
			"$night":       "night=2027-03-31",
		},
	},
	"ci/engines.md":            {leftOut: map[string]string{"simrun.sh watch": "it needs a running night and S3, which .ci/nightly slurm has"}},
	"raft/seeds.md":            {folder: "docs/counter", replace: []string{"$(git rev-parse HEAD)", "156f758806dd20ffb713ed887a6d4a82e0839415"}},
	"servers/python-client.md": {},
	"failures/edits.md": {
		prepare: fixedBug,
		replace: []string{"FILE", lostFile},
		exits:   map[string]int{"--measure": 1},
	},
	"failures/from-failure-to-reason.md": {
		prepare: fixedBug,
		replace: []string{"simrun-out/FILE.seed", lostFile, "FILE", lostFile},
	},
	"start/install.md": {
		prepare: repository + commit + "git tag v1.0.0 && .ci/release v1.0.0 . linux/amd64",
		replace: []string{"VERSION", "v1.0.0"},
		before:  map[string]string{"go get": localHost, "=../raftsim": "cd docs/counter"},
		leftOut: map[string]string{"docker run": "it needs a Docker engine and a terminal"},
	},
	"reference/json-and-junit.md":  {isShort: true, exits: map[string]int{"canary": 1}},
	"failures/known-violations.md": {prepare: starter + lostWrite, exits: map[string]int{"campaign": 1}},
	"failures/missing-syncs.md":    {prepare: starter + "sed -i '/folder.Sync()/d' demo/sim/server/main.go", exits: map[string]int{"campaign": 1}},
	"project/mutants.md":           {},
	"../internal/paxos/README.md":  {replace: []string{"1-1000", "1-20"}},
	"failures/regression-tests.md": {prepare: starter + lostWrite + mend},
	"ci/bundles.md":                {prepare: starter, folder: "demo"},
	"ci/release-gate.md":           {needs: "jq", prepare: starter, folder: "demo", replace: []string{"2000", "200", "2300", "2010"}},
	"start/upgrading.md": {
		prepare: starter + `cp internal/cli/enginecmd/testdata/42a42530/{lost.seed,cluster.toml} demo && sed -i '/folder.Sync()/d' demo/sim/server/main.go`,
		folder:  "demo",
		exits:   map[string]int{"replay": 1},
	},
	"reference/server-commands.md": {replace: []string{"mixed", "mixed --seeds 2 --shrink 0"}, exits: map[string]int{"campaign": 1}},
	"reference/simulated-linux.md": {prepare: starter + lostWrite, replace: []string{"n2@", "n1@", "FILE", lostFile + " <<< ''"}, exits: map[string]int{"replay": 1}},
	"ci/tests-in-ci.md": {
		isShort: true,
		folder:  "testdata/racy",
		replace: []string{"--seed random --time 30m", "--seed 2 --time 1s", "--seed random --time 10m", "--seed 2 --time 1s", " -race", ""},
		before:  map[string]string{"replay": "mkdir -p testdata/simrun && cp simrun-out/*.seed testdata/simrun"},
		exits:   map[string]int{"simrun ": 1},
	},
	"servers/binaries.md": {
		needs:   "gcc",
		prepare: `mkdir demo && d=$PWD/demo && (cd internal/servers/cluster/testdata/binary && sh make.sh "$d")`,
		folder:  "demo",
		before:  map[string]string{"init cluster": "mv cluster.toml finished.toml", "run calm": "mv finished.toml cluster.toml"},
	},
	"../internal/tools/measure/wan.md": {replace: []string{"sdpaxos", "sdpaxos --seeds 1-20"}},
	"raft/your-own-state-machine.md":   {folder: "docs/counter", replace: []string{"10m", "10x"}},

	"evidence/figures.md": {
		replace: []string{"bench classic members reported library", "bench index", "bench classic --seeds", "bench index --seeds", "NAME", "Idle", "-count 3", "", "--rounds 5", "--rounds 1", "run ./internal/dev/speed", "run ./internal/dev/speed 'saved view'"},
		leftOut: map[string]string{".ci/arm64": ".ci/nightly arm64 runs that script"},
	},
	"project/benchmarks.md": {replace: []string{"bench hkv ekv", "bench ekv/sendfirst"}},
	"evidence/findings.md": {
		replace: []string{"knownbugs replay", "knownbugs replay hashicorp", "--time 20m", "--seeds 2 --shrink 0"},
		exits:   map[string]int{"campaign": 1},
	},
	"evidence/planted-bugs.md": {prepare: oneBug},
}
