package logtest

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
)

// state is one possible result of a power loss.
type state struct {
	sectors []bool // of loss.sectors: true for the new content
	sizes   []bool // of loss.sizes: true for the new size
	names   []bool // of loss.names: true for the new file
	// If version is not 0, every file has its content after that many changes since the last sync,
	// and sectors and sizes do not matter.
	version int
	// stale fills the new part of a file with bytes of other files instead of zeros, where the
	// written bytes were lost.
	stale bool
	// If mixed is not 0, it is a seed that selects one of the earlier contents for each sector.
	mixed uint64
}

// loss has everything that a power loss at one moment may change.
type loss struct {
	disk    *disk
	sector  int
	files   []file
	sectors []dirtySector
	sizes   []int // indexes of files whose size changed
	names   []string
	most    int // largest number of changes of a file since its last sync
}

type file struct {
	node *node
	name string
}

type dirtySector struct{ file, number int }

// lossOf returns the changes on a disk that are not durable.
func lossOf(d *disk, sector int) *loss {
	l := &loss{disk: d, sector: sector}
	for i, j := 0, 0; i < len(d.view) || j < len(d.durable); {
		switch {
		case j == len(d.durable) || i < len(d.view) && d.view[i].name < d.durable[j].name:
			l.names = append(l.names, d.view[i].name)
			l.add(d.view[i])
			i++
		case i == len(d.view) || d.durable[j].name < d.view[i].name:
			l.names = append(l.names, d.durable[j].name)
			l.add(d.durable[j])
			j++
		default:
			l.add(d.view[i])
			if d.view[i].node != d.durable[j].node {
				l.names = append(l.names, d.view[i].name)
				l.add(d.durable[j])
			}
			i, j = i+1, j+1
		}
	}
	return l
}

// add adds a file, unless it is already there.
func (l *loss) add(e dirEntry) {
	for _, f := range l.files {
		if f.node == e.node {
			return
		}
	}
	n := e.node
	l.files = append(l.files, file{n, e.name})
	view := n.view()
	if len(view) != len(n.durable) {
		l.sizes = append(l.sizes, len(l.files)-1)
	}
	l.most = max(l.most, len(n.versions)-1)
	for s := 0; s*l.sector < max(len(view), len(n.durable)); s++ {
		if !bytes.Equal(part(view, s, l.sector), part(n.durable, s, l.sector)) {
			l.sectors = append(l.sectors, dirtySector{len(l.files) - 1, s})
		}
	}
}

// part returns the bytes of b in sector s.
func part(b []byte, s, sector int) []byte {
	return b[min(s*sector, len(b)):min((s+1)*sector, len(b))]
}

// each calls try for the states to test. They combine subsets of the unsynced sectors, sizes and
// names. For up to six sectors and three names, it uses all subsets, otherwise only some (see
// subsets). If there are more than PerPoint states, it selects some at random.
func (l *loss) each(o *Options, r *random, try func(*state) error) error {
	sectors := subsets(len(l.sectors), allSectors, o.Random, r)
	sizes := subsets(len(l.sizes), 1, -1, r)
	names := subsets(len(l.names), allNames, 0, r)
	if total := len(names) * (len(sizes)*(len(sectors)+2*o.Random) + l.most); o.PerPoint > 0 && total > o.PerPoint {
		all := try
		try = func(s *state) error {
			if r.below(uint64(total)) >= uint64(o.PerPoint) {
				return nil
			}
			return all(s)
		}
	}
	for _, n := range names {
		for _, z := range sizes {
			for _, s := range sectors {
				if err := try(&state{sectors: s, sizes: z, names: n}); err != nil {
					return err
				}
			}
			if len(l.sectors) == 0 {
				continue
			}
			for range o.Random {
				if err := try(&state{sectors: r.mask(len(l.sectors)), sizes: r.mask(len(z)), names: n, stale: true}); err != nil {
					return err
				}
				if err := try(&state{sizes: r.mask(len(z)), names: n, mixed: r.next() | 1}); err != nil {
					return err
				}
			}
		}
		for v := 1; v < l.most; v++ { // 0 and all changes are among the subsets
			if err := try(&state{names: n, version: v}); err != nil {
				return err
			}
		}
	}
	return nil
}

const (
	allSectors = 6
	allNames   = 3
)

// subsets returns all subsets of n elements if n is at most all. Otherwise it returns all prefixes,
// all subsets with one element missing, all with one element, and some random ones.
func subsets(n, all, some int, r *random) [][]bool {
	var out [][]bool
	if n <= all {
		for bits := range 1 << n {
			m := make([]bool, n)
			for i := range m {
				m[i] = bits>>i&1 == 1
			}
			out = append(out, m)
		}
		return out
	}
	if some < 0 {
		return [][]bool{make([]bool, n), slices.Repeat([]bool{true}, n)}
	}
	for k := range n + 1 { // the empty and the full subset are the first and the last prefix
		m := make([]bool, n)
		for i := range k {
			m[i] = true
		}
		out = append(out, m)
	}
	for k := range n {
		hole, survivor := make([]bool, n), make([]bool, n)
		for i := range n {
			hole[i], survivor[i] = i != k, i == k
		}
		out = append(out, hole, survivor)
	}
	for range some {
		out = append(out, r.mask(n))
	}
	return out
}

// build returns the disk after the power loss.
func (l *loss) build(s *state) *disk {
	d := &disk{}
	made := make([]*node, len(l.files))
	put := func(name string, n *node) {
		if n == nil {
			return
		}
		at := l.file(n)
		if made[at] == nil {
			b := l.content(s, at)
			made[at] = &node{durable: b, versions: [][]byte{b}}
		}
		d.view = append(d.view, dirEntry{name, made[at]})
	}
	for i, j := 0, 0; i < len(l.disk.view) || j < len(l.disk.durable); {
		var name string
		var seen, sure *node
		if j == len(l.disk.durable) || i < len(l.disk.view) && l.disk.view[i].name <= l.disk.durable[j].name {
			name, seen = l.disk.view[i].name, l.disk.view[i].node
			i++
		}
		if j < len(l.disk.durable) && (seen == nil || l.disk.durable[j].name == name) {
			name, sure = l.disk.durable[j].name, l.disk.durable[j].node
			j++
		}
		if k := slices.Index(l.names, name); k >= 0 && !s.names[k] {
			seen = sure
		}
		put(name, seen)
	}
	d.durable = slices.Clone(d.view)
	return d
}

func (l *loss) file(n *node) int {
	return slices.IndexFunc(l.files, func(f file) bool { return f.node == n })
}

// content returns the bytes of a file in a state.
func (l *loss) content(s *state, at int) []byte {
	n := l.files[at].node
	if s.version > 0 {
		return n.versions[min(s.version, len(n.versions)-1)]
	}
	if len(n.versions) == 1 { // most files have no change
		return n.durable
	}
	view := n.view()
	size := len(n.durable)
	for i, f := range l.sizes {
		if f == at && s.sizes[i] {
			size = len(view)
		}
	}
	b := make([]byte, size)
	if s.stale {
		l.stale(b, n)
	}
	copy(b, n.durable)
	for i, d := range l.sectors {
		if d.file != at {
			continue
		}
		var from []byte
		switch {
		case s.mixed != 0:
			r := random(s.mixed + uint64(i))
			from = n.versions[r.below(uint64(len(n.versions)))]
			clear(part(b, d.number, l.sector))
		case s.sectors[i]:
			from = view
			clear(part(b, d.number, l.sector))
		default:
			continue
		}
		copy(part(b, d.number, l.sector), part(from, d.number, l.sector))
	}
	return b
}

// stale fills b with bytes of another file, at the same offsets.
func (l *loss) stale(b []byte, n *node) {
	for _, f := range l.files {
		if f.node != n && len(f.node.view()) > 0 {
			copy(b, f.node.view())
		}
	}
}

// describe describes a state for an error message.
func (l *loss) describe(s *state) string {
	var b strings.Builder
	for i, name := range l.names {
		if s.version > 0 || i < len(s.names) {
			fmt.Fprintf(&b, "name %s %s; ", name, oldNew(s.names[i]))
		}
	}
	if s.version > 0 {
		fmt.Fprintf(&b, "every file has the first %d changes; ", s.version)
		return b.String()
	}
	for i, f := range l.sizes {
		fmt.Fprintf(&b, "size of %s %s; ", l.files[f].name, oldNew(s.sizes[i]))
	}
	for i, d := range l.sectors {
		if s.mixed == 0 {
			fmt.Fprintf(&b, "sector %d of %s %s; ", d.number, l.files[d.file].name, oldNew(s.sectors[i]))
		}
	}
	if s.mixed != 0 {
		fmt.Fprintf(&b, "contents of sectors by %#x; ", s.mixed)
	}
	if s.stale {
		b.WriteString("gaps hold bytes of other files; ")
	}
	return b.String()
}

func oldNew(new bool) string {
	if new {
		return "new"
	}
	return "old"
}
