package explain

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/contract"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// experimenting is a system with one violation, which its experiments change.
type experimenting struct {
	scenarios.Protocol
	experiment func(*checker.Violation)
	tasks      *[]scenarios.Task
}

func (e experimenting) NewWorld() scenarios.World { return e }

func (e experimenting) Run(_ *sim.Vocabulary, task scenarios.Task) (*contract.Outcome, error) {
	*e.tasks = append(*e.tasks, task)
	v := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Mark: "a write is lost", Detail: "get (k) in c1 reads nothing"}
	if !task.NoCauses {
		e.experiment(&v)
	}
	return &contract.Outcome{Digest: 7, Steps: 1, Violations: []checker.Violation{v}}, nil
}

func TestOneRunHasWhatTheExperimentsOfItsFileHaveFound(t *testing.T) {
	remark := func(v *checker.Violation, text string) { v.Parts.OnCase, v.Detail = text, v.Detail+text }
	for name, c := range map[string]struct {
		experiment func(*checker.Violation)
		runs       int
	}{
		"no cause": {runs: 1, experiment: func(*checker.Violation) {}},
		"a missing sync": {runs: 1, experiment: func(v *checker.Violation) {
			remark(v, " (this case needs the disk model posix: with ext4 it passes)")
			v.MissingSync = checker.MissingSync{
				Identity: names.RuleMissingSync + ": the mapped write in main.put", Call: "mapped write", Path: "/data/a.log", Needs: "file",
				Stack: "main.put (main.go:12), called by main.serve (main.go:40)", Node: 2, At: 1_234_567_890,
			}
		}},
		"a recovery": {runs: 1, experiment: func(v *checker.Violation) {
			v.MissingSync = checker.MissingSync{IsRecovery: true, Call: "resize", Path: "/data/a.mem", Node: 1, At: 5e9}
		}},
		"a race": {runs: 1, experiment: func(v *checker.Violation) {
			v.Race = checker.Race{Identity: names.RuleRace + ": a race in main.f", Node: 3, Gap: "before it takes a lock in main.f (main.go:12)", Meanwhile: "n2 won an election"}
		}},
		"a wrong clock": {runs: 1, experiment: func(v *checker.Violation) {
			names.RenameByClock(v)
			remark(v, " (this case does not break this rule with true clocks. Leave them out of --faults)")
		}},
		"only a trial has the finding": {runs: 2, experiment: func(v *checker.Violation) { v.Mark = "another write is lost" }},
	} {
		var tasks []scenarios.Task
		all := scenarios.Builtin()
		register := all[slices.IndexFunc(all, func(s scenarios.Scenario) bool { return s.Name == "register" })]
		register.Protocol = experimenting{register.Protocol, c.experiment, &tasks}
		cat, err := scenarios.NewCatalogue(register)
		if err != nil {
			t.Fatal(err)
		}
		run := func(cat *scenarios.Catalogue, f *scenarios.SeedFile) (*scenarios.Result, error) {
			return scenarios.NewRunner(cat).Run(f.Case, scenarios.RunOptions{})
		}
		made, _ := cat.Case("register", 1)
		want, _ := run(cat, &scenarios.SeedFile{Case: made})
		text, _ := campaign.Text(cat, made, want, "a.seed", campaign.Hints{})
		file, err := cat.ParseSeedFile("a.seed", text)
		if err != nil {
			t.Fatal(err)
		}
		tasks = nil
		got, _, err := OneRun(cat, file, run)
		if err != nil || got.Violations[0] != want.Violations[0] {
			t.Errorf("%s: %v (-want +got):\n%s", name, err, cmp.Diff(want.Violations[0], got.Violations[0]))
		}
		if first := tasks[0]; len(tasks) != c.runs || first.Until != want.Identity() || !first.NoCauses || !first.NoRemarks {
			t.Errorf("%s: %d runs, the first until %q", name, len(tasks), first.Until)
		}
	}
}
