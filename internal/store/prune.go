package store

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
)

// Pruned says what [Store.Prune] did.
type Pruned struct {
	Nights  int // in the store
	Summed  int // sums that were written
	Deleted int // files
	Bytes   int64
	Skipped []Skipped // sorted by path; they stay
}

// Prune makes the store smaller without changing its totals, findings and states. It deletes the
// checkpoints that a newer one has replaced. In all but the last keep nights, it also replaces the
// checkpoints of ended shards by one sum, and deletes the words and most cases. Each finding keeps
// its smallest case, its latest, one with a page, one that no known entry has accepted, and those with other needs or fingerprints.
// It reads each file before it deletes it, and writes a sum before it deletes its parts. The result
// is valid even with an error.
func (s *Store) Prune(keep int) (*Pruned, error) {
	if keep < 1 {
		return new(Pruned), fmt.Errorf("--keep %d: must be at least 1, because the last night may still run", keep)
	}
	nights, skipped := s.contents()
	p := &pruner{Pruned: Pruned{Nights: len(nights), Skipped: skipped}, shelf: shelf{}}
	for _, c := range nights {
		p.shelf.add(c.cases)
	}
	// If the disk is too full for a sum, the other nights still make room.
	var failed error
	laterWords := false
	for i, c := range slices.Backward(nights) {
		c.visit(func() {
			old := i < len(nights)-keep
			words := slices.DeleteFunc(c.ofKind(kindWords), func(f file) bool { return !c.verify(f) })
			err := p.checkpoints(c, old)
			if old && err == nil {
				err = p.cases(c)
			}
			if old && err == nil && laterWords {
				err = p.delete(c, words)
			}
			if laterWords = laterWords || len(words) > 0; failed == nil {
				failed = err
			}
		})
		p.Skipped = append(p.Skipped, c.skips()...)
	}
	p.Skipped = sortSkipped(p.Skipped)
	return &p.Pruned, failed
}

type pruner struct {
	Pruned
	shelf shelf
}

// checkpoints deletes the checkpoints and sums of a night that do not count.
func (p *pruner) checkpoints(c *contents, old bool) error {
	for _, plan := range c.plans {
		if err := p.delete(c, c.replaced(plan)); err != nil {
			return err
		}
		ended := slices.DeleteFunc(slices.Clone(plan.counts), func(f file) bool { return f.kind == kindShard && f.ended == 0 })
		if !old || len(ended) == 0 || len(ended) == 1 && ended[0].kind == kindSum {
			continue
		}
		name, err := c.store.add(c.night, plan.sum.file(kindSum), plan.sum.encode(kindSum))
		if err != nil {
			return err
		}
		p.Summed++
		if err := p.delete(c, slices.DeleteFunc(ended, func(f file) bool { return f.name == path.Base(name) })); err != nil {
			return err
		}
	}
	return nil
}

// replaced returns the files of a plan that a file which counts has replaced. A checkpoint that a
// campaign has written since the night was read is not among them.
func (c *contents) replaced(plan *planFiles) (files []file) {
	counts := make(map[uint64]file) // by shard
	dated := false
	for _, f := range plan.counts {
		if dated = dated || f.start == plan.start; f.kind == kindShard {
			counts[f.shard] = f
		}
	}
	summed := func(shard int) bool {
		_, found := slices.BinarySearch(plan.sum.Shards, shard)
		return found
	}
	var sum part
	for _, f := range c.files {
		switch newest, single := counts[f.shard]; {
		case f.plan != plan.id:
		case f.start == plan.start && !dated: // it dates the plan
		case f.kind == kindShard && single && newestFirst(newest, f) < 0,
			f.kind == kindShard && !single && summed(int(f.shard)),
			f.kind == kindSum && !slices.Contains(plan.counts, f) && c.part(f, &sum) && !slices.ContainsFunc(sum.Shards, func(shard int) bool { return !summed(shard) }):
			files = append(files, f)
		}
	}
	return files
}

// cases deletes the cases of an old night, apart from those on the shelf, and those that are the
// only proof that the night has seen a finding.
func (p *pruner) cases(c *contents) error {
	needed := make(map[string]bool) // by name
	for _, k := range c.cases {
		b := p.shelf[k.Identity]
		listed := slices.ContainsFunc(slices.Concat(b.small, b.runs), func(o storedCase) bool { return o.record == k.record })
		listed = listed || k.From != "" // only this record tells that its original has runtime 1
		needed[k.record] = listed || !k.whole || slices.Contains([]string{b.smallest.record, b.latest.record, b.viewed.record, b.counted.record}, k.record) || !c.tallied(&k.Case)
	}
	var records, others []file
	for _, f := range c.ofKind(kindCase) {
		k, ok := c.readCase(f)
		if !ok {
			continue
		}
		if !needed[f.name] {
			records = append(records, f)
		}
		for _, name := range []string{k.File, k.Page} {
			needed[path.Base(name)] = needed[path.Base(name)] || needed[f.name]
		}
	}
	// A seed file without a record stays: its record may be damaged, or about to be written.
	for _, f := range c.files {
		if need, named := needed[f.name]; named && !need && f.kind != kindCase {
			others = append(others, f)
		}
	}
	return p.delete(c, append(records, others...))
}

// delete deletes those of the files that it can read.
func (p *pruner) delete(c *contents, files []file) error {
	for _, f := range files {
		if c.skipped[f.name] != nil || !c.verify(f) {
			continue
		}
		if err := c.root.Remove(f.name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("cannot delete %s: %w", c.store.Path(folderOf(c.night)+"/"+f.name), reason(err))
		}
		p.Deleted, p.Bytes = p.Deleted+1, p.Bytes+int64(len(c.buffer))
	}
	return nil
}
