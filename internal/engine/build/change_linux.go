package build

import (
	"io/fs"
	"syscall"
)

// lastChange returns the inode of a file and its ctime. Unlike the time of modification, tools cannot set it back.
func lastChange(info fs.FileInfo) (inode uint64, nanoseconds int64) {
	stat := info.Sys().(*syscall.Stat_t)
	return stat.Ino, stat.Ctim.Nano()
}
