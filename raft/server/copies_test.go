package server

import (
	"maps"
	"slices"
	"testing"

	"raftsim/raft"
)

// copied returns a copy of the files of a stopped server.
func (d *disk) copied() *disk {
	c := newDisk()
	for name, n := range d.names {
		c.names[name] = &node{view: slices.Clone(n.view), durable: slices.Clone(n.view)}
	}
	c.durable = maps.Clone(c.names)
	return c
}

// restoreFrom replaces the disk of a stopped server and starts it.
func (r *rig) restoreFrom(d *disk) {
	r.t.Helper()
	r.disk = d.copied()
	r.disk.host = r.host
	r.running()
}

// operating.md: a single member that is restored from a copy has forgotten acknowledged
// entries, and the cluster loses a write that was reported to a client as done.
func TestOneMemberFromACopyLosesWrites(t *testing.T) {
	c := newCluster(t, 3)
	leader := c.elect(1)
	c.open(5)
	c.rig(2).stop()
	copied := c.rig(2).disk.copied()
	c.rig(2).running()
	c.beat(leader)

	c.cut = 3
	leader.request(ask(5, 2, 1))
	c.settle()
	c.want(ok(1, 5, 2, 1, 6)) // n1 and n2 have it
	c.rig(2).stop()
	c.rig(2).restoreFrom(copied)
	c.cut = 1
	next := c.elect(2)
	c.beat(next)
	if got := number(next.kv.Lookup(5)); got != 0 {
		t.Errorf("the cluster still has #%d, so the warning is wrong", got)
	}
}

// operating.md: copies of all members that were made while all were stopped can replace all
// members at once.
func TestAllMembersFromCopies(t *testing.T) {
	c := newCluster(t, 3)
	leader := c.elect(1)
	c.open(5)
	leader.request(ask(5, 2, 1))
	c.settle()
	var copies []*disk
	for _, r := range c.rigs {
		r.stop()
		copies = append(copies, r.disk.copied())
	}
	c.wire, c.replies = nil, nil
	for _, r := range c.rigs {
		r.running()
	}
	c.elect(3).request(ask(5, 3, 1))
	c.settle()
	for i, r := range c.rigs {
		r.stop()
		r.restoreFrom(copies[i])
	}
	c.wire, c.replies = nil, nil
	leader = c.elect(2)
	leader.request(ask(5, 3, 1))
	c.settle()
	c.beat(leader)
	for _, r := range c.rigs {
		if got := number(r.kv.Lookup(5)); got != 3 {
			t.Errorf("n%d has #%d, want #3", r.id, got)
		}
	}
}

// operating.md: one change replaces a dead member by a new one.
func TestReplaceADeadMember(t *testing.T) {
	c := newCluster(t, 3)
	leader := c.elect(1)
	c.open(5)
	c.rig(3).stop()
	c.rigs = append(c.rigs, newJoiner(t, 4, 0).running())
	c.pass(0)
	if err := leader.server.ProposeConfChange(c.now, replace(3, 4)); err != nil {
		t.Fatal(err)
	}
	c.settle()
	c.beat(leader)
	c.beat(leader)
	if conf := c.rig(4).server.ConfState(); !slices.Equal(conf.Voters, []uint64{1, 2, 4}) || conf.IsJoint() {
		t.Errorf("the new member knows of %+v", conf)
	}
}

func replace(old, next uint64) *raft.ConfChange {
	return &raft.ConfChange{Changes: []raft.ConfChangeSingle{
		{Type: raft.ConfChangeAddVoter, ID: next}, {Type: raft.ConfChangeRemove, ID: old},
	}}
}
