package world

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/run/kind"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/raft/storage"
	"raftsim/raft/vfs"
	"raftsim/sim"
)

// In a drill, an operator follows raft/server/operating.md, "A majority is lost", with copies of some disks.
// The copies have what a power loss would leave. The old cluster and its clients go on.
//
// The new cluster may lack writes that were acknowledged. But it must have the newest of the copied
// logs, and all that this log knew to be committed. If the operator is told that nothing is lost, it
// must have every entry that any old server has applied.

// firstNewID is the id of the first member of a new cluster. No old server has it.
const firstNewID = 101

// drill is one recovery.
type drill struct {
	faults.Drill
	world  *World
	copies []diskCopy
	disk   vfs.Mem // of the first new member
}

// diskCopy is what is left of an old server.
type diskCopy struct {
	node  *node
	files *vfs.Mem
	state storage.State
	last  raft.EntryID
	// Of a folder of backups: the file that must be used, and how many files the operator must be warned of.
	backup   string
	unusable int
}

// appliedEntry is an entry that a server has applied, and the hash of the state after it.
type appliedEntry struct{ term, hash uint64 }

// noteApplied keeps the entries that the old cluster has applied, if the run can have drills.
func (w *World) noteApplied(e *raft.Entry, hash uint64) {
	if e.Index == uint64(len(w.applied))+1 && w.stage.Fates.Active(faults.PurposeDrill) {
		w.applied = append(w.applied, appliedEntry{e.Term, hash})
	}
}

// Drill makes a new cluster from copies of disks, and judges it. It returns false if there is nothing to
// copy. server.RecoverUnsafe writes a log for package raft, so other cores have no drills.
func (w *World) Drill(how faults.Drill) bool {
	if w.config.NewCore != nil {
		return false
	}
	d := &drill{Drill: how, world: w}
	if d.copyDisks(); len(d.copies) == 0 {
		why := "the drill ends: no disk of these servers can be read"
		if d.Backup {
			why = "the drill ends: these servers have no backup of a snapshot yet"
		}
		w.watch.Tell(kind.DrillGivenUp, why)
		return false
	}
	if w.watch == nil {
		return true // a drill changes nothing in the run
	}
	w.stage.Code = sim.TestedCode
	done, ok := d.recover()
	w.stage.Code = sim.HarnessCode
	if !ok {
		return true
	}
	d.tell(&done)
	if d.judgeReport(&done) {
		d.startCluster(&done)
	}
	return true
}

// tell says what the operator has made, and what the operator is told.
func (d *drill) tell(done *server.Recovered) {
	source, loss := "log", "writes may be lost"
	if d.Backup {
		source = "backup"
	}
	if done.Complete {
		loss = "nothing is lost"
	}
	from, last := done.From.ID, done.From.Last
	text := fmt.Sprintf("the drill makes a new cluster from the %s of n%d, up to %d/t%d; the operator is told that %s", source, from, last.Index, last.Term, loss)
	d.world.watch.Tell(kind.DrillRecovered, text, "peer", sim.ProcID(from), "index", last.Index, "term", last.Term, "complete", done.Complete)
}

// fail reports a violation, and returns false.
func (d *drill) fail(rule, format string, args ...any) bool {
	d.world.stage.AddFinding(checker.Durability, rule, 0, fmt.Sprintf("a new cluster is made from the disks of %v: ", d.From)+fmt.Sprintf(format, args...))
	return false
}

// copyDisks copies the disks that the storage can read. Other rules judge the rest.
func (d *drill) copyDisks() {
	w := d.world
	for _, n := range w.nodes[:w.slots()] {
		if d.Backup && d.From.Has(n.Proc) && n.backups[0].content != nil {
			d.copies = append(d.copies, n.copyBackups())
		}
		if d.Backup || !d.From.Has(n.Proc) || n.state == spare || n.Disk.Damaged() {
			continue
		}
		c := diskCopy{node: n, files: new(vfs.Mem)}
		for i := range n.Disk.DurableFiles() {
			name, content := n.Disk.DurableFile(i)
			lend(c.files, name, content)
		}
		w.stage.Code = sim.TestedCode
		log, state, err := storage.Read(c.files, n.id, storage.Options{})
		if err == nil {
			err = log.Close()
		}
		w.stage.Code = sim.HarnessCode
		if err != nil {
			continue
		}
		c.state, c.last = state, raft.EntryID{Index: state.Offset, Term: state.OffsetTerm}
		if n := len(state.Entries); n > 0 {
			c.last = raft.EntryID{Index: state.Entries[n-1].Index, Term: state.Entries[n-1].Term}
		}
		d.copies = append(d.copies, c)
	}
}

// backup is the copy of a snapshot file that a server has saved.
type backup struct {
	last    raft.EntryID
	content []byte
	voters  []uint64
}

// backUp copies a new snapshot, if the run can have drills. The last two copies are kept.
func (n *node) backUp(meta *raft.SnapshotMeta) {
	if !n.world.stage.Fates.Active(faults.PurposeDrill) || n.Disk.Damaged() || meta.Index <= n.backups[0].last.Index {
		return
	}
	if content, ok := n.Disk.DurableBytes(storage.SnapshotName(meta.Index, meta.Term)); ok {
		n.backups = [2]backup{{raft.EntryID{Index: meta.Index, Term: meta.Term}, slices.Clone(content), slices.Clone(meta.ConfState.Voters)}, n.backups[0]}
	}
}

// copyBackups returns a folder with the backups of a server. The older one has a name of the operator's
// choice. Other files lie beside them. If the newer one has an odd index, one of its bits is flipped.
func (n *node) copyBackups() diskCopy {
	newer, older := n.backups[0], n.backups[1]
	c := diskCopy{node: n, files: new(vfs.Mem), last: newer.last, backup: storage.SnapshotName(newer.last.Index, newer.last.Term), unusable: 1}
	content := slices.Clone(newer.content)
	c.state.ConfState.Voters = newer.voters
	lend(c.files, c.backup, content)
	lend(c.files, "older.tar", []byte("an archive"))
	lend(c.files, "notes.txt", bytes.Repeat([]byte("not a snapshot\n"), 8))
	if older.content != nil {
		lend(c.files, "weekly", older.content)
		if newer.last.Index%2 == 1 {
			w := sim.KnobWords(uint64(n.world.stage.Kernel.Now()), "flipped bit")
			content[len(content)-1-int(w.Below(uint64(min(len(content), 128))))] ^= 1 << w.Below(8) // near the footer
			c.last, c.backup, c.unusable, c.state.Lost = older.last, "weekly", 2, newer.last
			c.state.ConfState.Voters = older.voters
		}
	}
	c.state.HardState.Commit = c.last.Index
	return c
}

func lend(files *vfs.Mem, name string, content []byte) {
	if err := files.Lend(name, content); err != nil {
		panic(fmt.Sprintf("world: copy of the file %q: %v", name, err))
	}
}

// recover writes the disk of the first new member. The operator first tries an old id, and at the end
// repeats the command. Both must be refused.
func (d *drill) recover() (done server.Recovered, ok bool) {
	r := server.Recovery{ID: d.copies[0].node.id, Disk: &d.disk, Completions: d.disk.Completions}
	for _, c := range d.copies {
		r.Survivors = append(r.Survivors, server.Survivor{ID: c.node.id, Disk: c.files})
	}
	if d.Second {
		r.Others = []uint64{firstNewID + 1}
	}
	switch _, err := server.RecoverUnsafe(r); {
	case errors.Is(err, server.ErrNoSurvivor) && d.knowsNoMembers():
		d.world.watch.Tell(kind.DrillGivenUp, "the drill ends: the newest log has no configuration")
		return done, false
	case !errors.Is(err, server.ErrFormerID):
		return done, d.fail("recovery-failed", "the id of n%d must be refused, but the error is: %v", r.ID, err)
	}
	r.ID = firstNewID
	done, err := d.attempt(r)
	if err != nil {
		return done, d.fail("recovery-failed", "%v", err)
	}
	if _, err := server.RecoverUnsafe(r); !errors.Is(err, server.ErrNotEmpty) {
		return done, d.fail("recovery-failed", "the disk of the new member must not be overwritten, but the error is: %v", err)
	}
	return done, true
}

// attempt calls server.RecoverUnsafe, and calls it again if it was interrupted.
func (d *drill) attempt(r server.Recovery) (server.Recovered, error) {
	first, waits := r, uint8(0)
	first.Completions = func() []vfs.Completion {
		if waits++; waits == d.Interrupted {
			return nil
		}
		return r.Completions()
	}
	done, err := server.RecoverUnsafe(first)
	if d.Interrupted == 0 || waits < d.Interrupted {
		return done, err
	}
	if !errors.Is(err, server.ErrNoCompletions) {
		return done, fmt.Errorf("a sync did not complete, but the error is: %v", err)
	}
	d.disk.Completions() // they end with the process
	if _, err := server.Inspect(server.Survivor{ID: r.ID, Disk: r.Disk}); !errors.Is(err, server.ErrUnfinished) {
		// Only the last sync was left. The disk is judged as it is, with the report of a recovery to another one.
		other := new(vfs.Mem)
		r.Disk, r.Completions = other, other.Completions
	}
	return server.RecoverUnsafe(r)
}

// newest returns the last entry of the newest copy.
func (d *drill) newest() (last raft.EntryID) {
	for _, c := range d.copies {
		if c.last.NewerThan(last) {
			last = c.last
		}
	}
	return last
}

// knowsNoMembers reports whether a newest copy is of a server that has joined and has received no
// configuration yet.
func (d *drill) knowsNoMembers() bool {
	return slices.ContainsFunc(d.copies, func(c diskCopy) bool {
		return c.last == d.newest() && len(c.state.ConfState.Voters) == 0 &&
			!slices.ContainsFunc(c.state.Entries, func(e raft.Entry) bool { return e.Type == raft.EntryConfChange })
	})
}

// copyOf returns the copy of a server's disk, or nil.
func (d *drill) copyOf(id uint64) *diskCopy {
	for i := range d.copies {
		if d.copies[i].node.id == id {
			return &d.copies[i]
		}
	}
	return nil
}

// judgeReport compares what the operator is told with the copies.
func (d *drill) judgeReport(done *server.Recovered) bool {
	const rule = "recovery-misreported"
	from, c := &done.From, d.copyOf(done.From.ID)
	// Members that have joined or lost data may count or not.
	left := d.isQuorum(&from.Conf, func(*diskCopy) bool { return true })
	sound := d.isQuorum(&from.Conf, func(c *diskCopy) bool { return c.node.joinedAfter == 0 && c.state.Lost.Index == 0 })
	switch newest := d.newest(); {
	case c == nil || c.last != newest || from.Last != newest:
		return d.fail(rule, "the log of n%d up to entry %d/t%d is used, but the newest log ends with %d/t%d", from.ID, from.Last.Index, from.Last.Term, newest.Index, newest.Term)
	case from.Commit != c.state.HardState.Commit || from.Lost != c.state.Lost && (!d.Backup || from.Lost.Index != 0):
		return d.fail(rule, "n%d is said to have committed entry %d and lost entry %d, but its disk says %d and %d", from.ID, from.Commit, from.Lost.Index, c.state.HardState.Commit, c.state.Lost.Index)
	case done.Complete && !left:
		return d.fail(rule, "the operator is told that nothing is lost, but no majority of %v has left its logs", sideOf(from.Conf.Voters))
	case !done.Complete && sound:
		return d.fail(rule, "the operator is told that writes may be lost, but a majority of %v has left its logs", sideOf(from.Conf.Voters))
	case d.Backup && from.Backup != c.backup:
		return d.fail(rule, "the backup %q is used, but the newest valid one is %q", from.Backup, c.backup)
	case d.Backup && len(from.Unusable) != c.unusable:
		return d.fail(rule, "the folder of backups has %d damaged or packed files that may be newer than the one used, but the operator is warned of %d: %v", c.unusable, len(from.Unusable), from.Unusable)
	}
	used := sideOf(slices.Concat(from.Conf.Voters, from.Conf.Outgoing, from.Conf.Learners))
	for _, c := range d.copies {
		used |= faults.SideOf(c.node.Proc)
	}
	if missing := used &^ sideOf(done.Former); missing != 0 {
		return d.fail(rule, "the ids that must not be used again lack %v", missing)
	}
	return true
}

// isQuorum reports whether the logs that count are a majority of each half of a configuration.
func (d *drill) isQuorum(conf *raft.ConfState, counts func(*diskCopy) bool) bool {
	majority := func(voters []uint64) bool {
		n := 0
		for _, id := range voters {
			if c := d.copyOf(id); c != nil && counts(c) {
				n++
			}
		}
		return 2*n > len(voters)
	}
	return !d.Backup && majority(conf.Voters) && (len(conf.Outgoing) == 0 || majority(conf.Outgoing))
}
