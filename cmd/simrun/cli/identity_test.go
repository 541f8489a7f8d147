package cli

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/internal/cli/document"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/campaign"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// shelf counts books. Its bugs strike at a count; 0: never.
type shelf struct{ books, putBug, takeBug int }

func shelve(books int, command string) int {
	if command == "put" {
		return books + 1
	}
	return max(books-1, 0)
}

func (s *shelf) Apply(_ uint64, command, dst []byte) []byte {
	s.books = shelve(s.books, string(command))
	answer := s.books
	switch {
	case s.books > 0 && s.books == s.putBug && string(command) == "put":
		answer++
	case s.books > 0 && s.books == s.takeBug && string(command) == "take":
		answer = -1
	}
	return strconv.AppendInt(dst, int64(answer), 10)
}

func (s *shelf) Hash() uint64 { return uint64(s.books) }

const (
	putFinding  = "LIN/not-linearizable: put answered too much"
	takeFinding = "LIN/not-linearizable: take answered too little"
)

func withShelf(t *testing.T, putBug, takeBug int) *scenarios.Catalogue {
	choice := func(text string, weight uint64) workload.Choice {
		return workload.Choice{
			Text: text, Weight: weight, Write: true,
			Command: func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, text...), text },
			Output:  func(result []byte) (any, error) { return strconv.Atoi(string(result)) },
		}
	}
	calm, err := builtinScenarios(t).Lookup("calm")
	if err != nil {
		t.Fatal(err)
	}
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "shelf", Make: calm.Make, Application: &workload.Custom{
		AppName: "shelf",
		Machine: func() statemachine.StateMachine { return &shelf{putBug: putBug, takeBug: takeBug} },
		Choices: []workload.Choice{choice("put", 2), choice("take", 1)},
		Model: checker.PorcupineModel("shelf", porcupine.Model{
			Init: func() any { return 0 },
			Step: func(state, input, output any) (bool, any) {
				after := shelve(state.(int), input.(string))
				return output == nil || output == after, after
			},
		}),
	}})
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

const shelfCampaign = "campaign shelf --seeds 1-12 --workers 1 --set run.window=1s --out out "

func shelfReport(t *testing.T, cat *scenarios.Catalogue, code int, flags string) *document.CampaignReport {
	t.Helper()
	var out, errs bytes.Buffer
	var r Report
	if got := Main(cat, strings.Fields(shelfCampaign+"--format json "+flags), &out, &errs); got != code || json.Unmarshal(out.Bytes(), &r) != nil {
		t.Fatalf("%s: exit code %d, want %d:\n%s%s", flags, got, code, &errs, &out)
	}
	return r.Campaign
}

func onlyFinding(t *testing.T, r *document.CampaignReport, identity string) document.FindingReport {
	t.Helper()
	if len(r.Findings) != 1 || r.Findings[0].Identity != identity || r.Findings[0].Violation.Identity != identity {
		t.Fatalf("want only %q: %+v", identity, r.Findings)
	}
	return r.Findings[0]
}

func writeKnown(t *testing.T, name, entry string) {
	t.Helper()
	if err := os.WriteFile(name, []byte("[[known]]\nreason = \"filed\"\n"+entry+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
}

// Night 1 has a bug in put, night 2 also one in take, and night 3 only that one.
func TestTwoBugsOfOneRule(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Chdir(t.TempDir())
	writeKnown(t, "finding.toml", "finding = "+strconv.Quote(putFinding))
	writeKnown(t, "rule.toml", `rule = "LIN/not-linearizable"`)
	first := onlyFinding(t, shelfReport(t, withShelf(t, 4, 0), ExitViolation, "--shrink 0"), putFinding)
	says(t, withShelf(t, 4, 0), ExitPass, "known, not counted: "+putFinding, shelfCampaign+"--known finding.toml")

	both := withShelf(t, 4, 2)
	if second := onlyFinding(t, shelfReport(t, both, ExitViolation, "--shrink 0 --known finding.toml --out other"), takeFinding); second.Earlier != "" {
		t.Errorf("the new finding was found before, in %s", second.Earlier)
	}
	says(t, both, ExitViolation, "[[known]] finding = "+strconv.Quote(takeFinding), shelfCampaign+"--shrink 0 --known finding.toml --out other")
	says(t, both, ExitPass, "broad entries: rule.toml:1", shelfCampaign+"--known rule.toml")
	says(t, both, ExitPass, "rule.toml:1 is broad: it hides 2 findings", shelfCampaign+"--known rule.toml -v")
	if r := shelfReport(t, both, ExitPass, "--known rule.toml"); len(r.Hidden) != 2 || r.Hidden[0].Runs+r.Hidden[1].Runs != r.Known[0].Runs {
		t.Errorf("hidden: %+v, by %+v", r.Hidden, r.Known)
	}
	for _, format := range []string{"github", "junit"} {
		text := says(t, both, ExitViolation, "put answered too much", shelfCampaign+"--shrink 0 --out other --format "+format)
		if !strings.Contains(text, "take answered too little") {
			t.Errorf("%s has one finding only: %s", format, text)
		}
	}

	fixed := withShelf(t, 0, 2)
	if third := onlyFinding(t, shelfReport(t, fixed, ExitViolation, "--shrink 0"), takeFinding); third.Earlier != "" {
		t.Errorf("the bug in take was found before, in %s", third.Earlier)
	}
	if again := onlyFinding(t, shelfReport(t, fixed, ExitViolation, "--shrink 0"), takeFinding); again.Earlier == "" {
		t.Error("the bug in take was not found before")
	}
	says(t, withShelf(t, 4, 0), ExitViolation, "reproduced", "replay "+first.File)
	says(t, withShelf(t, 0, 0), ExitPass, "passes now", "replay "+first.File)
	later := fixed // with a bug in take that this run meets
	for count := 1; Main(later, []string{"replay", first.File}, io.Discard, io.Discard) == ExitPass && count < 50; count++ {
		later = withShelf(t, 0, count)
	}
	says(t, later, ExitViolation, "the same rule, but another finding recorded was "+putFinding, "replay "+first.File)
	says(t, later, ExitPass, "does not show "+strconv.Quote(putFinding)+" any more", "shrink --runs 3 "+first.File)

	// A file of an older program has no identity, and compares by rule.
	text, err := os.ReadFile(first.File)
	if err != nil {
		t.Fatal(err)
	}
	old, _, _ := bytes.Cut(text, []byte("# finding:"))
	if err := os.WriteFile("old.seed", old, 0o644); err != nil {
		t.Fatal(err)
	}
	says(t, later, ExitViolation, "reproduced", "replay old.seed")
}

// The bug in take needs fewer operations than that in put, so a shrinker that keeps only the rule ends with it.
func TestShrinkingKeepsTheFinding(t *testing.T) {
	t.Chdir(t.TempDir())
	writeKnown(t, "known.toml", "rule = \"LIN/not-linearizable\"\ndetail = \"take -> -1\"")
	cat := withShelf(t, 5, 1)
	found := onlyFinding(t, shelfReport(t, cat, ExitViolation, "--shrink 10m --known known.toml"), putFinding)
	says(t, cat, ExitPass, putFinding, "shrink --workers 1 --runs 200 -o again.seed "+found.File)
	for _, name := range []string{found.Small, "again.seed"} {
		if f, err := campaign.Read(cat, name); err != nil || f.Expect.Identity != putFinding {
			t.Errorf("%s: %+v, %v", name, f, err)
		}
		says(t, cat, ExitViolation, "reproduced", "replay "+name)
	}
}
