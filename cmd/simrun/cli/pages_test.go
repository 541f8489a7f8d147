package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/view"
	"raftsim/scenarios"
)

// TestPages writes the pages of two findings: one has a smaller case, and beside the other one is a
// file that is not a page. The reports name the page.
func TestPages(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	a, dir := &app{cat: cat, name: "simrun"}, t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const calm = "-- case.toml --\nversion = 1\nscenario = \"calm\"\nseed = 1\nbase = \"calm\"\n-- overrides --\n"
	first, small := write("first.seed", calm), write("first-small.seed", calm)
	second, notes := write("second.seed", calm), write("second.html", "Notes.")
	program := &view.Program{Packed: []byte("packed"), Loader: []byte("loader")}
	pages, err := (&pager{app: a, program: program}).writePages([]campaign.Kept{{File: first, Small: small}, {File: second}, {}})
	want := filepath.Join(dir, "first-small.html")
	if len(pages) != 1 || pages[first] != want || err == nil || !strings.Contains(err.Error(), notes+": it exists") {
		t.Fatalf("pages %v, error %v", pages, err)
	}
	if text, err := os.ReadFile(want); err != nil || !view.IsPage(text) || !bytes.Contains(text, []byte("calm seed 1")) {
		t.Errorf("%v: %.200s", err, text)
	}
	if text, _ := os.ReadFile(notes); string(text) != "Notes." {
		t.Errorf("a file of the user was replaced: %.100s", text)
	}
	finding := FindingReport{Signature: "ES/two-leaders-in-term", Scenario: "calm", Seed: "1", Page: want}
	if text := finding.check().text; !strings.Contains(text, "\nPage: "+want) {
		t.Errorf("reports for CI systems do not name the page: %s", text)
	}
}

// TestPagesThatOnlyPlay writes pages without the program: it needs arguments, or Go is missing.
func TestPagesThatOnlyPlay(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "")
	const seed = "simrun-out/canary-ES-term-went-back-1"
	hosted := Options{Name: "sim", Call: &Call{Arguments: []string{"--program", "node"}}}
	for _, c := range []struct {
		options               Options
		args                  string
		code                  int
		page, missing, stderr string
	}{
		{hosted, "campaign canary --seeds 1 --shrink 0 --pages -q", ExitViolation, seed + ".html", "does not run in a browser", ""},
		{hosted, "view " + seed + ".seed -o a.html", ExitPass, "a.html", "does not run in a browser", ""},
		{hosted, "view", ExitUsage, "", "", "name a seed file, a record or a scenario"},
		{Options{Name: "sim"}, "view canary", ExitPass, "canary-1.html", "install Go", `sim: the page only plays the run, without "what if?": `},
		{Options{Name: "sim"}, "view", ExitUsage, "", "", "install Go"},
	} {
		var stdout, stderr strings.Builder
		code := MainOf(cat, c.options, strings.Fields(c.args), &stdout, &stderr)
		if code != c.code || !strings.Contains(stderr.String(), c.stderr) || c.stderr != "" && strings.Count(stderr.String(), "\n") != 1 {
			t.Errorf("%s: exit code %d, stderr %q", c.args, code, &stderr)
		}
		if c.page == "" {
			continue
		}
		page, err := os.ReadFile(c.page)
		for _, want := range []string{c.missing, "ES/term-went-back", `id="simulator"></script>`, `id="record">H4sI`} { // gzip in base64
			if !bytes.Contains(page, []byte(want)) {
				t.Errorf("%s: the page lacks %q (%v)", c.args, want, err)
			}
		}
	}
}
