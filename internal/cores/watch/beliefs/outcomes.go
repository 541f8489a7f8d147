package beliefs

import (
	"errors"
	"fmt"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/raft/storage"
	"raftsim/raft/vfs"
	"raftsim/sim"
)

// This file judges the outcome of what an operator asks for: a change of the membership or a snapshot.
// It also checks the reasons that a server gives for a refusal. handovers.go has the transfers.

// roles is a configuration.
type roles struct {
	voters, outgoing, learners, learnersNext faults.Side
	autoLeave                                bool
}

func rolesOf(c *raft.ConfState) roles {
	return roles{facts.SideOfIDs(c.Voters), facts.SideOfIDs(c.Outgoing), facts.SideOfIDs(c.Learners), facts.SideOfIDs(c.LearnersNext), c.AutoLeave}
}

func (r roles) members() faults.Side { return r.voters | r.outgoing | r.learners | r.learnersNext }

// left returns the configuration that follows a joint one, and any other one unchanged.
func (r roles) left() roles { return roles{voters: r.voters, learners: r.learners | r.learnersNext} }

func (r roles) String() string {
	s := fmt.Sprintf("voters [%v], learners [%v]", r.voters, r.learners)
	if r.outgoing != 0 {
		s += fmt.Sprintf(", joint with [%v], next learners [%v], ends by itself: %t", r.outgoing, r.learnersNext, r.autoLeave)
	}
	return s
}

// appliedConfiguration is the configuration that a committed entry has made.
type appliedConfiguration struct {
	index uint64
	roles
}

// configurationAt returns the configuration after an entry that a server has applied.
func (t *Truths) configurationAt(index uint64) roles {
	for i := len(t.configurations) - 1; i >= 0; i-- {
		if t.configurations[i].index <= index {
			return t.configurations[i].roles
		}
	}
	return roles{}
}

// wantedChange is a change that a leader was asked for, and the entry that it takes.
type wantedChange struct {
	entry                     raft.EntryID
	voters, learners, removed faults.Side
	transition                raft.ConfTransition
}

// after returns the configuration that the change makes, as raft.ConfChange documents.
func (c *wantedChange) after(before roles) roles {
	named := c.voters | c.learners | c.removed
	if named == 0 {
		return before.left()
	}
	r := roles{voters: before.voters&^named | c.voters, learners: before.learners&^named | c.learners}
	if c.transition == raft.ConfTransitionAuto && (r.voters^before.voters).Len() <= 1 {
		return r
	}
	return roles{r.voters, before.voters, r.learners &^ before.voters, r.learners & before.voters, c.transition != raft.ConfTransitionExplicit}
}

// ChangeWanted is called after ChangeBegins, with the change that the operator asks for.
func (n *Server) ChangeWanted(c *raft.ConfChange) {
	if !n.truths.judged {
		return
	}
	st := n.Host.Status()
	wanted := wantedChange{entry: raft.EntryID{Index: st.LastIndex + 1, Term: st.Term}, transition: c.Transition}
	for _, single := range c.Changes {
		switch side := faults.SideOf(sim.ProcID(single.ID)); single.Type {
		case raft.ConfChangeAddVoter:
			wanted.voters |= side
		case raft.ConfChangeAddLearner:
			wanted.learners |= side
		default:
			wanted.removed |= side
		}
	}
	n.truths.changes = append(n.truths.changes, wanted)
}

// ChangeDecided is called with the answer to that. After an error, the change is not in any log.
func (n *Server) ChangeDecided(err error) {
	if t := n.truths; err != nil && len(t.changes) > 0 {
		t.changes = t.changes[:len(t.changes)-1]
	}
	n.judgeReason("a change of the membership", err)
}

// ConfigurationApplied is called when the server has applied an entry that makes a configuration. At the
// first server, it compares the configuration with the change that the operator asked for.
func (n *Server) ConfigurationApplied(conf *raft.ConfState) {
	w, t, index := n.Cluster, n.truths, n.beliefs.applied
	if !t.judged || len(t.configurations) == 0 {
		return
	}
	n.beliefs.configured = true
	before, got := t.configurations[len(t.configurations)-1], rolesOf(conf)
	if index <= before.index {
		n.judgeConfigurationAt(index, conf, "applies a change")
		return
	}
	t.configurations = append(t.configurations, appliedConfiguration{index, got})
	line, _ := w.Checker.LedgerAt(index)
	for i := len(t.changes) - 1; i >= 0; i-- {
		if c := &t.changes[i]; c.entry == (raft.EntryID{Index: index, Term: line.EntryTerm}) {
			// Other cores choose by themselves whether they need a joint configuration.
			if want := c.after(before.roles); got.left() != want.left() || got != want && w.Config.OwnCore {
				n.Violated(checker.ConfigurationSafety, "change-differs", "applies entry %d, which makes %v; the operator has asked for %v", index, got, want)
			}
			return
		}
	}
	if w.Config.OwnCore && !before.autoLeave {
		n.Violated(checker.ConfigurationSafety, "change-differs", "applies entry %d, which makes %v of %v; no leader has accepted such a change from the operator", index, got, before.roles)
	}
}

// judgeConfigurationAt checks a configuration that the server names as the one after a committed entry.
func (n *Server) judgeConfigurationAt(index uint64, conf *raft.ConfState, doing string) {
	if got, want := rolesOf(conf), n.truths.configurationAt(index); got != want {
		n.Violated(checker.ConfigurationSafety, "committed-config-differs", "%s, and says that the configuration after entry %d has %v; it has %v", doing, index, got, want)
	}
}

// stateRestored is called when the state machine begins again after an entry.
func (n *Server) stateRestored(index uint64, conf *raft.ConfState) {
	t, b := n.truths, &n.beliefs
	b.applied, b.configured = index, !conf.IsEmpty()
	switch {
	case !b.configured || !t.judged:
	case len(t.configurations) == 0:
		t.configurations = append(t.configurations, appliedConfiguration{index, rolesOf(conf)})
	default:
		n.judgeConfigurationAt(index, conf, "restores its state")
	}
}

// ProposalDecided is called when the core has accepted a proposal, or has refused it.
func (n *Server) ProposalDecided(err error) {
	if err == nil {
		n.beliefs.seen.proposed++
	}
	n.judgeReason("a proposal", err)
}

// judgeReason checks the answer of a core to a proposal or a change.
func (n *Server) judgeReason(what string, err error) {
	w := n.Cluster
	if err == nil && n.Status.Transferee == raft.None || !n.truths.judged || !w.Config.OwnCore || !n.IsAlive() {
		return
	}
	st := n.FreshStatus()
	line, _ := w.Checker.LedgerAt(st.Commit)
	leads := st.Role == raft.StateLeader
	switch {
	case err == nil && st.Transferee != raft.None:
		n.Violated(checker.Liveness, "accepted-during-transfer", "leads term %d and accepts %s while it transfers its leadership to n%d", st.Term, what, st.Transferee)
	case errors.Is(err, raft.ErrNotLeader) && leads,
		errors.Is(err, raft.ErrTransferring) && st.Transferee == raft.None,
		errors.Is(err, raft.ErrNoCommitInTerm) && (!leads || line.EntryTerm == st.Term),
		errors.Is(err, raft.ErrConfChangePending) && !leads,
		errors.Is(err, server.ErrNotRunning):
		n.Violated(checker.Liveness, "reason-untrue", "refuses %s (%v), but its status is %+v", what, err, *st)
	}
}

// ownSnapshot says what a process does about snapshots.
type ownSnapshot struct {
	newest     uint64 // the last entry of its newest durable snapshot
	saving     bool   // it has begun to save one, which is not durable yet
	noSpace    uint64 // how often the disk had been full by then
	installing bool
	alone      bool // the disk must have no older snapshot than newest, and the judge has not looked yet
	asked      bool // it has taken one during the call of the operator
}

// SnapshotBegun is called when the state machine has made a snapshot.
func (n *Server) SnapshotBegun(meta *raft.SnapshotMeta) {
	b := &n.beliefs
	if !n.truths.judged {
		return
	}
	if meta.Index != b.applied || n.isBusyWithSnapshot() {
		n.Violated(checker.Liveness, "snapshot-not-as-asked", "takes a snapshot up to entry %d. It has applied entry %d, and another snapshot is under way: %t", meta.Index, b.applied, n.isBusyWithSnapshot())
	}
	b.seen.snapshots++
	b.snapshot.saving, b.snapshot.asked, b.snapshot.noSpace = true, n.IsAskedForSnapshot, n.Disk.Stats().NoSpace
	if b.configured {
		n.judgeConfigurationAt(meta.Index, &meta.ConfState, "takes a snapshot")
	}
}

// isBusyWithSnapshot reports whether the server is certain to save or install a snapshot. It gives up its
// own one if the disk is full.
func (n *Server) isBusyWithSnapshot() bool {
	s := &n.beliefs.snapshot
	return s.installing || s.saving && s.noSpace == n.Disk.Stats().NoSpace
}

// JudgeSnapshotsAtRest checks a running server from time to time. A snapshot becomes durable by one sync
// after the other. If the server waits for no sync, it will never finish the snapshot. A durable one
// replaces the older ones.
func (n *Server) JudgeSnapshotsAtRest() {
	s := &n.beliefs.snapshot
	if (s.saving || s.installing) && n.isBusyWithSnapshot() && n.beliefs.syncs == n.Disk.Stats().Syncs {
		n.Violated(checker.Liveness, "snapshot-not-finished", "has begun to save or to install a snapshot, which is not durable, but it waits for no sync of its disk")
	}
	if !s.alone || s.saving {
		return
	}
	s.alone = false
	for i := range n.Disk.ViewFiles() {
		name, _, _ := n.Disk.ViewFile(i)
		if index, _, ok := storage.ParseSnapshotName(name); ok && index < s.newest {
			n.Violated(checker.Bound, "old-snapshot-kept", "has a durable snapshot up to entry %d and sent no other one, but it keeps that of entry %d", s.newest, index)
		}
	}
}

// SnapshotEnded is called when a snapshot is durable. The server has received it, or has taken it.
func (n *Server) SnapshotEnded(meta *raft.SnapshotMeta, received bool) {
	b := &n.beliefs
	b.snapshot.newest = max(b.snapshot.newest, meta.Index)
	b.snapshot.alone = n.truths.judged && n.Cluster.Config.OwnCore && n.Status.Role != raft.StateLeader
	if !received {
		b.snapshot.saving = false
		return
	}
	b.snapshot.installing = false
	b.seen.installed++
	n.stateRestored(meta.Index, &meta.ConfState)
}

// SnapshotDecided is called after SnapshotAsked, with the server's answer.
func (n *Server) SnapshotDecided(err error) {
	if !n.truths.judged || !n.IsAlive() {
		return
	}
	b, s := &n.beliefs, &n.beliefs.snapshot
	taken, needless := s.asked, b.applied == s.newest
	s.asked = false
	switch {
	case err == nil && (!taken || needless),
		errors.Is(err, server.ErrNothingNew) && !needless,
		errors.Is(err, server.ErrSnapshotPending) && (taken || !s.saving && !s.installing),
		errors.Is(err, server.ErrSnapshotTooLarge) && taken,
		errors.Is(err, vfs.ErrNoSpace) && (!taken || s.noSpace == n.Disk.Stats().NoSpace),
		errors.Is(err, server.ErrNotRunning):
		n.Violated(checker.Liveness, "snapshot-not-as-asked", "is asked for a snapshot and returns the error %v. It has applied entry %d, has a snapshot up to entry %d, and has begun a new one: %t",
			err, b.applied, s.newest, taken)
	}
}
