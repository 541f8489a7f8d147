package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// leaky is a protocol with a bug, whose world keeps state between runs: after the bug has struck in a
// case with few overrides, all later runs of that world break the rule. Nothing else happens in
// its runs.
type leaky struct {
	scenarios.Protocol
	strikes func(*scenarios.Task) bool
	few     int
	leaked  bool
}

func (p leaky) NewWorld() scenarios.World { return &p }

func (p *leaky) Run(_ *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	o := &contract.Outcome{Recorded: c.Overrides, Hits: slices.Repeat([]uint32{1}, len(c.Overrides))}
	if p.leaked || p.strikes(&c) {
		p.leaked = p.leaked || len(c.Overrides) <= p.few
		o.Violations = []checker.Violation{{Property: checker.Crash, Rule: "leak", Detail: "the bug struck"}}
	}
	return o, nil
}

// withLeak returns a catalogue with the scenario "leaky". All its seeds have one case, with noise and
// four overrides.
func withLeak(t *testing.T, few int, strikes func(*scenarios.Task) bool) *scenarios.Catalogue {
	builtin := builtinScenarios(t)
	c, err := builtin.Case("register", 1)
	if err != nil {
		t.Fatal(err)
	}
	res, err := campaign.Record(builtin, c, 0)
	if err != nil {
		t.Fatal(err)
	}
	c.Overrides = res.Recorded[:4]
	register, _ := builtin.Lookup("register")
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{
		Name: "leaky", Protocol: leaky{Protocol: register.Protocol, strikes: strikes, few: few}, Make: func(uint64) *scenarios.Case { return new(*c) },
	})
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

func builtinScenarios(t *testing.T) *scenarios.Catalogue {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

// says runs a command, and checks its exit code and that its output has a text, wherever lines end.
func says(t *testing.T, cat *scenarios.Catalogue, code int, want, command string) string {
	t.Helper()
	var out bytes.Buffer
	got := Main(cat, strings.Fields(command), &out, &out)
	text := strings.Join(strings.Fields(out.String()), " ")
	if got != code || !strings.Contains(text, want) {
		t.Errorf("%s: exit code %d, want %d and %q:\n%s", command, got, code, want, &out)
	}
	return text
}

func TestSmallestCaseThatPassesIsNotWritten(t *testing.T) {
	t.Chdir(t.TempDir())
	cat := withLeak(t, 2, func(c *scenarios.Task) bool { return len(c.Overrides) > 0 })
	const refuted = "showed the violation in the search, but not in a replay from scratch"
	says(t, cat, ExitViolation, refuted, "campaign leaky --seeds 1 --out . --shrink 1m")
	says(t, cat, ExitViolation, refuted, "campaign leaky --seeds 1 --out . --shrink 1m --format json")
	says(t, cat, ExitPass, refuted, "shrink --time 0 leaky-CRASH-leak-1.seed -o text.seed --workers 1")
	says(t, cat, ExitPass, refuted, "shrink --time 0 leaky-CRASH-leak-1.seed -o json.seed --workers 1 --format json")
	for _, name := range []string{"leaky-CRASH-leak-1-small.seed", "text.seed", "json.seed"} {
		says(t, cat, ExitViolation, "reproduced", "replay "+name)
		if f, err := campaign.Read(cat, name); err != nil || f.Case.Base.Noisy || !campaign.CutShort(f) {
			t.Errorf("%s: %+v, %v", name, f, err)
		}
	}
}

func TestNoSmallerCaseReplays(t *testing.T) {
	t.Chdir(t.TempDir())
	cat := withLeak(t, 4, func(c *scenarios.Task) bool { return c.Noisy })
	want := campaign.ErrNotReplayed.Error()
	if text := says(t, cat, ExitViolation, want, "campaign leaky --seeds 1 --out . --shrink 1m"); strings.Contains(text, "shrunk") {
		t.Errorf("the campaign reports a shrunk case: %s", text)
	}
	says(t, cat, ExitViolation, `"problem": "`+want, "campaign leaky --seeds 1 --out . --shrink 1m --format json")
	says(t, cat, ExitNotDeterministic, want, "shrink --time 0 leaky-CRASH-leak-1.seed --workers 1")
	if files, _ := filepath.Glob("*"); len(files) != 1 {
		t.Errorf("files: %v", files)
	}
}

func TestSearchThatWasCutShortSaysSo(t *testing.T) {
	t.Chdir(t.TempDir())
	cat := builtinScenarios(t)
	says(t, cat, ExitViolation, "not finished; go on with:", "campaign canary --seeds 1 --out . --shrink 1ns --format junit")
	says(t, cat, ExitViolation, "was cut short", "campaign canary --seeds 1 --out . --shrink 1ns --format junit")
	says(t, cat, ExitViolation, `"shrink_cut_short": true`, "campaign canary --seeds 1 --out . --shrink 1ns --format json")
	says(t, cat, ExitPass, "", "shrink --time 0 canary-ES-term-went-back-1.seed -o a-small.seed")
	if text := says(t, cat, ExitPass, "What broke", "explain a-small.seed"); strings.Contains(text, "shrunk") {
		t.Errorf("after a whole search: %s", text)
	}

	// The case is small enough to pass for a shrunk one. Only its file knows better.
	says(t, cat, ExitPass, `"finished": false`, "shrink a-small.seed -o b-small.seed --runs 2 --format json")
	marked := func() bool {
		text, err := os.ReadFile("b-small.seed")
		return err != nil || bytes.Contains(text, []byte("cut short"))
	}
	if !marked() {
		t.Error("the seed file does not say it")
	}
	says(t, cat, ExitPass, "### This case is not fully shrunk The search for a smaller case was cut short", "explain b-small.seed --format markdown")
	says(t, cat, ExitPass, `"shrunk": false`, "explain b-small.seed --format json")

	says(t, cat, ExitPass, "b-small.seed: ES/term-went-back", "shrink --time 0 b-small.seed")
	if marked() {
		t.Error("the seed file still says it after a whole search has ended with the same case")
	}
}

func TestShrinkKeepsItsCaseAtALimit(t *testing.T) {
	t.Chdir(t.TempDir())
	cat := builtinScenarios(t)
	says(t, cat, ExitViolation, "", "campaign canary --seeds 1 --out . --shrink 0")
	const shrink = "shrink canary-ES-term-went-back-1.seed --force -o a.seed "
	for flags, want := range map[string]string{
		"--time 1ns":                   `cut short by --time 1ns not finished; go on with: .* shrink a.seed --time 2m0s `,
		"--time 1ns --format json":     `shrink a.seed --time 2m0s"`,
		"--runs 2 --fewest deliveries": `cut short by --runs 2 not finished; .* --runs 4 --fewest deliveries `,
	} {
		if text := says(t, cat, ExitPass, "", shrink+flags); !regexp.MustCompile(want).MatchString(strings.ReplaceAll(text, `\ `, "")) {
			t.Errorf("%s: %s", flags, text)
		}
		says(t, cat, ExitPass, "This case is not fully shrunk", "explain a.seed")
	}
	says(t, cat, ExitUsage, "--time", shrink+"--time -1s")
	says(t, cat, ExitPass, "(default 2m0s)", "shrink --help")
}
