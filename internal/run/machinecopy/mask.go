package machinecopy

import (
	"maps"
	"slices"
	"strings"
)

// Mask takes the values of the user's variables out of copies. Package variables implements it.
type Mask interface {
	Path(name string) string
	Text(string) string
	Blank(data []byte) (found bool)
}

// masked returns copies of machines without those values.
func (c *Collector) masked(machines []Machine) []Machine {
	if c.Mask == nil {
		return machines
	}
	var all []Machine
	for _, m := range machines {
		m.Goroutines, m.OpenLine = c.Mask.Text(m.Goroutines), c.Mask.Text(m.OpenLine)
		m.Files = slices.Clone(m.Files)
		for i := range m.Files {
			m.Files[i].mask(c.Mask)
		}
		all = append(all, m)
	}
	return all
}

func (f *File) mask(m Mask) {
	f.Path, f.Target = m.Path(f.Path), m.Path(f.Target)
	blocks := f.blocks
	f.blocks = maps.Clone(blocks)
	for offsets := slices.Sorted(maps.Keys(blocks)); len(offsets) > 0; {
		var data []byte // up to the next hole, because a value can lie in two blocks
		first, count := offsets[0], 0
		for ; count < len(offsets) && offsets[count] == first+int64(len(data)); count++ {
			data = append(data, blocks[offsets[count]].Value()...)
		}
		if m.Blank(data) {
			for _, off := range offsets[:count] {
				f.SetBlock(data[off-first:][:len(blocks[off].Value())], off)
			}
			f.addNote("has the value of a variable; the copy has stars in its place")
		}
		offsets = offsets[count:]
	}
}

func (f *File) addNote(note string) {
	if !strings.HasSuffix(f.Note, note) {
		f.Note = strings.TrimPrefix(f.Note+", and "+note, ", and ")
	}
}
