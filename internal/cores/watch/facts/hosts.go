package facts

import (
	"time"

	"raftsim/faults"
	"raftsim/internal/cores/ledger"
	"raftsim/internal/run/disk"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Run is what watchers see of a run besides its servers. Its methods change nothing.
type Run interface {
	Now() sim.Time
	Steps() uint64
	AfterFaults() string // see stage.Run
	Blocked(from, to sim.ProcID) bool
	// ReliableSince returns the time since which a link loses nothing and is on time. It may lie in
	// the future. CutSince returns the time since which the link is cut, sim.Never if it is not.
	ReliableSince(from, to sim.ProcID) sim.Time
	CutSince(from, to sim.ProcID) sim.Time
	// Effect returns the disturbance in a slot while it is in effect.
	Effect(slot uint32) (sim.Disturbance, bool)
	// Voters returns the voters of the newest configuration that is known to be committed.
	Voters() faults.Side
	// Leader returns the leader of the highest term that has one now, or 0.
	Leader() sim.ProcID
	// Members returns the configuration of that leader. Without a leader, it returns the newest
	// configuration that is known to be committed.
	Members() (voters, learners faults.Side)
	// MembershipSettled reports whether the membership neither changes nor is about to.
	MembershipSettled() bool
	// PendingMembership describes the membership that the operator has not reached yet. It is "" if
	// there is none.
	PendingMembership() string
}

// Host is what watchers see of a server and its machine. The methods from Status on need a process,
// except JoinedAfter. No method changes anything, as long as the server's own code changes nothing
// when it is asked for its state.
type Host interface {
	Up() bool      // there is a process
	Running() bool // the process has recovered
	Dying() bool   // the process died in the current call
	Paused() bool
	Spare() bool
	Restarted() bool         // the process is not the first one, or that of a new member
	GivenUp() bool           // the server has panicked too often to be started again
	DiskLost() bool          // a fault has destroyed the disk, so the server is not started again
	DelayedMessages() uint64 // messages that arrived during a pause
	LocalTime() int64        // time of the machine's own clock

	Status() raft.Status
	ReadStatus(*raft.Status)
	Applied() (index, hash uint64)
	Configuration() raft.ConfState
	Counters() server.Counters
	// JoinedAfter returns the index that the server was given with its last empty disk, 0 for a
	// first member.
	JoinedAfter() uint64

	// HasReady reports whether the core has work for the server.
	HasReady() bool

	// Only some cores support the following methods. For the others, known is false.

	Entry(index uint64) (e raft.Entry, held, known bool)
	Stable() (index uint64, known bool)
	LeaseHeld() (held, known bool)
}

// Disk is what watchers see of a server's disk.
type Disk interface {
	ledger.Disk
	Stats() disk.Stats
	OpenFiles() int // of the process that runs
	// IdleSyncs counts the syncs of files that had not changed since their last sync, in all processes.
	IdleSyncs() uint64
	Frozen() bool // the process can neither change nor close files any more
	Fold(*sim.Digest)
}

// Client is what watchers see of a client. *workload.Client is one.
type Client interface {
	ID() uint64
	Counters() client.Counters
	DirectoryReads() uint64
	Wrote() bool
	Owed() uint64
	LastBegin() sim.Time
	Err() error
	Strayed() (stays uint64, err error)
	Bounced() error
	Conduct() error
	EndedEarly() error
	Knows(server uint64) bool
	Refresh() time.Duration
	Undone() []uint64
	Waits() workload.Waits
	// Awaits reports whether the client waits for the result of this command.
	Awaits(seq uint64) bool
}
