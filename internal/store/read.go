package store

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
)

// Check refuses a name or a number that no night can have.
func (e Expect) Check() error {
	if e.Shards < 0 || e.Shards > MaxShards {
		return fmt.Errorf("--shards %d: must be 1 to %d", e.Shards, MaxShards)
	}
	if e.Number > 0 && e.Night == "" {
		return errors.New("--number needs --night")
	}
	if e.Before > 0 && e.Before >= e.Number {
		return fmt.Errorf("--before %d: must be below --number", e.Before)
	}
	if err := CheckNight(e.Night); e.Night != "" && err != nil {
		return fmt.Errorf("--night %w", err)
	}
	return nil
}

// History reads the store. It checks every file of the last night, and of other nights the files
// that it needs. The only errors are those of [Expect.Check].
func (s *Store) History(e Expect) (*History, error) {
	if err := e.Check(); err != nil {
		return nil, err
	}
	nights, skipped := s.contents()
	if at := slices.IndexFunc(nights, func(c *contents) bool { return c.night == e.Night }); at >= 0 {
		nights = nights[:at+1]
	} else if e.Night != "" {
		nights = append(nights, &contents{folder: s.folder(e.Night)})
	}
	h := &History{Skipped: skipped}
	memory := newMemory(len(nights))
	unreadable := make(map[string]bool)
	for i, c := range nights {
		shards, unread := 0, 0
		if i == len(nights)-1 {
			shards = e.Shards
			c.visit(func() {
				for _, f := range c.files {
					c.verify(f)
				}
			})
			h.Words = latestWords(nights)
			// Such a file may hide a later night.
			unread = len(slices.DeleteFunc(slices.Clone(skipped), func(k Skipped) bool { return k.Night != "" }))
		}
		n := c.result(shards)
		n.Lost = c.lost && i == 0
		n.Gap = c.gap(nights[:i])
		n.Verdict = judge(&n, memory.add(i, c), unread+len(c.skipped))
		n.judgeReplays(unreadable)
		memory.judgeSearches(c, &n.Verdict)
		h.Nights = append(h.Nights, n)
	}
	if e.Night == "" {
		h.doubtLast(nights)
	}
	for _, c := range nights {
		h.Skipped = append(h.Skipped, c.skips()...)
	}
	h.Skipped = sortSkipped(h.Skipped)
	if last := h.Last(); last != nil {
		h.Findings, h.Entries, h.NeverReached = memory.findings(last, false), memory.entries(h.Nights), neverReached(h.Nights)
		h.Renamed = memory.findings(last, true)
	}
	return h, nil
}

// doubtLast keeps the last night from being green if the reader may mean another night.
func (h *History) doubtLast(nights []*contents) {
	for i, c := range nights[:max(len(nights)-1, 0)] {
		last, v := nights[len(nights)-1], &h.Last().Verdict
		switch began := c.latest(); {
		case c.start == 0 && !c.begun:
			v.addf(codeIncomplete, "night %s has no checkpoint, so it may be the last: copy the rest of %s, or delete it", c.night, folderOf(c.night))
		case began > last.start && began >= last.latest() && h.Nights[i].Verdict.Code != 0:
			v.addf(codeIncomplete, "the latest campaign belongs to the earlier night %s, which is not green: report it with --night", c.night)
		}
	}
}

// contents reads all nights that have files, oldest first. It returns the skipped files that are in
// none of them.
func (s *Store) contents() ([]*contents, []Skipped) {
	folders, skipped := s.folders()
	all := make([]*contents, len(folders))
	var readers sync.WaitGroup
	step := min(runtime.GOMAXPROCS(0), 8)
	for first := range step {
		readers.Go(func() {
			for i := first; i < len(folders); i += step {
				folders[i].visit(func() { all[i] = folders[i].contents() })
			}
		})
	}
	readers.Wait()
	for i, d := range folders {
		if all[i] == nil {
			for _, k := range d.skips() {
				skipped = append(skipped, Skipped{Path: k.Path, Why: k.Why}) // its place among the nights is not known
			}
		}
	}
	all = slices.DeleteFunc(all, func(c *contents) bool { return c == nil })
	slices.SortFunc(all, func(a, b *contents) int { return oldestFirst(a.folder, b.folder) })
	var cases [][]storedCase
	for _, c := range all {
		c.markWebAssembly()
		cases = append(cases, c.cases)
	}
	markCarriedOver(cases...)
	return all, skipped
}

// latestWords returns the words of the latest night that has any.
func latestWords(nights []*contents) (all []Word) {
	have := make(map[[2]string]bool)
	for _, c := range slices.Backward(nights) {
		c.visit(func() {
			for _, f := range c.ofKind(kindWords) {
				var words []Word
				if !c.decode(f, &words) {
					continue
				}
				for _, w := range words {
					if key := [2]string{w.Group, w.Name}; !have[key] {
						all, have[key] = append(all, w), true
					}
				}
			}
		})
		if all != nil {
			break
		}
	}
	return all
}

func neverReached(nights []Night) []string {
	var zero map[string]uint64
	for _, n := range slices.Backward(nights) {
		if zero == nil && n.Tally.Total().Judged() > 0 {
			zero = maps.Clone(n.Tally.Counters)
		}
		maps.DeleteFunc(zero, func(name string, _ uint64) bool { return n.Tally.Counters[name] > 0 })
	}
	return slices.Sorted(maps.Keys(zero))
}

// entries returns the use of the entries in the latest night that has a plan.
func (m *memory) entries(nights []Night) (uses []EntryUse) {
	var plans []PlanResult
	for _, n := range slices.Backward(nights) {
		if plans = n.Plans; len(plans) > 0 {
			break
		}
	}
	for _, p := range plans {
		for _, e := range p.Known {
			if at := slices.IndexFunc(uses, func(u EntryUse) bool { return u.key() == e.key() }); at >= 0 {
				if old := uses[at].Expires; old != "" && (e.Expires == "" || e.Expires > old) {
					uses[at].Entry = e // it renews the other
				}
				continue
			}
			u := EntryUse{Entry: e, Runs: m.accepted[e.key()], Hides: slices.Sorted(maps.Keys(m.hidden[e.key()]))}
			u.Hides = slices.DeleteFunc(u.Hides, func(identity string) bool { return m.tracks[identity].renamed })
			for _, identity := range u.Hides {
				if m.tracks[identity].State == New {
					u.New = append(u.New, identity)
				}
			}
			uses = append(uses, u)
		}
	}
	return uses
}

// findings returns all findings after the last night: those that have other identities now, or the rest.
func (m *memory) findings(last *Night, renamed bool) (all []Finding) {
	for identity, t := range m.tracks {
		if t.renamed != renamed {
			continue
		}
		f := t.Finding
		if b, ok := m.shelf[identity]; ok {
			if f.Case = &b.smallest.Case; m.silent[b.smallest.ID] {
				f.Case = &b.latest.Case
			}
			if f.Entry == nil && f.Case.Known != "" && b.counted.whole && !m.silent[b.counted.ID] {
				f.Case = &b.counted.Case // an entry accepts only some runs, and the others need a look
			}
			f.Case.Page = cmp.Or(f.Case.Page, b.viewed.Page)
			for _, c := range b.small {
				accepted := f.Entry == nil && c.Known != ""
				if !m.silent[c.ID] && !accepted && (f.Case.Needs == nil || c.Needs.Differs(f.Case.Needs)) {
					f.Others = append(f.Others, c.Case)
				}
			}
			f.Further = m.further(&f, b.runs)
		}
		for _, r := range last.Replays {
			if r.Identity == identity || r.shown() == identity {
				f.Replays = append(f.Replays, r)
			}
		}
		all = append(all, f)
	}
	slices.SortFunc(all, gravestFirst)
	return all
}

// further returns the runs that still show a finding, apart from those from which its other cases come,
// unless these have lost their rare log lines.
func (m *memory) further(f *Finding, runs []storedCase) (all []FurtherCase) {
	own := slices.IndexFunc(runs, func(c storedCase) bool { return c.isRunOf(*f.Case) })
	for i, c := range runs {
		if c.Lost != "" && !m.silent[c.ID] {
			all = append(all, FurtherCase{Case: c.Case, Differs: c.Lost})
			continue
		}
		isOwn := i == own || len(runs) == 1
		if isOwn || m.silent[c.ID] || slices.ContainsFunc(f.Others, c.isRunOf) {
			continue
		}
		other := own
		if own < 0 { // a later run has taken its place
			other = (i + 1) % len(runs)
		}
		all = append(all, FurtherCase{Case: c.Case, Differs: c.Fingerprint.Beside(*runs[other].Fingerprint)})
	}
	return all
}

func gravestFirst(a, b Finding) int {
	order := []State{New, BackAgain, Known, NotSeen, Gone, Fixed}
	return cmp.Or(trueFirst(a.Counts, b.Counts), slices.Index(order, a.State)-slices.Index(order, b.State), strings.Compare(a.Identity, b.Identity))
}
