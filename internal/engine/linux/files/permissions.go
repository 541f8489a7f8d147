package files

// The files of Put belong to root, apart from those in Config.Homes or in a directory that each user may write to. All others
// belong to Config.User. If that is root too, each check is still made for an ordinary user, so that Config.Limited hears where that
// user would have failed.

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"raftsim/internal/engine/linux"
)

// These are the modes of access(2). For a directory, mayRun is the permission to look up a name.
const mayRun, mayWrite, mayRead = 1, 2, 4

// AsRoot calls f, in which no permission is checked.
func (fs *FS) AsRoot(f func()) {
	user, limited := fs.config.User, fs.config.Limited
	fs.config.User, fs.config.Limited = linux.Root, nil
	f()
	fs.config.User, fs.config.Limited = user, limited
}

// User returns the user of all processes.
func (fs *FS) User() linux.User { return fs.config.User }

// Access checks the permissions of a file for a mode of access(2).
func (fs *FS) Access(dir *File, path string, follow bool, mode uint32) linux.Errno {
	n, errno := fs.find(dir, path, follow)
	if errno != 0 {
		return errno
	}
	return fs.permit(n, mode)
}

// Enter opens a working directory, which need not be readable.
func (fs *FS) Enter(dir *File, path string) (*File, linux.Errno) {
	f, errno := fs.Open(dir, path, linux.O_DIRECTORY|linux.O_PATH, 0)
	if errno != 0 {
		return nil, errno
	}
	if errno := fs.permit(f.inode, mayRun); errno != 0 {
		f.Close()
		return nil, errno
	}
	f.flags = linux.O_DIRECTORY
	return f, 0
}

// permit returns EACCES if the user lacks one of the wanted permissions.
func (fs *FS) permit(n *inode, wanted uint32) linux.Errno {
	const ownerShift = 6
	granted := n.mode >> ownerShift
	if n.ofSystem {
		granted = n.mode
	}
	if granted&wanted == wanted {
		return 0
	}
	return fs.needRoot(n, linux.EACCES)
}

// permitOwner returns EPERM for a file of another user.
func (fs *FS) permitOwner(n *inode) linux.Errno {
	if !n.ofSystem {
		return 0
	}
	return fs.needRoot(n, linux.EPERM)
}

// permitOpen checks the flags of open(2) for a file that exists.
func (fs *FS) permitOpen(n *inode, flags int) linux.Errno {
	var wanted uint32
	if flags&linux.O_ACCMODE != linux.O_WRONLY {
		wanted |= mayRead
	}
	if flags&(linux.O_ACCMODE|linux.O_TRUNC) != 0 {
		wanted |= mayWrite
	}
	return fs.permit(n, wanted)
}

func (fs *FS) needRoot(n *inode, refusal linux.Errno) linux.Errno {
	if fs.config.User != linux.Root {
		return refusal
	}
	if fs.config.Limited != nil {
		fs.config.Limited.Note(linux.RootPermission, cmp.Or(n.path(), "/"))
	}
	return 0
}

// setOwner is for an inode of Put in dir, which is nil for the root. parts has the names in its path.
func (fs *FS) setOwner(n, dir *inode, parts []string) {
	name := "/" + path.Join(parts...) + "/"
	isAtHome := slices.ContainsFunc(fs.config.Homes, func(home string) bool { return strings.HasPrefix(name, home) })
	userMayCreate := dir != nil && (!dir.ofSystem || dir.mode&mayWrite != 0)
	if !isAtHome && !userMayCreate {
		n.owner, n.ofSystem = linux.Root, true
	}
}
