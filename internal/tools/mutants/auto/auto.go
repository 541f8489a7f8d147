package auto

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"raftsim/internal/tools/mutants"
	"raftsim/internal/tools/mutants/derive"
	"raftsim/internal/tools/mutants/planted"
	"raftsim/internal/tools/mutants/probe"
	"raftsim/sim"
)

// Config says which mutants are tested, and how.
type Config struct {
	Source    string   // root of the source tree; "": the tree with the working directory
	Packages  []string // relative to the root, like "raft/quorum"
	Scenarios []string // run i is of scenario i modulo their number
	First     uint64   // the first seed of each scenario
	Runs      uint64   // number of runs that are compared with the original
	Time      time.Duration
	Workers   int    // number of parallel processes
	Sample    int    // test so many of the mutants; 0: all
	Seed      uint64 // draws the sample
	Results   string // file with a line for each tested mutant
	Harmless  string // file with mutants that no judge needs to see; "": HarmlessFile of the tree
	Keep      bool   // keep the program
	Cache     string // build cache; "": mutants.DefaultCache

	Progress func(line string) // may be nil

	limits probe.Job // of a run; the zero value means runTime and runMemory
}

// Variable is the environment variable that selects a mutant when the program starts.
const Variable = planted.Variable

// RunsMost is the limit for Config.Runs.
const RunsMost = 1_000_000

// Limits of a run. A run of the original takes a few hundredths of a second.
const (
	runTime   = 10 * time.Second // CPU
	runMemory = 1 << 30
)

// tester tests mutants, several at the same time.
type tester struct {
	config   Config
	job      probe.Job
	program  string // path
	original []probe.Answer
	results  *store
	mutex    sync.Mutex // of the fields below, and of Progress
	done     int
	total    int
}

// Test derives the mutants and tests them. It returns an error if the configuration, a file or a
// package is invalid. If ctx is cancelled, the report has the results until then.
func Test(ctx context.Context, c Config) (report *Report, err error) {
	shop, err := mutants.OpenWorkshop(c.Source, c.Cache)
	if err != nil {
		return nil, err
	}
	defer func() {
		if report == nil || !c.Keep {
			err = errors.Join(err, shop.Close())
		}
	}()
	if c.Harmless == "" {
		c.Harmless = filepath.Join(shop.Source, filepath.FromSlash(HarmlessFile))
	}
	harmless, err := readHarmless(c.Harmless)
	if err != nil {
		return nil, err
	}
	if err := harmless.check(shop.Source, c.Harmless); err != nil {
		return nil, err
	}
	if c.Packages, err = packagesOf(ctx, shop, c.Packages); err != nil {
		return nil, err
	}
	t := &tester{config: c, job: probe.Job{
		Scenarios: c.Scenarios, First: c.First, Time: cmp.Or(c.limits.Time, runTime), Memory: cmp.Or(c.limits.Memory, runMemory),
	}}
	if t.results, err = openStore(c.Results); err != nil {
		return nil, err
	}
	defer t.results.Close()

	derived, err := derive.Packages(ctx, shop.Source, shop.Go, c.Packages)
	if err != nil {
		return nil, err
	}
	all := derived.Mutants
	unmatched := harmless.unmatched(c.Packages, all)
	for i := range unmatched {
		t.tell("warning: %s", unmatched[i].Unmatched())
	}
	t.tell("%d mutants in %s; building one program with all of them", len(all), strings.Join(c.Packages, ", "))
	begun := time.Now()
	if t.program, err = build(ctx, shop, derived); err != nil {
		return nil, err
	}
	t.tell("built in %s", time.Since(begun).Round(time.Second))
	text, err := os.ReadFile(t.program)
	if err != nil {
		return nil, err
	}
	name := key(digest(text), &t.job)
	report = &Report{Mutants: len(all), Left: derived.Left, Time: c.Time, Runs: c.Runs, File: c.Results}
	if c.Keep {
		report.Program = t.program
	}
	report.Unmatched = unmatched
	if c.Sample > 0 {
		all = derive.Draw(all, c.Sample, c.Seed)
	}
	if err := t.runOriginal(ctx, name, derived.Places); err != nil && ctx.Err() == nil {
		return nil, err
	}
	if ctx.Err() == nil {
		err = t.testAll(ctx, name, all)
	}
	for i := range all {
		if r, ok := t.results.find(name, &all[i], &c); ok {
			r.Harmless = harmless.reason(r.ID)
			report.Results = append(report.Results, r)
		} else {
			report.Untried++
		}
	}
	if err == nil {
		err = ctx.Err()
	}
	return report, err
}

func (t *tester) tell(format string, values ...any) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.config.Progress != nil {
		t.config.Progress(fmt.Sprintf(format, values...))
	}
}

// packagesOf returns the names of packages relative to the root of the tree. It refuses those that
// are not part of simrun, because no run could show their mutants.
func packagesOf(ctx context.Context, shop *mutants.Workshop, packages []string) (names []string, err error) {
	out, err := shop.Go(ctx, "list", "-deps", "-f", "{{with .Module}}{{if .Main}}{{$.ImportPath}}{{end}}{{end}}", "./cmd/simrun").Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	module, _, _ := strings.Cut(derive.PlantedPath, "/")
	var known []string
	for _, path := range strings.Fields(string(out)) {
		if _, name, ok := strings.Cut(path, "/"); ok && path != derive.PlantedPath {
			known = append(known, name)
		}
	}
	for _, p := range packages {
		name := strings.TrimPrefix(strings.Trim(strings.TrimPrefix(filepath.ToSlash(p), "./"), "/"), module+"/")
		switch {
		case !slices.Contains(known, name):
			problem := fmt.Sprintf("%q is not a package of simrun", p)
			if near := sim.Nearest(name, known); near != "" {
				return nil, fmt.Errorf("%s: did you mean %q?", problem, near)
			}
			return nil, fmt.Errorf("%s: name one by its folder, like raft/quorum", problem)
		case slices.Contains(names, name):
			return nil, fmt.Errorf("package %s is named twice", name)
		}
		names = append(names, name)
	}
	slices.Sort(names) // the program does not depend on the order
	return names, nil
}

// start makes the program answer questions about runs when it begins.
const start = `package main

import "raftsim/internal/tools/mutants/probe"

func init() { probe.Start() }
`

func build(ctx context.Context, shop *mutants.Workshop, p *derive.Program) (string, error) {
	changes := []mutants.Change{{Name: "cmd/simrun/planted.go", Content: []byte(start)}}
	for _, f := range p.Files {
		changes = append(changes, mutants.Change{Name: f.Name, Content: f.Source})
	}
	return shop.Build(ctx, "auto", changes)
}

// testAll tests the mutants that have no result yet.
func (t *tester) testAll(ctx context.Context, key string, all []derive.Mutant) error {
	var open []*derive.Mutant
	for i := range all {
		if _, ok := t.results.find(key, &all[i], &t.config); !ok {
			open = append(open, &all[i])
		}
	}
	if t.total = len(open); len(all) > len(open) {
		t.tell("%d of %d mutants have a result in %s", len(all)-len(open), len(all), t.config.Results)
	}
	return probe.InParallel(ctx, t.config.Workers, len(open), func(ctx context.Context, i int) error {
		r, err := t.test(ctx, open[i])
		if err != nil {
			return err
		}
		r.Key, r.Budget, r.Compared = key, t.config.Time, t.config.Runs
		if err := t.results.add(r); err != nil {
			return err
		}
		t.mutex.Lock()
		t.done++
		done := t.done
		t.mutex.Unlock()
		t.tell("%d of %d: %s: %s", done, t.total, r.ID, r.outcome())
		return nil
	})
}
