package store

import (
	"fmt"
	"testing"
)

// Releases up to 2ea5a254 have stored a case of runtime 2 beside each one of runtime 1. The new one can be larger.
func TestACaseOfRuntime2TakesThePlaceOfOneOfRuntime1(t *testing.T) {
	s := newStore(t)
	add := func(night, runtime int, size uint64) Case {
		saved := checkpoint(night, 1, 1, 100).show(bugA, "calm", 10, "")
		saved.Plan.Build.Runtime = runtime
		c := Case{Identity: bugA, Night: nightName(night), Build: saved.Plan.Build, Size: size, Needs: &Needs{Faults: []string{"kill"}}}
		must(t, s.Save(saved))
		must(t, s.AddCase(&c, []byte(c.Night), nil))
		return c
	}
	original, carried, latest := add(1, 0, 2), add(2, 2, 5), add(3, 2, 9)
	same(t, "cases of the finding", []Case{carried, latest, original}, s.CasesOf(bugA))
	same(t, "case of the report", carried, *finding(t, history(t, s), bugA).Case)

	_, err := s.Prune(1)
	must(t, err)
	cases, _ := s.Cases("next")
	same(t, "cases to replay after prune", []Case{carried, latest}, cases)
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

// A build with runtime 2 could store a case of runtime 1, for example to give it a page.
func TestACarriedCaseTakesThePlaceOfItsOriginal(t *testing.T) {
	s := newStore(t)
	add := func(night int, size uint64, from string) Case {
		saved := checkpoint(night, 1, 1, 100).show(bugA, "calm", 10, "")
		saved.Plan.Build.Runtime = 2
		c := Case{Identity: bugA, Night: nightName(night), Build: saved.Plan.Build, Size: size, From: from}
		must(t, s.Save(saved))
		must(t, s.AddCase(&c, fmt.Append(nil, size), nil))
		return c
	}
	original := add(1, 2, "")
	carried, latest := add(1, 5, original.ID), add(2, 9, "")
	same(t, "cases of the finding", []Case{carried, latest, original}, s.CasesOf(bugA))
	same(t, "case of the report", carried, *finding(t, history(t, s), bugA).Case)

	_, err := s.Prune(1)
	must(t, err)
	cases, _ := s.Cases("next")
	same(t, "cases to replay after prune", []Case{carried, latest}, cases)
}
