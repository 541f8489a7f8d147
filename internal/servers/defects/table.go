package defects

// libraries has only the defects with a telling symptom. A hint at each wrong read or outage would lead users away from
// their own bugs.
var libraries = []library{{
	name: "hashicorp/raft", paths: []string{"github.com/hashicorp/raft"},
	pages: "scenarios/hosted/examples/hashicorp/", defects: ofHashicorp,
}, {
	name: "Dragonboat", paths: []string{"github.com/lni/dragonboat/v3"},
	pages: "scenarios/hosted/examples/dragonboat/", defects: ofDragonboat,
}, {
	name: "etcd's Raft", paths: []string{"go.etcd.io/raft/v3", "go.etcd.io/etcd/raft/v3", "go.etcd.io/etcd/raft", "github.com/coreos/etcd/raft"},
	pages: "scenarios/etcdraft/README.md", defects: ofEtcd,
}}

var (
	twoLeaders    = []string{"ES/two-leaders-in-term"}
	crash         = []string{"CRASH/program-ended"}
	outage        = []string{"LIVE/no-progress", "LIVE/no-final-reads"}
	busy          = []string{"BOUND/busy-without-answers"}
	wrongResponse = []string{"LIN/not-linearizable"}

	refusesEntries = []string{"failed to get previous log", "Installed remote snapshot"}
)

var ofHashicorp = []defect{{
	title: "A server saves a lower term after a higher one", page: "findings/term-goes-back.md",
	rules: twoLeaders, ran: "Raft.setCurrentTerm with a lower term",
}, {
	title: "VerifyLeader counts old answers", page: "bugs.toml",
	rules: wrongResponse, ranInOldRead: "Raft.VerifyLeader",
}, {
	title: "The file snapshot store does not sync the folder of a snapshot", page: "findings/snapshot-folder.md",
	rules: crash, text: "failed to load any existing snapshots", lostPower: true, logged: []string{"failed to open state file"},
}, {
	title: "A follower's own snapshot hides the entry that it shares with the leader", page: "findings/own-snapshot.md",
	rules: crash, text: "log not found, in Raft.processLogs", logged: refusesEntries,
}, {
	title: "bbolt cannot open a file whose first write has failed", page: "findings/first-write-of-bbolt.md",
	rules: crash, text: "invalid database", module: "bolt",
}, {
	title: "bbolt cannot open a file whose first write has failed", page: "findings/first-write-of-bbolt.md",
	rules: crash, text: "file size too small", module: "bolt",
}, {
	title: "NewRaft panics if it cannot read the metadata of a snapshot", page: "findings/unreadable-snapshot.md",
	rules: crash, text: "log not found, in raft.NewRaft", logged: []string{"failed to read metadata"},
}, {
	title: "A transfer of leadership never ends", page: "bugs.toml",
	rules: outage, text: "leadership transfer in progress",
}, {
	title: "A server refuses the candidate that needs its vote", page: "bugs.toml",
	rules: outage, logged: []string{"vote request since node is"},
}, {
	title: "A follower remembers a last entry that a snapshot has replaced", page: "findings/last-entry.md",
	rules: busy, logged: []string{"previous log term mis-match", "Installed remote snapshot"},
}, {
	title: "A follower's own snapshot hides the entry that it shares with the leader", page: "findings/own-snapshot.md",
	rules: busy, logged: refusesEntries,
}}

var ofDragonboat = []defect{{
	title: "A synchronous call panics if its request is aborted", page: "bugs.toml",
	rules: crash, text: "unknown v code", fixed: "v3.3.6",
}, {
	title: "The transport takes messages before it is complete", page: "findings/transport-start.md",
	rules: crash, text: "nil pointer dereference, in transportMetrics.",
}, {
	title: "A node that is stopped and started again can panic with \"two incarnations found\"", page: "findings/two-incarnations.md",
	rules: crash, text: "two incarnations found",
}, {
	title: "The start of a node deletes a snapshot that the transport is receiving", page: "findings/start-deletes-snapshot.md",
	rules: crash, text: "failed when finalizing",
}, {
	title: "A compaction for a stopped node makes its next snapshot panic", page: "findings/compaction-of-stopped-node.md",
	rules: crash, text: "in compactions.addTask",
}, {
	title: "A request for an exported snapshot panics on a node that has just joined", page: "findings/export-without-members.md",
	rules: crash, text: "empty membership, in StateMachine.getSSMeta",
}, {
	title: "After a crash during the first start, NewNodeHost returns neither a host nor an error", page: "findings/id-file.md",
	rules: crash, text: "nil pointer dereference, in NodeHost.",
}, {
	title: "Pebble cannot read a partial OPTIONS file", page: "findings/pebble-options.md",
	rules: crash, text: "pebble: invalid key=value",
}, {
	title: "Pebble cannot replay its log after a second crash", page: "findings/pebble-log.md",
	rules: crash, text: "error when replaying WAL",
}, {
	title: "After a power loss during the first start, Pebble names a manifest that is gone", page: "findings/pebble-manifest.md",
	rules: crash, text: "could not open manifest file",
}}

var ofEtcd = []defect{{
	title: "A server with an empty log forgets its vote", page: "#a-server-with-an-empty-log-forgets-its-vote",
	rules: twoLeaders, ran: "newRaft", since: "v3.2.0", fixed: "v3.4.0",
}, {
	title: "A single voter loses an answered write", page: "#a-single-voter-loses-an-answered-write",
	rules: wrongResponse, ran: "newRaft", alone: true, lostPower: true, since: "v3.2.0", fixed: "v3.6.0",
}, {
	title: "A single voter that restarts answers old reads", page: "#a-single-voter-that-restarts-answers-old-reads",
	rules: wrongResponse, ran: "newRaft", alone: true, lostPower: true, since: "v3.6.0", fixedOn: "20261018",
}}
