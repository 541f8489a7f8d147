package server

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"raftsim/raft"
	"raftsim/raft/storage"
	"raftsim/raft/vfs"
)

const (
	// ErrNoSurvivor refuses a recovery without a disk to recover from, or with one that has never
	// learnt of a configuration.
	ErrNoSurvivor Error = "server: recovery: no disk with the log of a cluster"
	// ErrBadBackup refuses a disk that has no log, and only snapshots that cannot be used.
	ErrBadBackup Error = "server: recovery: the snapshot is damaged, or that of another member"
	// ErrFormerID refuses an id that the logs and snapshots of the old cluster name. Old members
	// would take the new one for an old one. The same is true of members that were removed earlier,
	// but the disks may not name them any more.
	ErrFormerID Error = "server: recovery: the id belongs to the old cluster, a new one is needed"
	// ErrNotEmpty refuses a recovery to a disk that has other files.
	ErrNotEmpty Error = "server: recovery: the disk of the new member is not empty"
	// ErrUnfinished refuses a disk on which a recovery was interrupted. RecoverUnsafe can be called
	// again with the same disk.
	ErrUnfinished Error = "server: the recovery to this disk was interrupted: call RecoverUnsafe again"
	// ErrNoCompletions is returned if Recovery.Completions returns nothing while a sync is under
	// way.
	ErrNoCompletions Error = "server: recovery: a sync does not complete"
)

// Survivor is the disk of a stopped member, or a backup: a disk without a log, with snapshot files
// that may be copied from a running server. They can have any names. The newest valid one counts.
type Survivor struct {
	ID   uint64
	Disk vfs.FS
}

// Recovery says from what RecoverUnsafe recovers, and to where.
type Recovery struct {
	// Survivors are disks of the old cluster. The one with the newest log is used. None of them is
	// changed.
	Survivors []Survivor
	// Disk is the disk of the first new member. It is empty, or has an interrupted recovery.
	Disk vfs.FS
	// Completions waits for the syncs of Disk and returns their completions: vfs.Mem has this
	// method, and osfs.FS has Poll(-1), if it was opened without Options.Async.
	Completions func() []vfs.Completion
	// ID is the id of the first new member. No server of the old cluster has ever had it.
	ID uint64
	// Others are further voters of the new cluster, also with new ids. Make each with Join on an
	// empty disk. Until a majority of the voters runs, the new cluster has no leader. Without
	// others, the first member leads alone, and ProposeConfChange adds the next ones.
	Others []uint64
}

// Recovered says what RecoverUnsafe has done.
type Recovered struct {
	ID     uint64   // of the first new member
	Voters []uint64 // of the new cluster
	From   Remembered
	// Complete: the survivors were a majority. So every write that the old cluster has acknowledged
	// is in the new one, if the disks are not older copies.
	Complete bool
	// Former are the ids that the log names as members of the old cluster. Never use them again.
	Former []uint64
}

// String describes what was recovered, and what may be lost.
func (r Recovered) String() string {
	f := &r.From
	text := fmt.Sprintf("Member %d of a new cluster has the log of member %d, up to entry %d of term %d.\n", r.ID, f.ID, f.Last.Index, f.Last.Term)
	switch {
	case r.Complete:
		text += "Nothing is lost: a majority of the old cluster was read.\n"
	case f.Lost.NewerThan(f.Last):
		text += fmt.Sprintf("Lost: the entries after that, up to entry %d of term %d at least. The disk was damaged.\n", f.Lost.Index, f.Lost.Term)
	default:
		text += "Lost: all writes that the old cluster has acknowledged after that entry. This disk does not know of any.\n"
	}
	if f.Backup != "" {
		text += fmt.Sprintf("The backup is the file %q.\n", f.Backup)
	}
	for _, err := range f.Unusable {
		text += fmt.Sprintf("Not used: %v.\n", err)
	}
	switch f.Last.Index - f.Commit {
	case 0:
	case 1:
		text += fmt.Sprintf("Kept: entry %d, although the old cluster may not have acknowledged it.\n", f.Last.Index)
	default:
		text += fmt.Sprintf("Kept: entries %d to %d, although the old cluster may not have acknowledged them.\n", f.Commit+1, f.Last.Index)
	}
	return text + fmt.Sprintf("Never start the old servers again, and never use their ids again: %d, and those of members removed earlier.", r.Former)
}

// Remembered describes the disk of a stopped member.
type Remembered struct {
	ID uint64
	// Last is the last entry of the log. Of two logs, the newer one has the larger Term here, or
	// the larger Index in the same term.
	Last   raft.EntryID
	Commit uint64         // entries up to here are known to be committed
	Conf   raft.ConfState // the newest one in the log
	Lost   raft.EntryID   // the newest entry that damage took from this disk, zero for none
	// Backup is the name of the snapshot file that was read; "" for a disk with a log.
	Backup string
	// Unusable says why files beside Backup were not read, although they may be newer backups.
	Unusable []error
}

// Inspect reads the disk of a stopped member and changes nothing. Use it to find the newest log if
// the disks are on different machines.
func Inspect(s Survivor) (Remembered, error) {
	d, err := readDisk(s)
	if err != nil {
		return Remembered{}, err
	}
	return d.Remembered, d.log.Close()
}

// RecoverUnsafe makes a new cluster from what is left of one that has lost a majority of its
// servers for good. Call it only then, or to restore a backup: writes that clients were told of may
// be lost, and two clusters exist if the lost servers come back.
//
// The new cluster has the newest log of the survivors, with all its entries, committed or not. Its
// members have new ids, so messages of old members do not reach it. Its first term is above all
// that an old member can get to, so no old entry is ever taken for a new one.
//
// The survivors stay as they are. Until the new member is complete and durable, Restart refuses its
// disk (ErrUnfinished), and RecoverUnsafe can be called again.
func RecoverUnsafe(r Recovery) (Recovered, error) {
	if r.Disk == nil || r.Completions == nil {
		return Recovered{}, ErrNoFS
	}
	newest, voters, err := newestDisk(r.Survivors)
	if err != nil {
		return Recovered{}, err
	}
	defer newest.log.Close() // it was only read
	done := Recovered{
		ID: r.ID, Voters: append([]uint64{r.ID}, r.Others...), From: newest.Remembered, Former: newest.ids,
		Complete: couldElect(&newest.Conf, voters),
	}
	next := raft.ConfState{Voters: done.Voters}
	if err := next.Validate(); err != nil {
		return Recovered{}, fmt.Errorf("server: recovery: %w", err)
	}
	for _, id := range done.Voters {
		if slices.Contains(newest.ids, id) {
			return Recovered{}, fmt.Errorf("%w (id %d, the old ones are %d)", ErrFormerID, id, newest.ids)
		}
	}
	w := writer{fs: r.Disk, completions: r.Completions, id: r.ID}
	if err := w.write(newest, &next); err != nil {
		return Recovered{}, fmt.Errorf("server: recovery to member %d: %w", r.ID, err)
	}
	return done, nil
}

// diskState is what is on the disk of a stopped member.
type diskState struct {
	Remembered
	log   *storage.Log // to read the snapshot
	state storage.State
	ids   []uint64 // of all members that the log names, ascending
}

func readDisk(s Survivor) (*diskState, error) {
	if s.Disk == nil {
		return nil, ErrNoFS
	}
	where := fmt.Sprintf("the disk of member %d", s.ID)
	if path, ok := s.Disk.(fmt.Stringer); ok {
		where += " (" + path.String() + ")"
	}
	if err := finished(s.Disk); err != nil {
		return nil, fmt.Errorf("%s: %w", where, err)
	}
	b, err := openBackup(s.ID, s.Disk)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", where, err)
	}
	disk := s.Disk
	if b != nil {
		disk = b
	}
	log, state, err := storage.Read(disk, s.ID, storage.Options{})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", where, err)
	}
	if b != nil && state.Snapshot.Index == 0 {
		return nil, errors.Join(fmt.Errorf("%s: %w: %q has changed while it was read", where, ErrBadBackup, b.found.File), log.Close())
	}
	if state.Offset == 0 && state.Snapshot.ConfState.IsEmpty() {
		// A server that joins may take a snapshot without a configuration. No log can begin with that one.
		state.Snapshot = raft.SnapshotMeta{}
	}
	d := &diskState{log: log, state: state}
	d.ID, d.Commit, d.Lost, d.Conf = s.ID, state.HardState.Commit, state.Lost, state.ConfState
	if b != nil {
		d.Backup, d.Lost, d.Unusable = b.found.File, b.found.Lost, b.found.Unusable
	}
	d.Last = raft.EntryID{Index: state.Offset, Term: state.OffsetTerm}
	d.ids = append(members(&d.Conf), s.ID)
	for i := range state.Entries {
		e := &state.Entries[i]
		d.Last = raft.EntryID{Index: e.Index, Term: e.Term}
		if e.Type != raft.EntryConfChange {
			continue
		}
		var c raft.ConfChange
		if err := raft.DecodeConfChange(e.Data, &c); err != nil {
			return nil, errors.Join(fmt.Errorf("%s: entry %d: %w", where, e.Index, err), log.Close())
		}
		d.ids = append(d.ids, members(&c.Result)...)
		if e.Index > state.Snapshot.Index {
			d.Conf = c.Result
		}
	}
	slices.Sort(d.ids)
	d.ids = slices.Compact(d.ids)
	return d, nil
}

// votes reports whether the member has everything that it has ever acknowledged, so that it could
// vote. A member that joined may have the id of a former one until its log has made it a member.
// The member of a backup may have continued since.
func (d *diskState) votes() bool {
	after := d.state.JoinedAfter
	return d.Backup == "" && d.Lost == raft.EntryID{} && (after == 0 || d.Last.Index > after && d.Conf.IsMember(d.ID))
}

func members(c *raft.ConfState) []uint64 { return slices.Concat(c.Voters, c.Outgoing, c.Learners) }

// newestDisk returns the survivor with the newest log, with the ids that any of them names, and
// those that could vote.
func newestDisk(survivors []Survivor) (newest *diskState, voters []uint64, err error) {
	var ids []uint64
	for _, s := range survivors {
		d, err := readDisk(s)
		if err != nil {
			if newest != nil {
				_ = newest.log.Close() // it was only read
			}
			return nil, nil, err
		}
		ids = append(ids, d.ids...)
		if d.votes() {
			voters = append(voters, d.ID)
		}
		if newest == nil || d.Last.NewerThan(newest.Last) || d.Last == newest.Last && d.Commit > newest.Commit {
			d, newest = newest, d
		}
		if d != nil {
			_ = d.log.Close() // it was only read
		}
	}
	if newest == nil {
		return nil, nil, ErrNoSurvivor
	}
	if newest.Conf.IsEmpty() {
		return nil, nil, errors.Join(fmt.Errorf("%w: member %d has joined and learnt of no configuration", ErrNoSurvivor, newest.ID), newest.log.Close())
	}
	slices.Sort(ids)
	newest.ids = slices.Compact(ids)
	return newest, voters, nil
}

// couldElect reports whether the members with these ids could elect the one with the newest log, in
// the configuration c of that log. Then that log has every committed entry (paper §5.4.3).
func couldElect(c *raft.ConfState, ids []uint64) bool {
	for _, voters := range [][]uint64{c.Voters, c.Outgoing} {
		votes := 0
		for _, id := range voters {
			if slices.Contains(ids, id) {
				votes++
			}
		}
		if len(voters) > 0 && votes <= len(voters)/2 {
			return false
		}
	}
	return true
}

// unfinished is a file that says that the disk has a part of a recovery only. It is there before
// any other file, and is removed last.
const unfinished = "recovery.unfinished"

// finished refuses a disk on which a recovery was interrupted.
func finished(fsys vfs.FS) error {
	f, err := fsys.Open(unfinished)
	switch {
	case err == nil:
		_ = f.Close() // it is empty
		return ErrUnfinished
	case errors.Is(err, fs.ErrNotExist):
		return nil
	}
	return err
}
