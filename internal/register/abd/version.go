package abd

// Timestamp orders versions by counter and then by writer. The zero value belongs to a key that was
// never written.
type Timestamp struct {
	Counter uint64
	Writer  uint64 // id of the client, not 0
}

// Less reports whether t is before o.
func (t Timestamp) Less(o Timestamp) bool {
	return t.Counter < o.Counter || t.Counter == o.Counter && t.Writer < o.Writer
}

// Version is a value with the timestamp of its write. The zero value belongs to a key that was
// never written.
type Version struct {
	Timestamp
	Value uint64
}

// MaxKeys is the number of possible keys. A replica keeps all keys up to the highest used one in
// memory.
const MaxKeys = 1 << 16

// Majority returns the size of a majority of n replicas. Any two majorities have a replica in
// common.
func Majority(n int) int { return n/2 + 1 }
