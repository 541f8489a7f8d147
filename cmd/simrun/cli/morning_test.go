package cli

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"raftsim/internal/cli/console"
	"raftsim/internal/report/nightreport"
	"raftsim/internal/store"
	"raftsim/scenarios"
)

// nasty is text of a user's application that each format has to escape.
const nasty = "100%\n::error::x ##[error]y <b>&\"'`]]> *a* | [b](http://c) \x1b[31m\x00, z"

// threeNights makes the folder "store" in a new working folder. The night "green" is green, "dead" lacks a
// shard, and "red" has two findings with nasty text.
func threeNights(t *testing.T) {
	t.Chdir(t.TempDir())
	s, err := store.Create("store")
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i, night := range []string{"green", "dead", "red"} {
		c := &store.Checkpoint{Plan: store.Plan{Night: night, Shards: 1 + i%2}, Shard: 1, Started: time.Unix(int64(1+i), 0), Next: 9, Ended: true}
		c.Tally.Scenarios = map[string]store.Runs{"calm": {Passed: 9}}
		if night == "red" {
			c.Tally.See(store.Sighting{Identity: "APP/x: " + nasty, Scenario: "calm; " + nasty, Runs: 1, Seed: 1 << 60, Detail: nasty})
			found := &store.Case{Identity: "APP/y", Night: night, Explanation: strings.Repeat("because\n", 30) + nasty}
			if err := s.AddCase(found, []byte("case"), nil); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Save(c); err != nil {
			t.Fatal(err)
		}
	}
}

func reportOf(args ...string) (out, errs string, code int) {
	var stdout, stderr bytes.Buffer
	code = MainOf(new(scenarios.Catalogue), Options{Name: "simrun"}, append([]string{"report"}, args...), &stdout, &stderr)
	return stdout.String(), stderr.String(), code
}

func TestReportHasTheVerdictInEachFormat(t *testing.T) {
	threeNights(t)
	t.Setenv("GITHUB_STEP_SUMMARY", "summary.md")
	for _, format := range []string{console.Text, console.JSON, console.Markdown, console.GitHub, console.JUnit, console.HTML} {
		for night, want := range map[string]int{"green": ExitPass, "dead": ExitInconclusive, "red": ExitViolation, "absent": ExitInconclusive} {
			out, errs, code := reportOf("store", "--format", format, "--night", night)
			if code != want || errs != "" || out == "" || strings.ContainsAny(out, "\x00\x1b") {
				t.Errorf("%s of night %s: exit code %d, want %d\n%s%s", format, night, code, want, out, errs)
			}
			if format != console.JUnit {
				continue
			}
			var read junitFile
			if err := xml.Unmarshal([]byte(out), &read); err != nil {
				t.Fatal(err)
			}
			if s := read.Suite; (s.Failures == 2) != (want == ExitViolation) || (s.Errors == 1) != (want == ExitInconclusive) {
				t.Errorf("JUnit of night %s:\n%s", night, out)
			}
		}
	}
	if text, _ := os.ReadFile("summary.md"); !strings.Contains(string(text), "## Night red is not green: 2 new findings\n") {
		t.Errorf("summary of the job:\n%s", text)
	}
	out, _, _ := reportOf("store", "--format", console.GitHub)
	if !strings.HasPrefix(out, "::error title=new") || strings.Count(out, "\n::") != 1 {
		t.Errorf("annotations:\n%s", out)
	}
	out, _, _ = reportOf("store", "-v")
	if !strings.HasPrefix(out, "Night red is not green: 2 new findings\n") || !strings.Contains(out, `'calm; 100%\n::error::x ##[error]y <b>&"'\''`) {
		t.Errorf("text:\n%s", out)
	}
	if !strings.Contains(out, "== Explanation of APP/y\n| because\n") || !strings.HasSuffix(out, "\nNight red is not green: 2 new findings\n") {
		t.Errorf("end of the text:\n%s", out)
	}
}

func TestReportHasDetailsOnRequest(t *testing.T) {
	threeNights(t)
	short, _, _ := reportOf("store", "--night", "red")
	for _, want := range []string{"== Lost or wrong data, and other safety violations\nAPP/x: ", "\nAPP/y (new), in a stored case\n", "\nnext: simrun report store --night red "} {
		if !strings.Contains(short, want) || strings.Contains(short, "because") {
			t.Errorf("want %q, and no explanation:\n%s", want, short)
		}
	}
	for _, finding := range []string{"APP/y", "/y"} {
		out, _, code := reportOf("store", finding)
		if code != ExitViolation || !strings.Contains(out, "| because") || !strings.Contains(out, `finding = "APP/y"`) || strings.Contains(out, "APP/x") {
			t.Errorf("%s: exit code %d\n%s", finding, code, out)
		}
	}
}

func TestEachFormatNamesWhatWasLost(t *testing.T) {
	t.Chdir(t.TempDir())
	s, err := store.Create("store")
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for _, night := range []struct {
		number uint64
		code   int
		says   string
	}{{1, ExitInconclusive, "unknown purpose"}, {2, ExitPass, "unknown purpose"}, {4, ExitInconclusive, "lacks 1 night"}} {
		name := strconv.FormatUint(night.number, 10)
		c := &store.Checkpoint{Plan: store.Plan{Night: name, Shards: 1}, Shard: 1, Started: time.Unix(int64(night.number), 0), Saved: time.Now(), Next: 9, Ended: true}
		c.Tally.Scenarios = map[string]store.Runs{"calm": {Passed: 9}}
		c.Replays = []store.Replay{{Case: "a1", Identity: "APP/x", Outcome: store.Unreadable, Detail: "unknown purpose"}}
		if err := s.Save(c); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Merge(nil, store.Expect{Night: name, Number: night.number}); err != nil {
			t.Fatal(err)
		}
		for _, format := range []string{console.Text, console.JSON, console.Markdown, console.GitHub, console.JUnit, console.HTML} {
			out, _, code := reportOf("store", "--format", format)
			if code != night.code || !strings.Contains(strings.Join(strings.Fields(out), " "), night.says) {
				t.Errorf("%s of night %s: exit code %d\n%.2000s", format, name, code, out)
			}
		}
	}
}

func TestReportAsJSON(t *testing.T) {
	threeNights(t)
	out, _, _ := reportOf("store", "--format", console.JSON)
	var m nightreport.Report
	r := Report{Store: &m}
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		t.Fatal(err)
	}
	if r.Verdict != "violation" || r.Signature != "APP/x" || r.ExitCode != 1 || r.Counts["runs"] != 9 || len(m.Nights) != 3 || len(m.Findings) != 2 {
		t.Fatal(out)
	}
	if f := m.Findings[0]; f.State != store.New || !f.Counts || f.Seed != "1152921504606846976" || f.Detail != nasty {
		t.Errorf("finding %+v", f)
	}
}

func TestReportToFile(t *testing.T) {
	threeNights(t)
	for file, begins := range map[string]string{"store/r.HTML": "<!doctype", "r.md": "## Night", "r.xml": "<?xml", "r.json": "{", "r.txt": "9 runs"} {
		out, errs, code := reportOf("store", "--night", "green", "-o", file)
		text, _ := os.ReadFile(file)
		if code != ExitPass || out != file+": Night green is green\n" || !strings.HasPrefix(string(text), begins) {
			t.Errorf("%s: exit code %d\n%s%s%.100s", file, code, out, errs, text)
		}
	}
	inNight := filepath.Join("store", "nights", "night-red", "r.html")
	for _, args := range [][]string{{}, {"missing"}, {"r.md"}, {"store", "-o", "a/b.html"}, {"store", "-o", inNight}, {"store", "--shards", "-1"}, {"store", "--night", "a\nb"},
		{"store", "APP/z"}, {"store", "APP/x", "APP/y"}, {"store", "APP/y", "--format", "json"}} {
		if out, errs, code := reportOf(args...); code != ExitUsage || out != "" || strings.Count(errs, "\n") != 1 {
			t.Errorf("%q: exit code %d\n%s%s", args, code, out, errs)
		}
	}
}

func TestALostStoreIsNotGreenInAnyFormat(t *testing.T) {
	threeNights(t)
	t.Setenv("GITHUB_STEP_SUMMARY", "summary.md")
	var said bytes.Buffer
	merge := strings.Fields("merge store --out store --night green --not-first")
	if code := MainOf(new(scenarios.Catalogue), Options{Name: "simrun"}, merge, &said, &said); code != ExitInconclusive {
		t.Fatalf("exit code %d\n%s", code, &said)
	}
	for _, format := range []string{console.Text, console.JSON, console.Markdown, console.GitHub, console.JUnit, console.HTML} {
		out, _, code := reportOf("store", "--format", format, "--night", "green")
		if code != ExitInconclusive || !strings.Contains(out, "the store has no night before green") || strings.Contains(out, "is green") {
			t.Errorf("%s: exit code %d\n%s", format, code, out)
		}
	}
	if text, _ := os.ReadFile("summary.md"); !strings.Contains(string(text), "## Night green is not green: the store was lost\n") {
		t.Errorf("summary of the job:\n%s", text)
	}
}

func TestAListedFindingHasItsCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	s, err := store.Create("store")
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i, night := range []string{"a", "b"} {
		plan := store.Plan{Night: night, Shards: 1, Known: []store.Entry{{Place: "k:1", Finding: "APP/x"}}}
		c := &store.Checkpoint{Plan: plan, Shard: 1, Started: time.Unix(int64(1+i), 0), Saved: time.Now(), Next: 9, Ended: true}
		c.Tally.Scenarios = map[string]store.Runs{"calm": {Passed: 9}}
		c.Tally.See(store.Sighting{Identity: "APP/x", Scenario: "calm", Runs: 1, Seed: 7, Known: "k:1"})
		if err := s.Save(c); err != nil {
			t.Fatal(err)
		}
	}
	for format, want := range map[string]string{console.Text: "k:1.\n  reproduce: simrun run ", console.Markdown: "\n  ```sh\n  simrun run "} {
		if out, _, code := reportOf("store", "-v", "--format", format); code != ExitPass || !strings.Contains(out, want) {
			t.Errorf("%s: exit code %d\n%s", format, code, out)
		}
	}
}
