package simclient

import "strconv"

// Position reports the revision, offset, id or fencing token that the server has given to this operation. For a read, it
// is that of the value, like etcd's ModRevision. The key positions of cluster.toml says what such numbers count for.
func (op Op) Position(n uint64) { op.report(struct{ Position uint64 }{n}) }

// CurrentPosition reports the position that the server had reached when it responded, like etcd's Header.Revision.
func (op Op) CurrentPosition(n uint64) { op.report(struct{ CurrentPosition uint64 }{n}) }

// RecentPosition is for an unjudged operation, such as a compaction. It returns a position that a client has reported:
// often the newest one, or that of a delete. It returns 0 before the first one, and without the key positions.
func (op Op) RecentPosition() uint64 {
	n, _ := strconv.ParseUint(op.input("position"), 10, 64)
	op.notes.add("position=" + strconv.FormatUint(n, 10))
	return n
}
