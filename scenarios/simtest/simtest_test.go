package simtest

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/internal/tools/campaign"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

func builtin(t *testing.T) *scenarios.Catalogue {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

// A flag counts before its twin in the environment, and that before the default.
func TestSettings(t *testing.T) {
	for _, name := range []string{"SIM_SEED", "SIM_RUNS", "SIM_REPLAY", "SIM_MAX_INCONCLUSIVE", "SIM_HANG", "SIM_SHRINK"} {
		t.Setenv(name, "")
	}
	parse := func(args ...string) (settings, error) {
		set := flag.NewFlagSet("test", flag.ContinueOnError)
		f := register(set)
		if err := set.Parse(args); err != nil {
			t.Fatal(err)
		}
		return f.settings()
	}
	check := func(got settings, err error, want settings) {
		t.Helper()
		if err != nil || got != want {
			t.Errorf("%+v, %v; want %+v", got, err, want)
		}
	}
	s, err := parse()
	check(s, err, settings{seed: 1, share: sim.Ratio{Num: 1, Den: 100}, hang: time.Minute, shrink: 10 * time.Second, clock: 5 * time.Minute})
	s, err = parse("-sim.seed=0x2a", "-sim.runs=3", "-sim.replay=x.seed", "-sim.max-inconclusive=1/3", "-sim.hang=2s", "-sim.shrink=3s")
	check(s, err, settings{seed: 42, runs: 3, replay: "x.seed", share: sim.Ratio{Num: 1, Den: 3}, hang: 2 * time.Second, shrink: 3 * time.Second, clock: 5 * time.Minute})
	t.Setenv("SIM_SEED", "82c7a43")
	t.Setenv("SIM_RUNS", "7")
	t.Setenv("SIM_REPLAY", "y.seed")
	t.Setenv("SIM_MAX_INCONCLUSIVE", "1/2")
	t.Setenv("SIM_HANG", "0")
	t.Setenv("SIM_SHRINK", "0")
	s, err = parse("-sim.runs=3")
	check(s, err, settings{seed: 0x82c7a43, runs: 3, replay: "y.seed", share: sim.Ratio{Num: 1, Den: 2}, hang: 0, clock: 5 * time.Minute})
	for _, bad := range []string{"-sim.runs=0", "-sim.runs=many", "-sim.seed=many", "-sim.max-inconclusive=many", "-sim.hang=many", "-sim.hang=-1s", "-sim.shrink=many"} {
		if _, err := parse(bad); err == nil || !strings.Contains(err.Error(), bad[1:9]) {
			t.Errorf("%s: %v", bad, err)
		}
	}
}

// Each kind of violation is reported once, with a file and the next commands.
func TestGapsDoNotBuryAFailure(t *testing.T) {
	t.Setenv("SIM_OUT", t.TempDir())
	for _, isVerbose := range []bool{false, true} {
		test := &hurried{TB: t, deadline: time.Now().Add(time.Hour)}
		problems := seeds(test, builtin(t), "canary", settings{seed: 1, runs: 1, isVerbose: isVerbose}, nil)
		if len(problems) == 0 || strings.Contains(test.log, "not checked") != isVerbose {
			t.Errorf("with -v=%v, %d problems have the log %q", isVerbose, len(problems), test.log)
		}
	}
}

func TestViolationsAreReported(t *testing.T) {
	out := t.TempDir()
	t.Setenv("SIM_OUT", out)
	cat := builtin(t)
	problems := seeds(t, cat, "canary", settings{seed: 1, runs: 3}, nil)
	files, _ := filepath.Glob(filepath.Join(out, "canary-*-1.seed"))
	if len(problems) == 0 || len(files) != 1 {
		t.Fatalf("%d problems, files %v", len(problems), files)
	}
	for _, part := range []string{
		"canary seed 1: ", "simrun replay " + files[0], "simrun replay " + files[0] + " --trace",
		"go test raftsim/scenarios/simtest -run 'TestViolationsAreReported$' -sim.replay=" + files[0],
	} {
		if !strings.Contains(problems[0], part) {
			t.Errorf("the report lacks %q:\n%s", part, problems[0])
		}
	}
	kinds := map[string]bool{}
	for _, p := range problems {
		_, kind, _ := strings.Cut(p, "(")
		kind, _, _ = strings.Cut(kind, ")")
		if kinds[kind] {
			t.Errorf("reported twice: %s", kind)
		}
		kinds[kind] = true
	}

	if p := replay(t, cat, files[0], "go test", true, nothing, limit{}); !strings.Contains(p, campaign.Reproduced.String()) {
		t.Errorf("replayed: %q", p)
	}
	if p := replay(t, cat, files[0], "go test", true, outsideContract, limit{}); p != "" {
		t.Errorf("a scenario outside the contract may fail: %q", p)
	}
	old := filepath.Join(out, "webassembly.seed")
	const ofWebAssembly = "-- case.toml --\nversion = 1\nscenario = 'mixed'\nseed = 1\nbase = 'calm'\nworkload.application = 'hosted'\n-- overrides --\n"
	if err := os.WriteFile(old, []byte(ofWebAssembly), 0o644); err != nil {
		t.Fatal(err)
	}
	if p := replay(t, cat, old, "go test", false, outsideContract, limit{}); !strings.Contains(p, "write a cluster.toml") {
		t.Errorf("a file of WebAssembly in a corpus: %q", p)
	}
	if p := replay(t, cat, filepath.Join(out, "none.seed"), "go test", true, nothing, limit{}); !strings.Contains(p, "none.seed: no such file") {
		t.Errorf("no file: %q", p)
	}
}

// asServers is a protocol that simrun gets with these flags.
type asServers struct{ scenarios.Protocol }

func (asServers) ArgumentsAnywhere() []string {
	return []string{"--cluster=/my kv/cluster.toml", "--server-arg=-fast"}
}

func TestReportHasTheFactsOfACampaign(t *testing.T) {
	out := t.TempDir()
	t.Setenv("SIM_OUT", out)
	problems := seeds(t, builtin(t), "canary", settings{seed: 1, runs: 3}, nil)
	explain := "explain:   simrun explain " + filepath.Join(out, "canary-ES-term-went-back-1.seed")
	if !strings.HasPrefix(problems[0], "ES/term-went-back in 3 of 3 seeds\n") || !strings.Contains(problems[0], explain) {
		t.Errorf("without a smaller case: %s", problems[0])
	}

	register, _ := builtin(t).Lookup("register")
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "own", Make: register.Make, Protocol: asServers{register.Protocol}})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := hints(cat, "own", "").Small("a.seed")[0].Line, "simrun --'cluster=/my kv/cluster.toml' --server-arg=-fast explain a.seed"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	exit := checker.Violation{Property: checker.Crash, Rule: "program-ended", Limitations: "add may_exit\n"}
	res := &scenarios.Result{Verdict: scenarios.Violation, Signature: exit.Signature(), Violations: []checker.Violation{exit}}
	if text := heading(&scenarios.Case{Scenario: "own"}, res); !strings.HasSuffix(text, "\n  note: add may_exit\n") {
		t.Errorf("the advice is missing: %s", text)
	}
}

// go test runs in the folder of the package, and the user may paste a command in the folder of the module.
func TestSeedFilesOfAPackageHaveAbsolutePaths(t *testing.T) {
	t.Setenv("SIM_OUT", "failures")
	if want, _ := filepath.Abs("failures"); outFolder() != want {
		t.Errorf("in a package: got %s, want %s", outFolder(), want)
	}
	root, _, _ := module()
	if t.Chdir(root); outFolder() != "failures" {
		t.Errorf("in the folder of the module: got %s", outFolder())
	}
}

// Seeds runs the scenario that -run names, even if the test leaves it out. An unknown name is an
// error, because the test would otherwise pass without a run.
func TestChosen(t *testing.T) {
	cat, names := builtin(t), []string{"calm", "mixed", "locks"}
	for run, want := range map[string]string{
		"":                          "calm mixed locks",
		"Seeds":                     "calm mixed locks",
		"Seeds/canary":              "canary",
		"Seeds/^mixed$":             "mixed",
		"Seeds/case-2-no-majority":  "case-2-no-majority",
		"Seeds/lock":                "calm mixed locks", // go test picks locks
		"Seeds/c.*":                 "calm mixed locks",
		"Seeds/canary|Others/there": "calm mixed locks",
		"Seeds/canari":              `-run Seeds/canari: unknown scenario "canari": did you mean "canary"?`,
	} {
		got, err := chosen(cat, names, run, 1)
		if text := strings.Join(got, " "); err == nil && text != want || err != nil && err.Error() != want {
			t.Errorf("-run %s: %q, %v; want %q", run, text, err, want)
		}
	}
	if got, err := chosen(cat, names, "Seeds/fast/canary", 2); err != nil || len(got) != 1 || got[0] != "canary" {
		t.Errorf("below a subtest: %v, %v", got, err)
	}
}

// undecided is the map with a judge that decides nothing where there is an odd number of clients.
type undecided struct{ workload.KV }

func (undecided) NewSession() workload.Session {
	return &undecidedSession{Session: workload.KV{}.NewSession()}
}

type undecidedSession struct {
	workload.Session
	odd bool
}

func (s *undecidedSession) Reset(p workload.Plan) error {
	s.odd = p.Clients%2 == 1
	return s.Session.Reset(p)
}

func (s *undecidedSession) Judge(order []checker.Execution, budget uint64) workload.Judgement {
	j := s.Session.Judge(order, budget)
	if s.odd {
		j.Inconclusive, j.Undecided = 1, "an odd number of clients"
	}
	return j
}

// A test is not green because no judge could decide.
func TestTooManyInconclusiveRunsFail(t *testing.T) {
	base := scenarios.Builtin()[0]
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "half", Application: undecided{}, Make: func(seed uint64) *scenarios.Case {
		c := base.Make(seed)
		c.Options.Workload.Clients = 2 + int(seed%2)
		return c
	}})
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		share sim.Ratio
		want  string
	}{
		{sim.Ratio{Num: 1, Den: 100}, "half: 2 of 4 runs are inconclusive, more than 1/100: no checker could decide them (-sim.max-inconclusive); " +
			"first seed 1: inconclusive: an odd number of clients"},
		{sim.Ratio{Num: 1, Den: 2}, ""},
	} {
		problems := seeds(t, cat, "half", settings{seed: 1, runs: 4, share: tc.share}, nil)
		if got := strings.Join(problems, "\n"); got != tc.want {
			t.Errorf("with %s allowed: %q, want %q", tc.share, got, tc.want)
		}
	}
}

func TestCorpusOfPassesIsQuiet(t *testing.T) {
	if problems := seeds(t, builtin(t), "calm", settings{seed: 1, runs: 2}, nil); len(problems) > 0 {
		t.Error(problems)
	}
	Corpus(t, builtin(t), filepath.Join(t.TempDir(), "none"))
}

// go test runs in the folder of the package, but people give files relative to where they are.
func TestLocate(t *testing.T) {
	root, pkg, ok := module()
	if !ok || pkg != "./scenarios/simtest" {
		t.Fatalf("module at %s, package %s, %v", root, pkg, ok)
	}
	for given, want := range map[string]string{
		"simtest_test.go": "simtest_test.go",
		"go.mod":          filepath.Join(root, "go.mod"),
		"none.seed":       "none.seed",
		os.TempDir():      os.TempDir(),
	} {
		if got := locate(given); got != want {
			t.Errorf("locate(%s) = %s, want %s", given, got, want)
		}
	}
}

// restless is a state machine with a hidden state: a number that continues from one instance to the
// next.
type restless struct {
	next *uint64
	last uint64
}

func (m *restless) Apply(_ uint64, _, dst []byte) []byte {
	*m.next++
	m.last = *m.next
	return append(dst, 'k')
}

func (m *restless) Hash() uint64 { return m.last }

// A state machine that is not deterministic is reported with its finding, the entry and the cause,
// and its seed file is kept.
func TestNotDeterministicIsExplained(t *testing.T) {
	t.Setenv("SIM_OUT", t.TempDir())
	next := new(uint64)
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "restless", Doc: "a global counter", Make: scenarios.MakeMixed, Application: &workload.Custom{
		AppName: "restless",
		Machine: func() statemachine.StateMachine { return &restless{next: next} },
		Choices: []workload.Choice{{
			Text: "touch", Weight: 1, Write: true,
			Command: func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, 't'), "t" },
			Output:  func(b []byte) (any, error) { return string(b), nil },
		}},
		Model: checker.PorcupineModel("touch", porcupine.Model{
			Init: func() any { return 0 },
			Step: func(state, _, output any) (bool, any) { return output == nil || output == "k", state },
		}),
	}})
	if err != nil {
		t.Fatal(err)
	}
	problems := seeds(t, cat, "restless", settings{seed: 1, runs: 3}, nil)
	if len(problems) != 2 || !strings.Contains(problems[1], "breaks its contract") {
		t.Fatalf("%d problems: %q", len(problems), problems)
	}
	for _, part := range []string{"(SMS/state-differs) on n", "  not deterministic: ", "  first difference at step ", ", after entry ", "  likely cause: the state machine's state after entry ",
		"restless-SMS-state-differs-1.seed"} {
		if !strings.Contains(problems[0], part) {
			t.Errorf("the report lacks %q:\n%s", part, problems[0])
		}
	}
	files, _ := filepath.Glob(filepath.Join(os.Getenv("SIM_OUT"), "*.seed"))
	if len(files) != 1 {
		t.Fatalf("seed files %v", files)
	}
	if p := replay(t, cat, files[0], "go test", true, nothing, limit{}); !strings.Contains(p, campaign.Reproduced.String()) {
		t.Errorf("replayed: %q", p)
	}
}

// endless is a state machine that hangs at a command. The test ends it.
type endless struct {
	statemachine.KV
	ended *atomic.Bool
}

func (m *endless) Apply(index uint64, command, dst []byte) []byte {
	for index > 9 && !m.ended.Load() {
	}
	return m.KV.Apply(index, command, dst)
}

// A run that does not end fails the test with its seed, the place, and a command to run it again.
func TestHangNamesTheSeedAndThePlace(t *testing.T) {
	ended := new(atomic.Bool)
	defer ended.Store(true)
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "endless", Make: scenarios.MakeMixed, Application: hanging{ended: ended}})
	if err != nil {
		t.Fatal(err)
	}
	problems := seeds(t, cat, "endless", settings{seed: 7, runs: 1, hang: 100 * time.Millisecond}, nil)
	for _, part := range []string{"endless, seed 7: the run did not end within 100ms; it is in ", "(*endless).Apply (simtest_test.go:", "/endless -sim.seed=7 -sim.runs=1"} {
		if len(problems) != 1 || !strings.Contains(problems[0], part) {
			t.Errorf("the report lacks %q:\n%q", part, problems)
		}
	}
}

// hanging is the map with endless machines.
type hanging struct {
	workload.KV
	ended *atomic.Bool
}

func (a hanging) NewMachine() statemachine.StateMachine {
	return &endless{KV: *a.KV.NewMachine().(*statemachine.KV), ended: a.ended}
}

// The time of go test bounds runs, too.
func TestLimit(t *testing.T) {
	for _, tc := range []struct {
		hang, left, want time.Duration
		over             bool
	}{
		{hang: 0, want: 0},
		{hang: time.Minute, want: time.Minute},
		{hang: time.Minute, left: time.Hour, want: time.Minute},
		{hang: 0, left: time.Hour, want: time.Hour},
		{hang: 2 * time.Hour, left: time.Hour, want: time.Hour},
		{hang: time.Minute, left: -time.Second, want: time.Millisecond, over: true},
	} {
		l := limit{hang: tc.hang}
		if tc.left != 0 {
			l.end = time.Now().Add(tc.left)
		}
		if got := l.next(); got > tc.want || got < tc.want-time.Minute || l.over() != tc.over {
			t.Errorf("%+v: got %v, %v", tc, got, l.over())
		}
	}
}

// Known violations are logged and do not count; the next one in the same run does.
func TestKnownViolations(t *testing.T) {
	cat := builtin(t)
	known := new(campaign.Known)
	if err := known.Ignore("ES", "test"); err != nil {
		t.Fatal(err)
	}
	t.Setenv("SIM_OUT", t.TempDir())
	problems := seeds(t, cat, "canary", settings{seed: 1, runs: 1}, known)
	if len(problems) != 1 || !strings.Contains(problems[0], "DUR/incarnation-repeated") {
		t.Errorf("problems %q", problems)
	}
	known = new(campaign.Known)
	if err := known.Parse(cat, "k.toml", []byte("[[known]]\nrule='ES'\nreason='lost'\nexpires=2020-01-31")); err != nil {
		t.Fatal(err)
	}
	problems = seeds(t, cat, "canary", settings{seed: 1, runs: 1}, known)
	if len(problems) != 1 || !strings.HasSuffix(problems[0], "\n  the known violation ES expired on 2020-01-31, so it counts again (k.toml:1: lost)") {
		t.Errorf("problems %q", problems)
	}
}

type withC struct {
	scenarios.Protocol
	repeats int
}

func (p *withC) NeedsRepeat(*scenarios.Result) bool { return true }
func (p *withC) Repeated(*scenarios.Result)         { p.repeats++ }

func TestARunWithCIsRepeated(t *testing.T) {
	register, _ := builtin(t).Lookup("register")
	p := &withC{Protocol: register.Protocol}
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "own", Make: register.Make, Protocol: p})
	if err != nil {
		t.Fatal(err)
	}
	if problems := seeds(t, cat, "own", settings{seed: 1, runs: 2}, nil); problems != nil || p.repeats != 1 {
		t.Errorf("%d repeats: %q", p.repeats, problems)
	}
	c, _ := cat.Case("own", 1)
	if checkRepeat(cat, c, new(scenarios.Result), newLimit(t, 0)) == nil {
		t.Error("another run counts as the same")
	}
}
