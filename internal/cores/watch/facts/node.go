package facts

import (
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/story"
	"raftsim/raft"
	"raftsim/sim"
)

// Node has the facts about one server.
type Node struct {
	Cluster *Cluster
	Host    Host
	Disk    Disk
	Proc    sim.ProcID
	ID      uint64
	Told    story.Server // what the story sees of it

	// These are about the current event.
	Handles            bool             // it is a message
	Handled            raft.MessageType // of that message
	HearsOfLoss        bool             // the message tells a leader for the first time that a follower may have lost entries
	IsAskedForSnapshot bool             // by an operator

	Status      raft.Status // the last one seen
	Reported    ReportedLog
	Writes      []Write // in progress, oldest first
	JoinedAfter uint64  // the index that it was given with its disk, as in Host

	ConfiguredAt sim.Time // since when its configuration is in force
	CommittedAt  sim.Time // when it learned that a configuration is committed

	// These are about the server as a follower.
	Heard    Heard
	Followed Followed
	Pieces   uint64 // parts of snapshots that it has got
	Steps    Steps

	// These are about the server as a leader.
	ElectedAt      sim.Time // when it last began to lead
	LastAtElection uint64   // the last index of its log then
	TransferredAt  sim.Time // when it last began or ended a transfer
	HandedOver     uint64   // the last term in which it asked another server to stand for election

	// These are about its machine.
	Health    Health
	SlowUntil sim.Time // a fault makes it slow until then
	BusyAt    sim.Time // when it last handled input that had waited, and no fault made it slow
	SlowWrite sim.Time // when a slow write was last completed
	SyncedAt  sim.Time // when a write was last completed
	ResumedAt sim.Time // when it last went on after a pause

	scratch raft.Status // of FreshStatus
}

// FreshStatus returns the status of the server now. It is valid until the next judge asks for one.
func (n *Node) FreshStatus() *raft.Status {
	n.Host.ReadStatus(&n.scratch)
	return &n.scratch
}

// IsLate reports whether a deadline has passed, by the clock of the machine, and the server has had the
// time to act on it.
func (n *Node) IsLate(deadline int64) bool {
	c := n.Cluster
	timeout := c.Config.Raft.ElectionTimeout
	return n.Host.LocalTime() > deadline+int64(timeout)/8 && !c.HasBrokenClocks && !c.Config.Costs &&
		!n.Host.Paused() && c.Run.Now() > max(n.ResumedAt, n.SlowUntil).Add(timeout/4) && !n.ExcusesDelay()
}

// Heard is the newest message of a leader that a server has got.
type Heard struct {
	Term, Round uint64
	At          int64 // by the clock of its machine
}

// IsAlive reports whether the process runs and has survived the current call.
func (n *Node) IsAlive() bool { return n.Host.Running() && !n.Host.Dying() }

// Write is a write in progress. When its ticket completes, the log is on disk up to last.
type Write struct {
	Ticket, Last uint64
	At           sim.Time // when it began
}

// ExcusesDelay reports whether a server may act a little later than its deadline, because input has
// waited for it within the last election timeout.
func (n *Node) ExcusesDelay() bool {
	c := n.Cluster
	return c.Exempt(checker.ExemptWorkTakesTime, n.BusyAt > 0 && c.Run.Now() <= n.BusyAt.Add(n.Timeouts(1)))
}

// Leads reports whether the server leads this term, as of its last Ready.
func (n *Node) Leads(term uint64) bool {
	return n.Status.Role == raft.StateLeader && n.Status.Term == term
}

// SideOfIDs returns a list of servers as a set.
func SideOfIDs(ids []uint64) (s faults.Side) {
	for _, id := range ids {
		s |= faults.SideOf(sim.ProcID(id))
	}
	return s
}

// Timeouts returns the length of so many election timeouts.
func (n *Node) Timeouts(number int) time.Duration {
	return time.Duration(number) * n.Cluster.Config.Raft.ElectionTimeout
}

// Followed says when a server last got a message of the leader of a term. It outlasts the process.
type Followed struct {
	Term uint64
	At   sim.Time
}

// AppliedIndex returns the last index that the server has applied, 0 while it is down.
func (n *Node) AppliedIndex() uint64 {
	if !n.Host.Up() {
		return 0
	}
	index, _ := n.Host.Applied()
	return index
}

// HasEntry reports whether the server's log has this entry.
func (n *Node) HasEntry(index, term uint64) bool {
	e, held, _ := n.Host.Entry(index)
	return held && e.Term == term
}

// HasQuorum reports whether a set of servers is a quorum of the configuration that n has.
func (n *Node) HasQuorum(among faults.Side) bool {
	conf := n.Host.Configuration()
	return among.HasMajorityOf(conf.Voters) && among.HasMajorityOf(conf.Outgoing)
}

// Steps are those with which a follower catches up, if the core does not promise that this is fast. The paper
// lets a leader go back by one entry for each refusal, and then send one entry at a time. Under one leader, the
// number of steps is bounded, so they cannot hide that a follower is stuck.
type Steps struct {
	Count uint64
	At    sim.Time // of the last one
}

// SteppedLately reports whether the server has made such a step within an election timeout.
func (n *Node) SteppedLately() bool {
	return n.Steps.Count > 0 && n.Cluster.Run.Now() <= n.Steps.At.Add(n.Timeouts(1))
}
