package store

import (
	"errors"
	"slices"
)

// Merged says what [Store.Merge] did.
type Merged struct {
	Copied  int       // files
	Skipped []Skipped // of the other stores, sorted by path
	History *History  // of the result; its verdict also counts the files that were lost on the way
}

// Merge copies the files of other stores into s, and deletes nothing. The result does not depend on
// their order or on duplicates. It leaves damaged files out, and repairs a damaged file of s that
// another store has whole. It copies files of later versions, so that they are not lost.
//
// If no store has a file of the expected night, Merge records that the night is dead.
func (s *Store) Merge(from []*Store, e Expect) (*Merged, error) {
	if err := e.Check(); err != nil {
		return nil, err
	}
	m := &merge{into: s, whole: map[string]bool{}, lost: map[string]string{}}
	for _, other := range from {
		if err := m.store(other); err != nil {
			return nil, err
		}
	}
	if err := s.expect(e); err != nil {
		return nil, err
	}
	h, err := s.History(e)
	if err != nil {
		return nil, err
	}
	if last := h.Last(); last != nil {
		if n := m.countLost(last.Name); n > 0 {
			last.Verdict.addf(codeIncomplete, "%s of the merged stores could not be read", counted(n, "file"))
		}
	}
	return &Merged{Copied: m.copied, Skipped: sortSkipped(m.skipped), History: h}, nil
}

// merge is the state of [Store.Merge]. Its paths are relative to a store.
type merge struct {
	into    *Store
	copied  int
	skipped []Skipped
	whole   map[string]bool   // by path: the result has the file
	lost    map[string]string // by path: the night of a file that was not copied, or ""
}

func (m *merge) store(from *Store) (err error) {
	folders, skipped := from.folders()
	m.skipped = append(m.skipped, skipped...)
	for _, k := range skipped {
		m.lost[k.Path] = ""
	}
	for _, d := range folders {
		if d.visit(func() { err = m.folder(d) }); err != nil {
			return err
		}
		for name := range d.skipped {
			m.lost[folderOf(d.night)+"/"+name] = d.night
		}
		m.skipped = append(m.skipped, d.skips()...)
	}
	return nil
}

func (m *merge) folder(d *folder) error {
	for _, f := range d.files {
		name := folderOf(d.night) + "/" + f.name
		data, ok := d.read(f)
		if !ok {
			continue
		}
		if f.kind != kindSeed && f.kind != kindPage {
			if _, err := afterHead(f.kind, data); !errors.Is(err, errNewer) && !d.accept(f, err) {
				continue
			}
		}
		if m.whole[name] {
			continue
		}
		wrote, err := m.into.put(name, data)
		if err != nil {
			return err
		}
		if m.whole[name] = true; wrote {
			m.copied++
		}
	}
	return nil
}

// countLost returns the number of files that may belong to a night, and that no store has whole.
func (m *merge) countLost(night string) (n int) {
	for name, of := range m.lost {
		if (of == night || of == "") && !m.whole[name] {
			if _, err := m.into.ReadFile(name); err != nil {
				n++
			}
		}
	}
	return n
}

// expect records a night without results. It begins a second after the latest night, and not now, so
// that the result of a merge does not depend on the clock.
func (s *Store) expect(e Expect) error {
	if e.Night == "" {
		return nil
	}
	folders, _ := s.ordered()
	dead := deadNight{Night: e.Night, Shards: e.Shards, Start: 1}
	if slices.ContainsFunc(folders, func(d *folder) bool { return d.night == e.Night && (d.begun || d.start > 0) }) {
		return nil
	}
	if len(folders) > 0 {
		dead.Start = plus(folders[len(folders)-1].start, 1)
	}
	_, err := s.add(e.Night, file{kind: kindDead, start: dead.Start, shard: uint64(dead.Shards)}, encode(kindDead, dead))
	return err
}
