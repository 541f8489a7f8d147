package cluster

// Servers can report the states of their Rafts with package raftstate.

import (
	"slices"

	"raftsim/internal/check/evidence"
	"raftsim/internal/check/reported"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
)

func reportsStates(s *programs.Set, r *clusterfile.Role) bool {
	return slices.ContainsFunc(s.Of(r), func(b *native.Binary) bool { return b != nil && b.ReportsStates })
}

func anyReportsStates(s *programs.Set) bool {
	return slices.ContainsFunc(s.File.Servers, func(r *clusterfile.Role) bool { return reportsStates(s, r) })
}

// newStates returns nil if no server can report. The self-check puts old disks back, and must show that the clients notice it.
func (w *world) newStates() *reported.Checker {
	if !anyReportsStates(w.programs) || w.switches.Control {
		return nil
	}
	config := reported.Config{
		Run: &w.stage, Found: w.add, Mistake: w.failWith,
		ChangesMembers: func() bool { return w.hasRetired },
	}
	if w.journal.HasStory() {
		config.Tell = w.journal.TellOf
	}
	return reported.New(config)
}

// concludeStates also notes servers that could report: they have a leader, are written in Go, and lack a known Raft library.
func (w *world) concludeStates(c *evidence.Counts) {
	mayHaveOwnRaft := func(n *node) bool { return n.binary().Binary == "" && len(n.binary().Raft) == 0 }
	if !anyReportsStates(w.programs) && c.ManyServers > 0 && c.HadLeader > 0 {
		c.States.Unable = evidence.One(slices.ContainsFunc(w.servers(), mayHaveOwnRaft))
	}
	w.states.Conclude(c)
}

// watchStates lets a new process of a server report.
func (n *node) watchStates(l *life, c *native.Config) {
	w := n.world
	if w.states == nil || n.runsSteps() {
		return
	}
	peers := w.leaders.RaftCluster(n.Proc)
	if !n.binary().ReportsStates {
		if slices.ContainsFunc(w.servers(), func(peer *node) bool { return peers.Has(peer.Proc) && reportsStates(w.programs, peer.role) }) {
			w.states.NoteUnseen()
		}
		return
	}
	losses := func() uint64 { return n.Disk.Stats().Wipes + n.exits.DamagedReads() }
	l.states = w.states.Process(reported.Machine{Proc: n.Proc, Peers: peers, Losses: losses, LogsLeader: n.role.LogsTerm()})
	c.States = func(r native.StateReport) { l.states.Take(reported.Report{Message: r.Message, Where: r.Where}) }
}
