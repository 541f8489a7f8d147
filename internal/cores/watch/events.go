package watch

import (
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/front"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/sim"
)

// Hosts call these methods when an event happens, once per event. All of them may be called on nil.

// Events of a run.

// EventStarted is called before the kernel's next event is handled.
func (w *Watcher) EventStarted() {
	if w != nil {
		w.updateTime()
	}
}

// ClocksBroken is called when a clock exceeds the error that leases allow for.
func (w *Watcher) ClocksBroken() {
	if w != nil {
		w.clocksBroken = true
		w.exemptions.Add(checker.ExemptBrokenClocks)
	}
}

// LeasesVoid is called when leases no longer guarantee anything.
func (w *Watcher) LeasesVoid() {
	if w != nil {
		w.leasesVoid = true
		w.exempt(checker.ExemptVoidLeases, w.config.Raft.LeaseReads)
	}
}

// MembershipReached is called when the membership that the operator had to bring about is in force.
func (w *Watcher) MembershipReached() {
	if w != nil {
		w.counts.MembershipsReached++
	}
}

// ServersKeptDown is called with the servers that stay down for the first half of the quiet end.
func (w *Watcher) ServersKeptDown(servers faults.Side) {
	if w != nil {
		w.counts.Absences += uint64(servers.Len())
		w.story.KeptDown(servers)
	}
}

// DeadlineReached is called at each deadline. Deadline 1 is after half of the quiet end, 2 is one
// election timeout before its end, and 3 is the end.
func (w *Watcher) DeadlineReached(number int) {
	if w != nil {
		w.judgeDeadline(number)
	}
}

// Events of a server's machine.

// DiskReady is called when the disk holds the first state of a member.
func (n *Server) DiskReady() {
	if n != nil {
		n.watcher.disks.diskReady(n)
	}
}

// DiskSynced is called when a sync of the disk has completed, even if the process that asked for it
// is dead.
func (n *Server) DiskSynced() {
	if n != nil {
		n.watcher.disks.synced(n)
	}
}

// DiskDamaged is called when a fault has damaged the disk, or will damage its next write.
func (n *Server) DiskDamaged(wiped bool) {
	if n != nil {
		if wiped {
			n.watcher.disks.diskWiped(n)
		}
		n.watcher.judges.Damaged(n.id)
		n.health.damaged = true
	}
}

// JoinStarted is called when the machine has got the empty disk of a new member. again says that
// the machine held another member before.
func (n *Server) JoinStarted(again bool) {
	if n != nil {
		n.joinStarted(again)
		n.health.damaged = false
	}
}

// DiskDisturbed is called when a fault begins that keeps the disk from its work until a time.
func (n *Server) DiskDisturbed(until sim.Time) {
	if n != nil {
		n.health.disturbed(until)
	}
}

// Slowed is called when a fault makes the server slow until a time.
func (n *Server) Slowed(until sim.Time) {
	if n != nil {
		n.health.disturbed(until)
		n.slowUntil = max(n.slowUntil, until)
	}
}

// PreVoteVaries is called when a server restarts with another option for pre-vote than the others.
// Without pre-vote, one server can disturb the cluster for ever.
func (n *Server) PreVoteVaries() {
	if n != nil {
		n.watcher.progress.noPreVote = n.watcher.exempt(checker.ExemptNoPreVote, true)
	}
}

// Retired is called when the operator has stopped a server because it is no longer a member.
func (n *Server) Retired() {
	if n != nil {
		n.watcher.counts.Retired++
	}
}

// Resumed is called when the machine continues after a pause.
func (n *Server) Resumed() {
	if n != nil {
		n.announcedAt, n.resumedAt = n.host.LocalTime(), n.watcher.run.Now()
		n.health.disturbed(n.resumedAt)
	}
}

// WorkQueued is called when an event has to wait because the server is busy.
func (n *Server) WorkQueued() {
	if n != nil {
		n.watcher.counts.Waited++
	}
}

// InputWaited is called before a server handles a message, a completed sync or a deadline that has
// waited for it. A server whose own input waits for more than a heartbeat interval does not work, just
// like a link that needs so long.
func (n *Server) InputWaited(d time.Duration) {
	if n == nil || n.watcher.run.Now().Add(-d) < n.slowUntil {
		return
	}
	w := n.watcher
	n.busyAt = w.run.Now()
	if w.exempt(checker.ExemptWorkTakesTime, d > w.config.Raft.HeartbeatInterval) {
		n.health.disturbed(n.busyAt)
		n.announcedAt = n.host.LocalTime() // its deadline may wait too
	}
}

// RequestShed is called when a busy server drops a request that has waited for too long.
func (n *Server) RequestShed() {
	if n == nil {
		return
	}
	w := n.watcher
	w.counts.Shed++
	if now := w.run.Now(); now > n.slowUntil {
		w.shedAt = now
	}
}

// ProcessStarting is called when a process is about to read the disk. repaired says that damage was
// taken back which the process could not have noticed.
func (n *Server) ProcessStarting(repaired bool) {
	if n != nil {
		n.processStarting(repaired)
	}
}

// StartRefused is called when the process refused to start. excused says that a fault caused this.
func (n *Server) StartRefused(err error, excused bool) {
	if n != nil {
		n.watcher.counts.StartsRefused++
		n.watcher.story.StartRefused(&n.told, err)
		n.health.disturbed(n.watcher.run.Now())
		n.health.failed = !excused
		if excused {
			n.watcher.disks.startRefused(n, err)
		}
	}
}

// Failed is called when the process ends by itself, and no fault explains that.
func (n *Server) Failed() {
	if n != nil {
		n.health.failed = true
	}
}

// ProcessEnding is called just before the process ends. Its state can still be read.
func (n *Server) ProcessEnding(how stage.DeathCause) {
	if n != nil {
		n.processEnding(how)
	}
}

// ProcessClosed is called when the server has closed its files, before the process ends.
func (n *Server) ProcessClosed(how stage.DeathCause) {
	if n != nil && how != stage.Panicked {
		n.judgeOpenFiles()
	}
}

// ProcessEnded is called when the process has ended. After a power loss, data that was not synced
// is gone.
func (n *Server) ProcessEnded(how stage.DeathCause) {
	if n != nil {
		n.processEnded(how)
		n.health.down = n.watcher.run.Now()
		if how == stage.Crashed || how == stage.PowerLost || how == stage.Removed {
			n.health.failed = false
		}
	}
}

// These events reach a server. For each there is a call before, and one after the server handles
// it. The actions of the server are reported in between.

// SyncArrived is called before the server handles a completed sync.
func (n *Server) SyncArrived(done disk.Completion) {
	if n != nil {
		n.beliefs.syncs++
		n.writeCompleted(done)
	}
}

// PacketArrived is called before MessageArrived, with the time at which the message was sent.
func (n *Server) PacketArrived(sent sim.Time) {
	if n != nil && sent < n.watcher.calm.since {
		n.watcher.calm.earlier++
	}
}

// MessageArrived is called before the server handles a message from another server.
func (n *Server) MessageArrived(m *raft.Message) {
	if n != nil {
		n.handles, n.handled, n.hearsOfLoss = true, m.Type, n.isNewLoss(m)
		n.requestBegins(m)
		n.watcher.story.MessageArrived(&n.told, m)
		n.messageArrived(m)
		n.accountArrival(m)
		if m.Type == raft.MsgSnap {
			n.watcher.end.pieceAt = n.watcher.run.Now()
		}
		if m.Type == raft.MsgReadIndex && !n.watcher.config.NoRequests {
			n.readForwarded(m)
		}
		if m.Type == raft.MsgAppResp && m.Abstaining {
			n.followerLostData(m.From)
		}
	}
}

// MessageHandled is called after that.
func (n *Server) MessageHandled(m *raft.Message) {
	if n == nil {
		return
	}
	n.requestEnds(m)
	if !n.watcher.config.NoReactions {
		n.messageOver(m)
		n.judgeTerm(m)
		n.accountAnswer(m)
	}
	if !n.watcher.config.NoRequests {
		n.watcher.appendAcknowledged(n, m)
		n.watcher.story.MessageHandled(&n.told, m, len(n.writes) > 0)
	}
}

// RequestArrived is called before the server handles a request.
func (n *Server) RequestArrived(r *client.Request) {
	if n != nil && !n.watcher.config.NoRequests {
		n.requestHops = r.Hops
		n.clientAsked(r)
		n.watcher.requestArrived(n, r)
		n.readArrived(r)
		if !n.watcher.config.NoDuties {
			n.routedRequestArrived(r)
			n.kept.arrived(r)
			n.accountRequest(r)
		}
	}
}

// RequestHandled is called after that.
func (n *Server) RequestHandled(r *client.Request) {
	if n != nil && !n.watcher.config.NoRequests && !n.watcher.config.NoDuties {
		n.judgeSwallowedRequest(r)
		n.countHeld()
		n.accountHandled(r)
	}
}

// ChangeBegins is called before an operator asks the server to change the membership.
func (n *Server) ChangeBegins() {
	if n != nil {
		n.idleBefore = n.isIdleLeader()
		n.asked = askedChange{n.scratch.Term, n.scratch.ConfIndex}
	}
}

// ChangeRequested is called when an operator has asked the server to change the membership. err is
// the server's answer.
func (n *Server) ChangeRequested(err error) {
	if n != nil {
		n.changeDecided(err)
		n.changeRequested(err)
	}
}

// EventHandled is called after every event that the server survived.
func (n *Server) EventHandled() {
	if n != nil {
		n.eventHandled()
		n.handles = false
	}
}

// Calls of a server to its host: server.Host.

// MomentReached is called at every moment at which the server can die.
func (n *Server) MomentReached(m server.Moment) {
	if n != nil {
		n.watcher.counts.Moments[m]++
	}
}

// MessageSent is called when the server sends a message to another server.
func (n *Server) MessageSent(m *raft.Message) {
	if n != nil {
		n.messageSent(m)
		n.accountMessage(m)
	}
}

// MessageEncoded is called after that, with the bytes that will be sent.
func (n *Server) MessageEncoded(m *raft.Message, encoded []byte) {
	if n != nil && !n.watcher.config.NoPromises {
		n.judgeEncoding(m, encoded)
	}
}

// RequestForwarded is called when the server forwards a request.
func (n *Server) RequestForwarded(to uint64, r *client.Request) {
	if n != nil && !n.watcher.config.NoRequests {
		n.beliefs.seen.forwards++
		n.requestForwarded(to, r)
		n.accountForward(r)
	}
}

// ReplySent is called when the server answers a client.
func (n *Server) ReplySent(r *client.Reply) {
	if n != nil && r.Status == client.ReplyBusy {
		n.fullAt = n.watcher.run.Now()
	}
	if n != nil && !n.watcher.config.NoRequests {
		n.judgeReplyClaims(r)
		n.replySent(r)
		n.accountReply(r)
	}
}

// BeaconSent is called when the server tells a front that it leads.
func (n *Server) BeaconSent() {
	if n != nil {
		n.watcher.counts.Routing.Beacons++
	}
}

// ApplyDeferred is called when the server hands over committed entries and does not wait until they
// are applied.
func (n *Server) ApplyDeferred() {
	if n != nil {
		n.watcher.counts.Practice.AppliedLater++
		n.batchAt = n.watcher.run.Now()
	}
}

// Calls of a server to its observer: server.Observer.

// Recovered is called when the server has read its disk.
func (n *Server) Recovered(initial *raft.InitialState) {
	if n != nil {
		n.handles = false
		n.replay = replay{last: initial.Offset + uint64(len(initial.Entries))}
		if !n.watcher.config.NoLogs {
			n.recovered(initial)
			n.openAccounts(initial)
		} else {
			n.watcher.story.Started(&n.told)
		}
		if !n.health.failed || !n.watcher.config.OnlyClients {
			n.health.disturbed(n.watcher.run.Now())
		}
		n.health.failed = false
	}
}

// ReadyReceived is called when the core has returned a Ready, before the server acts on it.
func (n *Server) ReadyReceived(rd *raft.Ready, st *raft.Status) {
	if n != nil && !n.watcher.config.NoLogs {
		n.accountReady(rd, st)
		n.readyReceived(rd, st)
	}
}

// Applied is called when the state machine has executed an entry.
func (n *Server) Applied(e *raft.Entry, outcomes []statemachine.Outcome, hash uint64) {
	if n != nil && !n.watcher.config.NoStates {
		n.applied(e, outcomes, hash)
		n.noteReplay(e)
		n.accountEntry(e, outcomes)
	}
}

// Configured is called when a configuration is committed. The judges need to know it earlier, when
// it is in force (observe.go).
func (n *Server) Configured(conf *raft.ConfState) {
	if n != nil {
		n.committedAt = n.watcher.run.Now()
		n.watcher.counts.Configurations++
		n.configurationApplied(conf)
		if len(conf.Outgoing) > 0 {
			n.watcher.counts.JointConfigurations++
		}
	}
}

// ReadConfirmed is called when the server knows which state a read must see.
func (n *Server) ReadConfirmed(client, seq, term uint64) {
	if n != nil && !n.watcher.config.NoRequests {
		n.readConfirmed(client, seq, term)
		n.accountConfirmation(client, seq)
	}
}

// Calls of a server to its observer: server.CoreObserver.

// Proposed is called when the core has accepted a proposal as the entry at index, or refused it.
func (n *Server) Proposed(index uint64, err error) {
	if n != nil && !n.watcher.config.NoRequests {
		n.proposalDecided(err)
		n.proposalAnswered(index, err)
		n.accountProposal(index, err)
	}
}

// ReadAsked is called when the core has taken a read of its host, or refused it.
func (n *Server) ReadAsked(context uint64, err error) {
	if n != nil && err == nil && !n.watcher.config.NoRequests {
		n.readTaken(n.id, context)
	}
	if n != nil {
		n.accountQuestion(context, err)
	}
}

// SnapshotAsked is called before an operator asks the server for a snapshot, and after its answer.
func (n *Server) SnapshotAsked(begins bool) {
	if n != nil {
		n.snapshotAsked = begins
		n.accounts.snapshots.asked = true
	}
}

// SnapshotTaken is called when the state machine has made a snapshot.
func (n *Server) SnapshotTaken(meta *raft.SnapshotMeta) {
	if n != nil {
		n.watcher.counts.Snapshots++
		n.watcher.story.SnapshotTaken(&n.told, meta)
		n.judgeSnapshotDue(meta)
		n.snapshotBegun(meta)
		if len(meta.ConfState.Outgoing) > 0 {
			n.watcher.counts.JointSnapshots++
		}
	}
}

// SnapshotSaved is called when a snapshot is durable.
func (n *Server) SnapshotSaved() {
	if n != nil {
		n.watcher.counts.SnapshotsSaved++
	}
}

// SnapshotDurable is called with a snapshot that is durable, before the core knows that.
func (n *Server) SnapshotDurable(meta *raft.SnapshotMeta) {
	if n != nil && !n.watcher.config.NoLogs {
		n.upkeep.saved = meta.Index
		n.snapshotEnded(meta, false)
		n.watcher.story.SnapshotDurable(&n.told, meta.Index)
		n.judgeCompaction(meta)
		n.accountSaved(meta)
	}
}

// SnapshotInstalled is called when a snapshot of the leader has replaced the state.
func (n *Server) SnapshotInstalled(meta *raft.SnapshotMeta, hash uint64) {
	if n != nil {
		n.watcher.counts.Installations++
		n.snapshotEnded(meta, true)
		n.accountInstalled(meta.Index)
		if !n.watcher.config.NoLogs {
			n.watcher.judges.Restored(n.id, meta.Index, meta.Term, hash)
		}
		n.traceRestored(meta.Index, hash)
	}
}

// Compacted is called when the log may drop the entries up to index.
func (n *Server) Compacted(index uint64) {
	if n != nil {
		n.watcher.counts.Compactions++
		n.upkeep.compacted = index
		if !n.watcher.config.NoLogs {
			n.watcher.judges.Compacted(n.id, index)
		}
	}
}

// Events of a front.

// Started is called when a front starts without any knowledge.
func (f *Front) Started() {
	if f != nil {
		f.announced = checker.Announced{}
	}
}

// MessageMissed is called when a message arrives during an outage of the front. lookup says that it
// asked a registry for the leader.
func (f *Front) MessageMissed(lookup bool) {
	switch {
	case f == nil:
	case lookup:
		f.watcher.counts.Routing.RegistryDown++
	default:
		f.watcher.counts.Routing.FrontDown++
	}
}

// BeaconArrived is called when a leader tells the front that it leads.
func (f *Front) BeaconArrived(b *client.Beacon) {
	if f != nil {
		f.announced.Hear(b.Leader, b.Term, int64(f.watcher.run.Now()))
	}
}

// RequestSent is called when the front sends a request to a server.
func (f *Front) RequestSent(to uint64, r *client.Request) {
	if f != nil && !f.watcher.config.NoRequests {
		f.judgeBalancing(to, r)
	}
}

// ReplySent is called when the front answers a client.
func (f *Front) ReplySent(r *client.Reply) {
	if f != nil && !f.watcher.config.NoRequests {
		f.judgeNamedLeader(r)
	}
}

// EventHandled is called after every event with the number of requests that the front keeps.
func (f *Front) EventHandled(kept int) {
	if f != nil && !f.watcher.config.NoRequests {
		f.judgeQueueLength(kept)
	}
}

// MembersReplaced is called when the operator gives the front a new list of members.
func (f *Front) MembersReplaced() {
	if f != nil {
		f.watcher.counts.Routing.FrontLists++
	}
}

// OutageChanged is called when an outage begins or ends. out says whether one is in effect.
func (f *Front) OutageChanged(out bool) {
	if f != nil {
		f.out, f.worksSince = out, f.watcher.run.Now()
	}
}

// Stopped is called when an outage or the end of the run ends the front, with its counters.
func (f *Front) Stopped(n front.Counters) {
	if f != nil {
		addFrontCounts(&f.watcher.counts.Routing, &n)
	}
}
