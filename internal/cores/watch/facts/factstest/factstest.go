// Package factstest has a run and servers that do nothing, for the tests of watchers.
package factstest

import (
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/sim"
)

// Config returns the configuration of a run with three servers, whose election timeout is a second.
func Config() facts.Config {
	return facts.Config{Servers: 3, Slots: 3, Abilities: server.AllAbilities(), Raft: raft.Config{ElectionTimeout: time.Second}, Findings: new(checker.Findings)}
}

// NewCluster returns the facts of a run with that configuration, in which all servers work.
func NewCluster() (*facts.Cluster, *CalmRun) {
	c, run := new(facts.Cluster), new(CalmRun)
	c.Reset(run, Config())
	for range c.Config.Servers {
		c.AddNode(new(facts.Node), RunningHost{}, nil)
	}
	return c, run
}

// Signatures returns the rules of the violations that watchers have reported.
func Signatures(c *facts.Cluster) (found []string) {
	for _, v := range c.Config.Findings.All() {
		found = append(found, v.Signature())
	}
	return found
}

// LeadingHost is a server of three voters. Its status is that of a leader with these indexes.
type LeadingHost struct {
	RunningHost
	Conf               raft.ConfState
	AppliedIndex, Last uint64
}

func (h *LeadingHost) Configuration() raft.ConfState { return h.Conf }
func (h *LeadingHost) ReadStatus(st *raft.Status) {
	*st = raft.Status{Role: raft.StateLeader, Term: 1, Commit: h.AppliedIndex, Applied: h.AppliedIndex, LastIndex: h.Last}
}

// Clock is a run that only knows the time.
type Clock struct {
	facts.Run
	Time sim.Time
}

func (c *Clock) Now() sim.Time       { return c.Time }
func (c *Clock) AfterFaults() string { return "after all faults ended" }
func (c *Clock) Steps() uint64       { return 1 }

// CalmRun is a run with three voters in which only the time changes.
type CalmRun struct{ Clock }

func (CalmRun) ReliableSince(sim.ProcID, sim.ProcID) sim.Time { return 0 }
func (CalmRun) CutSince(sim.ProcID, sim.ProcID) sim.Time      { return sim.Never }
func (CalmRun) MembershipSettled() bool                       { return true }
func (CalmRun) Leader() sim.ProcID                            { return 0 }
func (CalmRun) Voters() faults.Side                           { return faults.SideOf(1, 2, 3) }
func (r CalmRun) Members() (voters, learners faults.Side)     { return r.Voters(), 0 }

// RunningHost is a server that works.
type RunningHost struct{ facts.Host }

func (RunningHost) Running() bool { return true }
func (RunningHost) Paused() bool  { return false }

func (RunningHost) Configuration() raft.ConfState { return raft.ConfState{Voters: []uint64{1, 2, 3}} }
