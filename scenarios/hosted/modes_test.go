package hosted

import (
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/sim"
)

// modes runs the program in testdata/modes.
type modes struct {
	program *Program
	cat     *scenarios.Catalogue
}

// caseOf returns a calm case of two seconds with these disturbances.
func (m modes) caseOf(t *testing.T, servers int, lines ...string) *scenarios.Case {
	t.Helper()
	c, err := m.cat.Case("calm", 1)
	if err != nil {
		t.Fatal(err)
	}
	v, err := newVocabulary()
	if err != nil {
		t.Fatal(err)
	}
	o := &c.Options
	c.Base.Noisy, o.Cluster.Nodes, o.Workload.Clients, o.Run.Window = false, servers, 2, 2*time.Second
	o.Workload.Keys, o.Workload.AttemptTimeout, o.Workload.OperationTimeout = 4, time.Second, time.Second
	for _, line := range lines {
		d, err := v.ParseLine(line)
		if err != nil {
			t.Fatal(err)
		}
		c.Overrides = append(c.Overrides, d)
	}
	sim.SortDisturbances(c.Overrides)
	return c
}

func (m modes) run(t *testing.T, r *scenarios.Runner, mode string, c *scenarios.Case) *scenarios.Result {
	t.Helper()
	m.program.Env = []string{"MODE=" + mode}
	res, err := r.Run(c, scenarios.RunOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// The subtests share one compilation.
func TestModes(t *testing.T) {
	m := modes{program: compile(t, "testdata/modes")}
	var err error
	if m.cat, err = scenarios.NewCatalogue(Scenarios(m.program)...); err != nil {
		t.Fatal(err)
	}
	t.Run("verdicts", m.testVerdicts)
	t.Run("exemptions", m.testExemptions)
	t.Run("beside", m.testBugsBesideExemptions)
	t.Run("records", m.testRecords)
}

const (
	powerLoss = "power-at n3 #0 = at 1s for 2s"
	fullDisk  = "no-space n3 #10 = after 0 for 300ms"
	hungDisk  = "hang = yes"
)

func (m modes) testVerdicts(t *testing.T) {
	homes := []string{"home c1 = 1", "home c2 = 2"}
	r := scenarios.NewRunner(m.cat)
	for _, c := range []struct {
		mode              string
		faults            []string
		signature, detail string // empty for a pass
	}{
		// Writes with O_SYNC survive a power loss. The same writes without the flag do not.
		{"no-sync", []string{powerLoss}, "LIN/not-linearizable", ""},
		{"O_SYNC", []string{powerLoss}, "", ""},
		{"O_DSYNC", []string{powerLoss}, "", ""},
		{"write-at", []string{powerLoss}, "", ""},
		{"raw", []string{powerLoss}, "", ""},
		// A home that never does a command is not a standstill.
		{"plain-error", homes, "", ""},
		{"silent", homes, "", ""},
		{"only-errors", homes, "LIVE/no-progress", `was "HTTP 500"`},
		// A full disk excuses an exit that comes soon, and a panic with its error.
		{"exit", []string{fullDisk}, "", ""},
		{"panic", []string{fullDisk}, "", ""},
		{"soon", []string{fullDisk, "pause n3 #0 = at 400ms for 1500ms"}, "", ""},
		{"other-panic", []string{fullDisk}, "CRASH/program-ended", "index out of range"},
		{"much-later", []string{fullDisk}, "CRASH/program-ended", "exit code 1"},
		// A hung disk gives its name only to the standstill that it causes.
		{"exit", []string{hungDisk}, "LIVE/hung-disk-stops-cluster", "the leader n3 waits for its disk"},
		{"only-errors", []string{hungDisk}, "LIVE/no-progress", "while the disk of n3 hangs"},
		{"lags", []string{hungDisk}, "LIVE/no-convergence", "n1 has not applied"},
	} {
		res := m.run(t, r, c.mode, m.caseOf(t, 3, c.faults...))
		v, _ := res.Primary()
		if res.Signature != c.signature || c.signature == "" && res.Verdict != scenarios.Pass || !strings.Contains(v.Detail, c.detail) {
			t.Errorf("%s with %q: %v %v, want %q with %q", c.mode, c.faults, res.Verdict, res.Violations, c.signature, c.detail)
		}
		if c.mode == "only-errors" && !res.Unanswered {
			t.Errorf("%s: the result does not say that nothing was answered", c.mode)
		}
		if excused := c.signature == "" && c.faults[0] == fullDisk; res.Exemptions.Has(checker.ExemptExitOnFullDisk) != excused {
			t.Errorf("%s with %q: want an excused exit: %v", c.mode, c.faults, excused)
		}
	}
}

func (m modes) testExemptions(t *testing.T) {
	r := scenarios.NewRunner(m.cat)
	for _, c := range []struct {
		mode   string
		faults []string
		want   string
	}{
		{"no-reports", nil, "no-elected no-applied"},
		{"lags", nil, "no-restored"},
		{"late", nil, "no-applied no-answer-in-faults"},
		{"no-sync", []string{hungDisk}, "hung-server no-applied"},
	} {
		var names []string
		used := m.run(t, r, c.mode, m.caseOf(t, 3, c.faults...)).Exemptions
		if !used.Has(checker.ExemptOnlyAfterFaults) {
			t.Errorf("%s: the result does not say that progress is judged only after the faults", c.mode)
		}
		for e := range used.All() {
			if e != checker.ExemptOnlyAfterFaults {
				names = append(names, e.String())
			}
		}
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("%s: the exemptions are %q, want %q", c.mode, got, c.want)
		}
	}
}

// A run does not depend on the runs before it, whose records it may follow. The shrinker changes the
// number of servers, which a program finds in its environment.
func (m modes) testRecords(t *testing.T) {
	r := scenarios.NewRunner(m.cat)
	for _, c := range []struct {
		mode    string
		servers int
		fault   string
	}{
		{"O_SYNC", 3, powerLoss}, {"O_SYNC", 3, powerLoss}, {"O_SYNC", 3, fullDisk}, {"O_SYNC", 2, "crash-at n2 #0 = at 1s for 1s"},
		{"O_SYNC", 3, powerLoss}, {"no-sync", 3, powerLoss}, {"no-sync", 4, powerLoss},
	} {
		next := m.caseOf(t, c.servers, c.fault)
		got, want := m.run(t, r, c.mode, next), m.run(t, scenarios.NewRunner(m.cat), c.mode, next)
		if got.Digest != want.Digest {
			t.Errorf("%+v: %v with digest %x, and without records %v with %x", c, got.Verdict, got.Digest, want.Verdict, want.Digest)
		}
	}
}
