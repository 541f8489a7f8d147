package files

import (
	"path"
	"slices"
	"strings"

	"raftsim/internal/engine/linux"
)

// Empty removes for good all that processes have made below a directory, as a boot does in a tmpfs. The files of Put
// stay. It returns the paths of the removed files. Call it while no process runs.
func (fs *FS) Empty(dir string) (removed []string) {
	n, errno := fs.find(nil, dir, false)
	if errno != 0 {
		return nil
	}
	fs.setup(func() linux.Errno {
		removed = fs.empty(path.Clean(dir), n)
		return 0
	})
	return removed
}

func (fs *FS) empty(dirPath string, dir *inode) (removed []string) {
	for _, e := range slices.Clone(dir.names) {
		name := path.Join(dirPath, e.name)
		removed = append(removed, fs.empty(name, e.inode)...)
		if slices.ContainsFunc(fs.given, func(g given) bool { return strings.HasPrefix(path.Clean("/"+g.path)+"/", name+"/") }) {
			continue
		}
		if !e.inode.isDirectory() {
			removed = append(removed, name)
		}
		fs.change(change{from: slot{dir, e.name}, inode: e.inode})
		fs.commit(func(c *change) bool { return c.number == fs.changes })
	}
	return removed
}
