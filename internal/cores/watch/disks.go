package watch

import (
	"errors"
	"fmt"

	"raftsim/checker"
	"raftsim/internal/cores/ledger"
	"raftsim/raft"
	"raftsim/raft/storage"
	"raftsim/raft/vfs"
)

// diskJudge decodes the bytes that each disk is certain to keep, and reports them to the judges. It
// does nothing if the case derives this from the tickets of the servers instead.
type diskJudge struct {
	ledger          ledger.Ledger
	enabled         bool
	image           vfs.Mem        // scratch: files that a recovery is tried on
	memory          storage.Memory // scratch: memory of that recovery
	entriesCompared uint64         // sum over all compared recoveries
}

func (j *diskJudge) reset(w *Watcher) {
	j.ledger.Reset()
	j.ledger.Judge = &w.judges
	j.enabled, j.entriesCompared = w.config.DecodeDisks, 0
}

// diskReady reads the first state of a disk.
func (j *diskJudge) diskReady(n *Server) {
	if j.enabled {
		j.ledger.PowerLost(n.id, n.disk)
	}
}

// joined checks the name of the first file of a new member, which says after which entry the member
// joined.
func (j *diskJudge) joined(n *Server, after uint64) {
	want := fmt.Sprintf("%016x-%016x.log", 1, after<<16)
	if name, _ := n.disk.DurableFile(0); name != want {
		n.watcher.addFinding(checker.Durability, "joined-otherwise", n.id, fmt.Sprintf(
			"n%d joins after entry %d, and its first file is %s instead of %s", n.id, after, name, want))
	}
}

// synced reads the disk after a sync.
func (j *diskJudge) synced(n *Server) {
	if j.enabled {
		j.ledger.Synced(n.id, n.disk)
	}
}

// processEnded reads the disk after a crash. The machine still has power.
func (j *diskJudge) processEnded(n *Server) {
	if j.enabled {
		j.ledger.Died(n.id, n.disk)
	}
}

// powerLost reads the disk after a power loss.
func (j *diskJudge) powerLost(n *Server) {
	if j.enabled {
		j.ledger.PowerLost(n.id, n.disk)
	}
}

func (j *diskJudge) diskWiped(n *Server) { j.ledger.Wiped(n.id) }

// processStarting notes what the disk can tell a process that is about to read it.
func (j *diskJudge) processStarting(n *Server) {
	if j.enabled {
		n.diskReading = j.ledger.Opening(n.id, n.disk)
	}
}

// recovered checks whether the server has noticed all data that its disk has lost.
func (j *diskJudge) recovered(n *Server, lost raft.EntryID) {
	if !j.enabled {
		return
	}
	j.ledger.Recovered(n.id, n.disk)
	if problem := j.ledger.MarkForgotten(n.id, n.disk); problem != "" {
		n.watcher.addFinding(checker.Durability, "mark-went-back", n.id, problem)
	}
	if want := n.diskReading.Lost; lost != want {
		n.watcher.addFinding(checker.Durability, "damage-not-recognised", n.id, fmt.Sprintf(
			"the server says that it has lost entries up to %d/%d; its disk says %d/%d", lost.Index, lost.Term, want.Index, want.Term))
	}
	if entry := n.diskReading.Forgotten; entry.Index > 0 {
		n.watcher.addFinding(checker.Durability, "damage-forgotten", n.id, fmt.Sprintf(
			"entry %d/%d was lost, and the disk no longer says so, although the log was never as new again", entry.Index, entry.Term))
	}
}

// startRefused checks a server that refuses to start from a corrupt disk. It must not do so if the
// format says what is left of the data.
func (j *diskJudge) startRefused(n *Server, err error) {
	if r := &n.diskReading; j.enabled && r.Refusal == "" && errors.As(err, new(*storage.CorruptError)) {
		n.watcher.addFinding(checker.Durability, "refused-needlessly", n.id, err.Error())
	}
}
