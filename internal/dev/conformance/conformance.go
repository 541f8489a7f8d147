// Package conformance tries the tools on a failing case of a system. Each tool must give a correct
// answer, or refuse with a reason. Every system has a test that calls Check.
//
// It does not try bisect and the "what if?" of view, which compile programs.
package conformance

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/cmd/simrun/cli"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Failure is a short run that breaks a rule, and what the tools must say about it.
type Failure struct {
	// Seed is the text of a seed file. Its options allow no random faults.
	Seed string
	Rule string // the signature
	// Decides is the name of the one fault in the file. Without it, no run breaks the rule.
	Decides string
	Needs   []string // parts of sentences in which explain names what the failure needs
	// Lines counts the lines that the file has besides operations.
	Lines shrink.Size
	// Foreign has signatures of rules and keys of options that the system does not have.
	Foreign []string
	// WithoutEffect: an operation of the run ends with an error, and has no effect.
	WithoutEffect bool
}

// trial is the state of Check.
type trial struct {
	Failure
	cat        *scenarios.Catalogue
	runner     *scenarios.Runner
	vocabulary *sim.Vocabulary
	system     scenarios.Description
	path       string // of the seed file
	c          *scenarios.Case
	plain      *scenarios.Result // of a run without listeners
	broken     checker.Violation
}

// Check tries every tool, each in a subtest.
func Check(t *testing.T, cat *scenarios.Catalogue, f Failure) {
	r := &trial{Failure: f, cat: cat, runner: scenarios.NewRunner(cat), path: filepath.Join(t.TempDir(), "failure.seed")}
	must(t, os.WriteFile(r.path, []byte(f.Seed), 0o644))
	file, err := cat.ParseSeedFile(r.path, []byte(f.Seed))
	must(t, err)
	r.c = file.Case
	r.vocabulary, err = cat.Vocabulary(r.c.Scenario)
	must(t, err)
	r.system, err = cat.Describe(r.c.Scenario)
	must(t, err)
	r.plain = r.run(t, r.c, scenarios.RunOptions{})
	if r.plain.Signature != f.Rule {
		t.Fatalf("the run does not break %s: %v", f.Rule, r.plain.Violations)
	}
	r.broken, _ = r.plain.Primary()

	t.Run("listeners", r.listeners)
	t.Run("meter", r.meter)
	t.Run("ends", r.ends)
	t.Run("description", r.description)
	t.Run("list", r.list)
	t.Run("replay", r.replay)
	t.Run("record", r.record)
	t.Run("long record", r.longRecord)
	t.Run("saved record", r.savedRecord)
	t.Run("go test", r.goTest)
	t.Run("explain", r.explain)
	t.Run("shrink", r.shrink)
	t.Run("likelihood", r.likelihood)
	t.Run("export", r.export)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (r *trial) run(t *testing.T, c *scenarios.Case, o scenarios.RunOptions) *scenarios.Result {
	t.Helper()
	res, err := r.runner.Run(c, o)
	must(t, err)
	return res
}

// command runs simrun, which must end with this exit code. It returns what the command wrote.
func (r *trial) command(t *testing.T, code int, arguments ...string) string {
	t.Helper()
	var out, complaint strings.Builder
	if got := cli.Main(r.cat, arguments, &out, &complaint); got != code {
		t.Fatalf("%v: exit code %d, want %d\n%s%s", arguments, got, code, &out, &complaint)
	}
	return out.String() + complaint.String()
}

// description checks that the description fits what the system does.
func (r *trial) description(t *testing.T) {
	for _, v := range r.plain.Violations {
		if rule, _ := r.cat.RuleOf(r.c.Scenario, v.Signature()); !slices.Contains(r.system.Rules, rule) {
			t.Errorf("the run breaks %s, which is not described", v.Signature())
		}
	}
	for _, rule := range r.system.Rules {
		if rule.Doc == "" || slices.Contains(r.Foreign, rule.Signature()) {
			t.Errorf("the rule %s has no sentence, or is foreign", rule.Signature())
		}
	}
	for seed := range uint64(20) {
		c, err := r.cat.Case(r.c.Scenario, seed)
		must(t, err)
		for _, d := range c.Options.Differences() {
			if !slices.ContainsFunc(r.system.Options, func(o scenarios.Option) bool { return o.Key == d.Key }) {
				t.Errorf("seed %d sets %s, which is not described", seed, d.Key)
			}
		}
	}
	for _, s := range r.vocabulary.Specs() {
		if s.Class == 0 {
			t.Errorf("the disturbance %s has no class", s.Name)
		}
	}
}
