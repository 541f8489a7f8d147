package simclient

import "strconv"

// Position reports the revision, offset, id or fencing token that the server has given to an operation. For a read, it
// is that of the value, like etcd's ModRevision. The key positions of cluster.toml says what such numbers count for.
func Position(op Op, n uint64) { report(op, struct{ Position uint64 }{n}) }

// CurrentPosition reports the position that the server had reached when it responded, like etcd's Header.Revision.
func CurrentPosition(op Op, n uint64) { report(op, struct{ CurrentPosition uint64 }{n}) }

// RecentPosition is for an unjudged operation, such as a compaction. It returns a position that a client has reported:
// often the newest one, or that of a delete. It returns 0 before the first one, and without the key positions.
func RecentPosition(op Op) uint64 {
	n, _ := strconv.ParseUint(input(op, "position"), 10, 64)
	op.notes.add("position=" + strconv.FormatUint(n, 10))
	return n
}
