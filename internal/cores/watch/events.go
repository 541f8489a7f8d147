package watch

import (
	"cmp"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch/accounts"
	"raftsim/internal/cores/watch/beliefs"
	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/cores/watch/progress"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/front"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/sim"
)

// Hosts call these methods when an event happens, once per event. All of them may be called on nil.

// Server watches one server.
type Server struct {
	facts.Node
	watcher *Watcher

	accounts accounts.Server
	beliefs  beliefs.Server
	progress progress.Server

	observed bool            // the judges have seen the state after the last Ready
	counted  server.Counters // the counters at the time when routes were last counted
	saved    savedSnapshot
	upkeep   upkeep

	// These are about requests of clients and of the operator.
	openReads   []openRead // reads that the server has yet to answer
	response    requestResponse
	requestHops uint8 // of the last request that it was given
	kept        keptRequests
	idleBefore  bool // isIdleLeader before the last question for a change of the membership
	asked       askedChange

	// These are about the server as a follower.
	refusal    refusal // the last request for a vote, if it must refuse that
	overtaking overtaking
	standing   standing
	lag        lag

	// These are about the server as a leader.
	followers     []follower // by id - 1
	duty          duty       // after the message that it handles
	owed          owed
	transfer      transfer
	announcedAt   int64             // when it last sent something, by its own clock
	announcedTerm uint64            // the term that it leads, 0 if it does not lead
	announced     []announcedCommit // by follower, in the order of their first heartbeat
	readRounds    readRounds
	rounds        [roundsKept]facts.SentRound
	newestRound   uint64   // of its messages
	leaseless     int      // election timeouts without a lease that it should have
	aloneUntil    sim.Time // its configuration last had a single voter; sim.Never if it has
	leavesJoint   bool     // its configuration is joint and ends by itself
	jointSince    sim.Time // when it was first seen to be able to leave that

	sent       traffic
	sentBefore traffic // when the calm began
	lastBefore uint64  // the last entry of its log at that time
	arrivals   arrivals
}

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
		w.HasBrokenClocks = true
		w.Exempt(checker.ExemptBrokenClocks, true)
	}
}

// LeasesVoid is called when leases no longer guarantee anything.
func (w *Watcher) LeasesVoid() {
	if w != nil {
		w.leasesVoid = true
		w.Exempt(checker.ExemptVoidLeases, w.Config.Raft.LeaseReads)
	}
}

// MembershipReached is called when the membership that the operator had to bring about is in force.
func (w *Watcher) MembershipReached() {
	if w != nil {
		w.Tally.MembershipsReached++
	}
}

// ServersKeptDown is called with the servers that stay down for the first half of the quiet end.
func (w *Watcher) ServersKeptDown(servers faults.Side) {
	if w != nil {
		w.Tally.Absences += uint64(servers.Len())
		w.Story.KeptDown(servers)
	}
}

// DeadlineReached is called at each deadline. Deadline 1 is after half of the quiet end, 2 is one
// election timeout before its end, and 3 is the end.
func (w *Watcher) DeadlineReached(number int) {
	if w != nil {
		w.progress.DeadlineReached(number)
	}
}

// AllShown reports whether the run may end early: see progress.Judge.AllShown.
func (w *Watcher) AllShown() bool { return w != nil && w.progress.AllShown() }

// EndedEarly is called instead of the last two deadlines, if AllShown is true.
func (w *Watcher) EndedEarly() {
	w.Tell(kind.EndedEarly, "the cluster has shown all that it must show, so the run ends early")
	w.judgePeriodically()
	w.progress.EndedEarly()
}

// Events of a server's machine.

// DiskReady is called when the disk holds the first state of a member.
func (n *Server) DiskReady() {
	if n != nil {
		n.watcher.disks.DiskReady(&n.Node)
	}
}

// DiskSynced is called when a sync of the disk has completed, even if the process that asked for it
// is dead.
func (n *Server) DiskSynced() {
	if n != nil {
		n.watcher.disks.Synced(&n.Node)
	}
}

// DiskDamaged is called when a fault has damaged the disk, or will damage its next write.
func (n *Server) DiskDamaged(wiped bool) {
	if n != nil {
		if wiped {
			n.watcher.disks.DiskWiped(&n.Node)
		}
		n.watcher.Checker.Damaged(n.ID)
		n.Health.Damaged = true
	}
}

// JoinStarted is called when the machine has got the empty disk of a new member. again says that
// the machine held another member before.
func (n *Server) JoinStarted(again bool) {
	if n != nil {
		n.joinStarted(again)
		n.Health.Damaged = false
	}
}

// DiskDisturbed is called when a fault begins that keeps the disk from its work until a time.
func (n *Server) DiskDisturbed(until sim.Time) {
	if n != nil {
		n.Health.Disturbed(until)
	}
}

// Slowed is called when a fault makes the server slow until a time.
func (n *Server) Slowed(until sim.Time) {
	if n != nil {
		n.Health.Disturbed(until)
		n.SlowUntil = max(n.SlowUntil, until)
	}
}

// PreVoteVaries is called when a server restarts with another option for pre-vote than the others.
// Without pre-vote, one server can disturb the cluster for ever.
func (n *Server) PreVoteVaries() {
	if n != nil {
		n.watcher.progress.PreVoteVaries()
	}
}

// Retired is called when the operator has stopped a server because it is no longer a member.
func (n *Server) Retired() {
	if n != nil {
		n.watcher.Tally.Retired++
	}
}

// Resumed is called when the machine continues after a pause.
func (n *Server) Resumed() {
	if n != nil {
		n.announcedAt, n.ResumedAt = n.Host.LocalTime(), n.watcher.Run.Now()
		n.Health.Disturbed(n.ResumedAt)
	}
}

// WorkQueued is called when an event has to wait because the server is busy.
func (n *Server) WorkQueued() {
	if n != nil {
		n.watcher.Tally.Waited++
	}
}

// InputWaited is called before a server handles a message, a completed sync or a deadline that has
// waited for it. A server whose own input waits for more than a heartbeat interval does not work, just
// like a link that needs so long.
func (n *Server) InputWaited(d time.Duration) {
	if n == nil || n.watcher.Run.Now().Add(-d) < n.SlowUntil {
		return
	}
	w := n.watcher
	n.BusyAt = w.Run.Now()
	if w.Exempt(checker.ExemptWorkTakesTime, d > w.Config.Raft.HeartbeatInterval) {
		n.Health.Disturbed(n.BusyAt)
		n.announcedAt = n.Host.LocalTime() // its deadline may wait too
	}
}

// RequestShed is called when a busy server drops a request that has waited for too long.
func (n *Server) RequestShed() {
	if n != nil {
		n.watcher.Tally.Shed++
		n.progress.RequestShed()
	}
}

// OptionsChosen is called before a process starts with these options and this state machine.
func (n *Server) OptionsChosen(c *server.Config, machine statemachine.StateMachine) {
	if n != nil {
		n.accounts.OptionsChosen(c, machine)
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
		n.watcher.Tally.StartsRefused++
		n.watcher.Story.StartRefused(&n.Told, err)
		n.Health.Disturbed(n.watcher.Run.Now())
		if excused {
			n.watcher.disks.StartRefused(&n.Node, err)
		}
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
		n.Health.Down = n.watcher.Run.Now()
	}
}

// These events reach a server. For each there is a call before, and one after the server handles
// it. The actions of the server are reported in between.

// SyncArrived is called before the server handles a completed sync.
func (n *Server) SyncArrived(done disk.Completion) {
	if n != nil {
		n.beliefs.SyncArrived()
		n.writeCompleted(done)
	}
}

// PacketArrived is called before MessageArrived, with the time at which the message was sent.
// hasCopy says that this is the first of two arrivals.
func (n *Server) PacketArrived(sent sim.Time, hasCopy bool) {
	if n == nil {
		return
	}
	n.arrivals.current = sent
	switch {
	case sent < n.watcher.calm.since:
		n.watcher.calm.earlier++
	case hasCopy:
		n.watcher.calm.doubled++
	}
}

// MessageArrived is called before the server handles a message from another server.
func (n *Server) MessageArrived(m *raft.Message) {
	if n != nil {
		n.Handles, n.Handled, n.HearsOfLoss = true, m.Type, n.isNewLoss(m)
		n.beliefs.MessageArrived(m)
		n.watcher.Story.MessageArrived(&n.Told, m)
		n.messageArrived(m)
		n.accounts.MessageArrived(m)
		if m.Type == raft.MsgApp && m.Term >= n.Status.Term {
			n.Reported.AppendTerm = cmp.Or(n.Reported.AppendTerm, m.Term)
			n.noteOrder()
		}
		if m.Type == raft.MsgSnap {
			n.watcher.progress.ChunkArrived()
		}
		if m.Type == raft.MsgReadIndex && !n.watcher.Config.NoRequests {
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
	n.beliefs.MessageHandled(m)
	if m.Type == raft.MsgSnapResp && n.watcher.truths.AreJudged() && n.watcher.Config.OwnCore && n.IsAlive() {
		n.accounts.ChunkAnswered(m)
	}
	if !n.watcher.Config.NoReactions {
		n.messageOver(m)
		n.judgeTerm(m)
		n.accounts.MessageHandled(m)
	}
	if !n.watcher.Config.NoRequests {
		if m.Type == raft.MsgSnapResp && !m.Reject || n.watcher.situations.AppendAcknowledged(&n.Node, m) {
			n.followerMoved()
		}
	}
}

// RequestArrived is called before the server handles a request.
func (n *Server) RequestArrived(r *client.Request) {
	if n != nil && !n.watcher.Config.NoRequests {
		n.requestHops = r.Hops
		n.beliefs.RequestArrived(r)
		n.watcher.situations.RequestArrived(&n.Node, r)
		n.readArrived(r)
		if !n.watcher.Config.NoDuties {
			n.routedRequestArrived(r)
			n.kept.arrived(r)
			n.accounts.RequestArrived(r)
		}
	}
}

// RequestHandled is called after that.
func (n *Server) RequestHandled(r *client.Request) {
	if n != nil && !n.watcher.Config.NoRequests && !n.watcher.Config.NoDuties {
		n.judgeSwallowedRequest(r)
		n.countHeld()
		n.accounts.RequestHandled(r)
	}
}

// ChangeBegins is called before an operator asks the server to change the membership.
func (n *Server) ChangeBegins() {
	if n != nil {
		n.idleBefore = n.isIdleLeader()
		st := n.FreshStatus()
		n.asked = askedChange{st.Term, st.ConfIndex}
	}
}

// ChangeWanted is called after that, with the change that the operator asks for.
func (n *Server) ChangeWanted(c *raft.ConfChange) {
	if n != nil {
		n.beliefs.ChangeWanted(c)
	}
}

// ChangeRequested is called when an operator has asked the server to change the membership. err is
// the server's answer.
func (n *Server) ChangeRequested(err error) {
	if n != nil {
		n.beliefs.ChangeDecided(err)
		n.changeRequested(err)
	}
}

// TransferWanted is called before an operator asks the server to transfer its leadership.
func (n *Server) TransferWanted(to uint64) {
	if n != nil {
		n.beliefs.TransferWanted(to)
	}
}

// TransferDecided is called with the server's answer to that.
func (n *Server) TransferDecided(err error) {
	if n != nil {
		n.beliefs.TransferDecided(err)
	}
}

// EventHandled is called after every event that the server survived.
func (n *Server) EventHandled() {
	if n != nil {
		n.eventHandled()
		n.Handles = false
	}
}

// Calls of a server to its host: server.Host.

// MomentReached is called at every moment at which the server can die.
func (n *Server) MomentReached(m server.Moment) {
	if n != nil {
		n.watcher.Tally.Moments[m]++
	}
}

// DriverReported is called with a mistake that only a server.Driver can see. The server goes on.
func (n *Server) DriverReported(signature, text string) {
	if n != nil {
		rule, _ := checker.RuleOf(signature)
		n.watcher.AddFinding(rule.Property, rule.Name, n.ID, text)
	}
}

// MessageSent is called when the server sends a message to another server.
func (n *Server) MessageSent(m *raft.Message) {
	if n != nil {
		n.messageSent(m)
		n.accounts.MessageSent(m)
	}
}

// MessageEncoded is called after that, with the bytes that will be sent.
func (n *Server) MessageEncoded(m *raft.Message, encoded []byte) {
	if n != nil && !n.watcher.Config.NoPromises {
		n.judgeEncoding(m, encoded)
	}
}

// RequestForwarded is called when the server forwards a request.
func (n *Server) RequestForwarded(to uint64, r *client.Request) {
	if n != nil && !n.watcher.Config.NoRequests {
		n.beliefs.RequestForwarded()
		n.requestForwarded(to, r)
		n.accounts.RequestForwarded(r)
	}
}

// ReplySent is called when the server answers a client.
func (n *Server) ReplySent(r *client.Reply) {
	if n != nil && r.Status == client.ReplyBusy {
		n.progress.RefusedAsBusy()
	}
	if n != nil && !n.watcher.Config.NoRequests {
		n.beliefs.ReplySent(r)
		n.replySent(r)
		n.accounts.ReplySent(r)
	}
}

// BeaconMade is called with a beacon that the server sends to a front.
func (n *Server) BeaconMade(b *client.Beacon) {
	if n != nil {
		n.beliefs.BeaconMade(b)
	}
}

// BeaconSent is called when the server tells a front that it leads.
func (n *Server) BeaconSent() {
	if n != nil {
		n.watcher.Tally.Routing.Beacons++
	}
}

// ApplyDeferred is called when the server hands over committed entries and does not wait until they
// are applied.
func (n *Server) ApplyDeferred() {
	if n != nil {
		n.watcher.Tally.Practice.AppliedLater++
		n.progress.ApplyDeferred()
	}
}

// Calls of a server to its observer: server.Observer.

// Recovered is called when the server has read its disk.
func (n *Server) Recovered(initial *raft.InitialState) {
	if n != nil {
		n.Handles = false
		n.progress.Recovered(initial)
		if !n.watcher.Config.NoLogs {
			n.recovered(initial)
			n.accounts.Recovered(initial)
		} else {
			n.watcher.Story.Started(&n.Told)
		}
		n.Health.Disturbed(n.watcher.Run.Now())
	}
}

// ReadyReceived is called when the core has returned a Ready, before the server acts on it.
func (n *Server) ReadyReceived(rd *raft.Ready, st *raft.Status) {
	if n != nil && !n.watcher.Config.NoLogs {
		n.accounts.ReadyReceived(rd, st)
		n.readyReceived(rd, st)
	}
}

// Applied is called when the state machine has executed an entry.
func (n *Server) Applied(e *raft.Entry, outcomes []statemachine.Outcome, hash uint64) {
	if n != nil && !n.watcher.Config.NoStates {
		n.applied(e, outcomes, hash)
		n.progress.Applied(e)
		n.accounts.Applied(e, outcomes)
	}
}

// Configured is called when a configuration is committed. The judges need to know it earlier, when
// it is in force (observe.go).
func (n *Server) Configured(conf *raft.ConfState) {
	if n != nil {
		n.CommittedAt = n.watcher.Run.Now()
		n.watcher.Tally.Configurations++
		n.beliefs.ConfigurationApplied(conf)
		if len(conf.Outgoing) > 0 {
			n.watcher.Tally.JointConfigurations++
		}
	}
}

// ReadConfirmed is called when the server knows which state a read must see.
func (n *Server) ReadConfirmed(client, seq, term uint64) {
	if n != nil && !n.watcher.Config.NoRequests {
		n.readConfirmed(client, seq, term)
		n.accounts.ReadConfirmed(client, seq)
	}
}

// Calls of a server to its observer: server.CoreObserver.

// Proposed is called when the core has accepted a proposal as the entry at index, or refused it.
func (n *Server) Proposed(index uint64, err error) {
	if n != nil && !n.watcher.Config.NoRequests {
		n.beliefs.ProposalDecided(err)
		n.proposalAnswered(index, err)
		n.accounts.Proposed(index, err)
	}
}

// ReadAsked is called when the core has taken a read of its host, or refused it.
func (n *Server) ReadAsked(context uint64, err error) {
	if n != nil && err == nil && !n.watcher.Config.NoRequests {
		n.readTaken(n.ID, context)
	}
	if n != nil {
		n.accounts.ReadAsked(context, err)
	}
}

// SnapshotAsked is called before an operator asks the server for a snapshot, and after its answer.
func (n *Server) SnapshotAsked(begins bool) {
	if n != nil {
		n.IsAskedForSnapshot = begins
		n.accounts.SnapshotAsked()
	}
}

// SnapshotDecided is called with the server's answer.
func (n *Server) SnapshotDecided(err error) {
	if n != nil {
		n.beliefs.SnapshotDecided(err)
	}
}

// SnapshotTaken is called when the state machine has made a snapshot.
func (n *Server) SnapshotTaken(meta *raft.SnapshotMeta) {
	if n != nil {
		n.watcher.Tally.Snapshots++
		n.watcher.Story.SnapshotTaken(&n.Told, meta)
		n.accounts.SnapshotTaken(meta)
		n.beliefs.SnapshotBegun(meta)
		if len(meta.ConfState.Outgoing) > 0 {
			n.watcher.Tally.JointSnapshots++
		}
	}
}

// SnapshotSaved is called when a snapshot is durable.
func (n *Server) SnapshotSaved() {
	if n != nil {
		n.watcher.Tally.SnapshotsSaved++
	}
}

// SnapshotDurable is called with a snapshot that is durable, before the core knows that.
func (n *Server) SnapshotDurable(meta *raft.SnapshotMeta) {
	if n != nil && !n.watcher.Config.NoLogs {
		n.upkeep.saved = meta.Index
		n.beliefs.SnapshotEnded(meta, false)
		n.watcher.Story.SnapshotDurable(&n.Told, meta.Index)
		n.judgeCompaction(meta)
		n.accounts.SnapshotDurable(meta)
	}
}

// SnapshotInstalled is called when a snapshot of the leader has replaced the state.
func (n *Server) SnapshotInstalled(meta *raft.SnapshotMeta, hash uint64) {
	if n != nil {
		n.watcher.Tally.Installations++
		n.beliefs.SnapshotEnded(meta, true)
		n.accounts.SnapshotInstalled(meta.Index)
		if !n.watcher.Config.NoLogs {
			n.watcher.Checker.Restored(n.ID, meta.Index, meta.Term, hash)
		}
		n.traceRestored(meta.Index, hash)
	}
}

// Compacted is called when the log may drop the entries up to index.
func (n *Server) Compacted(index uint64) {
	if n != nil {
		n.watcher.Tally.Compactions++
		n.upkeep.compacted = index
		if !n.watcher.Config.NoLogs {
			n.watcher.Checker.Compacted(n.ID, index)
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
		f.watcher.Tally.Routing.RegistryDown++
	default:
		f.watcher.Tally.Routing.FrontDown++
	}
}

// BeaconArrived is called when a leader tells the front that it leads.
func (f *Front) BeaconArrived(b *client.Beacon) {
	if f != nil {
		f.announced.Hear(b.Leader, b.Term, int64(f.watcher.Run.Now()))
	}
}

// RequestSent is called when the front sends a request to a server.
func (f *Front) RequestSent(to uint64, r *client.Request) {
	if f != nil && !f.watcher.Config.NoRequests {
		f.judgeBalancing(to, r)
	}
	if f != nil && f.sharesRotation {
		f.watcher.progress.RequestRotated(to, r)
	}
}

// ReplySent is called when the front answers a client.
func (f *Front) ReplySent(r *client.Reply) {
	if f != nil && !f.watcher.Config.NoRequests {
		f.judgeNamedLeader(r)
	}
}

// EventHandled is called after every event with the number of requests that the front keeps.
func (f *Front) EventHandled(kept int) {
	if f != nil && !f.watcher.Config.NoRequests {
		f.judgeQueueLength(kept)
	}
}

// MembersReplaced is called when the operator gives the front a new list of members.
func (f *Front) MembersReplaced() {
	if f != nil {
		f.watcher.Tally.Routing.FrontLists++
	}
}

// OutageChanged is called when an outage begins or ends. out says whether one is in effect.
func (f *Front) OutageChanged(out bool) {
	if f != nil {
		f.progress.OutageChanged(out, f.watcher.Run.Now())
	}
}

// Stopped is called when an outage or the end of the run ends the front, with its counters.
func (f *Front) Stopped(n front.Counters) {
	if f != nil {
		addFrontCounts(&f.watcher.Tally.Routing, &n)
	}
}
