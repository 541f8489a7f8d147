package store

import (
	"cmp"
	"errors"

	"raftsim/internal/check/evidence"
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
// If no store has a whole checkpoint of the expected night, or of a night that has begun, Merge
// records that the night is dead. Otherwise the night before would pass for the last. It also records
// that the earlier nights are lost, if it expects some and finds none.
func (s *Store) Merge(from []*Store, e Expect) (*Merged, error) {
	if err := e.Check(); err != nil {
		return nil, err
	}
	m := &merge{into: s, whole: map[string]bool{}, lost: map[string]string{}, starts: map[string]uint64{}}
	for _, other := range from {
		if err := m.store(other); err != nil {
			return nil, err
		}
	}
	for night, start := range m.starts {
		if err := s.recordDead(deadNight{Night: night, Start: start}); err != nil {
			return nil, err
		}
	}
	if e.Night != "" {
		// It begins after the latest night, and not now, so that the result does not depend on the clock.
		dead := deadNight{Night: e.Night, Shards: e.Shards, Start: 1}
		if folders, _ := s.ordered(); len(folders) > 0 {
			dead.Start = plus(folders[len(folders)-1].start, 1)
		}
		if err := s.recordDead(dead); err != nil {
			return nil, err
		}
	}
	if err := s.recordLoss(e); err != nil {
		return nil, err
	}
	if e.Number > 0 {
		if _, err := s.add(e.Night, file{kind: kindOrder}, encode(kindOrder, numberedNight{Number: e.Number, Before: e.Before})); err != nil {
			return nil, err
		}
	}
	h, err := s.History(e)
	if err != nil {
		return nil, err
	}
	if last := h.Last(); last != nil {
		if n := m.countLost(last.Name); n > 0 {
			last.Verdict.addf(codeIncomplete, "%s of the merged stores could not be read", evidence.Counted(n, "file"))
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
	starts  map[string]uint64 // by night, from the names of files
}

func (m *merge) store(from *Store) (err error) {
	folders, skipped := from.folders()
	m.skipped = append(m.skipped, skipped...)
	for _, k := range skipped {
		m.lost[k.Path] = ""
	}
	for _, a := range from.attempts() {
		m.date(a.night, a.start)
	}
	for _, d := range folders {
		if d.visit(func() { err = m.folder(d) }); err != nil {
			return err
		}
		m.date(d.night, d.start)
		for name := range d.skipped {
			m.lost[folderOf(d.night)+"/"+name] = d.night
		}
		m.skipped = append(m.skipped, d.skips()...)
	}
	return nil
}

// date keeps the earliest start of a night. It ignores a start of 0.
func (m *merge) date(night string, start uint64) {
	if earliest, has := m.starts[night]; start > 0 && (!has || start < earliest) {
		m.starts[night] = start
	}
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

// recordDead writes the record of a dead night, unless a file dates the night already.
func (s *Store) recordDead(dead deadNight) error {
	d := s.folder(dead.Night)
	if d.visit(func() {}); d.begun || d.start > 0 {
		return nil
	}
	_, err := s.add(dead.Night, file{kind: kindDead, start: dead.Start, shard: uint64(dead.Shards)}, encode(kindDead, dead))
	return err
}

// recordLoss marks the last night, if it is the first although it must not be.
func (s *Store) recordLoss(e Expect) error {
	if !e.NotFirst {
		return nil
	}
	folders, _ := s.ordered()
	if len(folders) == 0 || folders[0].night != cmp.Or(e.Night, folders[len(folders)-1].night) {
		return nil
	}
	night := folders[0].night
	_, err := s.add(night, file{kind: kindLost}, encode(kindLost, map[string]string{"night": night}))
	return err
}
