package disk

import (
	"slices"
	"strings"

	"raftsim/sim"
)

// names is a directory: the names in ascending order, each with its file. A file has at most one
// name.
type names []nameEntry

type nameEntry struct {
	name string
	node *node
}

func (s names) find(name string) (int, bool) {
	if len(s) == 0 || name > s[len(s)-1].name {
		return len(s), false // like the name of each new segment of a log
	}
	return slices.BinarySearchFunc(s, name, func(e nameEntry, name string) int { return strings.Compare(e.name, name) })
}

func (s names) holds(n *node) bool {
	return slices.ContainsFunc(s, func(e nameEntry) bool { return e.node == n })
}

// apply makes a change of names. low is the position of the first entry that may have changed.
// Earlier changes may be missing, because a power loss can take any of them. So the old name may
// not exist, and the file may have another name. After apply, the old name does not exist, and the
// new name is the only one of the file.
func (s names) apply(c *nameChange) (changed names, low int) {
	low = len(s)
	if c.from != "" {
		if i, ok := s.find(c.from); ok {
			s, low = s.without(i), i
		}
	}
	if c.to == "" {
		return s, low
	}
	if c.from != "" { // a new file has no other name
		if i := slices.IndexFunc(s, func(e nameEntry) bool { return e.node == c.node }); i >= 0 {
			s, low = slices.Delete(s, i, i+1), min(low, i)
		}
	}
	i, ok := s.find(c.to)
	if ok {
		s[i].node = c.node
	} else {
		s = slices.Insert(s, i, nameEntry{c.to, c.node})
	}
	return s, min(low, i)
}

// manyNames is the length from which without avoids moving all later entries. A long log removes
// its first files one by one, and each removal would cost O(files).
const manyNames = 1024

// without removes entry i.
func (s names) without(i int) names {
	if len(s) < manyNames || i > len(s)/2 {
		return slices.Delete(s, i, i+1)
	}
	copy(s[1:i+1], s[:i])
	s[0] = nameEntry{}
	return s[1:]
}

// clear empties s, so that its files can be freed.
func (s names) clear() names {
	clear(s)
	return s[:0]
}

// copyOf returns a copy of t in the memory of s.
func (s names) copyOf(t names) names {
	return append(s.clear(), t...)
}

func (s names) bytes(name string, of func(*node) []byte) ([]byte, bool) {
	i, ok := s.find(name)
	if !ok {
		return nil, false
	}
	return of(s[i].node), true
}

func (s names) fold(d *sim.Digest, of func(*node) []byte) {
	d.Word(uint64(len(s)))
	for i := range s {
		d.Bytes([]byte(s[i].name))
		d.Bytes(of(s[i].node))
	}
}
