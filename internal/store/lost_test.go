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
