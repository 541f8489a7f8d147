package server

import (
	"slices"

	"raftsim/raft"
)

// This file has what a Driver does about the membership. It follows the changes in the log by itself,
// and compares them with the members that the Raft reports.

// noteChanges adds the configurations that new entries of the log make.
func (d *Driver) noteChanges(entries []raft.Entry) {
	for i := range entries {
		e := &entries[i]
		if !isChange(*e) {
			continue
		}
		change, ok := e.Change()
		if !ok {
			breach("Driver.Write: entry %d has the Type EntryConfChange, but its Data is not from raft.AppendConfChange", e.Index)
		}
		d.configs = append(d.configs, configuration{e.Index, resultOf(&change, d.configs[len(d.configs)-1].conf)})
	}
}

// resultOf returns the configuration after a change in the log. An impossible change has no effect.
func resultOf(change *raft.ConfChange, before raft.ConfState) raft.ConfState {
	if !change.Result.IsEmpty() {
		return change.Result
	}
	if after, err := before.After(change); err == nil {
		return after
	}
	return before
}

// configAt returns the configuration after an entry.
func (d *Driver) configAt(index uint64) *configuration {
	i := len(d.configs) - 1
	for i > 0 && d.configs[i].index > index {
		i--
	}
	return &d.configs[i]
}

// inForce returns the configuration that the Raft uses, and the entry that has made it. If no entry
// fits, it names the one that should, so that the checkers report the difference.
func (d *Driver) inForce(s *State) configuration {
	due := d.configAt(s.LastIndex)
	if d.can.AppliedConfigurations {
		due = d.configAt(s.Commit)
	}
	if !d.can.ChangesMembers() {
		return *due
	}
	var fitting *configuration
	for i := range d.configs {
		if c := &d.configs[i]; hasSameMembers(&c.conf, &s.Members) && (c.index <= due.index || fitting == nil) {
			fitting = c
		}
	}
	if fitting == nil {
		return configuration{due.index, s.Members.Clone()}
	}
	return *fitting
}

func hasSameMembers(a, b *raft.ConfState) bool {
	same := func(a, b []uint64) bool {
		return len(a) == len(b) && !slices.ContainsFunc(a, func(id uint64) bool { return !slices.Contains(b, id) })
	}
	return same(a.Voters, b.Voters) && same(a.Outgoing, b.Outgoing) && same(a.Learners, b.Learners)
}

// mayLead reports whether this server votes, or its removal is not known to be committed (thesis §4.2.2).
func (d *Driver) mayLead(s *State) bool {
	return s.Members.IsVoter(d.cfg.ID) || d.configAt(max(s.Commit, d.committed())).conf.IsVoter(d.cfg.ID)
}

// isRemovedLeader reports whether the Raft goes on leading after its removal. Many leave it to their
// application to end that.
func (d *Driver) isRemovedLeader(s *State) bool { return s.Role == raft.StateLeader && !d.mayLead(s) }

// isLeaving reports whether a leader must not append more, because it waits for its own removal to take effect.
// The others may need its vote afterwards, which it would refuse if it had the longer log.
func (d *Driver) isLeaving() bool {
	return d.can.AppliedConfigurations && !d.configAt(d.disk.last()).conf.IsVoter(d.cfg.ID)
}

// isFromFormerMember reports whether a message asks for a vote for a server that is known to be removed.
// Such a server would depose one leader after the other (thesis §4.2.3). A new member has a newer log.
// Without a leader, the Raft must see the term of the request: a voter that lags may have spent its vote in it.
func (d *Driver) isFromFormerMember(m *raft.Message) bool {
	inUse := d.configAt(d.disk.last()).index
	if d.can.AppliedConfigurations {
		inUse = d.configAt(d.committed()).index
	}
	knows := func(c configuration) bool { return c.index >= inUse && c.conf.IsMember(m.From) }
	last := raft.EntryID{Index: m.Index, Term: m.LogTerm}
	return (m.Type == raft.MsgVote || m.Type == raft.MsgPreVote) && !slices.ContainsFunc(d.configs, knows) &&
		!last.NewerThan(raft.EntryID{Index: d.live.LastIndex, Term: d.live.LastTerm})
}

// commitsAhead reports whether a single voter relies on a commitment for its next change, and its disk lacks that
// entry: the last change, or the first entry of its term.
func (d *Driver) commitsAhead() bool {
	shown, believed := d.disk.Status().Commit, min(d.live.Commit, d.disk.last())
	return shown < believed && (d.configAt(believed).index > shown || d.termAt(shown) != d.live.Term)
}

// ProposeConfChange implements Core.
func (c driven) ProposeConfChange(now int64, asked *raft.ConfChange) (index, term uint64, err error) {
	adapter, ok := c.adapter.(changer)
	if !ok {
		return 0, 0, raft.ErrUnsupported
	}
	change := raft.ConfChange{Transition: asked.Transition, Changes: slices.Clone(asked.Changes)}
	if change.Result, err = c.state.Members.After(&change); err != nil {
		return 0, 0, err
	}
	if c.commitsAhead() {
		return 0, 0, raft.ErrConfChangePending
	}
	index, term, err = c.offer(now, isChange, func() { adapter.ProposeChange(change) })
	if err == raft.ErrProposalDropped { // that would mean a full log, but the reason is not known
		err = Error("server: the Raft has not appended the change")
	}
	return index, term, err
}

// ConfState implements Core.
func (c driven) ConfState(index uint64) raft.ConfState { return c.configAt(index).conf }

// Members implements Driven.
func (c driven) Members() raft.ConfState { return c.state.Members }
