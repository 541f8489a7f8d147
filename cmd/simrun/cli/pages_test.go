package cli

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"raftsim/scenarios"
)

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
