package files

import (
	"slices"
	"strings"

	"raftsim/internal/engine/linux"
)

const (
	maxPath  = 4095
	maxLinks = 40 // symbolic links in one path
)

// place is where a path leads: a slot, whose name may also be ".", ".." or, for the root, "/".
type place struct {
	slot
	slash bool // the path ends with a slash
	links int  // symbolic links on the way
}

// plain reports whether the last part of the path is a name that a file can get or lose.
func (p *place) plain() bool { return p.name != "." && p.name != ".." && p.name != "/" }

// inode returns what has the name, or nil.
func (p *place) inode() (*inode, linux.Errno) {
	switch {
	case p.name == "..":
		return p.dir.parent, 0
	case !p.plain():
		return p.dir, 0
	case p.dir.links == 0:
		return nil, linux.ENOENT
	case len(p.name) > MaxName:
		return nil, linux.ENAMETOOLONG
	}
	return p.dir.names.find(p.name), 0
}

// locate follows a path up to its last part, for a call that changes this name.
func (fs *FS) locate(dir *File, path string) (place, linux.Errno) {
	return fs.locateFor(dir, path, false)
}

// locateFor is locate. Only a call that keeps the name can mean an Alias itself.
func (fs *FS) locateFor(dir *File, path string, keepsName bool) (place, linux.Errno) {
	start := fs.root
	switch {
	case path == "":
		return place{}, linux.ENOENT
	case len(path) > maxPath:
		return place{}, linux.ENAMETOOLONG
	case dir == nil || path[0] == '/':
	case !dir.open():
		return place{}, linux.EBADF
	case !dir.inode.isDirectory():
		return place{}, linux.ENOTDIR
	default:
		start = dir.inode
	}
	return fs.walk(start, fs.unalias(start, path, keepsName), 0)
}

func (fs *FS) walk(dir *inode, path string, links int) (place, linux.Errno) {
	if path[0] == '/' {
		if dir, path = fs.root, strings.TrimLeft(path, "/"); path == "" {
			return place{slot: slot{dir, "/"}, links: links}, 0
		}
	}
	for {
		name, rest, slash := strings.Cut(path, "/")
		p := place{slot{dir, name}, slash, links}
		if errno := fs.permit(dir, mayRun); errno != 0 {
			return p, errno
		}
		if path = strings.TrimLeft(rest, "/"); path == "" {
			return p, 0
		}
		var errno linux.Errno
		if dir, errno = fs.existing(&p, true); errno != 0 {
			return p, errno
		}
		links = p.links
	}
}

// follow moves p to where the symbolic link n in it leads.
func (fs *FS) follow(p *place, n *inode) (errno linux.Errno) {
	if p.links >= maxLinks {
		return linux.ELOOP
	}
	slash := p.slash
	*p, errno = fs.walk(p.dir, n.target, p.links+1)
	p.slash = p.slash || slash
	return errno
}

// existing returns the inode in a place. After a slash, it must be a directory or lead to one.
func (fs *FS) existing(p *place, follow bool) (*inode, linux.Errno) {
	for {
		n, errno := p.inode()
		switch {
		case errno != 0:
		case n == nil:
			errno = linux.ENOENT
		case n.isLink() && (follow || p.slash):
			errno = fs.follow(p, n)
		case p.slash && !n.isDirectory():
			errno = linux.ENOTDIR
		default:
			return n, 0
		}
		if errno != 0 {
			return nil, errno
		}
	}
}

// find returns the inode that a path means.
func (fs *FS) find(dir *File, path string, follow bool) (*inode, linux.Errno) {
	n, _, errno := fs.findSlot(dir, path, follow)
	return n, errno
}

// findSlot is find that also returns the slot in which the path ends.
func (fs *FS) findSlot(dir *File, path string, follow bool) (*inode, slot, linux.Errno) {
	p, errno := fs.locateFor(dir, path, true)
	if errno != 0 {
		return nil, slot{}, errno
	}
	n, errno := fs.existing(&p, follow)
	if errno != 0 {
		return nil, slot{}, errno
	}
	return n, p.slotOf(n), 0
}

// vacant returns the slot of a path at which a link or a directory can be made.
func (fs *FS) vacant(dir *File, path string, directory bool) (slot, linux.Errno) {
	p, errno := fs.locate(dir, path)
	if errno != 0 {
		return slot{}, errno
	}
	n, errno := p.inode()
	switch {
	case n != nil:
		errno = linux.EEXIST
	case errno == 0 && p.slash && !directory:
		errno = linux.ENOENT
	}
	return p.slot, errno
}

// Path returns the path of a directory, as getcwd(2) does.
func (f *File) Path() (string, linux.Errno) {
	switch {
	case !f.inode.isDirectory():
		return "", linux.ENOTDIR
	case f.inode.links == 0:
		return "", linux.ENOENT
	case f.inode == f.fs.root:
		return "/", 0
	}
	return f.inode.path(), 0
}

// path returns the path in the directory in which an inode has last got a name. That of the root is "".
func (n *inode) path() (path string) {
	for ; n != n.parent; n = n.parent {
		if i := slices.IndexFunc(n.parent.names, func(e entry) bool { return e.inode == n }); i >= 0 {
			path = "/" + n.parent.names[i].name + path
		}
	}
	return path
}
