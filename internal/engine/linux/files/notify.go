package files

import (
	"encoding/binary"
	"slices"
	"strings"

	"raftsim/internal/engine/linux"
)

// These are the events and flags of inotify(7).
const (
	inAccess, inCloseRead, inOpen    = 0x1, 0x10, 0x20
	inModify, inAttrib, inCloseWrite = 0x2, 0x4, 0x8
	inMovedFrom, inMovedTo           = 0x40, 0x80
	inCreate, inDelete               = 0x100, 0x200
	inDeleteSelf, inMoveSelf         = 0x400, 0x800
	inOverflow, inIgnored            = 0x4000, 0x8000
	inOnlyDirectory, inNoFollow      = 1 << 24, 1 << 25
	inOnlyLinked                     = 1 << 26
	inOnlyNew, inAdd                 = 1 << 28, 1 << 29
	inDirectory, inOnce              = 1 << 30, 1 << 31
)

// maxNotices is the usual value of max_queued_events.
const maxNotices = 16384

// Notifier is an instance of inotify(7).
type Notifier struct {
	fs      *FS
	last    int32 // the number of the newest watch
	queue   []notice
	changed func()
}

var _ linux.Pollable = (*Notifier)(nil)

// notice is a struct inotify_event.
type notice struct {
	watch        int32
	mask, cookie uint32
	name         string
}

type watch struct {
	notifier *Notifier
	number   int32
	mask     uint32
}

// NewNotifier is inotify_init(2).
func (fs *FS) NewNotifier() *Notifier { return &Notifier{fs: fs} }

// Add is inotify_add_watch(2).
func (r *Notifier) Add(dir *File, path string, mask uint32) (int, linux.Errno) {
	if mask == 0 || mask&inAdd != 0 && mask&inOnlyNew != 0 {
		return 0, linux.EINVAL
	}
	n, errno := r.fs.find(dir, path, mask&inNoFollow == 0)
	if errno != 0 {
		return 0, errno
	}
	at := slices.IndexFunc(n.watches, func(w watch) bool { return w.notifier == r })
	switch {
	case mask&inOnlyDirectory != 0 && !n.isDirectory():
		return 0, linux.ENOTDIR
	case r.fs.permit(n, mayRead) != 0:
		return 0, linux.EACCES
	case at < 0:
		r.last++
		at, n.watches = len(n.watches), append(n.watches, watch{notifier: r, number: r.last})
	case mask&inOnlyNew != 0:
		return 0, linux.EEXIST
	case mask&inAdd != 0:
		mask |= n.watches[at].mask
	}
	n.watches[at].mask = mask
	return int(n.watches[at].number), 0
}

// Remove is inotify_rm_watch(2).
func (r *Notifier) Remove(number int) linux.Errno {
	for _, n := range r.fs.inodes {
		if n.unwatch(func(w watch) bool { return w.notifier == r && int(w.number) == number }) {
			return 0
		}
	}
	return linux.EINVAL
}

// Read returns whole events.
func (r *Notifier) Read(p []byte) (int, linux.Errno) {
	const head = 16
	if len(r.queue) == 0 {
		return 0, linux.EAGAIN
	}
	used := 0
	for ; len(r.queue) > 0; r.queue = r.queue[1:] {
		e, room := r.queue[0], 0
		if e.name != "" {
			room = (len(e.name) + head) &^ (head - 1)
		}
		if used+head+room > len(p) {
			break
		}
		for i, field := range [...]uint32{uint32(e.watch), e.mask, e.cookie, uint32(room)} {
			binary.LittleEndian.PutUint32(p[used+4*i:], field)
		}
		clear(p[used+head:][:room])
		copy(p[used+head:], e.name)
		used += head + room
	}
	if used == 0 {
		return 0, linux.EINVAL
	}
	return used, 0
}

// These implement linux.Pollable.

func (*Notifier) Write([]byte) (int, linux.Errno) { return 0, linux.EBADF }
func (*Notifier) Stat() linux.Stat                { return linux.Stat{Mode: 0o600, Links: 1} }
func (r *Notifier) Ready() (read, write bool)     { return len(r.queue) > 0, false }
func (r *Notifier) Watch(changed func())          { r.changed = changed }

func (r *Notifier) Close() {
	r.changed = nil
	for _, n := range r.fs.inodes {
		n.unwatch(func(w watch) bool { return w.notifier == r })
	}
}

// add queues an event, unless it repeats the last one.
func (r *Notifier) add(e notice) {
	if len(r.queue) >= maxNotices {
		e = notice{watch: -1, mask: inOverflow}
	}
	if len(r.queue) > 0 && r.queue[len(r.queue)-1] == e {
		return
	}
	e.name = strings.Clone(e.name)
	r.queue = append(r.queue, e)
	if r.changed != nil {
		r.changed()
	}
}

// unwatch ends the chosen watches of an inode, and reports whether there was one.
func (n *inode) unwatch(chosen func(watch) bool) (found bool) {
	for _, w := range n.watches {
		if chosen(w) {
			found = true
			w.notifier.add(notice{watch: w.number, mask: inIgnored})
		}
	}
	n.watches = slices.DeleteFunc(n.watches, chosen)
	return found
}

// notify gives an event to the watches of an inode that want it.
func (n *inode) notify(e notice) { n.notifyExcept(0, e) }

// notifyExcept leaves out the watches that have a flag.
func (n *inode) notifyExcept(flag uint32, e notice) {
	wants := func(w watch) bool { return w.mask&e.mask&^inDirectory != 0 && w.mask&flag == 0 }
	for _, w := range n.watches {
		if wants(w) {
			e.watch = w.number
			w.notifier.add(e)
		}
	}
	n.unwatch(func(w watch) bool { return wants(w) && w.mask&inOnce != 0 })
}

// flagged adds IN_ISDIR to an event about a directory.
func (n *inode) flagged(event uint32) uint32 {
	if n.isDirectory() {
		return event | inDirectory
	}
	return event
}

// notifyAt tells the watches of an inode, and those of the directory in which a process has found it.
func (n *inode) notifyAt(s slot, event uint32) { n.notifyAtExcept(0, s, event) }

func (n *inode) notifyAtExcept(deaf uint32, s slot, event uint32) {
	if n != s.dir {
		s.dir.notifyExcept(deaf, notice{mask: n.flagged(event), name: s.name})
	}
	n.notifyExcept(deaf, notice{mask: n.flagged(event)})
}

// notifyOfUse tells the watches that a process opens, reads, writes or closes a description.
func (f *File) notifyOfUse(event uint32) {
	if !f.isHeard || len(f.inode.watches)+len(f.slot.dir.watches) == 0 {
		return
	}
	var deaf uint32
	if f.inode != f.slot.dir && f.slot.dir.names.find(f.slot.name) != f.inode {
		deaf = inOnlyLinked
	}
	f.inode.notifyAtExcept(deaf, f.slot, event)
}

// notifyOfWrite tells the watches of a call that changes bytes, unless it has failed. It returns errno.
func (f *File) notifyOfWrite(errno linux.Errno) linux.Errno {
	if errno == 0 {
		f.notifyOfUse(inModify)
	}
	return errno
}

// slotOf returns the slot in which a path has found n. A path can also end with a dot, or be the root.
func (p *place) slotOf(n *inode) slot {
	if p.plain() {
		return p.slot
	}
	for _, e := range n.parent.names {
		if e.inode == n {
			return slot{n.parent, e.name}
		}
	}
	return slot{dir: n}
}

// notifyOfChange tells the watches about a change of names, in the order of Linux.
func (c *change) notifyOfChange() {
	n := c.inode
	switch {
	case c.from.dir == nil:
		n.notify(notice{mask: inAttrib}) // only a file with a further link can have watches
		c.to.dir.notify(notice{mask: n.flagged(inCreate), name: c.to.name})
	case c.to.dir == nil:
		if !n.isDirectory() {
			n.notify(notice{mask: inAttrib})
		}
		n.notifyIfGone()
		c.from.dir.notify(notice{mask: n.flagged(inDelete), name: c.from.name})
	default:
		c.from.dir.notify(notice{mask: n.flagged(inMovedFrom), cookie: uint32(c.number), name: c.from.name})
		c.to.dir.notify(notice{mask: n.flagged(inMovedTo), cookie: uint32(c.number), name: c.to.name})
		if c.unlinked != nil {
			c.unlinked.notify(notice{mask: c.unlinked.flagged(inAttrib)})
		}
		n.notify(notice{mask: inMoveSelf})
		c.unlinked.notifyIfGone()
	}
}

// notifyIfGone ends the watches of an inode that is unused. n may be nil.
func (n *inode) notifyIfGone() {
	if n != nil && n.unused() {
		n.notify(notice{mask: inDeleteSelf})
		n.unwatch(func(watch) bool { return true })
	}
}
