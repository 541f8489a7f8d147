package disks

import (
	"fmt"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/raft/storage"
)

// One commitment in compareEvery is compared, unless the compared entries exceed maxComparedEntries
// per commitment so far. The second bound matters for logs of thousands of entries: a comparison
// costs as much as the disk holds, which is the whole log if there are no snapshots.
const (
	compareEvery       = 100
	maxComparedEntries = 16
)

// CompareRecovery lets the storage recover from the bytes that a disk is certain to keep, as if the
// power failed now. It compares the result with the judges' own decoder. It does so at one new
// commitment in a hundred, on the server that commits, because there the content of the disk
// matters. The cost is O(1) per commitment, amortised.
func (j *Judge) CompareRecovery(n *facts.Node, index uint64) {
	if !chosen(index) || !j.enabled || n.Cluster.Config.NoRecoveries || n.Disk.Damaged() ||
		!j.affordable(index, uint64(len(j.ledger.Image(n.ID).Entries))) {
		return
	}
	w := n.Cluster
	w.Tally.RecoveriesCompared++
	fs := &j.image
	for i := range n.Disk.DurableFiles() {
		if err := fs.Lend(n.Disk.DurableFile(i)); err != nil {
			panic(fmt.Sprintf("world: image of the disk of n%d: %v", n.ID, err))
		}
	}
	defer fs.Reset()
	opt := storage.Options{SegmentBytes: w.Config.Server.SegmentBytes, Memory: &j.memory}
	log, st, err := storage.Open(fs, n.ID, opt, storage.InternalTickets-1)
	image := j.ledger.Image(n.ID)
	switch {
	case err != nil:
		if j.ledger.Refusal(n.ID) == "" {
			w.AddFinding(checker.Durability, "image-not-recovered", n.ID, fmt.Sprintf("the storage cannot recover the durable data: %v", err))
		}
		return
	case st.Lost.Index != 0:
		w.AddFinding(checker.Durability, "image-damaged", n.ID, fmt.Sprintf("the storage reports that entry %d is damaged, but the disk is not damaged", st.Lost.Index))
	default:
		if diff := stateDifference(&st, image, n.Host.JoinedAfter()); diff != "" {
			w.AddFinding(checker.Durability, "image-differs", n.ID, "the storage recovers another state from the durable data than the format describes: "+diff)
		}
	}
	_ = log.Close() // cannot fail in memory
}

// chosen reports whether this commitment is the one in compareEvery.
func chosen(index uint64) bool { return index*0x9e3779b97f4a7c15>>32%compareEvery == 0 }

// affordable reports whether to compare a log of this many entries at this commitment, and adds the
// cost if so.
func (j *Judge) affordable(index, entries uint64) bool {
	if j.entriesCompared+entries > maxComparedEntries*index {
		return false
	}
	j.entriesCompared += entries
	return true
}

// stateDifference describes the first difference between a recovered state and the decoded bytes,
// "" if they agree.
func stateDifference(st *storage.State, image *checker.DiskImage, joinedAfter uint64) string {
	switch {
	case st.HardState.Term != image.Term || st.HardState.Vote != image.Vote:
		return fmt.Sprintf("term %d vote %d, not %d and %d", st.HardState.Term, st.HardState.Vote, image.Term, image.Vote)
	case st.HardState.Commit != image.Commit:
		return fmt.Sprintf("commit index %d, not %d", st.HardState.Commit, image.Commit)
	case st.JoinedAfter != joinedAfter:
		return fmt.Sprintf("joined after entry %d, not %d", st.JoinedAfter, joinedAfter)
	case st.Snapshot.Index != image.SnapshotIndex || st.Snapshot.Term != image.SnapshotTerm:
		return fmt.Sprintf("snapshot of entry %d/%d, not %d/%d", st.Snapshot.Index, st.Snapshot.Term, image.SnapshotIndex, image.SnapshotTerm)
	case st.Offset != image.Offset || st.OffsetTerm != image.OffsetTerm:
		return fmt.Sprintf("a log after entry %d/%d, not %d/%d", st.Offset, st.OffsetTerm, image.Offset, image.OffsetTerm)
	case len(st.Entries) != len(image.Entries):
		return fmt.Sprintf("%d entries, not %d", len(st.Entries), len(image.Entries))
	}
	for i := range st.Entries {
		e, d := &st.Entries[i], &image.Entries[i]
		if e.Term != d.Term || checker.EntryHash(e.Data, e.Type == raft.EntryConfChange) != d.Hash {
			return fmt.Sprintf("another entry %d", e.Index)
		}
	}
	return ""
}
