package files

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
)

// inode is a file, a directory, a symbolic link or a socket file.
type inode struct {
	number   uint64
	mode     uint32
	owner    linux.User
	ofSystem bool        // it belongs to root, whichever user the processes have
	data     disk.Sparse // empty unless it is a file
	unloaded []byte      // the content in place of data, see PutLazily
	target   string      // of a symbolic link

	accessed, modified, changed int64 // see linux.Stat

	names   entries // of a directory: what processes see
	durable entries // and what survives any power loss
	parent  *inode  // of a directory

	links  uint32 // names that processes see
	opened []*File
	holds  int // durable names, changes in the journal, and open descriptions; at 0 it is freed

	dirty     bool        // changed since the last sync began
	wasSynced bool        // while it had bytes
	failed    linux.Errno // of a sync that nobody waited for: the next one reports it
	// The newest change of names when the inode last changed, and when its size or its blocks did.
	touched, grown uint64

	calls  []*Call // that have changed its bytes, and that no sync has made durable
	syncAt int64   // when its last sync began; only with Config.Caller

	locks    []lock
	mappings []*Mapping
	watches  []watch
}

const permissions = 0o7777

func (n *inode) isDirectory() bool { return n.mode&linux.ModeType == linux.ModeDirectory }
func (n *inode) isLink() bool      { return n.mode&linux.ModeType == linux.ModeLink }
func (n *inode) isSocket() bool    { return n.mode&linux.ModeType == linux.ModeSocket }

// writeBack lets the present state of a file reach the disk without a sync, as the fates decide. Call it before a
// change or a power loss ends that state.
func (n *inode) writeBack() {
	if n.dirty {
		n.data.WriteBack(n.data.Size())
	}
}

func (fs *FS) newInode(mode uint32) (*inode, linux.Errno) {
	data, err := fs.config.Disk.NewSparse()
	if err != nil {
		return nil, errnoOf(err)
	}
	fs.last++
	n := &inode{number: fs.last + 1, mode: mode, owner: fs.config.User, accessed: fs.config.Now(), data: data, grown: fs.changes + 1}
	n.modified, n.changed = n.accessed, n.accessed
	fs.inodes = append(fs.inodes, n)
	return n, 0
}

// release ends one hold on n, which may be nil.
func (fs *FS) release(n *inode) {
	if n == nil {
		return
	}
	if n.holds--; n.holds > 0 {
		return
	}
	i, _ := slices.BinarySearchFunc(fs.inodes, n.number, func(n *inode, number uint64) int { return cmp.Compare(n.number, number) })
	fs.inodes = slices.Delete(fs.inodes, i, i+1)
	n.data.Remove()
	for _, e := range n.durable {
		fs.release(e.inode)
	}
}

// closed ends an open description.
func (fs *FS) closed(f *File) {
	n := f.inode
	n.opened = slices.DeleteFunc(n.opened, func(other *File) bool { return other == f })
	if n.unused() {
		n.data.GiveBack()
	}
	n.notifyIfGone()
	fs.release(n)
}

// unused reports whether an inode has neither a name nor an open description.
func (n *inode) unused() bool { return n.links == 0 && len(n.opened) == 0 }

func (n *inode) stat() linux.Stat {
	s := linux.Stat{Inode: n.number, Mode: n.mode, Owner: n.owner, Links: n.links, Size: n.data.Size() + int64(len(n.unloaded))}
	s.Accessed, s.Modified, s.Changed = n.accessed, n.modified, n.changed
	switch {
	case n.isLink():
		s.Size = int64(len(n.target))
	case n.isDirectory() && n.links > 0:
		s.Size, s.Links = BlockSize, 2
		for _, e := range n.names {
			if e.inode.isDirectory() {
				s.Links++
			}
		}
	}
	return s
}

// below reports whether a directory is dir or lies in it.
func (n *inode) below(dir *inode) bool {
	for n != dir && n != n.parent {
		n = n.parent
	}
	return n == dir
}

// entries are the names in a directory, in ascending order.
type entries []entry

type entry struct {
	name  string
	inode *inode
}

func (s entries) search(name string) (int, bool) {
	return slices.BinarySearchFunc(s, name, func(e entry, name string) int { return strings.Compare(e.name, name) })
}

func (s entries) find(name string) *inode {
	if i, ok := s.search(name); ok {
		return s[i].inode
	}
	return nil
}

// set gives a name to n, or removes it if n is nil. It returns the inode that had the name, or nil.
func (s *entries) set(name string, n *inode) (old *inode) {
	switch i, ok := s.search(name); {
	case ok && n == nil:
		old = (*s)[i].inode
		*s = slices.Delete(*s, i, i+1)
	case ok:
		old, (*s)[i].inode = (*s)[i].inode, n
	case n != nil:
		*s = slices.Insert(*s, i, entry{strings.Clone(name), n})
	}
	return old
}
