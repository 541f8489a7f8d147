package document

import (
	"bytes"
	"encoding/xml"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/cli/exit"
	"raftsim/internal/tools/campaign"
)

// nasty is text of a user's application that each format has to escape.
const nasty = "100%\n::error::x ##[error]y <b>&\"'`]]> *a* | [b](http://c) \x1b[31m\x00, z"

func nastyReport() *Report {
	return &Report{
		Command: "run", ExitCode: exit.Violation, Verdict: "violation", Signature: "APP/" + nasty, Scenario: "mixed", Seed: "42",
		Violations: []Violation{{Signature: "APP/" + nasty, Step: 7, Node: 2, Detail: nasty}},
		Commands:   []campaign.Command{{What: "reproduce", Line: "simrun run mixed --seed 42 --set 'a=" + nasty + "'"}},
		words:      "mixed seed 42: violation APP/" + nasty,
	}
}

func TestGitHubEscapesText(t *testing.T) {
	summary := filepath.Join(t.TempDir(), "summary.md")
	if err := os.WriteFile(summary, []byte("before\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GITHUB_STEP_SUMMARY", summary)
	var out bytes.Buffer
	if err := errors.Join(nastyReport().WriteGitHub(&out), nastyReport().AppendJobSummary("simrun", nil)); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
	if len(lines) != 2 || !strings.HasPrefix(lines[0], `::error title=APP/100%25\n%3A%3Aerror%3A%3Ax `) {
		t.Errorf("annotations:\n%s", out.String())
	}
	if strings.ContainsAny(out.String(), "\r\x00\x1b") || strings.Contains(lines[1], "::") || strings.Contains(lines[1], "##[") {
		t.Errorf("user text is not escaped:\n%q", out.String())
	}
	text, err := os.ReadFile(summary)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(strings.TrimPrefix(string(text), "before\n")) {
		if strings.HasPrefix(line, "    ") { // code
			continue
		}
		for _, sign := range []string{"<b>", "`", "*a*", "| ", "[b]"} {
			for at := strings.Index(line, sign); at > 0; at = -1 {
				if line[at-1] != '\\' {
					t.Errorf("%s is not escaped: %s", sign, line)
				}
			}
		}
	}
	if !strings.HasPrefix(string(text), "before\n### simrun run: mixed seed 42: ") {
		t.Errorf("the summary is not appended:\n%s", text)
	}
}

func TestJUnitEscapesText(t *testing.T) {
	var out bytes.Buffer
	if err := nastyReport().WriteJUnit(&out, "simrun"); err != nil {
		t.Fatal(err)
	}
	var read junitSuites
	if err := xml.Unmarshal(out.Bytes(), &read); err != nil {
		t.Fatalf("%v:\n%s", err, out.String())
	}
	if read.Suite.Tests != 1 || read.Suite.Failures != 1 || len(read.Suite.Cases) != 1 {
		t.Fatalf("suite %+v", read.Suite)
	}
	c := read.Suite.Cases[0]
	if c.Class != "mixed" || c.Name != "seed 42" || c.Error != nil || !strings.Contains(c.Failure.Text, `<b>&"'`) {
		t.Errorf("case %+v, failure %+v", c, c.Failure)
	}
}

func TestAFindingNamesItsPage(t *testing.T) {
	finding := FindingReport{Signature: "ES/two-leaders-in-term", Scenario: "calm", Seed: "1", Page: "first-small.html"}
	if text := finding.check().text; !strings.Contains(text, "\nPage: first-small.html") {
		t.Errorf("reports for CI systems do not name the page: %s", text)
	}
}

func TestOnlyAFewOtherViolationsAreNamed(t *testing.T) {
	also := make([]CountedFinding, 5)
	if brief, whole := AlsoWords(also, true), AlsoWords(also, false); !strings.HasSuffix(brief, "3 more (-v)") || strings.Count(whole, "seed") != 5 {
		t.Errorf("%s\n%s", brief, whole)
	}
}
