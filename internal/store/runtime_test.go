package store

import (
	"fmt"
	"testing"
)

func TestACarriedCaseTakesThePlaceOfItsOriginal(t *testing.T) {
	s := newStore(t)
	add := func(night int, c *Case) *Case {
		saved := checkpoint(night, 1, 1, 100).show(bugA, "calm", 10, "")
		c.Identity, c.Night, c.Build, c.Needs = bugA, nightName(night), saved.Plan.Build, &Needs{Faults: []string{"kill"}}
		must(t, s.Save(saved))
		must(t, s.AddCase(c, []byte(c.Night), nil))
		return c
	}
	original := add(1, &Case{Size: 2})
	carried := add(2, &Case{Size: 5, From: original.ID})
	cases, _ := s.Cases("next")
	same(t, "cases to replay", []Case{*carried}, cases)
	same(t, "cases of the finding", []Case{*carried}, s.CasesOf(bugA))

	smaller := add(3, &Case{Size: 4})
	_, err := s.Prune(1)
	must(t, err)
	_, err = s.ReadFile(original.File)
	must(t, err)
	cases, _ = s.Cases("next")
	same(t, "cases to replay after prune", []Case{*smaller}, cases)

	renamed := &Case{Identity: bugB, Night: nightName(3), From: smaller.ID}
	must(t, s.AddCase(renamed, []byte("renamed"), nil))
	cases, _ = s.Cases("next")
	same(t, "cases to replay with a new identity", []Case{*renamed}, cases)
}

func TestAnotherSearchNeedsMoreCleanRuns(t *testing.T) {
	for search, want := range map[int]string{0: "fixed 100/46", 2: fmt.Sprint(NotSeen, " 100/138")} {
		s := newStore(t)
		must(t, s.Save(checkpoint(1, 1, 1, 100).show(bugA, "calm", 10, "")))
		clean := checkpoint(2, 1, 1, 100)
		clean.Plan.Build.Search = search
		must(t, s.Save(clean))
		f := finding(t, history(t, s), bugA)
		same(t, fmt.Sprint("search ", search), want, fmt.Sprintf("%s %d/%d", f.State, f.Clean, f.Needed))
	}
}
