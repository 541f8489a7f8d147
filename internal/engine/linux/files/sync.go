package files

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
	"raftsim/raft/vfs"
)

// syncing is a sync under way.
type syncing struct {
	ticket vfs.Ticket
	file   *inode      // whose bytes it writes, or nil
	spans  []disk.Span // of those bytes; nil for all
	// It makes the changes of names up to this number durable: those in dir, or all if dir is nil.
	upTo  uint64
	dir   *inode
	flush bool              // it only starts to write the file, and makes nothing durable
	done  func(linux.Errno) // nil if no call waits
}

// keeps reports whether a sync makes a change of names durable.
func (s *syncing) keeps(fs *FS, c *change) bool {
	return c.number <= s.upTo && (s.dir == nil || c.in(s.dir))
}

// Sync is fsync(2), or fdatasync(2). It returns Later, and calls done when the sync has ended.
func (f *File) Sync(dataOnly bool, done func(linux.Errno)) linux.Errno {
	if !f.usable() {
		return linux.EBADF
	}
	return f.fs.sync(f.inode, dataOnly, done)
}

// Synchronous reports whether the file was opened with O_SYNC or O_DSYNC.
func (f *File) Synchronous() bool { return f.flags&linux.O_DSYNC != 0 }

// SyncWritten is Sync for the size, and for the pages of the last write. That is all that Linux does for a synchronous write.
func (f *File) SyncWritten(dataOnly bool, done func(linux.Errno)) linux.Errno {
	pages := disk.Span{From: f.wrote.From / BlockSize * BlockSize, To: (f.wrote.To + BlockSize - 1) / BlockSize * BlockSize}
	return f.fs.sync(f.inode, dataOnly, done, pages)
}

// SyncAndReport is syncfs(2). Unlike Sync, it reports if a sync of any file has failed while no call waited for that.
func (fs *FS) SyncAndReport(done func(linux.Errno)) linux.Errno {
	return fs.Sync(func(errno linux.Errno) {
		if errno == 0 && fs.unreported != 0 {
			errno = fs.unreported
			fs.syncErrors++
		}
		fs.unreported = 0
		done(errno)
	})
}

// Sync is sync(2): it syncs all files and names, and returns Later.
func (fs *FS) Sync(done func(linux.Errno)) linux.Errno {
	fs.noteSyncOfAll()
	if !fs.survives(OpSync) {
		return linux.EIO
	}
	for _, n := range fs.inodes {
		if n.dirty {
			fs.begin(syncing{file: n})
		}
	}
	fs.begin(syncing{upTo: fs.changes, done: done})
	return linux.Later
}

func (fs *FS) sync(n *inode, dataOnly bool, done func(linux.Errno), spans ...disk.Span) linux.Errno {
	s := syncing{file: n, spans: spans, done: done}
	switch ext4 := fs.config.Model == Ext4; {
	case n.isDirectory() && ext4:
		s.file, s.upTo = nil, n.touched
	case n.isDirectory():
		s.file, s.upTo, s.dir = nil, fs.changes, n
	case ext4 && dataOnly:
		s.upTo = n.grown
	case ext4:
		s.upTo = n.touched
	}
	fs.noteSync(n, s, fs.tickets+1)
	if !fs.survives(OpSync) {
		return linux.EIO
	}
	fs.begin(s)
	return linux.Later
}

// SyncForTheLastTime syncs all files and names. Later syncs succeed and make nothing durable, until the next power loss.
func (fs *FS) SyncForTheLastTime() {
	fs.Sync(nil)
	fs.forgets = true
}

func (fs *FS) begin(s syncing) {
	if fs.forgets {
		s.upTo, s.flush = 0, true
	}
	if n := s.file; n != nil && !s.flush && n.data.Size() > 0 {
		n.wasSynced, fs.hasSynced = true, true
	}
	fs.tickets++
	s.ticket = fs.tickets
	fs.syncs = append(fs.syncs, s)
	switch {
	case s.file == nil:
		fs.config.Disk.SyncNames(s.ticket)
	case s.flush:
		s.file.data.Flush(s.ticket)
	case s.spans != nil:
		s.file.data.SyncSpans(s.ticket, s.spans)
	default:
		s.file.dirty = false
		s.file.data.Sync(s.ticket)
	}
}

// Completed takes the payload of an event of the disk, also while no process lives.
func (fs *FS) Completed(payload uint32) {
	c, ok := fs.config.Disk.Complete(payload)
	if !ok {
		return
	}
	s, errno := fs.syncs[0], errnoOf(c.Err)
	fs.syncs = slices.Delete(fs.syncs, 0, 1)
	fs.noteEnd(s, errno != 0)
	if n := s.file; n != nil {
		if errno, n.failed = cmp.Or(n.failed, errno), 0; s.done == nil {
			n.failed = errno
			fs.unreported = cmp.Or(fs.unreported, errnoOf(c.Err))
		}
	}
	if s.done != nil && fs.survives(OpSynced) {
		if errno != 0 {
			fs.syncErrors++
		}
		s.done(errno)
	}
}

// SyncErrors returns how many syncs have returned an error to a process. If no process waits for a sync that
// fails, the next sync of its file returns the error.
func (fs *FS) SyncErrors() uint64 { return fs.syncErrors }
