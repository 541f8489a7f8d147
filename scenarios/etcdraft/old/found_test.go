package old

import (
	"encoding/json"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// releases are those that the cases run with, oldest first. "etcdraft" is v3.7.0 in package etcdraft, with
// two options that old releases do not have: AsyncStorageWrites and StepDownOnRemoval.
var releases = []string{
	"v3.2.32", "v3.3.27", "v3.4.13", "v3.5.35", "v3.5.36", "v3.0.0-20221201", "v3.0.0-20230725", "v3.6.0", "v3.7.0", "etcdraft",
}

// found lists what the cases in testdata/found show: a rule, and the releases that break it. All other
// releases must keep that rule in the same case.
var found = []struct{ file, rule, releases string }{
	{"late-heartbeats-confirm-a-read", "LIN/not-linearizable", "v3.2.32 v3.3.27 v3.4.13 v3.5.35 v3.5.36 v3.0.0-20221201 v3.0.0-20230725 v3.6.0"},
	{"removed-leader-answers-reads", "LIN/not-linearizable", "v3.4.13 v3.5.35 v3.0.0-20221201 v3.0.0-20230725 v3.6.0 v3.7.0"},
	{"single-voter-reads-behind-commit", "LIN/not-linearizable", "v3.0.0-20230725 v3.6.0 v3.7.0 etcdraft"},
	{"single-voter-loses-an-answered-write", "DUR/acknowledged-not-committed", "v3.2.32 v3.3.27 v3.4.13 v3.5.35 v3.5.36"},
	{"single-voter-leads-before-its-vote", "DUR/vote-not-on-disk", "v3.2.32 v3.3.27 v3.4.13 v3.5.35 v3.5.36 v3.0.0-20221201"},
	{"empty-log-forgets-its-vote", "ES/two-leaders-in-term", "v3.2.32 v3.3.27"},
	{"new-leader-drops-reads", "LIVE/read-without-answer", "v3.2.32 v3.3.27 v3.4.13"},
	{"promoted-learner-refuses-its-vote", "LIVE/quorum-without-answer", "v3.3.27"},
	{"pre-vote-answers-of-an-old-term", "LIVE/no-leader", "v3.2.32"},
	{"pre-vote-keeps-refusals", "LIVE/no-leader", "v3.2.32"},
	{"bytes-in-flight-are-never-given-back", "LIVE/no-progress", "v3.0.0-20221201"},
	{"removed-leader-goes-on", "CFG/outsider-leads", strings.Join(releases[:9], " ")},
	{"leader-is-silent-while-its-disk-writes", "LIVE/silent-leader", strings.Join(releases[:9], " ")},
}

// TestFound replays the cases with every release.
func TestFound(t *testing.T) {
	if files, err := filepath.Glob("v*.mod"); err != nil || len(files) != len(releases)-2 {
		t.Errorf("there are %d files for releases, want %d: %v", len(files), len(releases)-2, err)
	}
	if files, err := filepath.Glob("testdata/found/*.seed"); err != nil || len(files) != len(found) {
		t.Errorf("testdata/found has %d files, want %d: %v", len(files), len(found), err)
	}
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			broken := replay(t, release)
			for _, f := range found {
				rules, ran := broken[f.file+".seed"]
				if got, want := slices.Contains(rules, f.rule), slices.Contains(strings.Fields(f.releases), release); !ran || got != want {
					t.Errorf("%s: ran: %v; breaks %s: %v, want %v; it breaks %v", f.file, ran, f.rule, got, want, rules)
				}
			}
		})
	}
}

// replay returns the rules that each case breaks with a release. "go run" keeps the program, so that the
// commands of TestPage need not link it again.
func replay(t *testing.T, release string) map[string][]string {
	t.Helper()
	cases, err := filepath.Abs(filepath.Join("testdata", "found"))
	if err != nil {
		t.Fatal(err)
	}
	choice := "-modfile=" + release + ".mod"
	switch release {
	case "v3.7.0":
		choice = "-C=."
	case "etcdraft":
		choice = "-C=.."
	}
	var stderr strings.Builder
	cmd := exec.Command("go", "run", choice, "./simrun", "replay", cases, "--format=json")
	cmd.Stderr = &stderr
	out, failed := cmd.Output() // fails if a rule is broken
	var report struct {
		Files []struct {
			SeedFile   string `json:"seed_file"`
			Violations []struct{ Signature string }
		}
	}
	if err := json.Unmarshal(out, &report); err != nil {
		t.Fatalf("%v, %v\n%s%s", failed, err, out, &stderr)
	}
	broken := make(map[string][]string)
	for _, f := range report.Files {
		var rules []string
		for _, v := range f.Violations {
			rules = append(rules, v.Signature)
		}
		broken[filepath.Base(f.SeedFile)] = rules
	}
	return broken
}

// known.toml covers all that the cases break with v3.7.0.
func TestKnownCoversTheCases(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.With(NewCore, Abilities())...)
	if err != nil {
		t.Fatal(err)
	}
	var known campaign.Known
	if err := known.ReadKnown(cat, "known.toml"); err != nil {
		t.Fatal(err)
	}
	for _, f := range found {
		file, err := campaign.Read(cat, filepath.Join("testdata", "found", f.file+".seed"))
		if err != nil {
			t.Fatal(err)
		}
		res, err := scenarios.NewRunner(cat).Run(file.Case, scenarios.RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if known.Accept(file.Case.Scenario, res, time.Now()); len(res.Violations) > 0 {
			t.Errorf("%s: known.toml does not cover %v", f.file, res.Violations)
		}
	}
}
