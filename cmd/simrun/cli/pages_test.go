package cli

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"raftsim/internal/bundle"
	"raftsim/internal/cli/subject"
	"raftsim/internal/run/variables"
	"raftsim/scenarios"
)

// outsideSource offers scenarios as if they were outside the program, as real servers are.
type outsideSource struct {
	subject.Source
	cat *scenarios.Catalogue
}

func (outsideSource) Extend(*cobra.Command, *bundle.Flag, *variables.Paths, func(subject.Campaign) error) {
}
func (outsideSource) Help(*cobra.Command) subject.Help { return subject.Help{} }
func (outsideSource) Finish(*cobra.Command) error      { return nil }

func (s outsideSource) Open(subject.Request) (*subject.Subject, error) {
	return &subject.Subject{Catalogue: s.cat}, nil
}

// TestPagesThatOnlyPlay writes pages without the program: the system is outside it, or Go is missing.
func TestPagesThatOnlyPlay(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "")
	const seed = "simrun-out/canary-ES-term-went-back-1"
	outside := Options{Name: "sim", Source: outsideSource{cat: cat}}
	for _, c := range []struct {
		options               Options
		args                  string
		code                  int
		page, missing, stderr string
	}{
		{outside, "campaign canary --seeds 1 --shrink 0 --pages -q", ExitViolation, seed + ".html", "does not run in a browser", ""},
		{outside, "view " + seed + ".seed -o a.html", ExitPass, "a.html", "does not run in a browser", ""},
		{outside, "view", ExitUsage, "", "", "name a seed file, a record or a scenario"},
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

func TestAPageThatDoesNotFitIntoTheTimeGetsItsCommand(t *testing.T) {
	cat := builtinScenarios(t)
	t.Chdir(t.TempDir())
	campaign := func(flags string) string {
		var out strings.Builder
		args := strings.Fields("campaign canary --seeds 1 --shrink 0 --pages " + flags)
		if code := MainOf(cat, Options{Name: "sim", Source: outsideSource{cat: cat}}, args, &out, &out); code != ExitViolation {
			t.Fatalf("%s: exit code %d\n%s", flags, code, &out)
		}
		return strings.Join(strings.Fields(out.String()), " ")
	}
	const stem = "simrun-out/canary-ES-term-went-back-1"
	for _, flags := range []string{"--time 1ns", "--time 1ns --store store --night 1"} {
		out := campaign(flags)
		if _, err := os.Stat(stem + ".html"); err == nil || !strings.Contains(out, "make its page: sim view "+stem+".seed") {
			t.Errorf("%s: %s", flags, out)
		}
	}
	if out := campaign("--time 1ns --store store --night 2"); !strings.Contains(out, "stored cases: reproduced 1; the stored cases have left no time") {
		t.Errorf("a night without time: %s", out)
	}
	out := campaign("--time 1h --store store --night 3 -v")
	for _, want := range []string{"page: " + stem + ".html", " stored cases 1 ", " pages 2 "} {
		if !strings.Contains(out, want) || strings.Contains(out, "no time") {
			t.Errorf("the output lacks %q: %s", want, out)
		}
	}
}
