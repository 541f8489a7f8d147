package files

import "raftsim/internal/engine/linux"

// PutLazily is Put for a machine that never loses power. The file takes no memory until a process opens or truncates it.
// The caller must not change the content, which must fit into a file of the disk.
func (fs *FS) PutLazily(path string, content []byte, mode uint32) linux.Errno {
	return fs.give(given{path: path, content: content, mode: mode & permissions, lazy: true})
}

// load copies the content of PutLazily to the disk.
func (fs *FS) load(n *inode) {
	if n.unloaded == nil {
		return
	}
	fs.setup(func() linux.Errno {
		_, err := n.data.WriteAt(n.unloaded, 0)
		return errnoOf(err)
	})
	n.unloaded = nil
}
