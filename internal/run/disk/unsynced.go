package disk

import (
	"bytes"
	"slices"
)

// FileState compares a file with what is durable of it. The contents lack their holes, and are valid until the disk changes.
type FileState struct {
	Name             string
	Content, Durable []byte
	// Forgotten says that a failed sync has left bytes in Content that no later sync will write.
	Forgotten bool
}

// FileStates returns all files in the order of their names. It copies no content, and does not change the run.
func (d *Disk) FileStates() (all []FileState) {
	for _, e := range d.listing() {
		all = append(all, FileState{Name: e.name, Content: e.node.view, Durable: e.node.durable, Forgotten: e.node.hasForgottenBytes()})
	}
	return all
}

func (n *node) hasForgottenBytes() bool {
	if !n.forgot {
		return false
	}
	differs := func(from, to int64) bool {
		return from < to && (to > int64(len(n.durable)) || !bytes.Equal(n.view[from:to], n.durable[from:to]))
	}
	at, size := int64(0), int64(len(n.view))
	for _, dirty := range n.dirty {
		if differs(at, min(dirty.from, size)) {
			return true
		}
		at = dirty.to
	}
	return differs(at, size)
}

// HasUnsyncedBytes reports whether a power loss could change the content of a file. Cost: O(files).
func (d *Disk) HasUnsyncedBytes() bool {
	return d.lastDone > d.kernel.Now() || slices.ContainsFunc(d.files, func(n *node) bool {
		return n.forgot || len(n.dirty) > 0 || len(n.view) != len(n.durable)
	})
}
