package nightreport

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
)

// shortText returns the report for a terminal as one line. Its commands have only their first word.
func shortText(r *Report) string {
	s := r.Summary(r.Outline(), false, func(c campaign.Command) string { return c.What + "\n" })
	return strings.Join(strings.Fields(s.String()), " ")
}

func TestEachFindingHasItsRateItsSymptomAndOneCommand(t *testing.T) {
	f := allStates(t, t.TempDir())
	small := &store.Case{Identity: "ES/back", Night: "2027-03-05", Build: store.Build{Commit: "c5"}, Brief: []string{"cause: a lock", "seen: " + nasty}}
	must(t, f.store.AddCase(small, []byte("back"), nil))
	got := shortText(f.report("."))
	for _, want := range []string{
		"ES/back (back again), in 40 of 1,000 runs cause: a lock seen: </pre>",
		"It was fixed in night 2027-03-02. explain ",
		"ES/new (new), in 10 of 1,000 runs n1 and n2 lead in term 3 explain ", // a case of an older store
		"in 20 of 1,000 runs sentence of ES/unlisted No known entry accepts it. reproduce ",
		"The broad entry known.toml:5 hides it (old).",
		"broad entries, which can hide new bugs: known.toml:5 ",
	} {
		if !strings.Contains(got, want) || strings.Contains(got, "\x1b") {
			t.Errorf("want %q, and no escape, in:\n%s", want, got)
		}
	}
}

func TestAGreenNightOfTestsSaysWhatItHasLeftOut(t *testing.T) {
	f := newFixture(t, t.TempDir())
	f.night(1, nil)
	h, err := f.store.History(store.Expect{})
	must(t, err)
	night := h.Last()
	counts := &night.Tally.Evidence
	counts.Tests.Add("a", 9)
	counts.Tests.Add("idle", 0)
	counts.Skipped.Add("a TestA: no disk", 1)
	counts.Skipped.Add("a TestA: no network", 1)
	counts.WholeSuites = 1
	scope := func(leaks int64, delay time.Duration) store.Scope {
		return store.Scope{evidence.DemandTimeout: -1, evidence.DemandLeaks: leaks, evidence.DemandDelay: int64(delay)}
	}
	night.Plans[0].Scopes = map[string]store.Scope{"a": scope(1, time.Second), "b": scope(0, time.Millisecond), "servers": {"window": 1}}
	check := func(want string) {
		t.Helper()
		got := shortText(New(h, Place{}))
		for part := range strings.SplitSeq(want+"whether each spec of Ginkgo ran; packages in which no test ran: idle; 1 skipped test; data races", "; ") {
			if !strings.Contains(got, part) {
				t.Errorf("want %q in:\n%s", part, got)
			}
		}
	}
	check("1 more (-v); goroutine delays above 1ms; ")

	counts.Leaked.Add("b TestB: waits", 1)
	night.Plans[0].Scopes["b"][evidence.DemandSkip+"Slow"] = -1
	check("goroutine leaks, although there are some (--leaks); goroutine delays above 1ms; the tests that -run or -skip leaves out; ")

	second := night.Plans[0]
	second.Scopes = map[string]store.Scope{"b": scope(1, time.Minute)}
	night.Plans = append(night.Plans, second)
	check("goroutine delays above 1s; ")
}

func TestAnOlderCaseGivesNoOutdatedCauseOrAdvice(t *testing.T) {
	s := allStates(t, t.TempDir()).store
	h, err := s.History(store.Expect{})
	must(t, err)
	f := &h.Findings[slices.IndexFunc(h.Findings, func(f store.Finding) bool { return f.Identity == "ES/new" })]
	f.Cause, f.Case.Brief, f.Case.KnownBefore = "line 50", []string{"cause: line 45", "seen: a loss"}, "ES/first"
	for night, want := range map[string]string{
		h.Last().Name:    "runs cause: line 50 seen: a loss Before that, the run broke ES/first, ",
		h.Nights[0].Name: "runs cause: line 50 seen: a loss explain ",
	} {
		f.Case.Night = night
		if got := shortText(New(h, Place{Files: s.Files()})); !strings.Contains(got, want) {
			t.Errorf("want %q for a case of night %s in:\n%s", want, night, got)
		}
	}
}
