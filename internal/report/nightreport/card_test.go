package nightreport

import (
	"strings"
	"testing"

	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/store"
)

// says fails unless the Markdown of the last night has all these texts.
func (f *fixture) says(texts ...string) {
	f.t.Helper()
	got := strings.ReplaceAll(f.report(".").Outline().Markdown(false), `\`, "")
	for _, text := range texts {
		if !strings.Contains(got, text) {
			f.t.Errorf("want %q in:\n%s", text, got)
		}
	}
}

func TestAnExpiredEntryHidesNothing(t *testing.T) {
	f := newFixture(t, t.TempDir())
	known := []store.Entry{{Place: "k:1", Finding: "ES/a", Expires: "2027-03-01"}, {Place: "k:5", Rule: "LIN", Expires: "2027-03-01"}}
	f.night(1, known, seen("LIN/b", 9, "k:5"))
	f.says("(ES/a; expires: 2027-03-01) hides 0 different findings") // its last day
	f.night(1, known, seen("ES/a", 9, ""), seen("LIN/b", 9, ""))
	f.says("k:1 (ES/a; expires: 2027-03-01) has expired, and hides nothing.", "Its known entry k:1 has expired.", "Its known entry k:5 has expired.")
	if e := f.report(".").Entries[1]; !e.Expired || len(e.Hides) > 0 {
		t.Errorf("%+v", e)
	}
	f.night(1, append(known, store.Entry{Place: "k:9", Finding: "ES/a"}), seen("ES/a", 9, "k:9"))
	f.says("k:9 (ES/a) hides 1 finding.")
}

func TestARateHasOnePeriod(t *testing.T) {
	f := newFixture(t, t.TempDir())
	f.night(1, nil, seen("ES/a", 50, ""))
	f.night(1, nil, seen("ES/a", 50, ""))
	f.says("rate: 100 of 2,000 runs (1 in 20); seen in 2 nights\n")
	f.night(1, nil)
	f.night(1, nil, seen("ES/a", 10, ""))
	f.night(1, nil, seen("ES/a", 10, ""))
	f.says("rate: since it came back in night 2027-03-04: 20 of 2,000 runs (1 in 100); seen in 2 nights\n")
}

func TestACardNamesTheSeedOfItsCase(t *testing.T) {
	f := newFixture(t, t.TempDir())
	night := f.night(1, nil, seen("ES/a", 1, ""))
	c := &store.Case{Identity: "ES/a", Night: night.Plan.Night, Build: night.Plan.Build, Scenario: "stock", Seed: 16}
	must(t, f.store.AddCase(c, []byte("seed"), nil))
	f.says("for example seed 7\n", "case of: stock seed 16\n")
}

func TestThePageHasTheHintsOfTheText(t *testing.T) {
	f := newFixture(t, t.TempDir())
	night := f.night(1, nil, seen("DUR/b", 1, ""))
	c := &store.Case{Identity: "DUR/b", Night: night.Plan.Night, Build: night.Plan.Build, Scenario: "stock", Seed: 7, KnownBefore: "ES/a"}
	must(t, f.store.AddCase(c, []byte("seed"), nil))
	var page strings.Builder
	must(t, f.report(".").Outline().WriteHTML(&page))
	if got := strings.Count(page.String(), "with = &#34;ES/a&#34;"); got != 2 {
		t.Errorf("the hint stands %d times in the page, and not with both the cause and the entry", got)
	}
}

func TestACardNamesFurtherCases(t *testing.T) {
	f := newFixture(t, t.TempDir())
	night := f.night(1, nil, seen("ES/a", 2, ""))
	for i, operation := range []string{"get", "put"} {
		c := &store.Case{
			Identity: "ES/a", Night: night.Plan.Night, Build: night.Plan.Build, Scenario: "stock", Seed: uint64(7 + i), Size: uint64(i),
			Fingerprint: &fingerprint.Fingerprint{Operation: operation},
		}
		must(t, f.store.AddCase(c, []byte(operation), nil))
	}
	further := f.report(".").Findings[0].Further
	if len(further) != 1 {
		t.Fatalf("further cases %+v", further)
	}
	f.says(`case 2: seed 8 differs: operation "put"`, "1 further case", further[0].File)
}

func TestACardSaysWhyRunsAreNotClean(t *testing.T) {
	f := Finding{State: store.NotSeen, Needed: 5, Lacking: []string{"fault kill", "may_exit"}}
	if got := f.brief(); !strings.HasSuffix(got, "test less than those that showed it: fault kill, may_exit.") {
		t.Error(got)
	}
}

func TestACardOffersNoEntryBeforeTheCauseIsFound(t *testing.T) {
	f := newFixture(t, t.TempDir())
	night := f.night(1, nil, seen("LIN/a", 1, ""))
	c := &store.Case{Identity: "LIN/a", Night: night.Plan.Night, Build: night.Plan.Build, Scenario: "stock", Seed: 7, IsCutShort: true}
	must(t, f.store.AddCase(c, []byte("seed"), nil))
	f.says(UnfinishedAdvice)
	if card := f.report(".").Findings[0].Card(true); card.KnownLines != nil || card.Commands[0].What != "finish" {
		t.Errorf("%+v", card)
	}
}
