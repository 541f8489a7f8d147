package cli

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/scenarios"
)

// twins are two scenarios that break the same rule, the second one only with odd seeds, and one
// that breaks none.
func twins(t *testing.T) *scenarios.Catalogue {
	t.Helper()
	builtin, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	canary, err := builtin.Lookup("canary")
	if err != nil {
		t.Fatal(err)
	}
	calm, err := builtin.Lookup("calm")
	if err != nil {
		t.Fatal(err)
	}
	often, seldom := *canary, *canary
	often.Name, seldom.Name = "often", "seldom"
	seldom.Make = func(seed uint64) *scenarios.Case {
		if seed%2 == 0 {
			return calm.Make(seed)
		}
		return canary.Make(seed)
	}
	cat, err := scenarios.NewCatalogue(often, seldom, *calm)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

// A campaign of several scenarios says of each kind of violation where it occurred, and how often.
func TestFindingsByScenario(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat := twins(t)
	summary := filepath.Join(t.TempDir(), "summary.md")
	t.Setenv("GITHUB_STEP_SUMMARY", summary)
	report := func(format string, names ...string) string {
		var out, errs bytes.Buffer
		args := append([]string{"campaign"}, names...)
		args = append(args, "--seeds", "2-4", "--shrink", "0", "--set", "run.window=3s", "--out", t.TempDir(), "--format", format)
		if code := Main(cat, args, &out, &errs); code != ExitViolation {
			t.Fatalf("%s: exit code %d: %s%s", format, code, out.String(), errs.String())
		}
		return out.String()
	}
	all := []string{"often", "seldom", "calm"}

	const lines = "ES/term-went-back in 4 of 9 runs\n  seen on n1: term 0 after term 1\n  often: 3 of 3 runs, first seed 2\n  seldom: 1 of 3 runs, first seed 3\n"
	if text := report("text", all...); !strings.Contains(text, lines) {
		t.Errorf("text:\n%s\nwant\n%s", text, lines)
	}
	if text := report("text", "often"); strings.Contains(text, "often: ") {
		t.Errorf("text about one scenario:\n%s", text)
	}

	var read Report
	if err := json.Unmarshal([]byte(report("json", all...)), &read); err != nil {
		t.Fatal(err)
	}
	f := read.Campaign.Findings[0]
	if len(f.Scenarios) != 2 || f.Scenario != "often" || f.Runs != 4 {
		t.Fatalf("JSON: %+v", f)
	}
	if p := f.Scenarios[1]; p.Scenario != "seldom" || p.Runs != 1 || p.Tried != 3 || p.Seed != "3" || !strings.Contains(p.Commands[0].Line, "run seldom --seed 3") {
		t.Errorf("JSON: %+v", p)
	}

	var suites junitFile
	if err := xml.Unmarshal([]byte(report("junit", all...)), &suites); err != nil {
		t.Fatal(err)
	}
	if s := suites.Suite; s.Failures != 2 || s.Cases[0].Class != "often" || s.Cases[1].Class != "seldom" || s.Cases[0].Name != s.Cases[1].Name {
		t.Errorf("JUnit: %+v", s)
	} else if text := s.Cases[1].Failure.Text; !strings.Contains(text, "First in seldom seed 3") || !strings.Contains(text, "run seldom --seed 3") {
		t.Errorf("JUnit: %s", text)
	}

	if n := strings.Count(report("github", all...), "::error "); n != 1 {
		t.Errorf("GitHub: %d annotations, want 1", n)
	}
	markdown, err := os.ReadFile(summary)
	if err != nil {
		t.Fatal(err)
	}
	if text := string(markdown); strings.Count(text, "**ES/term-went-back**") != 1 || !strings.Contains(text, "> In seldom: 1 of 3 runs, first seed 3") {
		t.Errorf("Markdown:\n%s", text)
	}
}

// junitFile is what a CI system reads of --format junit.
type junitFile struct {
	Suite struct {
		Failures int `xml:"failures,attr"`
		Errors   int `xml:"errors,attr"`
		Cases    []struct {
			Class   string `xml:"classname,attr"`
			Name    string `xml:"name,attr"`
			Failure struct {
				Text string `xml:",chardata"`
			} `xml:"failure"`
		} `xml:"testcase"`
	} `xml:"testsuite"`
}
