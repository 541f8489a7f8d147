package txn

import (
	"slices"

	"github.com/cespare/xxhash/v2"
)

// none is the number of no transaction, version, value or edge.
const none = -1

func nones(n int) []int32 { return slices.Repeat([]int32{none}, n) }

// pages is an array that grows without a copy, which would double its memory for a moment.
type pages[T any] struct {
	pages []*[pageSize]T
	len   int32
}

const pageSize = 256

func (p *pages[T]) at(i int32) *T { return &p.pages[uint32(i)/pageSize][uint32(i)%pageSize] }

func (p *pages[T]) add(v T) int32 {
	if p.len%pageSize == 0 {
		p.pages = append(p.pages, new([pageSize]T))
	}
	*p.at(p.len) = v
	p.len++
	return p.len - 1
}

// texts holds numbered texts without a pointer for each.
type texts struct {
	all     []byte
	entries pages[textEntry]
}

type textEntry struct {
	from     int
	length   int32
	appended bool // a step appends this value
}

func (t *texts) add(text string) int32 {
	entry := textEntry{from: len(t.all), length: int32(len(text))}
	t.all = append(t.all, text...)
	return t.entries.add(entry)
}

func (t *texts) bytes(number int32) []byte {
	entry := t.entries.at(number)
	return t.all[entry.from:][:entry.length]
}

// index is a hash table of some texts. Each key has one, for which a map would take several times the memory.
type index struct {
	slots []slot
	used  int
}

type slot struct {
	hash   uint32 // 0 if the slot is free
	number int32
}

// number returns the number of a text, which it adds if it is new.
func (x *index) number(t *texts, text string) int32 {
	if 4*x.used >= 3*len(x.slots) {
		x.grow()
	}
	hash := max(1, uint32(xxhash.Sum64String(text)))
	for i := hash; ; i++ {
		s := x.slot(i)
		if s.hash == 0 {
			*s = slot{hash: hash, number: t.add(text)}
			x.used++
		}
		if s.hash == hash && string(t.bytes(s.number)) == text {
			return s.number
		}
	}
}

func (x *index) slot(i uint32) *slot { return &x.slots[i&uint32(len(x.slots)-1)] }

func (x *index) grow() {
	old := x.slots
	x.slots = make([]slot, max(2, 2*len(old)))
	for _, s := range old {
		i := s.hash
		for s.hash != 0 && x.slot(i).hash != 0 {
			i++
		}
		if s.hash != 0 {
			*x.slot(i) = s
		}
	}
}
