package files

import (
	"slices"
	"strings"

	"raftsim/internal/run/disk"
	"raftsim/raft/vfs"
)

// slot is a name in a directory, whether a file has it or not. The zero value is no slot.
type slot struct {
	dir  *inode
	name string
}

// change takes the name from away from an inode, and gives it the name to. One of them may be missing.
type change struct {
	number   uint64 // from 1
	from, to slot
	inode    *inode
	unlinked *inode // what loses a name for good, or nil
	call     *Call  // nil without Config.Caller
}

// change makes a change in what processes see, and adds it to the journal.
func (fs *FS) change(c change) {
	fs.changes++
	c.number = fs.changes
	c.from.name, c.to.name = strings.Clone(c.from.name), strings.Clone(c.to.name) // a path may lie in the memory of a guest
	if dir := c.from.dir; dir != nil {
		c.unlinked = dir.names.set(c.from.name, nil)
		dir.modified = fs.config.Now()
		c.inode.links--
	}
	if dir := c.to.dir; dir != nil {
		if c.unlinked = dir.names.set(c.to.name, c.inode); c.unlinked != nil {
			c.unlinked.links--
		}
		dir.modified = fs.config.Now()
		c.inode.links++
		c.inode.parent = dir
	}
	if n := c.unlinked; n != nil && n.links == 0 {
		fs.noteDiscard(n)
	}
	if n := c.unlinked; n != nil && n.unused() {
		n.data.GiveBack()
	}
	for _, n := range c.inodes() {
		if n != nil {
			n.holds++
			n.touched, n.changed = c.number, fs.config.Now()
		}
	}
	for _, f := range c.inode.opened {
		if f.slot == c.from && c.to.dir != nil {
			f.slot = c.to
		}
	}
	c.notifyOfChange()
	fs.noteName(&c)
	fs.journal = append(fs.journal, c)
}

// linkDurably names a new inode. An old one bypasses the journal, unless another file has that name, or may get it back.
func (fs *FS) linkDurably(c change, isOld bool) {
	freesName := func(earlier change) bool { return earlier.from == c.to }
	if !isOld || c.to.dir.names.find(c.to.name) != nil || slices.ContainsFunc(fs.journal, freesName) {
		fs.change(c)
		fs.commit(func(c *change) bool { return c.number == fs.changes })
		return
	}
	c.to.dir.names.set(c.to.name, c.inode)
	c.inode.links, c.inode.parent, c.inode.grown = 1, c.to.dir, 0
	fs.makeDurable(&c)
}

func (c *change) inodes() [4]*inode { return [4]*inode{c.inode, c.unlinked, c.from.dir, c.to.dir} }

func (c *change) in(dir *inode) bool { return dir != nil && (c.from.dir == dir || c.to.dir == dir) }

// buildsOn reports whether c can be durable only together with an earlier change.
func (fs *FS) buildsOn(c, earlier *change) bool {
	about := func(s slot) bool { return s.dir != nil && (s == earlier.from || s == earlier.to) }
	return fs.config.Model == Ext4 || about(c.from) || about(c.to) ||
		earlier.in(c.unlinked) || // a directory is emptied before it goes
		c.movesDirectory() && earlier.movesDirectory() // or two directories could end up in each other
}

func (c *change) movesDirectory() bool {
	return c.inode.isDirectory() && c.from.dir != nil && c.to.dir != nil && c.from.dir != c.to.dir
}

// commit makes the wanted changes durable, and those that they build on.
func (fs *FS) commit(wanted func(*change) bool) {
	chosen := fs.chosen[:0]
	for i := len(fs.journal) - 1; i >= 0; i-- {
		c := &fs.journal[i]
		if wanted(c) || slices.ContainsFunc(chosen, func(later int) bool { return fs.buildsOn(&fs.journal[later], c) }) {
			chosen = append(chosen, i)
		}
	}
	fs.chosen = chosen
	left := fs.journal[:0]
	for i, c := range fs.journal {
		if len(chosen) == 0 || chosen[len(chosen)-1] != i {
			left = append(left, c)
			continue
		}
		chosen = chosen[:len(chosen)-1]
		fs.makeDurable(&c)
		fs.forget(&c)
	}
	clear(fs.journal[len(left):])
	fs.journal = left
}

func (fs *FS) makeDurable(c *change) {
	if dir := c.to.dir; dir != nil {
		c.inode.holds++
		fs.release(dir.durable.set(c.to.name, c.inode))
	}
	if dir := c.from.dir; dir != nil {
		fs.release(dir.durable.set(c.from.name, nil))
	}
}

// forget ends the holds of a change that leaves the journal.
func (fs *FS) forget(c *change) {
	for _, n := range c.inodes() {
		fs.release(n)
	}
}

// keeper has the methods that the disk calls.
type keeper struct{ *FS }

func (fs keeper) List(add func(path string, f disk.Sparse)) {
	var list func(path string, dir *inode)
	list = func(path string, dir *inode) {
		for _, e := range dir.names {
			if path := path + e.name; e.inode.isDirectory() {
				add(path+"/", e.inode.data)
				list(path+"/", e.inode)
			} else {
				add(path, e.inode.data)
			}
		}
	}
	list("/", fs.root)
}

func (fs keeper) Synced(t vfs.Ticket) {
	for i := range fs.syncs {
		if s := &fs.syncs[i]; s.ticket == t {
			if len(fs.journal) > 0 && fs.journal[0].number <= s.upTo {
				fs.commit(func(c *change) bool { return s.keeps(fs.FS, c) })
			}
			return
		}
	}
}

func (fs keeper) Unsynced() int { return len(fs.journal) }

func (fs keeper) BuildsOn(later, earlier int) bool {
	return fs.buildsOn(&fs.journal[later], &fs.journal[earlier])
}

func (fs keeper) PowerLost(kept []bool) {
	fs.ProcessEnded()
	if spare := fs.calls.kept; spare != nil {
		spare(kept)
	}
	for i := range kept {
		if kept[i] {
			fs.makeDurable(&fs.journal[i])
		}
	}
	for i := range fs.journal {
		fs.forget(&fs.journal[i])
	}
	fs.journal, fs.syncs, fs.forgets = nil, nil, false
	fs.unreported = 0
	for _, n := range fs.inodes {
		n.writeBack()
		n.names, n.links, n.dirty, n.failed = nil, 0, false, 0
	}
	fs.root.links = 1
	fs.mount(fs.root)
}

// mount shows processes the durable names in and below a directory.
func (fs *FS) mount(dir *inode) {
	dir.names = slices.Clone(dir.durable)
	for _, e := range dir.names {
		e.inode.links++
		if e.inode.parent = dir; e.inode.isDirectory() {
			fs.mount(e.inode)
		}
	}
}

func (fs keeper) Wiped() {
	fs.inodes = nil
	fs.ProcessEnded()
	fs.format()
}
