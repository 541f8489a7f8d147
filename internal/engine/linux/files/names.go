package files

import (
	"math"
	"strings"

	"raftsim/internal/engine/linux"
)

// Mkdir is mkdirat(2).
func (fs *FS) Mkdir(dir *File, path string, mode uint32) linux.Errno {
	s, errno := fs.vacant(dir, path, true)
	if errno == 0 {
		const setGroup = 0o2000 // a directory hands it down
		_, errno = fs.create(s, linux.ModeDirectory|mode&0o1777&^fs.umask|s.dir.mode&setGroup)
	}
	return errno
}

// Symlink is symlinkat(2).
func (fs *FS) Symlink(target string, dir *File, path string) linux.Errno {
	if target == "" {
		return linux.ENOENT
	} else if len(target) > maxPath {
		return linux.ENAMETOOLONG
	}
	s, errno := fs.vacant(dir, path, false)
	if errno != 0 {
		return errno
	}
	n, errno := fs.create(s, linux.ModeLink|0o777)
	if errno == 0 {
		n.target = strings.Clone(target)
	}
	return errno
}

// MakeSocket makes the file of a Unix socket, and returns its inode.
func (fs *FS) MakeSocket(dir *File, path string, mode uint32) (uint64, linux.Errno) {
	s, errno := fs.vacant(dir, path, false)
	if errno != 0 {
		return 0, errno
	}
	n, errno := fs.create(s, linux.ModeSocket|mode&^fs.umask)
	if errno != 0 {
		return 0, errno
	}
	return n.number, 0
}

func (fs *FS) create(s slot, mode uint32) (*inode, linux.Errno) {
	if errno := fs.permit(s.dir, mayWrite); errno != 0 {
		return nil, errno
	}
	if !fs.survives(OpCreate) {
		return nil, linux.EIO
	}
	n, errno := fs.newInode(mode)
	if errno == 0 {
		fs.change(change{to: s, inode: n})
	}
	return n, errno
}

// Link is linkat(2).
func (fs *FS) Link(oldDir *File, oldPath string, newDir *File, newPath string, follow bool) linux.Errno {
	n, errno := fs.find(oldDir, oldPath, follow)
	if errno != 0 {
		return errno
	}
	s, errno := fs.vacant(newDir, newPath, false)
	switch {
	case errno != 0:
		return errno
	case fs.permitOwner(n) != 0: // as with fs.protected_hardlinks
		return linux.EPERM
	case fs.permit(s.dir, mayWrite) != 0:
		return linux.EACCES
	case n.isDirectory():
		return linux.EPERM
	case !fs.survives(OpCreate):
		return linux.EIO
	}
	fs.change(change{to: s, inode: n})
	return 0
}

// Remove is unlinkat(2). directory stands for AT_REMOVEDIR.
func (fs *FS) Remove(dir *File, path string, directory bool) linux.Errno {
	p, errno := fs.locate(dir, path)
	if errno != 0 {
		return errno
	}
	n, errno := p.inode()
	isRemovable := p.plain() && (directory || !p.slash) // as far as the path tells
	switch {
	case errno != 0:
		return errno
	case n == nil:
		return linux.ENOENT
	case isRemovable && fs.permit(p.dir, mayWrite) != 0:
		return linux.EACCES
	case !directory && n.isDirectory():
		return linux.EISDIR
	case (directory || p.slash) && !n.isDirectory():
		return linux.ENOTDIR
	case p.name == ".":
		return linux.EINVAL
	case p.name == "/":
		return linux.EBUSY
	case p.name == ".." || len(n.names) > 0:
		return linux.ENOTEMPTY
	case !fs.survives(OpRemove):
		return linux.EIO
	}
	fs.change(change{from: p.slot, inode: n})
	return 0
}

const renameNoReplace = 1

// Rename is renameat2(2). Of its flags it has RENAME_NOREPLACE; others give EINVAL.
func (fs *FS) Rename(oldDir *File, oldPath string, newDir *File, newPath string, flags int) linux.Errno {
	if flags&^renameNoReplace != 0 {
		return linux.EINVAL
	}
	from, errno := fs.locate(oldDir, oldPath)
	if errno != 0 {
		return errno
	}
	to, errno := fs.locate(newDir, newPath)
	if errno != 0 {
		return errno
	}
	n, replaced, errno := fs.renamed(&from, &to, flags == 0)
	if errno != 0 || n == replaced {
		return errno
	}
	if !fs.survives(OpRename) {
		return linux.EIO
	}
	if fs.config.Model == Ext4 && replaced != nil && n.dirty {
		fs.begin(syncing{file: n, flush: true})
	}
	fs.config.Disk.NoteRename()
	fs.change(change{from: from.slot, to: to.slot, inode: n})
	return 0
}

// renamed returns the inodes in the two places of a rename, or the error that Linux finds first.
func (fs *FS) renamed(from, to *place, replace bool) (n, replaced *inode, errno linux.Errno) {
	switch {
	case !from.plain(), !to.plain() && replace:
		return nil, nil, linux.EBUSY
	case !to.plain():
		return nil, nil, linux.EEXIST
	}
	if n, errno = from.inode(); errno != 0 {
		return nil, nil, errno
	} else if n == nil {
		return nil, nil, linux.ENOENT
	}
	switch replaced, errno = to.inode(); {
	case errno != 0:
	case replaced != nil && !replace:
		errno = linux.EEXIST
	case !n.isDirectory() && (from.slash || to.slash):
		errno = linux.ENOTDIR
	case to.dir.below(n):
		errno = linux.EINVAL
	case replaced == n:
	case from.dir.below(replaced):
		errno = linux.ENOTEMPTY
	case fs.permit(from.dir, mayWrite) != 0, fs.permit(to.dir, mayWrite) != 0:
		errno = linux.EACCES
	case replaced != nil && n.isDirectory() && !replaced.isDirectory():
		errno = linux.ENOTDIR
	case replaced != nil && !n.isDirectory() && replaced.isDirectory():
		errno = linux.EISDIR
	case n.isDirectory() && from.dir != to.dir && fs.permit(n, mayWrite) != 0: // its entry ".." changes
		errno = linux.EACCES
	case replaced != nil && len(replaced.names) > 0:
		errno = linux.ENOTEMPTY
	}
	return n, replaced, errno
}

// Readlink is readlinkat(2).
func (fs *FS) Readlink(dir *File, path string) (string, linux.Errno) {
	n, errno := fs.find(dir, path, false)
	if errno != 0 {
		return "", errno
	} else if !n.isLink() {
		return "", linux.EINVAL
	}
	return n.target, 0
}

// Stat is fstatat(2).
func (fs *FS) Stat(dir *File, path string, follow bool) (linux.Stat, linux.Errno) {
	n, errno := fs.find(dir, path, follow)
	if errno != 0 {
		return linux.Stat{}, errno
	}
	return n.stat(), 0
}

// Chmod is fchmodat(2).
func (fs *FS) Chmod(dir *File, path string, mode uint32) linux.Errno {
	n, s, errno := fs.findSlot(dir, path, true)
	if errno == 0 {
		errno = fs.chmod(n, s, mode)
	}
	return errno
}

func (fs *FS) chmod(n *inode, s slot, mode uint32) linux.Errno {
	if errno := fs.permitOwner(n); errno != 0 {
		return errno
	}
	n.mode, n.touched = n.mode&linux.ModeType|mode&permissions, fs.changes
	n.changed = fs.config.Now()
	n.notifyAt(s, inAttrib)
	return 0
}

// Times has those that a program can set, in nanoseconds since 1970, or Omit.
type Times struct{ Accessed, Modified int64 }

// Omit leaves a time as it is.
const Omit = math.MinInt64

// SetTimes is utimensat(2).
func (fs *FS) SetTimes(dir *File, path string, follow bool, t Times) linux.Errno {
	n, s, errno := fs.findSlot(dir, path, follow)
	if errno == 0 {
		errno = fs.setTimes(n, s, t)
	}
	return errno
}

func (fs *FS) setTimes(n *inode, s slot, t Times) linux.Errno {
	if errno := fs.permitOwner(n); errno != 0 {
		return errno
	}
	if t.Accessed != Omit {
		n.accessed = t.Accessed
	}
	if t.Modified != Omit {
		n.modified = t.Modified
	}
	n.changed, n.touched = fs.config.Now(), fs.changes
	n.notifyAt(s, inAttrib)
	return 0
}

// Truncate is truncate(2).
func (fs *FS) Truncate(dir *File, path string, size int64) linux.Errno {
	if size < 0 {
		return linux.EINVAL
	}
	n, s, errno := fs.findSlot(dir, path, true)
	switch {
	case errno != 0:
		return errno
	case n.isDirectory():
		return linux.EISDIR
	case n.isSocket():
		return linux.EINVAL
	case fs.permit(n, mayWrite) != 0:
		return linux.EACCES
	}
	return fs.truncate(n, s, size)
}
