package scoreboard

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"raftsim/internal/tools/mutants"
	"raftsim/internal/tools/mutants/combine"
	"raftsim/internal/tools/mutants/probe"
	"raftsim/internal/tools/mutants/results"
	"raftsim/scenarios"
)

// Config says what is measured, and how.
type Config struct {
	Source  string        // root of the source tree; "": the tree with the working directory
	Patches []string      // patch files; empty: all of the tree, except for bugs that only a Go test shows
	Only    []string      // names of the bugs of the tree to hunt; nil: all
	Bases   int           // number of hunts for each bug, from different seeds
	First   uint64        // first seed
	Time    time.Duration // CPU time of each hunt
	Workers int           // number of parallel hunts
	// NoClients leaves out the hunts with judges that see only what clients see. Results that the file
	// has already stay on the board.
	NoClients bool
	Results   string // file with a line for each hunt
	Cache     string // build cache; "": mutants.DefaultCache

	Progress func(line string) // may be nil
}

// Apart is the distance between the first seeds of two hunts for the same bug.
const Apart = 1_000_000

// Limits of a run. A run of the unmodified program takes a few hundredths of a second.
const (
	runTime   = 10 * time.Second // CPU
	runMemory = 1 << 30
)

// hunt is a search for one bug from one seed.
type hunt struct {
	bug     *bug
	base    int  // 0 to Config.Bases-1
	clients bool // only judges that see what clients see
}

func (h *hunt) rank() int {
	if h.clients {
		return 1
	}
	return 2 * h.base
}

// result is the outcome of a hunt, as a line in the file of results.
type result struct {
	Program string        `json:"program"` // digest of the program and the patch
	Bug     string        `json:"bug"`
	First   uint64        `json:"first_seed,string"`
	Clients bool          `json:"clients,omitempty"`
	Budget  time.Duration `json:"budget_ns"`
	Rule    string        `json:"rule,omitempty"` // that was broken first; "": not caught
	Seed    uint64        `json:"seed,string,omitempty"`
	Runs    uint64        `json:"runs"`
	CPU     time.Duration `json:"cpu_ns"`
	Failure string        `json:"failure,omitempty"` // of the first run without a result
}

type name struct {
	program string
	first   uint64
	clients bool
}

func (r *result) name() name { return name{r.Program, r.First, r.Clients} }

// bug is a patch and the program that contains it.
type bug struct {
	*mutants.Patch
	key     string // of results
	changes []mutants.Change
	number  int    // selects the bug in the program
	program string // path
}

type meter struct {
	config Config
	shop   *mutants.Workshop
	bugs   []*bug
	lines  *results.Lines
	mutex  sync.Mutex // of the fields below, and of Progress
	known  map[name]*result
	done   int
	total  int
}

// Measure hunts the bugs. If ctx is cancelled, it returns its error, and the finished hunts are in
// the file of results.
func Measure(ctx context.Context, c Config) (board *Board, err error) {
	m := &meter{config: c, known: make(map[name]*result)}
	if m.shop, err = mutants.OpenWorkshop(c.Source, c.Cache); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, m.shop.Close()) }()
	if err := m.read(); err != nil {
		return nil, err
	}
	if m.lines, err = results.Open(c.Results, m.recall); err != nil {
		return nil, err
	}
	defer m.lines.Close()
	if err := m.build(ctx); err != nil {
		return nil, err
	}
	var open []hunt
	for _, b := range m.bugs {
		for _, h := range m.hunts(b) {
			switch {
			case m.find(h) != nil:
			case h.clients && c.NoClients:
				continue
			default:
				open = append(open, h)
			}
			m.total++
		}
	}
	// First one hunt for each bug, so that an interrupted measurement knows something about all.
	slices.SortStableFunc(open, func(a, b hunt) int { return a.rank() - b.rank() })
	if m.done = m.total - len(open); m.done > 0 {
		m.tell("%d of %d hunts have a result in %s", m.done, m.total, c.Results)
	}
	err = probe.InParallel(ctx, c.Workers, len(open), func(ctx context.Context, i int) error { return m.do(ctx, open[i]) })
	if err != nil {
		return nil, err
	}
	return m.board(), nil
}

func (m *meter) read() error {
	files := m.config.Patches
	if len(files) == 0 {
		var err error
		if files, err = mutants.Patches(m.shop.Source); err != nil {
			return err
		}
	}
	for _, file := range files {
		p, err := mutants.ReadPatch(file)
		if err != nil {
			return err
		}
		tree := len(m.config.Patches) == 0
		switch {
		case tree && (p.Test != (mutants.Test{}) || m.config.Only != nil && !slices.Contains(m.config.Only, p.Row)):
			continue
		case p.Test != (mutants.Test{}):
			return &scenarios.FileError{File: file, Problem: "a Go test shows this bug, and no run does: leave it out"}
		case len(p.Judges()) == 0:
			return &scenarios.FileError{File: file, Problem: "nothing says what the bug breaks: add a line like violates: ES, DUR before the diff"}
		}
		for _, b := range m.bugs {
			if err := p.Clash(b.Patch); err != nil {
				return err
			}
		}
		changes, err := p.Apply(m.shop.Source)
		if err != nil {
			return err
		}
		m.bugs = append(m.bugs, &bug{Patch: p, changes: changes})
	}
	if len(m.bugs) == 0 && m.config.Only != nil {
		return fmt.Errorf("testdata/mutants has no patch for %s: name each with --patch", strings.Join(m.config.Only, ", "))
	}
	return nil
}

func (m *meter) recall(line []byte) error {
	r, err := parseResult(line)
	if err == nil {
		m.known[r.name()] = r
	}
	return err
}

// start makes the program answer questions about runs when it begins.
const start = `package main

import "raftsim/internal/tools/mutants/probe"

func init() { probe.Start() }
`

// build makes a program with all bugs that fit into one, and one for each of the others.
func (m *meter) build(ctx context.Context) error {
	var all [][]mutants.Change
	for _, b := range m.bugs {
		all = append(all, b.changes)
	}
	changes, contains, err := combine.Files(m.shop.Source, all)
	if err != nil {
		return err
	}
	m.tell("building a program with %d bugs", len(m.bugs))
	begun := time.Now()
	program, err := m.compile(ctx, "together", changes)
	if broken := (*mutants.CompileError)(nil); errors.As(err, &broken) {
		m.tell("the bugs do not compile together, so each gets a program of its own: %v", err)
		clear(contains)
		program, err = m.compile(ctx, "none", nil)
	}
	if err != nil {
		return err
	}
	m.tell("built in %s", time.Since(begun).Round(time.Second))
	text, err := os.ReadFile(program)
	if err != nil {
		return err
	}
	sum := sha256.Sum256(text)
	for _, b := range m.bugs {
		patch, err := os.ReadFile(b.File)
		if err != nil {
			return err
		}
		both := sha256.Sum256(append(sum[:], patch...))
		b.key = hex.EncodeToString(both[:8])
	}
	for i, b := range m.bugs {
		if b.program = program; contains[i] {
			b.number = combine.Number(i)
			continue
		}
		if !slices.ContainsFunc(m.hunts(b), func(h hunt) bool { return m.find(h) == nil }) {
			continue
		}
		m.tell("%s: building a program of its own", b.Row)
		if b.program, err = m.compile(ctx, b.Row, b.changes); err != nil {
			return fmt.Errorf("%s: %w", b.File, err)
		}
	}
	return nil
}

func (m *meter) compile(ctx context.Context, name string, changes []mutants.Change) (string, error) {
	changes = append(slices.Clone(changes), mutants.Change{Name: "cmd/simrun/planted.go", Content: []byte(start)})
	return m.shop.Build(ctx, name, changes)
}

// hunts returns the hunts for a bug.
func (m *meter) hunts(b *bug) (all []hunt) {
	for base := range m.config.Bases {
		all = append(all, hunt{bug: b, base: base})
	}
	if b.Clients == "yes" {
		all = append(all, hunt{bug: b, clients: true})
	}
	return all
}

func (m *meter) name(h hunt) name {
	return name{h.bug.key, m.config.First + uint64(h.base)*Apart, h.clients}
}

// find returns the result of a hunt, or nil. A hunt that found nothing counts only if it had as much
// time as hunts have now.
func (m *meter) find(h hunt) *result {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	r := m.known[m.name(h)]
	if r == nil || r.Rule == "" && r.Budget < m.config.Time {
		return nil
	}
	return r
}

func (m *meter) do(ctx context.Context, h hunt) error {
	n := m.name(h)
	r := &result{Program: n.program, Bug: h.bug.Row, First: n.first, Clients: h.clients, Budget: m.config.Time}
	if err := m.search(ctx, h, r); err != nil {
		return err
	}
	if err := m.lines.Add(r); err != nil {
		return err
	}
	m.mutex.Lock()
	m.known[n] = r
	m.done++
	done := m.done
	m.mutex.Unlock()
	outcome := fmt.Sprintf("not caught in %d runs, %.1fs of CPU", r.Runs, r.CPU.Seconds())
	if r.Rule != "" {
		outcome = fmt.Sprintf("caught by %s in run %d, %.1fs of CPU", r.Rule, r.Runs, r.CPU.Seconds())
	}
	if h.clients {
		outcome += ", with checkers of clients only"
	}
	m.tell("%d of %d: %s from seed %d: %s", done, m.total, r.Bug, r.First, outcome)
	return nil
}

// search makes runs until one breaks a rule that counts, or the time is used up.
func (m *meter) search(ctx context.Context, h hunt, r *result) error {
	names, err := mutants.Scenarios(h.bug.Scenario)
	if err != nil {
		return err
	}
	if h.clients {
		names = alone(names)
	}
	job := &probe.Job{Scenarios: names, First: r.First, Time: runTime, Memory: runMemory, Clients: h.clients}
	var before time.Duration // CPU time of processes that have ended
	var p *probe.Process
	defer func() { p.End() }()
	for run := uint64(0); r.CPU < m.config.Time; run++ {
		if p == nil {
			if p, err = probe.Begin(ctx, h.bug.program, h.bug.number, job); err != nil {
				return err
			}
		}
		a, err := p.Ask(run)
		if err != nil {
			return err
		}
		r.Runs++
		r.CPU = before + a.CPU
		if a.Limit == probe.LimitTime {
			a.Rule, a.Failed = probe.Endless, ""
		}
		if r.Rule = h.foundBy(&a); r.Rule != "" {
			_, r.Seed = job.Seed(run)
			return nil
		}
		if a.Failed != "" && r.Failure == "" {
			r.Failure = a.Failed
		}
		if a.Limit != "" || p.Ended() {
			before = r.CPU
			p.End()
			p = nil
		}
	}
	return nil
}

// alone returns the scenarios of a hunt with judges of clients only: those of the bug, and harm, in
// which clients soon notice a mistake. A story is left out, because all its runs are the same.
func alone(names []string) []string {
	all := scenarios.Builtin()
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return slices.ContainsFunc(all, func(s scenarios.Scenario) bool { return s.Name == name && s.Story })
	})
	if !slices.Contains(names, harm) {
		names = append(names, harm)
	}
	return names
}

const harm = "harm"

// foundBy returns the rule of a run that ends the hunt, or "". The rule that names the run goes first.
// But a run can break several rules, and the bug may violate only one of the others.
func (h *hunt) foundBy(a *probe.Answer) string {
	if h.clients {
		return a.Rule
	}
	judges := h.bug.Judges()
	for _, rule := range append([]string{a.Rule}, a.Others...) {
		if property, _, _ := strings.Cut(rule, "/"); slices.Contains(judges, rule) || slices.Contains(judges, property) {
			return rule
		}
	}
	return ""
}

func (m *meter) tell(format string, values ...any) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.config.Progress != nil {
		m.config.Progress(fmt.Sprintf(format, values...))
	}
}
