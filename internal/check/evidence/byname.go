package evidence

import (
	"slices"
	"strings"
)

// ByName has a count for each name, in the order of the names. A name with the count 0 is one that could have occurred.
type ByName []Count

// Count is an element of [ByName].
type Count struct {
	Name  string `json:"name"`
	Count uint64 `json:"count"`
}

// Add adds to the count of a name.
func (b *ByName) Add(name string, count uint64) {
	at, found := b.search(name)
	if !found {
		*b = slices.Insert(*b, at, Count{Name: name})
	}
	(*b)[at].Count += count
}

func (b ByName) search(name string) (at int, found bool) {
	return slices.BinarySearchFunc(b, name, func(c Count, name string) int { return strings.Compare(c.Name, name) })
}

func (b *ByName) merge(other ByName) {
	for _, c := range other {
		b.Add(c.Name, c.Count)
	}
}

// Of returns the count of a name, or 0.
func (b ByName) Of(name string) uint64 {
	if at, found := b.search(name); found {
		return b[at].Count
	}
	return 0
}

// Sum returns the sum of all counts.
func (b ByName) Sum() (sum uint64) {
	for _, c := range b {
		sum += c.Count
	}
	return sum
}

// Occurred returns the number of names whose count is above 0.
func (b ByName) Occurred() uint64 {
	_, some := b.names()
	return uint64(len(some))
}

// names returns the names whose count is 0, and the others.
func (b ByName) names() (never, some []string) {
	for _, c := range b {
		if c.Count == 0 {
			never = append(never, c.Name)
		} else {
			some = append(some, c.Name)
		}
	}
	return never, some
}
