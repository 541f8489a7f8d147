package night

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/run/contract"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// buggy is a protocol with a cluster.toml. Each seed has a crash with the same identity. Seed 7 has another caller, and
// seed 9 other log lines.
type buggy struct {
	scenarios.Protocol
	programs string
	scope    store.Scope
}

func (b buggy) Programs() string                 { return b.programs }
func (b buggy) Configuration() string            { return fmt.Sprint(b.scope) }
func (buggy) Permits(sim.Purpose) bool           { return false }
func (buggy) Checks() (map[string]string, error) { return nil, nil }
func (b buggy) NewWorld() scenarios.World        { return buggyWorld{b.Protocol.NewWorld()} }

type buggyWorld struct{ scenarios.World }

func (w buggyWorld) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	o, err := w.World.Run(v, c)
	if err != nil {
		return o, err
	}
	f := fingerprint.Fingerprint{Calls: "read < compact", Lines: fmt.Sprint("compacts\nsyncs\nnoise ", c.Seed)}
	switch c.Seed {
	case 7:
		f.Calls = "read < restore"
	case 9:
		f.Lines = "the disk is full"
	}
	o.Violations = append(o.Violations, checker.Violation{Property: checker.Crash, Rule: "panic", Step: 1, Detail: "out of range", Fingerprint: f})
	return o, nil
}

// buggyNight is a campaign of that protocol with a store.
type buggyNight struct {
	buggy
	dir, name string
	seeds     campaign.Range
	workers   int
	interrupt uint64 // the seed after which it is interrupted, or 0
}

// play returns the summary, the seeds of the stored cases that have shown the finding, and the finding.
func (n buggyNight) play(t *testing.T) (summary *campaign.Summary, replayed []uint64, f store.Finding) {
	t.Helper()
	register := catalogue(t, "register", "").Scenarios()[0]
	n.Protocol = register.Protocol
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "buggy", Protocol: n.buggy, Make: func(seed uint64) *scenarios.Case {
		c := register.Make(seed)
		c.Options.Run.Window = 100 * time.Millisecond
		return c
	}})
	must(t, err)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	c := campaign.Config{Catalogue: cat, Scenarios: []string{"buggy"}, Seeds: n.seeds, Workers: n.workers, Out: t.TempDir()}
	c.Ran = func(run campaign.Run, _ *scenarios.Result) {
		if run.Seed == n.interrupt {
			interrupt()
		}
	}
	hints := func(string) campaign.Hints { return campaign.Hints{Program: "simrun"} }
	s, err := Open(ctx, &c, Options{Dir: n.dir, Night: n.name, Build: "any", Now: time.Unix(1e9, 0), Every: time.Hour, Hints: hints})
	must(t, err)
	defer s.Close()
	must(t, s.Replay(func(r Replayed) {
		if r.Outcome == store.Reproduced {
			replayed = append(replayed, r.Stored.Seed)
		}
	}))
	summary, err = campaign.Do(ctx, c)
	must(t, err)
	if n.interrupt == 0 {
		must(t, s.End(0, ""))
	}
	_, err = s.store.Prune(1)
	must(t, err)
	h, err := s.store.History(store.Expect{})
	must(t, err)
	slices.Sort(replayed)
	return summary, replayed, h.Findings[0]
}

func TestRunsWithOtherFingerprintsAreKept(t *testing.T) {
	check := func(what string, s *campaign.Summary, f store.Finding) {
		t.Helper()
		var files, stored []string
		for _, k := range s.Further {
			files = append(files, filepath.Base(k.File))
		}
		for _, c := range f.Further {
			stored = append(stored, fmt.Sprint(c.Seed, ": ", c.Differs))
		}
		slices.Sort(stored)
		want := []string{`7: calls "read < restore"; log lines "noise 7"`, `9: log lines "the disk is full"`}
		if !slices.Equal(files, []string{"buggy-CRASH-panic-7.seed", "buggy-CRASH-panic-9.seed"}) || !slices.Equal(stored, want) || f.Case.Seed != 1 {
			t.Errorf("%s: files %q; the store has seed %d, and %q", what, files, f.Case.Seed, stored)
		}
	}
	n := buggyNight{dir: t.TempDir(), name: "1", seeds: campaign.Range{First: 1, Last: 20}, workers: 3}
	s, _, f := n.play(t)
	check("three workers", s, f)

	n.dir, n.workers, n.interrupt = t.TempDir(), 1, 7
	n.play(t)
	n.interrupt = 0
	s, _, f = n.play(t)
	check("resumed", s, f)

	n.seeds = campaign.Range{First: 30, Last: 31}
	for _, name := range []string{"2", "3"} { // the first of them prunes night 1
		n.name = name
		if _, replayed, f := n.play(t); !slices.Equal(replayed, []uint64{1, 7, 9}) || len(f.Further) != 2 {
			t.Errorf("night %s has replayed the seeds %v, and has %d further cases", name, replayed, len(f.Further))
		}
	}
}

func TestAPlanHasTheScopeOfItsServers(t *testing.T) {
	kills := store.Scope{"fault kill": 1}
	n := buggyNight{buggy: buggy{programs: "a", scope: kills}, dir: t.TempDir(), name: "1", seeds: campaign.Range{First: 1, Last: 1}}
	n.play(t)
	s, err := store.Open(n.dir)
	must(t, err)
	defer s.Close()
	h, err := s.History(store.Expect{})
	must(t, err)
	if got := h.Last().Plans[0].Scopes["buggy"]; !maps.Equal(got, kills) {
		t.Errorf("the scope is %v", got)
	}
}

func (b buggy) Tested(string) *evidence.Tested {
	t := new(evidence.Tested)
	for name, level := range b.scope {
		t.AddSearch(name, level)
	}
	return t
}
