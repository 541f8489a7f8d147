package cluster

// raftsim learns of a new leader from the line of the key leads (elections.go), or else from the hook of a known Raft library,
// or else it guesses from the traffic (traffic.go). Each of them aims faults. No check may use a guess.

import (
	"slices"
	"strconv"

	"raftsim/faults"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

// kindGuessedLeader is the event of a server that seems to have become the leader.
const kindGuessedLeader = "guessed-leader"

// leaders counts how often another server has taken over in the formed cluster.
type leaders struct {
	changes uint64
	all     []takeover
	traffic *traffic // nil unless the run guesses
}

// takeover is the step at which a server became the newest leader.
type takeover struct {
	server sim.ProcID
	step   uint64
}

// findsLeaderItself reports whether the run has neither a key leads, nor a reason to do without a leader.
func (w *world) findsLeaderItself() bool {
	return w.switches.Outages && w.config.Servers > 1 && w.file.FindsLeader() && !w.file.LogsLeader()
}

// watchTraffic takes each kind of server for a group. The servers of a small kind may belong to another, as a first member does.
func (w *world) watchTraffic() {
	if !w.findsLeaderItself() {
		return
	}
	var groups []faults.Side
	var all faults.Side
	for _, n := range w.servers() {
		if n.role.NoLeader {
			continue
		}
		all |= faults.SideOf(n.Proc)
		if group := w.votersWith(n.Proc); !slices.Contains(groups, group) {
			groups = append(groups, group)
		}
	}
	isSmall := func(group faults.Side) bool { return group.Len() < clusterfile.FewestWithSpare }
	if slices.ContainsFunc(groups, isSmall) {
		groups = append(slices.DeleteFunc(groups, isSmall), all)
	}
	w.leaders.traffic = newTraffic(w.config.Servers, groups, w.file.Timeout)
}

// guessLeader takes a write of a server to another one.
func (w *world) guessLeader(from, to sim.ProcID) {
	t := w.leaders.traffic
	if t == nil || int(max(from, to)) > w.config.Servers || min(from, to) == 0 {
		return
	}
	if server := t.wrote(from, to, w.Leader(), w.stage.Kernel.Now()); server != 0 && w.Up(server) {
		w.note(server, kindGuessedLeader, "seems to lead, as its traffic suggests", "mark", 1)
		w.node(server).winElection("")
	}
}

// noteSyncForGuess takes the end of a sync.
func (n *node) noteSyncForGuess() {
	if t := n.world.leaders.traffic; t != nil && !n.isClient() {
		t.synced(n.Proc, n.world.stage.Kernel.Now())
	}
}

// Leads implements native.RaftListener.
func (l *raftListener) Leads(group uint64) {
	n, w := l.node, l.node.world
	if !w.findsLeaderItself() || n.role.NoLeader {
		return
	}
	w.leaders.traffic = nil
	w.note(n.Proc, kind.Led, "leads", "mark", 1)
	n.winElection(strconv.FormatUint(group, 10))
}

// winElection aims the further faults at this server.
func (n *node) winElection(group string) {
	w := n.world
	isNewLeader := w.Leader() != n.Proc
	w.queue(w.nemesis.Leads(n.Proc))
	w.workload.Bulk.Leads(n.Proc)
	n.noteWinnerForSetups(group)
	if w.knownLeader() != 0 {
		n.noteForHolds("won an election", true)
	}
	if isNewLeader {
		w.countLeader(n.Proc)
		w.led()
	}
}

func (w *world) countLeader(server sim.ProcID) {
	if l := &w.leaders; w.window.formed() && len(l.all) > 0 && l.all[len(l.all)-1].server != server {
		l.changes++
	}
	w.leaders.all = append(w.leaders.all, takeover{server: server, step: w.stage.Kernel.Steps()})
}

// knownLeader is Leader, but 0 in place of a guess.
func (w *world) knownLeader() sim.ProcID {
	if w.leaders.traffic != nil {
		return 0
	}
	return w.Leader()
}

// needsLeader reports whether a campaign of such runs has tested too little if it finds no leader.
func (w *world) needsLeader() bool {
	hasPeers := func(n *node) bool { return !n.role.NoLeader && len(n.raftCluster()) > 1 }
	return w.file.LogsLeader() || w.findsLeaderItself() && slices.ContainsFunc(w.servers(), hasPeers)
}
