package server

import "raftsim/raft"

// An Adapter translates between a Raft and its [Driver]. It may keep all arguments. The driver calls
// Flush after each other call. docs/raft/connect-a-core.md describes the whole connection.
//
// Some abilities need a further method:
//
//	ProposeChange(change raft.ConfChange) // SingleChanges, JointChanges
//	Compact(snapshot raft.SnapshotMeta)   // Snapshots
//	Transfer(to uint64)                   // Transfer
//	ReadIndex(name uint64, lease bool)    // ReadIndex, LeaderReads
//
// If the adapter has the method Deadline() int64, its Raft keeps its own timers. The driver then
// calls Tick at that time, in each role.
type Adapter interface {
	// Step passes on a message of another server.
	Step(m raft.Message)
	// Tick tells a leader that a heartbeat interval has passed.
	Tick()
	// Campaign starts an election. The driver calls it when the election timeout has passed.
	Campaign()
	// Propose offers a command to a leader. It counts as refused if the log does not grow.
	Propose(command []byte)
	// Flush passes on all that the Raft still has to store or send, and describes the Raft.
	Flush() State
}

type (
	changer   interface{ ProposeChange(change raft.ConfChange) }
	compacter interface {
		Compact(snapshot raft.SnapshotMeta)
	}
	transferer interface{ Transfer(to uint64) }
	indexer    interface{ ReadIndex(name uint64, lease bool) }
	timekeeper interface{ Deadline() int64 }
)

// State is what a Raft has in its memory.
type State struct {
	Role       raft.Role
	Term, Vote uint64
	Commit     uint64
	LastIndex  uint64 // of the log, or of the snapshot if the log is empty
	// Members is the configuration by which the Raft counts votes and copies now. Leave it empty if the
	// Raft cannot change its membership.
	Members raft.ConfState
	// Snapshot is the Index, the Term and the ConfState that the Raft remembers of its snapshot. It is
	// optional: with it, a wrong value shows before the Raft uses it. ConfState may be empty if Members is.
	Snapshot raft.SnapshotMeta
}

// Start is the state with which a Raft starts or restarts.
type Start struct {
	Config     raft.Config // with the id of the server
	Term, Vote uint64
	// Commit is an entry that is known to be committed. It is at least SnapshotIndex. A Raft that
	// uses a configuration only once it is committed or applied must start with it.
	Commit uint64
	// The log begins after this entry, and the Raft must take it for applied. Both are 0 without a snapshot.
	SnapshotIndex, SnapshotTerm uint64
	// Members is the configuration as of SnapshotIndex, so Entries can have later changes. A server
	// that joins gets the first configuration of the cluster, which does not include it.
	Members raft.ConfState
	Entries []raft.Entry
}

// Driven is a core from Drive.
type Driven interface {
	Core
	// Adapter returns the adapter of the running Raft.
	Adapter() Adapter
	// Members returns the configuration that the Raft uses.
	Members() raft.ConfState
}

// Drive returns the cores for a Raft with these abilities. start creates the Raft and its adapter,
// each time that a server starts.
func Drive(start func(*Driver, Start) Adapter, can Abilities) NewCore {
	return func(cfg raft.Config, now int64, initial raft.InitialState) (Core, error) {
		c := driven{newDriver(cfg, now, &initial, can)}
		c.start = start
		c.restart()
		if err := c.checkAbilities(); err != nil {
			return nil, err
		}
		c.flush(nil)
		return c, nil
	}
}

func (d *Driver) checkAbilities() error {
	_, changes := d.adapter.(changer)
	_, compacts := d.adapter.(compacter)
	_, transfers := d.adapter.(transferer)
	_, reads := d.adapter.(indexer)
	switch can := &d.can; {
	case can.ChangesMembers() && !changes:
		return Error("Abilities.SingleChanges and JointChanges need the adapter's method ProposeChange(raft.ConfChange)")
	case can.Snapshots && !compacts:
		return Error("Abilities.Snapshots needs the adapter's method Compact(raft.SnapshotMeta)")
	case can.Transfer && !transfers:
		return Error("Abilities.Transfer needs the adapter's method Transfer(uint64)")
	case (can.ReadIndex || can.LeaderReads) && !reads:
		return Error("Abilities.ReadIndex and LeaderReads need the adapter's method ReadIndex(uint64, bool)")
	case can.ReusedIDs || can.LostEntries:
		return Error("server.Drive does not support Abilities.ReusedIDs and LostEntries: leave them out")
	}
	return nil
}
