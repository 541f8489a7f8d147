package nightreport

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/store"
	"raftsim/sim"
)

func TestOutline(t *testing.T) {
	o := allStates(t, t.TempDir()).report(".").Outline()
	got := []string{o.Headline(), o.Summary}
	for _, g := range o.Groups {
		for _, c := range g.Cards {
			got = append(got, fmt.Sprintf("%s %s open=%t lines=%d: %s", g.Title, c.Title, c.Open, len(c.KnownLines), c.Brief))
		}
	}
	for _, list := range o.Lists {
		for _, l := range list.Lines {
			got = append(got, fmt.Sprintf("%s: %s %q", list.ID, l.Text, l.Parts))
		}
	}
	want := []string{
		"Night 2027-03-05 is not green: 1 new finding, 1 new finding that a broad known entry hides, 1 finding is back again, 1 unlisted finding is still there, 1 shard is missing",
		"1,000 runs of build c5. 1 of 2 shards ended. Findings: 2 new, 1 back again, 1 seen before but not listed, 2 seen before and listed, 1 not seen, 1 fixed. Probable causes: 4, the worst first.",
		"New (2) ES/new open=true lines=4: This night: 10 of 1,000 runs (1 in 100).",
		"New (2) LIN/x: hidden open=true lines=4: This night: 2 of 1,000 runs (1 in 500). The broad entry known.toml:5 hides it (old).",
		"Back again (1) ES/back open=true lines=4: This night: 40 of 1,000 runs (1 in 25). It was fixed in night 2027-03-02.",
		"Seen before but not listed (1) ES/unlisted open=true lines=4: This night: 20 of 1,000 runs (1 in 50). No known entry accepts it.",
		"Seen before and listed (2) ES/listed open=false lines=0: This night: 30 of 1,000 runs (1 in 33). Listed in known.toml:1 (issue 4).",
		"Seen before and listed (2) LIN/x: old open=false lines=0: This night: 5 of 1,000 runs (1 in 200). The broad entry known.toml:5 hides it (old).",
		"Not seen (1) ES/rare open=false lines=0: Last seen in night 2027-03-04. Clean runs on other builds: 927 of the 4,600 that confirm a fix.",
		"Fixed (1) ES/fixed open=false lines=0: Fixed since night 2027-03-02, after 977 clean runs. Last seen in night 2027-03-01.",
		`entries: known.toml:5 (LIN; reason: old) hides 2 different findings, 1 new. It matched 7 runs in this night. It is broad, and can hide new bugs. List these in its place: ["new: LIN/x: hidden" "LIN/x: old"]`,
		`entries: known.toml:1 (ES/listed; reason: issue 4) hides 1 finding. It matched 30 runs in this night. []`,
		`unjudged: 3 of 1,000 runs: inconclusive []`,
		`unjudged: 40 of 1,000 runs: progress not checked: pre-vote is off (no-pre-vote) []`,
		`unreached: Milestones never reached in 5 nights: 1 ["milestone_compacted: times that a program reported: compacted"]`,
		`unreached: Situations never reached in 5 nights: 1 ["case_old_leader: two servers led at once"]`,
		`unreached: Faults that are switched on, but never injected in 5 nights: 1 ["rot: bytes on a disk change"]`,
		`unreached: Reached in earlier nights, but not in this one: 1 ["case_early: only the first night has it"]`,
		`unreached: Faults that were switched off in this night: stall []`,
		`plans: stock: seeds 1-1000 in 2 shards, build c5. The shards made 1,000 runs in 0s. []`,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestAFindingWithEnoughCleanRunsWaitsForItsSearch(t *testing.T) {
	f := Finding{Clean: 43, Needed: 10, IsSearched: true}
	const want = "It has enough clean runs (43, 10 needed), but a fix also needs the search near its stored cases, which goes on in the next night."
	if got := f.distanceToFix(); got != want {
		t.Error(got)
	}
}

func TestLatestFixesComeFirst(t *testing.T) {
	f := newFixture(t, t.TempDir())
	for i := range 7 {
		f.night(1, nil, seen(fmt.Sprint("ES/", i), 50, ""))
	}
	f.night(1, []store.Entry{{Place: "known.toml:1", Finding: "ES/0"}})
	o := f.report(".").Outline()
	if o.Headline() != "Night 2027-03-08 is green" || len(o.Groups) != 1 || !strings.HasSuffix(o.Lists[0].Lines[0].Text, "remove the entry.") {
		t.Fatalf("%+v", o)
	}
	if g := o.Groups[0]; g.Title != "Fixed (7)" || len(g.Cards) != 5 || g.Cards[0].Title != "ES/6" || g.More != "2 more: see --format json" {
		t.Errorf("%+v", g)
	}
}

func TestSizeOfACase(t *testing.T) {
	for want, c := range map[string]store.Case{
		"3 operations; shrinking finished":       {SizeWords: "3 operations", Shrunk: true},
		"9 operations; shrinking did not finish": {SizeWords: "9 operations"},
		"the whole run; it was not shrunk":       {},
	} {
		c.File = "a.seed"
		f := finding(&store.Finding{Case: &c}, new(store.Night), Place{Files: fstest.MapFS{"a.seed": {}}, Call: "simrun"})
		card := f.Card(true)
		if card.Facts[len(card.Facts)-1].Text != want || (card.Commands[1].Line == "simrun shrink a.seed") == c.Shrunk {
			t.Errorf("%v %v, want %s", card.Facts, card.Commands, want)
		}
	}
}

func TestRate(t *testing.T) {
	for want, of := range map[string][2]uint64{
		"1 of 9 runs": {1, 9}, "0 of 0 runs": {0, 0}, "999 of 1,000 runs (99 %)": {999, 1000}, "9 of 677,624 runs (1 in 75,000)": {9, 677_624},
	} {
		if got := rate(of[0], of[1]); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestLinksStayInTheStore(t *testing.T) {
	base := t.TempDir()
	dir := filepath.Join(base, "javascript a#(b)")
	must(t, os.Mkdir(dir, 0o755))
	for _, file := range []string{filepath.Join(base, "outside"), filepath.Join(dir, "page.html")} {
		must(t, os.WriteFile(file, nil, 0o644))
	}
	_ = os.Symlink("../outside", filepath.Join(dir, "link")) // Windows may refuse; then the name is missing
	root, err := os.OpenRoot(dir)
	must(t, err)
	defer root.Close()
	p := Place{Store: dir, Files: root.FS(), From: filepath.Join(base, "out")}
	for _, name := range []string{"", ".", "../outside", filepath.Join(base, "outside"), "link", "missing", "javascript:alert(1)", `..\outside`} {
		if file, link := p.locate(name); file != "" || link != "" {
			t.Errorf("%q leads to %q and %q", name, file, link)
		}
	}
	if _, link := p.locate("page.html"); link != "../javascript%20a%23%28b%29/page.html" {
		t.Errorf("link %q", link)
	}
	if link := relativeLink(".", "javascript:x/a"); link != "javascript%3Ax/a" {
		t.Errorf("link %q", link)
	}
	p = Place{Store: "-s", Files: fstest.MapFS{"a": {}}}
	if file, _ := p.locate("a"); strings.HasPrefix(file, "-") {
		t.Errorf("a command would read %q as a flag", file)
	}
}

func TestMarkdownKeepsText(t *testing.T) {
	text := hostile(t, t.TempDir()).report(".").Outline().Markdown(true)
	own := regexp.MustCompile(`\\.|</?(details|summary)>|^- \[[a-z ]+\]\([-_./%\w]+\)$|^> `)
	fence, blocks := "", 0
	for line := range strings.SplitSeq(text, "\n") {
		switch {
		case line != sim.Printable(line) || strings.Contains(line, "rm -r"):
			t.Errorf("line %q", line)
		case fence != "":
			if strings.HasPrefix(strings.TrimSpace(line), fence) {
				fence = ""
			}
		case strings.HasPrefix(strings.TrimPrefix(line, "  "), "```"):
			fence, blocks = strings.TrimRight(strings.TrimSpace(line), "abcdefghijklmnopqrstuvwxyz"), blocks+1
		case strings.ContainsAny(own.ReplaceAllString(line, ""), "<>[]`$"):
			t.Errorf("not escaped: %s", line)
		}
	}
	if fence != "" || blocks < 3 || !strings.Contains(text, "[seed file](") {
		t.Errorf("%d code blocks, open fence %q:\n%s", blocks, fence, text)
	}
}

// crowded returns a history of 365 nights and 256 shards, with findings in all states.
func crowded(findings int, text string) *store.History {
	h := &store.History{Words: words, Nights: make([]store.Night, 365)}
	for i := range h.Nights {
		n := &h.Nights[i]
		n.Name = fmt.Sprint("night-", i)
		n.Tally.Scenarios = map[string]store.Runs{"stock": {Passed: 1e7 + uint64(i)*1e4, Violated: uint64(i % 3), Inconclusive: 5}}
		n.Tally.Counters = map[string]uint64{"case_split_vote": 1, "case_early": uint64(i % 2)}
		n.Plans = []store.PlanResult{{Plan: store.Plan{Shards: 256}}}
	}
	for i := range findings {
		f := store.Finding{
			Identity: fmt.Sprint(i, text), State: states[i%len(states)], Counts: i%len(states) < 3, Detail: text, Hits: 1, Runs: 9, Scenario: "stock",
			Entry: &store.Entry{Reason: text}, Case: &store.Case{File: "a.seed", Explanation: text},
		}
		h.Findings = append(h.Findings, f)
		h.Skipped = append(h.Skipped, store.Skipped{Path: text, Why: text})
		h.Last().Verdict.Reasons = append(h.Last().Verdict.Reasons, store.Reason{Code: 1, Identity: f.Identity, Text: f.Identity})
	}
	h.Last().Verdict.Add(store.Reason{Code: 3, Text: "shard 7 is missing"})
	return h
}

func TestSize(t *testing.T) {
	for _, c := range []struct {
		findings       int
		text           string
		page, markdown int
		cut            bool
	}{
		{50, "an ordinary sentence", 300 << 10, 30 << 10, false},
		{1000, strings.Repeat("<", 20_000), 10 << 20, 1 << 20, true},
	} {
		o := New(crowded(c.findings, c.text), Place{Files: fstest.MapFS{"a.seed": {}}, Call: "simrun"}).Outline()
		var page bytes.Buffer
		must(t, o.WriteHTML(&page))
		markdown := o.Markdown(true)
		if page.Len() > c.page || len(markdown) > c.markdown || strings.Contains(markdown, "too long for this page") != c.cut {
			t.Errorf("%d findings: the page has %d bytes, Markdown %d", c.findings, page.Len(), len(markdown))
		}
		if !slices.ContainsFunc(o.Reasons, func(l Line) bool { return l.Text == "shard 7 is missing" }) {
			t.Errorf("%d findings push out the missing shard", c.findings)
		}
	}
}
