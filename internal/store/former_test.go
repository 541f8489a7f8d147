package store

import (
	"fmt"
	"strings"
	"testing"
)

func TestFormerIdentities(t *testing.T) {
	const old, a, b = "CRASH/ended: old", "CRASH/ended: a", "CRASH/ended: b"
	renamed := func(identity string) change {
		return func(c *Checkpoint) {
			c.show(identity, "calm", 10, "")
			c.Tally.Add(&Tally{Former: map[string]string{identity: old}})
		}
	}
	twice := func(c *Checkpoint) {
		c.show(a, "calm", 10, "")
		c.Tally.Add(&Tally{Former: map[string]string{a: b}, Formers: map[string][]string{a: {b, old}}})
	}
	nothing := func(*Checkpoint) {}
	for want, nights := range map[string][]change{
		"known a":             {shows(old, 10), renamed(a)},
		"new b, fixed a":      {shows(old, 10), renamed(a), renamed(b)}, // each night has other programs
		"known b, not seen a": {shows(old, 10), renamed(a), func(c *Checkpoint) { build("build2")(c); renamed(b)(c) }},
		"back again a":        {shows(old, 10), nothing, renamed(a)},
		"new c, known a":      {shows(old, 10), func(c *Checkpoint) { twice(c); c.show("CRASH/ended: c", "calm", 10, "") }},
		"new a, fixed old":    {func(c *Checkpoint) { shows(old, 10)(c); c.Tally.Naming = NewestNaming }, renamed(a)},
		"new a":               {nothing, renamed(a)},
		"known old, fixed a":  {shows(old, 10), renamed(a), shows(old, 10)}, // an old version has made the last night
	} {
		s := newStore(t)
		for i, change := range nights {
			c := checkpoint(i+1, 1, 1, 100)
			change(c)
			must(t, s.Save(c))
		}
		var got []string
		for _, f := range history(t, s).Findings {
			got = append(got, fmt.Sprint(f.State, " ", strings.TrimPrefix(f.Identity, "CRASH/ended: ")))
		}
		same(t, "findings", want, strings.Join(got, ", "))
	}
}

func TestANewBugUnderAnOldEntryIsRedOnce(t *testing.T) {
	const old = "CRASH/ended: old"
	s := newStore(t)
	for i, night := range []struct {
		identity string
		code     int
	}{{old, 0}, {"CRASH/ended: a", 0}, {"CRASH/ended: b", 1}, {"CRASH/ended: b", 0}} {
		c := checkpoint(i+1, 1, 1, 100)
		if hides(Entry{Place: "known.toml:1", Finding: old}, night.identity)(c); i > 0 {
			c.Tally.Former = map[string]string{night.identity: old}
		}
		must(t, s.Save(c))
		same(t, fmt.Sprint("night ", i+1), night.code, history(t, s).Verdict().Code)
	}
}

func TestAnOldEntryIsBroadInANewStore(t *testing.T) {
	const old, spec = "TEST/failed: TestSuite", "TEST/failed: TestSuite/a"
	for entry, code := range map[string]int{old: 1, spec: 0} {
		s, c := newStore(t), checkpoint(1, 1, 1, 100)
		hides(Entry{Place: "known.toml:1", Finding: entry}, spec)(c)
		c.Tally.Former = map[string]string{spec: old}
		must(t, s.Save(c))
		same(t, entry, code, history(t, s).Verdict().Code)
	}
}

func TestACauseTakesOverAllItsSymptoms(t *testing.T) {
	const cause, lost, exit = "DUR/missing-sync: the write in main.put", "LIN/not-linearizable: lost", "CRASH/program-ended: empty"
	s := newStore(t)
	for i, identity := range []string{lost, exit, cause} {
		point := checkpoint(i+1, 1, 1, 10)
		point.show(identity, "calm", 1, "")
		point.Tally.Naming = 1
		if identity == cause {
			point.Tally.Naming, point.Tally.Before = NewestNaming, map[string][]string{cause: {exit, lost}}
		}
		must(t, s.Save(point))
	}
	h := history(t, s)
	if f := h.Findings[0]; len(h.Findings) != 1 || f.Identity != cause || f.State != Known || f.First.Night != h.Nights[0].Name {
		t.Errorf("got %+v", h.Findings)
	}
}

func TestAFindingKeepsItsPastWhenItNeedsAWrongClock(t *testing.T) {
	const old = "LIN/not-linearizable: get saw an old value"
	keepsItsPast(t, old, old+", with a stopped or wrong clock")
}

func TestADeletedKeyKeepsThePastOfALostWrite(t *testing.T) {
	keepsItsPast(t, "LIN/not-linearizable: a write was lost after a restart", "LIN/not-linearizable: a deleted key came back")
}

func TestAnOlderStoreGetsTodaysNames(t *testing.T) {
	const old, today = "LIN/not-linearizable: get missed a write", "LIN/not-linearizable: get saw an old value"
	for naming, want := range map[int]State{0: Known, 3: New} { // Raft cores still have the old name
		s := newStore(t)
		first, second := checkpoint(1, 1, 1, 10), checkpoint(2, 1, 1, 10)
		first.show(old, "calm", 1, "")
		second.show(today, "calm", 1, "")
		first.Tally.Naming, second.Tally.Naming = naming, NewestNaming
		must(t, s.Save(first))
		must(t, s.Save(second))
		h := history(t, s)
		if f := h.Findings[0]; f.Identity != today || f.State != want || (len(h.Findings) == 1) != (want == Known) {
			t.Errorf("version %d: got %+v", naming, h.Findings)
		}
	}
}

func keepsItsPast(t *testing.T, old, renamed string) {
	s := newStore(t)
	first, second := checkpoint(1, 1, 1, 10), checkpoint(2, 1, 1, 10)
	first.show(old, "calm", 1, "")
	first.Tally.Naming = 3
	second.show(renamed, "calm", 1, "")
	second.Tally.Naming, second.Tally.Before = NewestNaming, map[string][]string{renamed: {old}}
	must(t, s.Save(first))
	must(t, s.Save(second))
	h := history(t, s)
	if f := h.Findings[0]; len(h.Findings) != 1 || f.Identity != renamed || f.State != Known || f.First.Night != h.Nights[0].Name {
		t.Errorf("got %+v", h.Findings)
	}
}
