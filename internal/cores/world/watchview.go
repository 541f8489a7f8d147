package world

import (
	"raftsim/faults"
	"raftsim/internal/cores/watch"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/sim"
)

// This file implements the interfaces through which watchers see a run. No method changes the run.

// runView implements facts.Run.
type runView struct{ *World }

func (v runView) Now() sim.Time                    { return v.stage.Kernel.Now() }
func (v runView) Steps() uint64                    { return v.stage.Kernel.Steps() }
func (v runView) AfterFaults() string              { return v.stage.AfterFaults() }
func (v runView) Blocked(from, to sim.ProcID) bool { return v.stage.Network.Blocked(from, to) }

// ReliableSince also knows the losses that have not struck. If most appends are lost, for example,
// a link without appends has lost nothing, but another leader could not use it either.
func (v runView) ReliableSince(from, to sim.ProcID) sim.Time {
	since := v.stage.Network.ReliableSince(from, to)
	if v.config.losesMost() {
		since = max(since, sim.Time(v.config.Window))
	}
	return since
}
func (v runView) CutSince(from, to sim.ProcID) sim.Time { return v.stage.Network.CutSince(from, to) }
func (v runView) MembershipSettled() bool {
	return !v.operator.active && v.members.all == v.members.voters|v.members.learners
}
func (v runView) Voters() faults.Side { return v.members.voters }
func (v runView) Effect(slot uint32) (sim.Disturbance, bool) {
	return v.stage.Engine.Effect(slot)
}

func (v runView) PendingMembership() string {
	if !v.config.Settle || v.operator.done() {
		return ""
	}
	return string(v.operator.Describe(sim.Event{}, nil))
}

// serverView implements facts.Host.
type serverView struct{ *node }

func (v serverView) Up() bool                      { return v.up() }
func (v serverView) Running() bool                 { return v.running() }
func (v serverView) Dying() bool                   { return v.Death != stage.Alive }
func (v serverView) Spare() bool                   { return v.state == spare }
func (v serverView) DiskLost() bool                { return v.diskLost }
func (v serverView) DelayedMessages() uint64       { return v.Machine.Delayed }
func (v serverView) LocalTime() int64              { return v.localTime() }
func (v serverView) Status() raft.Status           { return v.node.status() }
func (v serverView) ReadStatus(st *raft.Status)    { v.readStatus(st) }
func (v serverView) Applied() (index, hash uint64) { return v.appliedState() }
func (v serverView) Configuration() raft.ConfState { return v.configuration() }
func (v serverView) JoinedAfter() uint64           { return v.joinedAfter }

// Counters returns the counters of the server, zero if it panicked while it started.
func (v serverView) Counters() server.Counters {
	if v.server == nil {
		return server.Counters{}
	}
	return v.server.Counters()
}

func (v serverView) HasReady() bool {
	caller := v.world.enterTestedCode()
	has := v.core.HasReady()
	v.world.stage.Code = caller
	return has
}

func (v serverView) Entry(index uint64) (e raft.Entry, held, known bool) {
	core, known := v.core.(interface {
		Entry(index uint64) (raft.Entry, bool)
	})
	if known {
		caller := v.world.enterTestedCode()
		e, held = core.Entry(index)
		v.world.stage.Code = caller
	}
	return e, held, known
}

func (v serverView) Stable() (index uint64, known bool) {
	core, known := v.core.(interface{ Stable() uint64 })
	if known {
		caller := v.world.enterTestedCode()
		index = core.Stable()
		v.world.stage.Code = caller
	}
	return index, known
}

func (v serverView) LeaseHeld() (held, known bool) {
	core, known := v.core.(interface{ LeaseHeld(now int64) bool })
	if known {
		caller := v.world.enterTestedCode()
		held = core.LeaseHeld(v.localTime())
		v.world.stage.Code = caller
	}
	return held, known
}

// newWatcher returns the watcher of a run, nil if the run has no watchers.
func (w *World) newWatcher(v *sim.Vocabulary, c *Config) *watch.Watcher {
	if c.Watch.None {
		return nil
	}
	strategy := c.Routing.Strategy
	if strategy == StrategyDirect && c.Forward {
		strategy = StrategyProxy
	}
	front := c.Routing.Front
	front.Mode = c.Routing.Strategy.mode()
	compacts := c.NewCore == nil || c.Abilities != nil && c.Abilities.Snapshots
	w.watcher.Reset(runView{w}, facts.Config{
		Vocabulary: v, Application: c.Application, Session: w.session, Noisy: c.Noisy, ElectionPurpose: PurposeElection,
		Abilities: w.abilities, OwnCore: c.NewCore == nil, Limited: compacts && w.abilities.Strict, Compacts: compacts, Raft: c.Raft, Server: c.Server, ChangesOptions: c.ChangeOptions.Num > 0, Costs: c.ApplyCost > 0, ApplyCost: c.ApplyCost, Slowness: c.Slowness, EntryTime: c.EntryTime, LossyLinks: c.losesMost(), DecodeDisks: c.DecodeDisks, Servers: c.Servers, Slots: w.slots(),
		Strategy: uint8(strategy), Forwards: strategy == StrategyProxy || strategy == StrategyBalancerAny, Front: front, AttemptTimeout: c.Client.AttemptTimeout, Window: c.Window, Liveness: c.Liveness,
		Findings: &w.stage.Findings, Budget: c.Budget, Tracer: c.Tracer, Narrator: c.Narrator, Events: c.Events,
		Selection: c.Watch,
	})
	return &w.watcher
}
