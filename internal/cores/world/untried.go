package world

import (
	"raftsim/faults"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/kind"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/scenarios/workload"
)

// adapt leaves out what the core cannot do, and notes it. The operator and the faults ask the other
// methods in this file when their time comes.
func (w *World) adapt(c *Config) {
	w.untried, w.requested, w.lostFinalReads, w.abilities = 0, 0, false, server.AllAbilities()
	if c.NewCore != nil { // Abilities.ReusedIDs promises an empty disk
		c.KeepDisks = false
	}
	if c.Abilities == nil {
		return
	}
	w.abilities = *c.Abilities
	can, reads := &w.abilities, &c.Plan.Reads
	leaderReads := can.ReadIndex || can.LeaderReads
	if asked := reads.Leader + reads.Lease + reads.Follower; !leaderReads {
		if asked > 0 || c.Plan.FinalReads {
			w.untried |= contract.UntriedReadIndex
		}
		reads.Log += asked
		w.lostFinalReads = c.Plan.FinalReads
		reads.Leader, reads.Lease, reads.Follower, c.Plan.FinalReads = 0, 0, 0, false
	}
	if !can.ReadIndex && (reads.Follower > 0 || c.Plan.FinalReads) {
		w.untried |= contract.UntriedFollowerReads
		reads.Leader += reads.Follower
		reads.Follower = 0
	}
	if c.Raft.LeaseReads && !can.LeaseReads {
		c.Raft.LeaseReads = false
		if leaderReads {
			w.untried |= contract.UntriedLeases
		}
	}
	if c.Server.SnapshotEntries > 0 && !can.Snapshots {
		w.untried |= contract.UntriedSnapshots
	}
}

// clientSession returns the session that the clients call.
func (w *World) clientSession() workload.Session {
	if w.abilities.LeaderReads && !w.abilities.ReadIndex {
		return leaderReadSession{&w.quiet}
	}
	return &w.quiet
}

// leaderReadSession sends to the leader the follower reads that adapt cannot remove: the final ones, and those of
// a case's lines. Both kinds are linearizable, so the checks stay the same.
type leaderReadSession struct{ *quietSession }

// Read implements workload.Session.
func (s leaderReadSession) Read(choice int64) client.ReadKind {
	if kind := s.quietSession.Read(choice); kind != client.ReadFollower {
		return kind
	}
	return client.ReadLeader
}

// lacks returns the forms of a change that the core does not have.
func (c *Config) lacks() faults.Lacks {
	if c.Abilities == nil {
		return faults.Lacks{}
	}
	return faults.Lacks{Learners: !c.Abilities.Learners, Joint: !c.Abilities.JointChanges}
}

// lacks notes what was left out if the core does not have an ability for it. It reports whether the
// ability is missing.
func (w *World) lacks(ability bool, what contract.Untried) bool {
	if !ability {
		w.untried |= what
		w.watch.Tell(kind.Told, "the run skips that: the core does not declare "+what.Names()[0], "skipped", 1)
	}
	return !ability
}

// reachable returns the part of a wanted membership that the core can have. ok is false if there is
// none.
func (w *World) reachable(m Membership) (_ Membership, ok bool) {
	can := &w.abilities
	if w.lacks(can.ChangesMembers(), contract.UntriedChanges) {
		return m, false
	}
	if !can.Learners {
		m.Learners = 0
	}
	m.Joint = m.Joint && can.JointChanges
	return m, true
}

// transition returns how the core can make a number of changes at once: by the wanted transition,
// in steps, or through a joint configuration.
func (w *World) transition(changes int) (t Transition, joint bool) {
	can := &w.abilities
	t = w.config.Transition
	if (t == TransitionExplicit || t == TransitionAuto && changes > 1) && !can.JointChanges {
		return TransitionSteps, false
	}
	if t == TransitionExplicit {
		return t, false
	}
	return t, !can.SingleChanges
}

// mayReturn reports whether a server that is not a member may be added to the membership.
func (w *World) mayReturn(n *node) bool {
	return n.state == spare || n.state == joining || w.abilities.ReusedIDs
}

// wants reports whether a server is in the membership that the operator has to bring about.
func (o *operator) wants(n *node) bool { return (o.voters | o.learners).Has(n.Proc) }
