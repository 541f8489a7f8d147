package disk

// Peek fills p from a range that Data has returned, and changes nothing. It shows corrupted bytes as ReadAt does.
// If a sector is unreadable, it returns false, and p has the bytes that were written there.
func (f Sparse) Peek(p []byte, off int64) (readable bool) {
	place, stats := f.node.packed(off), f.disk.stats
	copy(p, f.node.view[place:])
	readable = true
	for at := 0; at < len(p); at++ {
		at += f.disk.damage(f.node, p[at:], place+int64(at))
		readable = readable && at == len(p)
	}
	f.disk.stats = stats
	return readable
}
