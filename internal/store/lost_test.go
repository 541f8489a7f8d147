package store

import "testing"

func TestANightRemembersThatTheStoreWasLost(t *testing.T) {
	s, rescued := newStore(t), newStore(t)
	must(t, rescued.Save(checkpoint(1, 1, 1, 10)))
	must(t, s.Save(checkpoint(2, 1, 1, 10)))
	merge := func(into *Store, e Expect, from ...*Store) int {
		m, err := into.Merge(from, e)
		must(t, err)
		same(t, "skipped", 0, len(m.Skipped)+len(m.History.Skipped))
		same(t, "lost", m.History.Verdict().Code != 0, m.History.Last().Lost)
		return m.History.Verdict().Code
	}
	second := Expect{Night: nightName(2), NotFirst: true}
	same(t, "a first night", 0, merge(s, Expect{}))
	same(t, "without the name of the night", 3, merge(newStore(t), Expect{NotFirst: true}, s))
	same(t, "lost", 3, merge(s, second))
	same(t, "a copy", 3, merge(newStore(t), Expect{}, s))

	must(t, s.Save(checkpoint(3, 1, 1, 10)))
	same(t, "the next night", 0, merge(s, Expect{NotFirst: true}))
	_, err := s.Prune(1)
	must(t, err)
	same(t, "after prune", 3, history(t, s).Nights[0].Verdict.Code)
	same(t, "with the earlier night", 0, merge(s, second, rescued))
}

func TestANightNoticesThatAnOlderStoreCameBack(t *testing.T) {
	s, unsaved := newStore(t), newStore(t)
	night := func(into *Store, n int, from ...*Store) []string {
		must(t, into.Save(checkpoint(n, 1, 1, 10)))
		m, err := into.Merge(from, Expect{Night: nightName(n), Number: uint64(n)})
		must(t, err)
		return reasons(m.History.Verdict())
	}
	same(t, "the first with a number", []string{}, night(s, 2))
	same(t, "the next", []string{}, night(s, 3))
	night(unsaved, 4)
	lacks := []string{"the store lacks 1 night right before night 995, with all findings: the store was not saved then, or no report was made"}
	same(t, "after a gap", lacks, night(s, 5))
	same(t, "a later night", []string{}, night(s, 6))
	_, err := s.Prune(1)
	must(t, err)
	same(t, "after prune", lacks, reasons(history(t, s).Nights[2].Verdict))
	same(t, "with the missing night", []string{}, night(s, 5, unsaved))
	if _, err := s.Merge(nil, Expect{Number: 7}); err == nil {
		t.Error("a number without a night was taken")
	}
}
