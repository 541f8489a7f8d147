package simtest

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/further"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// endlessTrials is a protocol whose runs fail, and then renew their limit for experiments, as real servers do.
type endlessTrials struct {
	scenarios.Protocol
	scenarios.World
}

func (e endlessTrials) NewWorld() scenarios.World { return e }

func (e endlessTrials) Run(_ *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	failure := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Detail: "planted"}
	defer c.BeginTrials(&contract.Outcome{Violations: []checker.Violation{failure}}).End()
	for !c.Bounds.Stop.Stopped() {
		c.Bounds.Stop.(sim.RenewedStopper).Renew()
		<-time.After(time.Millisecond)
	}
	return nil, new(sim.StoppedError)
}

// hurried is a test with its own deadline, and keeps its log.
type hurried struct {
	testing.TB
	deadline time.Time
	log      string
}

func (h *hurried) Deadline() (time.Time, bool) { return h.deadline, true }

func (h *hurried) Logf(format string, args ...any) { h.log += fmt.Sprintf(format, args...) }

func TestTimeoutEndsExperimentsAndKeepsTheFailure(t *testing.T) {
	out := t.TempDir()
	t.Setenv("SIM_OUT", out)
	register, err := builtin(t).Lookup("register")
	if err != nil {
		t.Fatal(err)
	}
	slow := *register
	slow.Protocol = endlessTrials{Protocol: register.Protocol}
	cat, err := scenarios.NewCatalogue(slow)
	if err != nil {
		t.Fatal(err)
	}
	test := &hurried{TB: t, deadline: time.Now().Add(time.Second)}
	text := strings.Join(seeds(test, cat, "register", settings{seed: 7, runs: 3, hang: time.Hour}, nil), "\n") + test.log
	file := filepath.Join(out, "register-LIN-not-linearizable-7.seed")
	for _, part := range []string{"register seed 7: -timeout has cut", "1 of 3 runs were made", "seed 7 fails: LIN/not-linearizable; saved as " + file} {
		if !strings.Contains(text, part) {
			t.Errorf("the report lacks %q:\n%s", part, text)
		}
	}
}

// slowChecker is a protocol with a user's checker, whose trial lasts until a time.
type slowChecker struct {
	scenarios.Protocol
	until time.Time
}

func (s slowChecker) TryJudge(func(*scenarios.Case, scenarios.RunOptions) (*scenarios.Result, error)) evidence.Counts {
	<-time.After(time.Until(s.until))
	return evidence.Counts{}
}

func TestTimeoutInTheTrialOfACheckerDoesNotPass(t *testing.T) {
	register, err := builtin(t).Lookup("register")
	if err != nil {
		t.Fatal(err)
	}
	test, slow := &hurried{TB: t, deadline: time.Now().Add(time.Second)}, *register
	slow.Protocol = slowChecker{register.Protocol, test.deadline}
	cat, err := scenarios.NewCatalogue(slow)
	if err != nil {
		t.Fatal(err)
	}
	if problems := seeds(test, cat, "register", settings{seed: 1, runs: 1}, nil); len(problems) == 0 {
		t.Error("the test passes, although its checker was not tried")
	}
}

// runCounter is a further.Halt that counts the runs that begin.
type runCounter struct {
	further.Halt
	begun int
}

func (c *runCounter) BeginRun() { c.begun++ }

func TestTimeoutInSimilarRunsDoesNotPass(t *testing.T) {
	counter := new(runCounter)
	counter.Halt = func() bool { return counter.begun > 1 } // the run of the file itself ends in time
	cat := builtin(t).Observed(counter)
	f, err := cat.ParseSeedFile("", fmt.Appendf(nil, keptCase, "crash-at n1 #0 = at 500ms for 10ms"))
	if err != nil {
		t.Fatal(err)
	}
	got := &verdicts{TB: t}
	trySimilarRuns(got, cat, new(campaign.Known), f, limit{end: time.Now()})
	if !strings.HasPrefix(got.text, "FAIL") || !strings.Contains(got.text, "-timeout") {
		t.Errorf("after %d runs, of which only the first has ended: %q", counter.begun, got.text)
	}
}

// slowRepeat is a protocol whose first run fails, and whose later runs do not end.
type slowRepeat struct {
	endlessTrials
	runs *atomic.Int32
}

func (s slowRepeat) NewWorld() scenarios.World        { return s }
func (slowRepeat) NeedsRepeat(*scenarios.Result) bool { return true }
func (slowRepeat) Repeated(*scenarios.Result)         {}

func (s slowRepeat) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	if s.runs.Add(1) > 1 {
		return s.endlessTrials.Run(v, c)
	}
	return &contract.Outcome{Violations: []checker.Violation{{Property: checker.Linearizability, Rule: "not-linearizable", Detail: "planted"}}}, nil
}

func TestTimeoutDropsNoViolation(t *testing.T) {
	t.Setenv("SIM_OUT", t.TempDir())
	slow, err := builtin(t).Lookup("register")
	if err != nil {
		t.Fatal(err)
	}
	scenario := *slow
	scenario.Protocol = slowRepeat{endlessTrials: endlessTrials{Protocol: slow.Protocol}, runs: new(atomic.Int32)}
	cat, err := scenarios.NewCatalogue(scenario)
	if err != nil {
		t.Fatal(err)
	}
	test := &hurried{TB: t, deadline: time.Now().Add(time.Second)}
	if text := strings.Join(seeds(test, cat, "register", settings{seed: 7, runs: 1}, nil), "\n"); !strings.Contains(text, "planted") {
		t.Errorf("after a timeout in the second run: %s", text)
	}
	file := filepath.Join(outFolder(), "register-LIN-not-linearizable-7.seed")
	if text := replay(t, cat, file, "", false, nothing, limit{end: time.Now().Add(time.Second)}); !strings.Contains(text, "planted") {
		t.Errorf("after a timeout in the experiments of a replay: %s", text)
	}
}
