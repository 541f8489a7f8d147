package world

import (
	"fmt"
	"time"

	"raftsim/faults"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/sim"
)

// operator plays the people who run the cluster. It gives new servers an empty disk and starts
// them. It asks the leader for changes until the next membership is in force, and stops servers
// that are no longer members. It can see the state of all servers, and acts only on committed
// configurations.
//
// The order of its steps matters. It empties the disk of a server only when a configuration without
// that server is committed, and only then adds a server with the same id again. Then no other
// server relies on the lost data (see raft.InitialState: a server that joins abstains until it
// learns of its own addition).
type operator struct {
	world        *World
	voters       faults.Side
	learners     faults.Side
	joint        bool
	active       bool // a membership is not in force yet
	hasRequested bool // it has asked a leader for a change at least once
	begun        int  // number of Config.Memberships that it has begun
	leavesJoint  bool // it may have to end a joint configuration that leaders do not leave
	scheduled    bool // its next event is scheduled
	change       raft.ConfChange
	// Index of the newest configuration that it has seen committed, or of a snapshot with it.
	newest    uint64
	committed struct{ voters, learners faults.Side } // that configuration
}

const operatorProc sim.ProcID = 4001

// Transition is the way in which the operator changes memberships.
type Transition uint8

const (
	// TransitionSteps changes one server after the other. If Membership.Joint is set, all change at
	// once through a joint configuration.
	TransitionSteps Transition = iota
	// TransitionAuto changes all servers at once. The leader decides whether to use a joint
	// configuration.
	TransitionAuto
	// TransitionExplicit changes all servers at once through a joint configuration. The operator
	// asks the leader to leave it.
	TransitionExplicit
)

// TransitionNames returns the names of the transitions, by number.
func TransitionNames() []string { return []string{"steps", "auto", "explicit"} }

// Membership is a configuration that the operator has to bring about.
type Membership struct {
	Voters, Learners faults.Side
	Joint            bool // always through a joint configuration, even if a single step would do
}

// startNextMembership begins with the next membership of the plan, and reports whether there is
// one.
func (o *operator) startNextMembership() bool {
	plan := o.world.config.Memberships
	if o.begun == len(plan) {
		return false
	}
	m, ok := o.world.reachable(plan[o.begun])
	o.begun++
	if !ok {
		return o.startNextMembership()
	}
	o.voters, o.learners, o.joint, o.active = m.Voters, m.Learners, m.Joint, true
	return true
}

// done reports whether every wanted membership was reached.
func (o *operator) done() bool { return !o.active && o.begun == len(o.world.config.Memberships) }

// stop makes the operator give up its current membership. A change in progress continues.
func (o *operator) stop() { o.active = false }

func (o *operator) schedule(after time.Duration) {
	if !o.scheduled {
		o.scheduled = true
		k := &o.world.stage.Kernel
		k.Schedule(sim.Event{At: k.Now().Add(after), To: operatorProc, Kind: evOperate})
	}
}

// interval returns the time between two attempts of the operator.
func (o *operator) interval() time.Duration { return o.world.config.Raft.HeartbeatInterval }

// Deliver implements sim.Process.
func (o *operator) Deliver(ev sim.Event) {
	o.world.watch.EventStarted()
	o.scheduled = false
	if !o.active {
		o.removeFormerMembers()
		if !o.startNextMembership() {
			o.watchJoint()
			return
		}
	}
	o.takeStep()
	if o.active {
		o.schedule(o.interval())
		return
	}
	// Removed servers continue to run until then.
	after := 2 * o.world.config.Raft.ElectionTimeout
	if o.world.config.Impatient {
		// Messages of the old members are still on their way when the servers return.
		after = o.interval()
	}
	o.schedule(after)
}

// watchJoint makes sure that a joint configuration is left even if the operator has nothing else to
// do. Such a configuration may come into force long after the request, so the operator never stops
// checking.
func (o *operator) watchJoint() {
	if !o.leavesJoint {
		return
	}
	o.schedule(o.world.config.Raft.ElectionTimeout)
	if leader := o.world.server(o.world.Leader()); leader != nil && !leader.Paused() {
		o.leaveJoint(leader)
	}
}

// leaveJoint asks a leader to leave a joint configuration that the leader does not leave by itself.
// It reports whether there was one.
func (o *operator) leaveJoint(leader *node) bool {
	st, conf := leader.status(), leader.configuration()
	if len(conf.Outgoing) == 0 || conf.AutoLeave || st.ConfIndex > st.Commit {
		return false
	}
	o.change.Changes, o.change.Transition = o.change.Changes[:0], raft.ConfTransitionAuto
	o.requestChange(leader)
	return true
}

// takeStep asks for the next change. An impatient operator also asks for the one after it at once.
// The leader must refuse it while the first change is in progress.
func (o *operator) takeStep() {
	leader := o.world.server(o.world.Leader())
	if leader == nil || leader.Paused() || o.leaveJoint(leader) {
		return
	}
	if o.requestNextChange(leader) && o.world.config.Impatient && leader.running() {
		o.requestNextChange(leader)
	}
}

// requestNextChange asks a leader for the next change, and reports whether the change is in the
// log.
func (o *operator) requestNextChange(leader *node) bool {
	w := o.world
	st := leader.status()
	conf, index, ok := o.committedConfiguration(leader)
	voters, learners := sideOf(conf.Voters), sideOf(conf.Learners)
	members := voters | learners
	if !ok && st.ConfIndex < o.newest {
		return false // the leader was deposed and does not know it
	}
	if ok {
		o.noteMembers(members)
		if o.voters == 0 {
			o.active = false // no voter is left in the wanted membership
			return false
		}
	}
	switch {
	case !ok && (!w.config.Impatient || (o.voters|o.learners)&^members != 0):
		// A server that is to join may still be a member; only a committed configuration can tell.
		return false
	case !ok:
	case voters == o.voters && learners == o.learners:
		o.active = false
		w.watch.MembershipReached()
		return false
	}
	o.change.Changes = o.change.Changes[:0]
	for _, n := range w.nodes[:w.slots()] {
		side, wanted := faults.SideOf(n.Proc), raft.ConfChangeSingle{ID: n.id}
		switch {
		case o.voters&side != 0 && voters&side == 0:
			wanted.Type = raft.ConfChangeAddVoter
		case o.learners&side != 0 && learners&side == 0:
			wanted.Type = raft.ConfChangeAddLearner
		case (o.voters|o.learners)&side == 0 && members&side != 0:
			wanted.Type = raft.ConfChangeRemove
		default:
			continue
		}
		if members&side == 0 {
			n.join(index)
		}
		o.change.Changes = append(o.change.Changes, wanted)
	}
	if len(o.change.Changes) == 0 {
		return false // the change in progress is the last one
	}
	o.change.Transition = raft.ConfTransitionAuto
	transition, joint := w.transition(len(o.change.Changes))
	switch {
	case transition == TransitionExplicit:
		o.change.Transition, o.leavesJoint = raft.ConfTransitionExplicit, true
	case o.joint || joint:
		o.change.Transition = raft.ConfTransitionJoint
	case transition == TransitionSteps:
		// One change at a time, additions first, so that the cluster never gets smaller than
		// necessary.
		o.change.Changes = o.change.Changes[:o.firstStep(voters)+1]
		o.change.Changes = o.change.Changes[len(o.change.Changes)-1:]
	}
	return o.requestChange(leader)
}

// noteMembers records the members of a committed configuration. It gives up servers that lost their
// disks while they were joining, and former members that the core does not take back.
func (o *operator) noteMembers(members faults.Side) {
	for _, n := range o.world.nodes[:o.world.slots()] {
		switch {
		case members.Has(n.Proc):
			n.state = member
		case n.state == joining && (n.diskWiped || n.diskLost):
			o.dropServer(n)
		case o.wants(n) && !o.world.mayReturn(n):
			o.dropServer(n)
		}
	}
}

// committedConfiguration returns the configuration in force at a leader and its index, and whether
// it is committed and not joint. It is not if the operator has seen a newer one: then the leader
// was deposed without knowing it.
func (o *operator) committedConfiguration(leader *node) (conf raft.ConfState, index uint64, ok bool) {
	st := leader.status()
	conf = leader.configuration()
	voters, learners := sideOf(conf.Voters), sideOf(conf.Learners)
	// After a server has installed a snapshot, it knows its configuration only by the index of the
	// snapshot. The next leader may know the same configuration by its original, lower index.
	older := st.ConfIndex < o.newest && (voters != o.committed.voters || learners != o.committed.learners)
	if st.ConfIndex > st.Commit || older || len(conf.Outgoing) > 0 {
		return conf, 0, false
	}
	o.newest = max(o.newest, st.ConfIndex)
	o.committed.voters, o.committed.learners = voters, learners
	return conf, o.newest, true
}

// dropServer removes a server from the next membership. A fault destroyed its disk while it was
// joining, before it was known to be a member. A leader that has its addition in the log may
// already have asked it to vote. So it must not start again as the same member, and a cluster that
// waits for it may never get a quorum.
func (o *operator) dropServer(n *node) {
	side := faults.SideOf(n.Proc)
	o.voters &^= side
	o.learners &^= side
}

// requestChange sends the change to a leader, and reports whether the change is in the log.
func (o *operator) requestChange(leader *node) bool {
	o.hasRequested = true
	return leader.requestChange() == nil
}

// firstStep returns the position of the first change that adds a voter or a learner, or 0. A voter that is
// to become a learner must wait, if the disks that faults may damage would be half of the other voters.
func (o *operator) firstStep(voters faults.Side) int {
	damageable := o.world.config.Faults.Damageable
	needsAll := damageable != 0 && voters.Len()-1 <= 2*damageable.Len()
	for i, c := range o.change.Changes {
		if c.Type != raft.ConfChangeRemove && (!needsAll || !voters.Has(sim.ProcID(c.ID))) {
			return i
		}
	}
	return 0
}

// removeFormerMembers takes away the servers that are no longer members. They have learnt of their
// removal by now, or never will.
func (o *operator) removeFormerMembers() {
	w := o.world
	leader := w.server(w.Leader())
	if leader == nil {
		return
	}
	conf, _, ok := o.committedConfiguration(leader)
	if !ok {
		return
	}
	members := sideOf(conf.Voters) | sideOf(conf.Learners)
	for _, n := range w.nodes[:w.slots()] {
		if n.up() && !members.Has(n.Proc) && n.state != joining {
			n.kill(stage.Removed, 0)
			n.watch.Retired()
		}
	}
}

func sideOf(ids []uint64) (s faults.Side) {
	for _, id := range ids {
		s |= faults.SideOf(sim.ProcID(id))
	}
	return s
}

// Fold implements sim.Process.
func (o *operator) Fold(sim.Event, *sim.Digest) {}

// Describe implements sim.Process.
func (o *operator) Describe(_ sim.Event, dst []byte) []byte {
	if !o.active {
		return append(dst, "the operator stops servers that are no longer members"...)
	}
	return fmt.Appendf(dst, "the operator changes the membership to voters %v, learners %v", o.voters, o.learners)
}
