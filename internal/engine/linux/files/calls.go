package files

// This file tells which calls a power loss undoes, and can spare some of them. Until it spares one, the run stays the same.

import (
	"slices"

	"raftsim/internal/run/disk"
	"raftsim/raft/vfs"
)

// Verb says what a Call has done.
type Verb string

// These are all verbs.
const (
	Write   Verb = "write"
	Store   Verb = "mapped write"
	Resize  Verb = "resize"
	Create  Verb = "creation"
	Rename  Verb = "rename"
	Removal Verb = "removal"
)

// ChangesName reports whether a call needs a sync of a directory, and not of its file.
func (v Verb) ChangesName() bool { return v == Create || v == Rename || v == Removal }

// Call has changed a name or some bytes.
type Call struct {
	Number uint64 // from 1 on each machine
	Moment uint64 // FS.Moments just before it
	Verb   Verb
	Caller int    // see Config.Caller
	Path   string // at the time of the call
	// LacksSync says that a further sync could have helped: the process has gone on as if the call were durable. Otherwise
	// its own sync had begun or had failed, or nothing has relied on it yet. A server must survive the loss of such a call.
	LacksSync bool

	inode *inode
	life  uint64 // of its process
	span  disk.Span
	data  []byte // the end of span; the bytes before it are zeros
	size  int64  // of the file afterwards

	sync vfs.Ticket // the first one that covers it, or 0
	// These are the times of the last sync of its file or of a folder before it, of the call, of the next packet, and of the
	// sync that covers it.
	earlierSyncAt, at, sentAt, syncAt int64
	isFollowed                        bool // by a packet of its process
	hasFailedSync                     bool
	isLost                            bool
}

// LacksSyncIn reports whether the call belongs to a request that has got its response without any sync. A sync that has begun
// since then is that of a later request. The times are those of the client, so a call can also come while the response is under way.
func (c *Call) LacksSyncIn(request, response int64) bool {
	isDuringRequest := request <= c.at && c.isFollowed && c.sentAt < response
	return isDuringRequest && c.earlierSyncAt < request && response <= c.syncAt && !c.hasFailedSync
}

// callLog is a part of FS. It is empty without Config.Caller.
type callLog struct {
	count  uint64
	all    []*Call      // since the last power loss
	unsent int          // the first of them that no packet has followed
	kept   func([]bool) // during a power loss

	folderSyncAt int64 // of the last one
}

func (fs *FS) noteCall(c Call) *Call {
	fs.calls.count++
	c.Number, c.Moment, c.life = fs.calls.count, fs.moments, fs.life
	c.at, c.earlierSyncAt = fs.config.TimeOfRun(), c.inode.syncAt
	if c.Verb.ChangesName() {
		c.earlierSyncAt = fs.calls.folderSyncAt
	}
	if c.Verb != Store { // the process has made it at an unknown time
		c.Caller = fs.config.Caller()
	}
	fs.calls.all = append(fs.calls.all, &c)
	return &c
}

func (fs *FS) noteName(c *change) {
	switch {
	case fs.config.Caller == nil:
	case c.to.dir == nil:
		c.call = fs.noteCall(Call{Verb: Removal, inode: c.inode, Path: c.from.path()})
	case c.from.dir == nil:
		c.call = fs.noteCall(Call{Verb: Create, inode: c.inode, Path: c.to.path()})
	default:
		c.call = fs.noteCall(Call{Verb: Rename, inode: c.inode, Path: c.to.path()})
	}
}

// noteBytes takes a call that has changed the bytes between two offsets.
func (fs *FS) noteBytes(verb Verb, n *inode, from, to int64, data []byte) {
	if fs.config.Caller != nil && from != to {
		span := disk.Span{From: min(from, to), To: max(from, to)}
		n.calls = append(n.calls, fs.noteCall(Call{Verb: verb, Path: n.path(), inode: n, span: span, data: slices.Clone(data), size: n.data.Size()}))
	}
}

// noteSync takes a sync of an inode that is about to begin. n is nil for a sync of all names.
//
// On ext4, a sync also covers unrelated names. It is not their own sync if the process has already relied on them.
func (fs *FS) noteSync(n *inode, s syncing, ticket vfs.Ticket) {
	if fs.config.Caller == nil {
		return
	}
	now := fs.config.TimeOfRun()
	cover := func(c *Call) {
		if c.sync == 0 {
			c.sync, c.syncAt = ticket, now
		}
	}
	if s.file == nil {
		fs.calls.folderSyncAt = now
	}
	for i := range fs.journal {
		c := &fs.journal[i]
		isRelated := n == nil || s.dir != nil || c.inode == n || c.in(n)
		if c.call != nil && s.keeps(fs, c) && (isRelated || !c.call.isFollowed) {
			cover(c.call)
		}
	}
	if s.file == nil {
		return
	}
	s.file.syncAt = now
	for _, c := range s.file.calls {
		hasCall := func(span disk.Span) bool { return span.From <= c.span.To-int64(len(c.data)) && c.span.To <= span.To }
		if s.spans == nil || c.Verb == Resize || slices.ContainsFunc(s.spans, hasCall) {
			cover(c)
		}
	}
}

// noteSyncOfAll is noteSync for FS.Sync, which gives each changed file a ticket.
func (fs *FS) noteSyncOfAll() {
	ticket := fs.tickets + 1
	for _, n := range fs.inodes {
		if n.dirty {
			fs.noteSync(n, syncing{file: n}, ticket)
			ticket++
		}
	}
	fs.noteSync(nil, syncing{upTo: fs.changes}, ticket)
}

// noteEnd forgets the bytes that a sync has made durable.
func (fs *FS) noteEnd(s syncing, hasFailed bool) {
	if hasFailed {
		for _, c := range fs.calls.all {
			c.hasFailedSync = c.hasFailedSync || c.sync == s.ticket
		}
	} else if n := s.file; n != nil && n.calls != nil {
		for _, c := range n.calls {
			if c.sync == s.ticket {
				c.data = nil
			}
		}
		n.calls = slices.DeleteFunc(n.calls, func(c *Call) bool { return c.sync == s.ticket })
	}
}

// NoteSent says that the process has sent a packet to another machine.
func (fs *FS) NoteSent() {
	for _, c := range fs.calls.all[fs.calls.unsent:] {
		c.isFollowed, c.sentAt = c.life == fs.life, fs.config.TimeOfRun()
	}
	fs.calls.unsent = len(fs.calls.all)
}

// LosePower calls cut, which must cut the power of the disk. It returns the calls that this may undo, the oldest first.
// Those for which spare returns true keep their effect.
func (fs *FS) LosePower(cut func(), spare func(*Call) bool) (lost []*Call) {
	isSpared := func(c *Call) bool {
		c.isLost = true
		return spare(c)
	}
	var written []fileCopy
	for _, n := range fs.inodes {
		if len(n.calls) > 0 {
			written = append(written, copyOf(n))
		}
	}
	fs.calls.kept = func(kept []bool) { fs.spareNames(kept, isSpared) }
	cut()
	for _, before := range written {
		fs.spareBytes(before, isSpared)
	}
	for i, c := range fs.calls.all {
		if c.isLost {
			c.LacksSync = c.lacksSync(fs.calls.all[i+1:])
			lost = append(lost, c)
		}
	}
	fs.calls = callLog{count: fs.calls.count}
	return lost
}

// spareNames adds to the changes of names that survive.
func (fs *FS) spareNames(kept []bool, isSpared func(*Call) bool) {
	for i := len(kept) - 1; i >= 0; i-- {
		c := &fs.journal[i]
		if kept[i] || c.call == nil {
			continue
		}
		kept[i] = isSpared(c.call)
		for later := i + 1; later < len(kept) && !kept[i]; later++ {
			kept[i] = kept[later] && fs.buildsOn(&fs.journal[later], c)
		}
	}
}

// lacksSync returns Call.LacksSync.
func (c *Call) lacksSync(later []*Call) bool {
	if c.sync != 0 {
		return false
	}
	if c.isFollowed || c.Verb == Store {
		return true
	}
	for _, next := range later {
		if next.life != c.life {
			break
		}
		isUnreachable := c.Verb.ChangesName() && next.inode == c.inode
		if !next.isLost && next.Caller != c.Caller && !isUnreachable {
			return true
		}
	}
	return false
}

func (s slot) path() string { return s.dir.path() + "/" + s.name }
