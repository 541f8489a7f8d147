package files

import "raftsim/internal/engine/linux"

// Peeked is a name that processes see. It is valid until the file system changes.
type Peeked struct {
	linux.Stat
	Path   string // absolute
	Target string // of a symbolic link
	inode  *inode
}

// Peek visits all names, each directory before its content. It follows no link, ignores permissions, and changes nothing.
func (fs *FS) Peek(visit func(Peeked)) { peek("", fs.root, visit) }

func peek(dirPath string, dir *inode, visit func(Peeked)) {
	for _, e := range dir.names {
		p := Peeked{Stat: e.inode.stat(), Path: dirPath + "/" + e.name, Target: e.inode.target, inode: e.inode}
		visit(p)
		peek(p.Path, e.inode, visit)
	}
}

// Blocks visits the blocks that are not holes, and reports whether a process can read them all.
func (p Peeked) Blocks(visit func(block []byte, off int64)) (readable bool) {
	n, buffer := p.inode, make([]byte, BlockSize)
	for off := 0; off < len(n.unloaded); off += BlockSize {
		visit(n.unloaded[off:min(off+BlockSize, len(n.unloaded))], int64(off))
	}
	readable = true
	for from, to := n.data.Data(0); from < to; from, to = n.data.Data(to) {
		for off := from; off < to; off += BlockSize {
			block := buffer[:min(BlockSize, to-off)]
			readable = n.data.Peek(block, off) && readable
			visit(block, off)
		}
	}
	return readable
}
