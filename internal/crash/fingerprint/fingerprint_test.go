package fingerprint

import (
	"fmt"
	"slices"
	"testing"
)

func itself(f Fingerprint) Fingerprint { return f }

func logging(lines ...string) Fingerprint { return Fingerprint{Lines: Set(lines)} }

func TestEachFieldTellsCasesApart(t *testing.T) {
	first := Fingerprint{Calls: "a, b, c", Operation: "get", Lines: "one\ntwo\nthree"}
	for want, change := range map[string]func(*Fingerprint){
		`calls "a, b, d"`:                             func(f *Fingerprint) { f.Calls = "a, b, d" },
		`operation "put"`:                             func(f *Fingerprint) { f.Operation = "put" },
		`log lines "four", "five"`:                    func(f *Fingerprint) { f.Lines = "one\nfour\nfive" },
		`without the log lines "one", "two", "three"`: func(f *Fingerprint) { f.Lines = "" },
	} {
		other := first
		change(&other)
		kept := Choose([]Fingerprint{first, first, other, other}, itself)
		if !slices.Equal(kept, []Fingerprint{first, other}) || other.Beside(first) != want {
			t.Errorf("kept %q, told apart by %s, want %s", kept, other.Beside(first), want)
		}
	}
	if a, b := logging("one", "two", "three"), logging("two", "one", "four"); !Alike(a, b) {
		t.Error("one line of three tells cases apart")
	}
}

// The frequent bug has one line of its own, and three that never repeat. So it fills all places.
func TestNoiseDoesNotPushOutARareBug(t *testing.T) {
	var frequent []Fingerprint
	for i := range 200 {
		frequent = append(frequent, logging("snapshot applied", fmt.Sprint("a", i), fmt.Sprint("b", i), fmt.Sprint("c", i)))
	}
	otherCaller := frequent[0]
	otherCaller.Calls = "a, b, d"
	for _, rare := range []Fingerprint{logging("sync failed"), logging(), otherCaller} {
		for _, at := range []int{0, 1, Most, 100, len(frequent)} {
			all := slices.Insert(slices.Clone(frequent), at, rare)
			kept := Choose(all, itself)
			if len(kept) != Most || kept[0] != all[0] || !slices.Contains(kept, rare) {
				t.Errorf("%q as run %d: kept %q", rare, at, kept)
			}
			if resumed := Choose(append(Choose(all[:50], itself), all[50:]...), itself); !slices.Equal(resumed, kept) {
				t.Errorf("in two parts: kept %q, want %q", resumed, kept)
			}
		}
	}
}

// Each run of the frequent bug has other lines and another operation, but runs that pass have those lines, too.
func TestLinesOfRunsThatPassOnlyFillFreePlaces(t *testing.T) {
	var usual Usual
	var all []Fingerprint
	for i := range 100 {
		lines := Set([]string{fmt.Sprint("a", i%10), fmt.Sprint("b", i%10), fmt.Sprint("c", i%10)})
		usual.Add(lines)
		all = append(all, Fingerprint{Operation: fmt.Sprint("verb", i%7), Lines: lines})
	}
	usual.Add("sync failed")
	rare := Fingerprint{Operation: "verb0", Lines: "sync failed\nno folder\n" + all[0].Lines}
	if kept := Choose(append(all, rare), usual.Split); !slices.Contains(kept, rare) || usual.Split(rare).Lines != "sync failed\nno folder" {
		t.Errorf("kept %q; the rare lines are %q", kept, usual.Split(rare).Lines)
	}
	if kept := Choose([]Fingerprint{logging("a1", "b1"), logging("a2", "b2")}, usual.Split); len(kept) != 2 {
		t.Errorf("with free places, kept %q", kept)
	}
}
