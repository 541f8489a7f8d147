package simtest

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
)

// A failing seed leaves its file and a smaller case, also among the artifacts of the test if go
// test keeps them.
func TestFailuresAreShrunk(t *testing.T) {
	artifacts := flag.Lookup("test.artifacts")
	before := artifacts.Value.String()
	defer func() { _ = artifacts.Value.Set(before) }()
	out := t.TempDir()
	t.Setenv("SIM_OUT", out)
	cat := builtin(t)
	problems := seeds(t, cat, "canary", settings{seed: 1, runs: 2, shrink: time.Minute}, nil)
	if len(problems) != 1 || !strings.Contains(problems[0], "shrunk to 1 fault, 1 server, 1 client") {
		t.Errorf("%q", problems)
	}
	page := "view:      simrun view " + filepath.Join(out, "canary-ES-term-went-back-1-small.seed")
	if text := strings.Join(problems, ""); strings.Count(text, "view:") != 1 || !strings.Contains(text, page) {
		t.Errorf("%q is missing, or not the only page: %s", page, text)
	}
	t.Setenv("SIM_OUT", t.TempDir())
	problems = seeds(t, cat, "canary", settings{seed: 1, runs: 1, shrink: time.Nanosecond}, nil)
	if len(problems) != 1 || !strings.Contains(problems[0], "no smaller case found in 0s: search longer with -sim.shrink=5m") {
		t.Errorf("without time to shrink: %q", problems)
	}
	t.Setenv("SIM_OUT", out)
	files, _ := filepath.Glob(filepath.Join(out, "canary-*-1*.seed"))
	if len(files) != 2 {
		t.Errorf("files %v", files)
	}
	if err := artifacts.Value.Set("true"); err != nil {
		t.Fatal(err)
	}
	// An older failure has left another smaller case, so the one of this failure gets a number.
	older := filepath.Join(out, "canary-ES-term-went-back-1-small.seed")
	if err := os.WriteFile(older, []byte("older"), 0o600); err != nil {
		t.Fatal(err)
	}
	kept := artifactDir{t, t.TempDir()}
	seeds(kept, cat, "canary", settings{seed: 1, runs: 1, shrink: time.Minute}, nil)
	var names []string
	files, _ = filepath.Glob(filepath.Join(kept.dir, "*"))
	for _, file := range files {
		names = append(names, filepath.Base(file))
	}
	if got := strings.Join(names, " "); got != "canary-ES-term-went-back-1-small-2.seed canary-ES-term-went-back-1.seed" {
		t.Errorf("artifacts: %s", got)
	}
}

func TestUnfinishedSearchSaysWhy(t *testing.T) {
	for want, found := range map[string]*shrink.Result{
		"the search was cut short after 10s":                 {},
		"2 smaller cases showed the violation in the search": {Refuted: 2},
	} {
		if text := shrunkText(campaign.Kept{Shrunk: found}, 10*time.Second); !strings.Contains(text, "shrunk so far to") || !strings.Contains(text, want) {
			t.Errorf("%q is missing: %s", want, text)
		}
	}
}

// artifactDir is a test with its own folder for artifacts.
type artifactDir struct {
	testing.TB
	dir string
}

func (a artifactDir) ArtifactDir() string { return a.dir }

// The search may take longer than a single run, but leaves half of the time of the test.
func TestSearchTime(t *testing.T) {
	for _, tc := range []struct {
		limit         limit
		longest, want time.Duration
	}{
		{limit{hang: time.Minute}, 5 * time.Minute, 5 * time.Minute},
		{limit{hang: time.Minute, end: time.Now().Add(time.Hour)}, 5 * time.Minute, 5 * time.Minute},
		{limit{hang: time.Minute, end: time.Now().Add(time.Hour)}, 5 * time.Hour, 30 * time.Minute},
		{limit{end: time.Now().Add(time.Hour)}, 0, 0},
	} {
		if got := tc.limit.search(tc.longest); got.Round(time.Minute) != tc.want {
			t.Errorf("%+v: %s of at most %s, want %s", tc.limit, got, tc.longest, tc.want)
		}
	}
}
