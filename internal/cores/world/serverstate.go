package world

import (
	"raftsim/raft"
	"raftsim/raft/server"
)

// status returns the server's status. Like the other methods here, it marks the server's code as
// running, so that a panic is attributed to the server.
func (n *node) status() raft.Status {
	caller := n.world.enterTestedCode()
	st := n.server.Status()
	n.world.stage.Code = caller
	return st
}

func (n *node) readStatus(st *raft.Status) {
	caller := n.world.enterTestedCode()
	n.server.ReadStatus(st)
	n.world.stage.Code = caller
}

func (n *node) deadline() int64 {
	caller := n.world.enterTestedCode()
	at := n.server.Deadline()
	n.world.stage.Code = caller
	return at
}

// appliedState returns the index of the last entry that the server has applied, and the hash of the
// state after it.
func (n *node) appliedState() (index, hash uint64) {
	caller := n.world.enterTestedCode()
	index, hash = n.server.Applied()
	n.world.stage.Code = caller
	return index, hash
}

// appliedIndex returns the last index that the server has applied, 0 while it is down.
func (n *node) appliedIndex() uint64 {
	if !n.up() {
		return 0
	}
	index, _ := n.appliedState()
	return index
}

// configuration returns the configuration in force at the server.
func (n *node) configuration() raft.ConfState {
	if driven, ok := n.core.(server.Driven); ok {
		return driven.Members()
	}
	st := n.status()
	last := st.LastIndex
	if n.world.abilities.AppliedConfigurations {
		last = st.ConfIndex
	}
	caller := n.world.enterTestedCode()
	conf := n.core.ConfState(last)
	n.world.stage.Code = caller
	return conf
}
