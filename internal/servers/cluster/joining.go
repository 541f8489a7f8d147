package cluster

// A cluster forms when its servers start in their order. A server is joining until it has been ready, and a client has had
// an answer. Until then it gets the arguments of ${first TEXT}, and it may fail and try again (see package exits).

import (
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

// startWaiting starts each process for the first time whose turn has come.
func (w *world) startWaiting() {
	for _, n := range w.nodes {
		waitsForLeader := n.followsLeader() && !w.hasHadLeader
		if !n.begun && !waitsForLeader && !slices.ContainsFunc(w.nodes, n.waitsFor) && (!n.isClient() || w.isSetUp()) && n.lacksCapture() == nil {
			n.begun = true
			n.ScheduleRestart(w.pauseForJoin())
		}
	}
}

// pauseForJoin returns the time before a first start. With after_leader, the server before may be ready before it has joined.
func (w *world) pauseForJoin() time.Duration {
	if w.hasHadLeader && slices.ContainsFunc(w.servers(), (*node).followsLeader) {
		return w.file.Timeout / 4
	}
	return 0
}

// led starts the servers that wait for the first leader.
func (w *world) led() {
	if !w.hasHadLeader {
		w.hasHadLeader = true
		w.startWaiting()
	}
}

// judgeMissingLeader is for the last deadline. It adds a violation if a server still waits for the first leader.
func (w *world) judgeMissingLeader(when string) {
	at := slices.IndexFunc(w.servers(), (*node).followsLeader)
	if at < 0 || w.hasHadLeader || slices.ContainsFunc(w.servers(), (*node).hasReadDamage) {
		return
	}
	leading := w.file.Roles[slices.IndexFunc(w.file.Roles, func(r *clusterfile.Role) bool { return r.LeadsLog != "" })]
	w.find(checker.Liveness, "server-not-ready", 1, fmt.Sprintf("no server has written a line with %q %s, so %s still waits for a leader. See the keys leads and after_leader of %s",
		leading.LeadsText(), when, stage.NameOf(w.nodes[at].Proc), w.file.Name()), checker.Evidence{Kind: kind.Started, Node: 1})
}

// followsLeader reports whether the key after_leader applies.
func (n *node) followsLeader() bool { return n.role.AfterLeader && n.Proc != 1 }

// waitsFor reports whether another process holds up the first start.
func (n *node) waitsFor(other *node) bool {
	switch {
	case other.wasReady:
		return false
	case other.role == n.role.After, n.followsLeader() && other.Proc < n.Proc:
		return true
	}
	owesNothing := n.world.faultsEnded && other.hasReadDamage()
	return n.isClient() && !other.isClient() && !owesNothing
}

func (n *node) joining() bool { return !n.wasReady || !n.world.workload.Serves() }

// asks reports whether a client sends its operations to a server.
func (n *node) asks(server *node) bool { return n.role.Ask == nil || n.role.Ask == server.role }

// asked returns the servers to which a client sends its operations.
func (w *world) asked(client sim.ProcID) (ids []sim.ProcID) {
	for _, s := range w.servers() {
		if w.node(client).asks(s) {
			ids = append(ids, s.Proc)
		}
	}
	return ids
}
