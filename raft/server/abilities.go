package server

import "slices"

// Abilities say what a Core can do besides elections and replication, and by which rules it changes
// the membership. The simulator asks a core for nothing that is missing here, and judges it by the
// rules that it follows. The zero value describes a Raft with only figure 2 of the paper.
type Abilities struct {
	// ReadIndex: Core.ReadIndex works on each server. Without it and LeaderReads, clients read through the log.
	ReadIndex bool
	// LeaderReads: Core.ReadIndex works on the leader, and returns raft.ErrNotLeader on other servers. These
	// redirect the client. ReadIndex includes this ability.
	LeaderReads bool
	// LeaseReads: a leader answers lease reads without a round of messages. Without it, ReadIndex
	// takes the round for these reads too.
	LeaseReads bool
	// Transfer: Core.TransferLeader works.
	Transfer bool
	// Snapshots: the core forgets entries that a snapshot replaces (Core.Snapshotted), and sends
	// the snapshot to followers that need them. Without it, every log stays whole.
	Snapshots bool

	// SingleChanges: Core.ProposeConfChange changes one server at a time.
	SingleChanges bool
	// JointChanges: it changes several servers at once through a joint configuration (paper §6).
	JointChanges bool
	// Learners: a configuration can have members that do not vote.
	Learners bool
	// ReusedIDs: a server that was removed may join again under its old id, with an empty disk.
	ReusedIDs bool
	// LostEntries: the core starts with a log that lacks entries which it had acknowledged
	// (raft.InitialState.Lost). Without it, no disk is damaged.
	LostEntries bool

	// AppliedConfigurations: a configuration takes effect when its entry is committed or applied.
	// Otherwise it takes effect when the entry is in the log. Of such a core, Status.ConfIndex is the
	// entry that made the configuration in effect, and ConfState(Status.ConfIndex) returns it.
	AppliedConfigurations bool
	// EarlyChanges: a leader accepts a change of the membership before it has committed an entry of
	// its own term. The core must prevent by other means that two leaders make changes at the same
	// time.
	EarlyChanges bool

	// The remaining fields are promises that go beyond the paper. They change no run, but add rules.

	// PreVote: a server asks whether it can win before it begins a term, unless
	// raft.Config.DisablePreVote is set (thesis §9.6).
	PreVote bool
	// CheckQuorum: a leader steps down if no majority answers, unless raft.Config.DisableCheckQuorum
	// is set (thesis §6.2).
	CheckQuorum bool
	// FastCatchUp: a leader finds the end of a follower's log in a few rounds, and then sends as many
	// entries as raft.Config allows. Without it, each step of a follower counts as progress.
	FastCatchUp bool
	// AsyncWrites: a leader sends heartbeats while its disk hangs.
	AsyncWrites bool
	// Strict: the core keeps the rules that neither safety nor progress needs. It responds to each
	// append, learns terms also from servers outside its configuration, completes each transfer whose
	// target has caught up, and sends no needless messages or snapshots.
	Strict bool
}

// promise is a field of Abilities that adds rules.
type promise struct {
	name     string
	declared *bool
}

func (a *Abilities) promises() []promise {
	return []promise{{"PreVote", &a.PreVote}, {"CheckQuorum", &a.CheckQuorum}, {"FastCatchUp", &a.FastCatchUp}, {"AsyncWrites", &a.AsyncWrites}, {"Strict", &a.Strict}}
}

// Undeclared returns the names of the promises beyond the paper that the core does not make.
func (a Abilities) Undeclared() (names []string) {
	for _, p := range a.promises() {
		if !*p.declared {
			names = append(names, p.name)
		}
	}
	return names
}

// Promising returns the abilities with the promises of these names.
func (a Abilities) Promising(names ...string) Abilities {
	for _, p := range a.promises() {
		*p.declared = *p.declared || slices.Contains(names, p.name)
	}
	return a
}

// AllAbilities returns the abilities of this project's own core.
func AllAbilities() Abilities {
	return Abilities{
		ReadIndex: true, LeaseReads: true, Transfer: true, Snapshots: true,
		SingleChanges: true, JointChanges: true, Learners: true, ReusedIDs: true, LostEntries: true,
		PreVote: true, CheckQuorum: true, FastCatchUp: true, AsyncWrites: true, Strict: true,
	}
}

// ChangesMembers reports whether the core can change the membership at all.
func (a Abilities) ChangesMembers() bool { return a.SingleChanges || a.JointChanges }
