package overlay

// These hooks make the known Raft libraries report their elections, the calls that known defects need, and the steps of their snapshots. If the host wants that, two of them also make
// snapshots frequent. Otherwise no hook may move a run: it must not lock, use a channel or an atomic, or read the clock.
// The added files are compiled with the language version of the library, which can be very old.

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/abi"
)

// raftLibrary is known by its files and declarations, so a copy or a fork counts too.
type raftLibrary struct {
	files, declares   []string
	constructor       string
	reports, frequent hookSet
	optional          []hook // each is left out if it does not fit; without SimLeads, raftsim guesses the leader
}

type hookSet struct {
	text  string // the file with the functions that the hooks call, or ""
	hooks []hook
}

const setsLastSnapshot = `r\.setLastSnapshot(?:Index)?\(([\w.]+)`

var hashicorp = raftLibrary{
	files: []string{"raft.go", "replication.go", "future.go"}, declares: []string{"FSMSnapshot", "SnapshotSink"}, constructor: "NewRaft",
	optional: []hook{
		{in: "Raft.runLeader", at: `r\.\w+`, before: "simReport(SimLeads, 0)"},
		{in: "Raft.runCandidate", with: "vote.voterID", at: `grantedVotes\+\+`, after: "simReportText(SimCountsVote, string(vote.voterID), vote.Term, 0)"},
		{in: "raftState.setCurrentTerm", at: `atomic\.StoreUint64\((&r\.currentTerm, \w+)\)`, before: "simSetsTerm($1)"},
		runs("Raft.VerifyLeader"),
	},
	reports: hookSet{hooks: []hook{
		{in: "Raft.takeSnapshot", at: `r\.snapshots\.Create\(.*?(\w+\.index)`, before: "simReport(SimSnapshotBegins, $1)"},
		{in: "Raft.takeSnapshot", at: setsLastSnapshot, before: "simReport(SimSnapshotTaken, $1)"},
		{in: "Raft.sendLatestSnapshot", at: `r\.trans\.InstallSnapshot\(`, before: "simReport(SimSnapshotSends, req.LastLogIndex)"},
		{in: "Raft.installSnapshot", at: `r\.snapshots\.Create\(`, before: "simReport(SimSnapshotArrives, req.LastLogIndex)"},
		{in: "Raft.installSnapshot", at: setsLastSnapshot, before: "simReport(SimSnapshotInstalled, $1)"},
		{in: "Raft.restoreSnapshot", at: setsLastSnapshot, before: "simReport(SimSnapshotRestored, $1)"},
	}},
	frequent: hookSet{"rafthashicorpfrequent.go", []hook{
		{in: "Raft.runFSM", at: `var lastIndex\b`, after: "var simPace simPace"},
		{in: "Raft.runFSM", at: `select \{`, before: "simPace.applied(r, lastIndex)"},
		{in: "Raft.takeSnapshot", at: `defer \w+\.snapshot\.Release\(`, after: "r.simDelayPersist()"},
		{in: "Raft.pipelineSend", at: `r\.setupAppendEntries\(`, before: "if r.simLags(*nextIdx - 1) { return true }"},
		{in: "Raft.replicateTo", at: `r\.trans\.AppendEntries\(`, before: "r.simHoldBack(&req)"},
		{in: "Raft.replicateTo", at: `s\.allowPipeline = true`, after: "if r.simSendsSnapshot(&req, &resp) { goto SEND_SNAP }"},
	}},
}

var etcd = raftLibrary{
	files: []string{"raft.go", "log_unstable.go"}, declares: []string{"raftLog", "Ready"}, constructor: "newRaft",
	optional: []hook{
		{in: "raft.becomeLeader", at: `r\.state = StateLeader`, after: "simReport(SimLeads, 0)"},
		{in: "raft.poll", with: ", id, r.Term)", at: `if v \{`, before: `if v && r.state == StateCandidate { simReportText(SimCountsVote, "", r.Term, id) }`},
		runs("newRaft"),
	},
	reports: hookSet{"raftetcd.go", []hook{
		{in: "MemoryStorage.CreateSnapshot", at: `ms\.snapshot\.Data = `, after: "simCreated(i)"},
		{in: "raftLog", at: `storage\s`, after: "simFirst uint64"},
		{in: "raftLog.firstIndex", at: `return index\b`, before: "l.simSeesFirst(index)"},
		{in: "raft.sendAppend|raft.maybeSendAppend|raft.maybeSendSnapshot", at: `pr\.[bB]ecomeSnapshot\((\w+)`, before: "simReport(SimSnapshotSends, $1)"},
		{in: "raftLog.restore", at: `l\.unstable\.restore\(`, after: "l.simArrives()"},
		{in: "unstable.stableSnapTo", at: `u\.snapshot = nil`, before: "simReport(SimSnapshotInstalled, i)"},
	}},
	frequent: hookSet{"raftetcdfrequent.go", []hook{
		{in: "stepLeader", at: `r\.appendEntry\(`, after: "r.simPad()"},
	}},
}

const dragonboatSaves, dragonboatRecovers = "node.doSave|node.doSaveSnapshot", "node.recover|node.recoverFromSnapshot"

var dragonboat = raftLibrary{
	files: []string{"nodehost.go", "node.go", "snapshotter.go"}, declares: []string{"NodeHost"}, constructor: "newNode",
	optional: []hook{dragonboatLeads("NodeID", "ClusterID"), dragonboatLeads("ReplicaID", "ShardID")},
	reports: hookSet{"raftdragonboat.go", []hook{
		{in: dragonboatSaves, at: `n\.sm\.Save`, before: "simReport(SimSnapshotBegins, 0)"},
		{in: dragonboatSaves, at: `n\.ss\.set\w*Index\(([\w.]+)`, before: "simReport(SimSnapshotTaken, $1)"},
		{in: "NodeHost.sendMessage", at: `msg\.Snapshot\.Index`, before: "simReport(SimSnapshotSends, $0)"},
		{in: dragonboatRecovers, at: `rec\.Initial\w*`, before: "simStep := simRecovers($0, rec.Index)"},
		{in: dragonboatRecovers, at: `return ((?:ss\.I|i)ndex), nil`, before: "simRecovered(simStep, $1)"},
	}},
}

// runs reports each call of a function that a known defect needs.
func runs(function string) hook {
	return hook{in: function, at: `\w`, before: fmt.Sprintf("simReportText(SimRuns, %q, 0, 0)", function)}
}

// dragonboatLeads takes the names that a release has for a node and its group.
func dragonboatLeads(node, group string) hook {
	return hook{
		in: "raftEventListener.LeaderUpdated", with: "info." + node, at: `info\.LeaderID`,
		before: fmt.Sprintf("if info.LeaderID == info.%s { simReport(SimLeads, info.%s) }", node, group),
	}
}

// HookedRaft is the package of a known Raft library.
type HookedRaft struct {
	Files       map[string]string // the changed and the new ones, by their names; nil if it cannot report
	Constructor string            // a program without this function creates no Raft node
	Frequent    bool
	Misfit      error // why it lacks hooks that other releases get
}

// Raft returns the hooks for the Go files of a package, or nil if that is not a known library.
func Raft(folder string, files []string) *HookedRaft {
	for _, l := range []*raftLibrary{&hashicorp, &etcd, &dragonboat} {
		if slices.ContainsFunc(l.files, func(name string) bool { return !slices.Contains(files, name) }) {
			continue
		}
		p, err := parsePackage(folder, files) // the compiler says better what is wrong
		if err == nil && !slices.ContainsFunc(l.declares, p.lacks) {
			return l.hook(p)
		}
	}
	return nil
}

func (l *raftLibrary) hook(p *parsedPackage) *HookedRaft {
	reports, err := p.place(l.reports.hooks)
	if err != nil {
		return &HookedRaft{Constructor: l.constructor, Misfit: err}
	}
	for _, h := range l.optional {
		if fitting, err := p.place([]hook{h}); err == nil {
			reports = append(reports, fitting...)
		}
	}
	frequent, err := p.place(l.frequent.hooks)
	h := &HookedRaft{Files: p.with(append(reports, frequent...)), Constructor: l.constructor, Frequent: frequent != nil, Misfit: err}
	add := func(name, text string) {
		_, rest, _ := strings.Cut(text, "\n")
		h.Files["raftsim_"+name] = "package " + p.name + "\n" + rest // package coverage knows this prefix
	}
	add("abi.go", abi.RaftSource+fmt.Sprintln("\nconst simReportCall =", abi.SimReport))
	add("host.go", textOf("rafthost.go"))
	if l.reports.text != "" {
		add("reports.go", textOf(l.reports.text))
	}
	if h.Frequent {
		add("frequent.go", textOf(l.frequent.text))
	}
	return h
}
