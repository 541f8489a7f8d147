package mutants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Config says which mutants are scored, and how.
type Config struct {
	Source  string   // root of the source tree; "": the tree with the working directory
	Patches []string // patch files; empty: all of the tree
	// Properties and rules that count as caught, like "LC,DUR/vote-not-on-disk"; "": those in the
	// header of the patch.
	Violates string
	// Names, separated by commas; "": those in the header of the patch, or DefaultScenario.
	Scenario string
	Time     time.Duration // CPU time of each hunt, without the build
	Workers  int           // number of parallel runs; the budget stays the same
	First    uint64        // seed
	Control  bool          // hunt with the unmodified program too
	// Requirements replaces Patches and Scenario: each bug in the table of requirements is planted
	// in the scenario of its row, and only the judge of that row can catch it.
	Requirements bool
	Rows         []string // ids of the requirements to score; empty: all
	// Build cache; "": DefaultCache, or the scratch folder if that does not exist.
	Cache  string
	Keep   bool // keep the scratch folder
	Shrink bool // search for the smallest case that shows each caught mutant
	// What that case must have fewest of, as in simrun shrink --fewest; "": disturbances.
	Fewest string
	Edits  bool // replay that case after each edit in EditsFolder; needs Shrink

	Progress func(line string) // may be nil
}

// DefaultScenario is used if neither the config nor the patch names a scenario.
const DefaultScenario = "mixed"

// ControlRuns is the number of runs of the unmodified program.
const ControlRuns = 300

// Score plants the mutants one after another, and hunts for each. It returns an error if a patch is
// invalid, or if nothing can be built. The report has the other problems, and they do not count as
// caught: a mutant that does not compile, whose program fails, or whose test also fails without it.
// If ctx is cancelled, Score returns its error, the finished rows, and the names of the other
// mutants.
func Score(ctx context.Context, c Config) (report *Report, err error) {
	s, err := prepare(c)
	if err != nil {
		return nil, err
	}
	scratch, err := newScratch()
	if err != nil {
		return nil, err
	}
	defer func() {
		if report != nil && c.Keep {
			return
		}
		if e := os.RemoveAll(scratch); err == nil {
			err = e
		}
	}()
	if c.Cache == "" {
		c.Cache = cacheOr(scratch)
	}
	s.builder.scratch, s.builder.cache, s.builder.brief = scratch, c.Cache, !c.Keep
	if err := s.checkReach(ctx); err != nil && ctx.Err() == nil {
		return nil, err
	}
	report = &Report{Time: c.Time, Cache: c.Cache}
	if c.Keep {
		report.Scratch = scratch
	}
	if c.Control {
		rows, untried := s.score(ctx, &mutant{dir: "control"})
		if err := nothingBuilt(rows); err != nil {
			return nil, err
		}
		report.Untried = append(report.Untried, untried...)
		if len(untried) == 0 {
			report.Control = together(rows)
		}
	}
	for i := range s.mutants {
		rows, untried := s.score(ctx, &s.mutants[i])
		if err := nothingBuilt(rows); err != nil && len(report.Rows) == 0 {
			return nil, err
		}
		report.Rows = append(report.Rows, rows...)
		report.Untried = append(report.Untried, untried...)
	}
	return report, ctx.Err()
}

// newScratch makes a temporary folder. Its path is absolute, because the go command runs in other
// folders.
func newScratch() (string, error) {
	temporary, err := filepath.Abs(os.TempDir())
	if err != nil {
		return "", err
	}
	return os.MkdirTemp(temporary, module+"-mutants-")
}

// cacheOr returns the default build cache, or a folder in scratch if that does not exist.
func cacheOr(scratch string) string {
	cache, err := DefaultCache()
	if err != nil {
		return filepath.Join(scratch, "cache")
	}
	return cache
}

// nothingBuilt returns the error of the first row if the unmodified tree does not build.
func nothingBuilt(rows []Row) error {
	var broken *treeError
	if len(rows) > 0 && errors.As(rows[0].Err, &broken) {
		return broken
	}
	return nil
}

// together combines the rows of the control.
func together(rows []Row) *Row {
	var q quarry
	all := rows[0]
	all.CPU = 0
	for i := range rows {
		q.merge(&quarry{runs: rows[i].Runs, seen: rows[i].Seen})
		all.CPU += rows[i].CPU
		all.Err = cmp.Or(all.Err, rows[i].Err)
	}
	all.Runs, all.Seen = q.runs, q.seen
	return &all
}

// score builds the program and hunts in one scenario after another, or it runs the test that must
// fail. If ctx ends a hunt early, the mutant counts as untried.
func (s *scorer) score(ctx context.Context, m *mutant) (rows []Row, untried []string) {
	name := m.name()
	hunts, test := s.plan(m)
	if test != (Test{}) {
		hunts = []hunt{{}}
	}
	var binary string
	for _, h := range hunts {
		row := Row{Patch: m.patch, For: m.required}
		if ctx.Err() == nil && test != (Test{}) {
			s.try(ctx, m, test, &row)
		} else if ctx.Err() == nil {
			row.Scenario = strings.Join(append([]string{h.scenario}, h.set...), " ")
			if binary == "" {
				begun := time.Now()
				binary, row.Err = s.builder.build(ctx, m.dir, m.changes)
				row.Build = time.Since(begun)
			}
			if row.Err == nil {
				h.binary = binary
				s.hunt(ctx, m, h, &row)
				seed := h.first
				if row.Hit != nil {
					seed = row.Hit.FirstSeed
				} else if row.Err == nil && m.patch != nil && len(s.config.Patches) > 0 {
					seed = s.compare(ctx, h, &row)
				}
				if s.config.Keep && row.Err == nil {
					row.Replay = append([]string{binary}, h.run(seed)...)
				}
			}
		}
		switch {
		case ctx.Err() != nil && (row.Err != nil || row.Runs == 0):
			if len(hunts) > 1 {
				name = m.name() + " in " + h.scenario
			}
			untried = append(untried, name)
			continue
		case row.Err != nil:
			s.tell("%s: %s: %v", name, row.verdict(), row.Err)
		default:
			s.tell("%s: %s", name, row.verdict())
		}
		if rows = append(rows, row); binary == "" {
			break // the other scenarios need the program too
		}
	}
	return rows, untried
}

// plan returns the hunts for a mutant, or the test that must fail.
func (s *scorer) plan(m *mutant) (hunts []hunt, test Test) {
	h := hunt{first: s.config.First, time: s.config.Time, workers: s.config.Workers, fewest: s.config.Fewest}
	names := s.scenarios
	if p := m.patch; p != nil {
		h.want, test = p.judges(), p.Test
		if p.Scenario != "" && names == nil {
			names, _ = splitScenarios(p.Scenario) // the header was checked when it was read
		}
	} else {
		h.runs = ControlRuns
	}
	if names == nil {
		names = []string{DefaultScenario}
	}
	if r := m.required; r != nil {
		names, h.set, h.want, test = []string{r.Scenario}, r.Set, []string{r.Judge.Signature}, r.Judge.Test
	}
	for _, h.scenario = range names {
		hunts = append(hunts, h)
	}
	return hunts, test
}

func (s *scorer) hunt(ctx context.Context, m *mutant, h hunt, row *Row) {
	h.out = filepath.Join(s.builder.scratch, m.dir, "out", h.scenario)
	built := "the same program"
	if row.Build > 0 {
		built = fmt.Sprintf("built in %v", row.Build.Round(time.Millisecond))
	}
	s.tell("%s: %s, hunting in %s for up to %v", m.name(), built, row.Scenario, s.config.Time)
	var q quarry
	q, row.Err = h.do(ctx)
	row.Hit, row.Runs, row.CPU, row.Seen = q.hit, q.runs, q.cpu, q.seen
	if s.config.Shrink && row.Err == nil && row.Hit != nil {
		s.tell("%s: %s, looking for a smaller case", m.name(), row.verdict())
		row.Small, row.Unshrunk = h.shrink(ctx, row.Hit)
		if s.config.Edits && row.Unshrunk == nil {
			s.tell("%s: replaying it in edited trees", m.name())
			row.Survival, row.Err = s.survive(ctx, m, row.Small)
		}
	}
}

// try runs the test that must fail in a copy of the tree, because some tests read the source.
func (s *scorer) try(ctx context.Context, m *mutant, test Test, row *Row) {
	if row.Err = s.control(ctx, test); row.Err != nil {
		return
	}
	begun := time.Now()
	t, err := s.builder.buildTest(ctx, m.dir, m.changes, test)
	row.Build, row.Err = time.Since(begun), err
	if err != nil {
		return
	}
	s.tell("%s: built in %v, running %s", m.name(), row.Build.Round(time.Millisecond), test)
	failed, err := t.run(ctx, s.config.Time)
	row.Runs, row.CPU, row.Err = 1, t.cpu, err
	if failed {
		row.Seen = []Seen{{Signature: test.String(), Runs: 1, FirstRun: 1}}
		row.Hit = &row.Seen[0]
	}
}

// control runs a test once in an unmodified copy of the tree. If it fails there, its failure does
// not show the bug, and control returns an error.
func (s *scorer) control(ctx context.Context, test Test) error {
	if err, known := s.sound[test]; known {
		return err
	}
	s.tell("self-check: %s", test)
	t, err := s.builder.buildTest(ctx, "control", s.builder.unmodified, test)
	if err != nil {
		// This is not the fault of the patch.
		err = fmt.Errorf("%s does not build on the unmodified tree: %v", test, err)
	} else {
		var failed bool
		if failed, err = t.run(ctx, s.config.Time); failed {
			err = fmt.Errorf("%s fails on the unmodified tree too: it cannot show this bug", test)
		}
	}
	s.sound[test] = err
	return err
}

func (s *scorer) tell(format string, values ...any) {
	if s.config.Progress != nil {
		s.config.Progress(fmt.Sprintf(format, values...))
	}
}
