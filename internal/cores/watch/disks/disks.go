// Package disks compares what servers say about their disks with the bytes that each disk is certain to keep.
package disks

import (
	"errors"
	"fmt"

	"raftsim/checker"
	"raftsim/internal/cores/ledger"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/raft/storage"
	"raftsim/raft/vfs"
)

// Judge decodes the bytes that each disk is certain to keep, and reports them to the judges. It
// does nothing if the case derives this from the tickets of the servers instead.
type Judge struct {
	ledger  ledger.Ledger
	enabled bool
	// readings has, by id - 1, the facts that a process could read from its disk when it started.
	readings []ledger.Reading

	image           vfs.Mem        // scratch: files that a recovery is tried on
	memory          storage.Memory // scratch: memory of that recovery
	entriesCompared uint64         // sum over all compared recoveries
}

// Reset begins a new run.
func (j *Judge) Reset(w *facts.Cluster) {
	j.readings = append(j.readings[:0], make([]ledger.Reading, w.Config.Slots)...)
	j.ledger.Reset()
	j.ledger.Judge = &w.Checker
	j.enabled, j.entriesCompared = w.Config.DecodeDisks, 0
}

// DiskReady reads the first state of a disk.
func (j *Judge) DiskReady(n *facts.Node) {
	if j.enabled {
		j.ledger.PowerLost(n.ID, n.Disk)
	}
}

// Joined checks the name of the first file of a new member, which says after which entry the member
// joined.
func (j *Judge) Joined(n *facts.Node, after uint64) {
	want := fmt.Sprintf("%016x-%016x.log", 1, after<<16)
	if name, _ := n.Disk.DurableFile(0); name != want {
		n.Cluster.AddFinding(checker.Durability, "joined-otherwise", n.ID, fmt.Sprintf(
			"n%d joins after entry %d, and its first file is %s instead of %s", n.ID, after, name, want))
	}
}

// Synced reads the disk after a sync.
func (j *Judge) Synced(n *facts.Node) {
	if j.enabled {
		j.ledger.Synced(n.ID, n.Disk)
	}
}

// ProcessEnded reads the disk after a crash. The machine still has power.
func (j *Judge) ProcessEnded(n *facts.Node) {
	if j.enabled {
		j.ledger.Died(n.ID, n.Disk)
	}
}

// PowerLost reads the disk after a power loss.
func (j *Judge) PowerLost(n *facts.Node) {
	if j.enabled {
		j.ledger.PowerLost(n.ID, n.Disk)
	}
}

// DiskWiped forgets all of a disk.
func (j *Judge) DiskWiped(n *facts.Node) { j.ledger.Wiped(n.ID) }

// ProcessStarting notes what the disk can tell a process that is about to read it.
func (j *Judge) ProcessStarting(n *facts.Node) {
	if j.enabled {
		j.readings[n.ID-1] = j.ledger.Opening(n.ID, n.Disk)
	}
}

// Recovered checks whether the server has noticed all data that its disk has lost.
func (j *Judge) Recovered(n *facts.Node, lost raft.EntryID) {
	if !j.enabled {
		return
	}
	j.ledger.Recovered(n.ID, n.Disk)
	if problem := j.ledger.MarkForgotten(n.ID, n.Disk); problem != "" {
		n.Cluster.AddFinding(checker.Durability, "mark-went-back", n.ID, problem)
	}
	if want := j.readings[n.ID-1].Lost; lost != want {
		n.Cluster.AddFinding(checker.Durability, "damage-not-recognised", n.ID, fmt.Sprintf(
			"the server says that it has lost entries up to %d/%d; its disk says %d/%d", lost.Index, lost.Term, want.Index, want.Term))
	}
	if entry := j.readings[n.ID-1].Forgotten; entry.Index > 0 {
		n.Cluster.AddFinding(checker.Durability, "damage-forgotten", n.ID, fmt.Sprintf(
			"entry %d/%d was lost, and the disk no longer says so, although the log was never as new again", entry.Index, entry.Term))
	}
}

// StartRefused checks a server that refuses to start from a corrupt disk. It must not do so if the
// format says what is left of the data.
func (j *Judge) StartRefused(n *facts.Node, err error) {
	if r := &j.readings[n.ID-1]; j.enabled && r.Refusal == "" && errors.As(err, new(*storage.CorruptError)) {
		n.Cluster.AddFinding(checker.Durability, "refused-needlessly", n.ID, err.Error())
	}
}
