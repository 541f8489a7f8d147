//go:build !linux

package build

import "io/fs"

// lastChange has no use here, because only Linux keeps stamps.
func lastChange(fs.FileInfo) (inode uint64, nanoseconds int64) { return 0, 0 }
