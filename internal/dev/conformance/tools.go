package conformance

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/cmd/simrun/cli"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/internal/tools/export"
	"raftsim/internal/tools/likelihood"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/scenarios/casegen"
	"raftsim/scenarios/simtest"
)

// list checks that the lists and the completions of the command have the system's rules and options,
// and no foreign ones.
func (r *trial) list(t *testing.T) {
	for _, text := range []string{
		r.command(t, cli.ExitPass, "list", "rules") + r.command(t, cli.ExitPass, "list", "options"),
		r.command(t, cli.ExitPass, "__complete", "campaign", "--ignore", "") + r.command(t, cli.ExitPass, "__complete", "campaign", "--set", ""),
	} {
		var names []string // with which lines begin
		for line := range strings.Lines(text) {
			if words := strings.Fields(strings.Replace(line, "=", " ", 1)); len(words) > 0 && !strings.HasPrefix(line, "   ") {
				names = append(names, words[0])
			}
		}
		for _, own := range []string{r.Rule, "cluster.nodes"} {
			if !slices.Contains(names, own) {
				t.Errorf("%s is not listed", own)
			}
		}
		for _, foreign := range r.Foreign {
			if slices.Contains(names, foreign) {
				t.Errorf("%s is listed", foreign)
			}
		}
	}
}

// replay checks that the seed file which a campaign would keep repeats the run.
func (r *trial) replay(t *testing.T) {
	res, err := campaign.Record(r.cat, r.c, campaign.DefaultHang)
	must(t, err)
	path, err := campaign.Keep(r.cat, r.c, res, t.TempDir(), campaign.Hints{})
	must(t, err)
	text, err := os.ReadFile(path)
	must(t, err)
	for _, foreign := range r.Foreign {
		if _, key, _ := strings.Cut(foreign, "."); key != "" && strings.Contains(string(text), "\n"+key+" = ") {
			t.Errorf("the seed file has the option %s", foreign)
		}
	}
	var report cli.Report
	must(t, json.Unmarshal([]byte(r.command(t, cli.ExitViolation, "replay", path, "--format", "json")), &report))
	if report.Signature != r.Rule || report.Digest != scenarios.FormatDigest(r.plain.Digest) {
		t.Errorf("the replay breaks %q, with the digest %s", report.Signature, report.Digest)
	}
}

// failures collects what a helper for Go tests reports.
type failures struct {
	testing.TB
	text string
}

func (f *failures) Errorf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) }
func (f *failures) Fatalf(format string, args ...any) { f.Errorf(format, args...); runtime.Goexit() }
func (f *failures) Error(args ...any)                 { f.Errorf("%s", fmt.Sprint(args...)) }
func (f *failures) Fatal(args ...any)                 { f.Fatalf("%s", fmt.Sprint(args...)) }

// goTest checks that simtest and casegen fail a Go test with the name of the rule, and that casegen
// draws a valid case.
func (r *trial) goTest(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, helper := range map[string]func(*failures){
		"simtest": func(f *failures) { simtest.SeedFile(f, r.cat, r.Seed) },
		"casegen": func(f *failures) { casegen.Run(f, r.cat, r.c) },
	} {
		f, done := &failures{TB: t}, make(chan struct{})
		go func() {
			defer close(done)
			helper(f)
		}()
		if <-done; !strings.Contains(f.text, r.Rule) {
			t.Errorf("%s does not report %s: %s", name, r.Rule, f.text)
		}
	}
	c, err := casegen.Bytes(r.cat, r.c.Scenario, []byte("any bytes will do"))
	must(t, err)
	r.run(t, c, scenarios.RunOptions{})
}

func (r *trial) explain(t *testing.T) {
	e, err := explain.Explain(r.cat, r.c, "")
	must(t, err)
	needs := strings.Join(e.Needs, "\n")
	for _, want := range r.Needs {
		if !strings.Contains(needs, want) {
			t.Errorf("the failure needs %q, but explain says:\n%s", want, needs)
		}
	}
	if rule, _ := r.cat.RuleOf(r.c.Scenario, r.Rule); e.Promise != rule.Doc || !slices.ContainsFunc(e.Events, func(e explain.Event) bool { return e.Disturbance }) {
		t.Errorf("the promise is %q, and the events are %+v", e.Promise, e.Events)
	}
}

func (r *trial) shrink(t *testing.T) {
	res, err := shrink.Do(t.Context(), shrink.Config{Catalogue: r.cat, Case: r.c, Workers: 1, Runs: 20})
	must(t, err)
	b := res.Before
	if got := (shrink.Size{Faults: b.Faults, Elections: b.Elections, Timings: b.Timings, Settings: b.Settings}); got != r.Lines || b.Operations == 0 {
		t.Errorf("shrink counts %v; want %v, and operations", b, r.Lines)
	}
	if res.After.Operations >= b.Operations || r.run(t, res.Case, scenarios.RunOptions{}).Signature != r.Rule {
		t.Errorf("shrink makes %v of %v, or that case does not break %s", res.After, b, r.Rule)
	}
}

func (r *trial) likelihood(t *testing.T) {
	res, err := likelihood.Measure(t.Context(), likelihood.Config{Catalogue: r.cat, Case: r.c, Points: 2, Runs: 3, Workers: 1})
	must(t, err)
	decides := func(event string) bool { return strings.HasPrefix(event, r.Decides+" ") }
	if res.Points[0].Violated != 0 || !slices.ContainsFunc(res.Events, decides) {
		t.Errorf("%s decides, but likelihood has the points %+v and the events %q", r.Decides, res.Points, res.Events)
	}
}

func (r *trial) export(t *testing.T) {
	if r.cat.IsBuiltin(r.c.Scenario) {
		if text := r.command(t, cli.ExitPass, "export", r.path, "--go"); !strings.Contains(text, "scenarios.Builtin()") || !strings.Contains(text, r.Decides) {
			t.Errorf("the Go test:\n%s", text)
		}
	} else if text := r.command(t, cli.ExitUsage, "export", r.path, "--go"); !strings.Contains(text, "--catalogue") {
		t.Errorf("the refusal of a Go test: %s", text)
	}
	run, err := explain.Record(r.cat, r.c)
	must(t, err)
	var perfetto, shiviz, jepsen bytes.Buffer
	must(t, export.Perfetto(&perfetto, run))
	must(t, export.ShiViz(&shiviz, run))
	must(t, export.Jepsen(&jepsen, run))
	if !json.Valid(perfetto.Bytes()) || !strings.Contains(perfetto.String(), r.Rule) || !strings.Contains(shiviz.String(), r.Rule) {
		t.Errorf("the trace for Perfetto is no JSON, or it or the log for ShiViz does not name %s", r.Rule)
	}
	if got, want := strings.Count(jepsen.String(), ":type :invoke"), r.plain.Counts.Operations.Invoked; uint64(got) != want {
		t.Errorf("the history for Jepsen has %d of %d operations", got, want)
	}
	if got := strings.Contains(jepsen.String(), ":error :no-effect"); got != r.WithoutEffect {
		t.Errorf("the history for Jepsen has operations without effect: %v\n%s", got, &jepsen)
	}
	history := filepath.Join(t.TempDir(), "history.edn")
	must(t, os.WriteFile(history, jepsen.Bytes(), 0o644))
	if r.broken.Property != checker.Linearizability {
		r.command(t, cli.ExitPass, "check", history, "--model", "kv")
	}
}
