package casegen

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"

	"pgregory.net/rapid"

	"raftsim/internal/run/testcache"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// TB has the methods that Go tests and rapid properties share.
type TB interface {
	Helper()
	Fatalf(format string, args ...any)
}

// logger is a test that can also leave out a run.
type logger interface {
	TB
	Logf(format string, args ...any)
	Skipf(format string, args ...any)
}

// Run makes the run of a case, and fails the test if it breaks a rule or is inconclusive, or if the model accepts false responses. The seed
// file of the run is then in the folder SIM_OUT, or in raftsim-failures in the temporary folder of the
// system. A whole run that passed when Rapid or Bytes drew its case is not made again.
//
// Under rapid, one inconclusive run in a hundred is skipped instead, and rapid draws another case.
// While rapid shrinks a failure, each seed file replaces the one before, and the finding stays the same.
func Run(t TB, cat *scenarios.Catalogue, c *scenarios.Case) {
	t.Helper()
	property, ok := t.(*rapid.T)
	if !ok {
		if res := record(t, cat, c); res.Verdict != scenarios.Pass {
			t.Fatalf("%s", newFailure(cat, c, res).text)
		}
		return
	}
	if err := testcache.FollowRapid(); err != nil {
		t.Fatalf("%v", err)
	}
	s, _ := searches.LoadOrStore(test{property.Name(), cat}, new(search))
	// rapid tells failures apart by the line that reports them. So it does not shrink one finding into another.
	switch f := s.(*search).try(property, cat, c); {
	case f == nil:
	case f.another:
		t.Fatalf("%s", f.text)
	case f.violation:
		t.Fatalf("%s", f.text)
	default:
		t.Fatalf("%s", f.text)
	}
}

// searches has a *search for each test that uses rapid.
var searches sync.Map

type test struct {
	name string
	cat  *scenarios.Catalogue
}

// search is what the runs of one test share.
type search struct {
	sync.Mutex
	runs, undecided uint64
	strict          bool     // too many runs were inconclusive; now each one fails, so that the tool can repeat it
	last            *failure // under rapid
	finding         string   // identity of the first violation
}

// try makes a run of a property, and returns its failure or nil. Most steps in which rapid shrinks
// a failure do not change the case, and need no run.
func (s *search) try(t *rapid.T, cat *scenarios.Catalogue, c *scenarios.Case) *failure {
	t.Helper()
	s.Lock()
	last := s.last
	s.Unlock()
	if last != nil && reflect.DeepEqual(last.of, c) {
		return last
	}
	res := record(t, cat, c)
	if !s.fails(t, c, res) {
		return nil
	}
	s.Lock()
	defer s.Unlock()
	if s.last != nil && s.last.created != "" {
		_ = os.Remove(s.last.created) // a file too many does no harm
	}
	s.last, s.finding = newFailure(cat, c, res), cmp.Or(s.finding, res.Identity())
	s.last.another = s.last.violation && res.Identity() != s.finding
	return s.last
}

// fails counts a run, and reports whether it fails the test. It skips the test if the run is one of
// few inconclusive ones.
func (s *search) fails(t logger, c *scenarios.Case, res *scenarios.Result) bool {
	t.Helper()
	s.Lock()
	defer s.Unlock()
	if s.runs++; res.Verdict == scenarios.Inconclusive {
		s.undecided++
		s.strict = s.strict || campaign.Exceeds(s.undecided, max(s.runs, 100), sim.Ratio{Num: 1, Den: 100})
		if !s.strict {
			t.Skipf("%s", inconclusive(c, res))
		}
	}
	return res.Verdict != scenarios.Pass
}

func record(t TB, cat *scenarios.Catalogue, c *scenarios.Case) *scenarios.Result {
	t.Helper()
	res := takePass(cat, c)
	if res == nil {
		var err error
		if res, err = campaign.Record(cat, c, 0); err != nil {
			t.Fatalf("%v", err)
		}
	}
	if res.Verdict == scenarios.Pass {
		if problem := tryModel(cat, c.Scenario); problem != "" {
			t.Fatalf("%s: inconclusive: %s", c.Scenario, problem)
		}
	}
	return res
}

// trials has the function that returns the result of campaign.TryModel, for each scenario of a catalogue.
var trials sync.Map

func tryModel(cat *scenarios.Catalogue, scenario string) string {
	try, _ := trials.LoadOrStore(test{scenario, cat}, sync.OnceValue(func() string { return campaign.TryModel(cat, scenario, 0) }))
	return try.(func() string)()
}

func inconclusive(c *scenarios.Case, res *scenarios.Result) string {
	why := cmp.Or(sim.Printable(res.Undecided), "a part of the client history took too long to check")
	return fmt.Sprintf("%s seed %s: the run is inconclusive: %s", c.Scenario, scenarios.FormatSeed(c.Seed), why)
}

// failure is a run that fails a test.
type failure struct {
	of        *scenarios.Case
	violation bool   // otherwise the run is inconclusive
	another   bool   // the violation is not the first finding of the test
	text      string // what is wrong, and the seed file
	created   string // the seed file, unless it was there before
}

// newFailure writes the seed file of a recorded run.
func newFailure(cat *scenarios.Catalogue, c *scenarios.Case, res *scenarios.Result) *failure {
	f := &failure{of: new(*c), text: inconclusive(c, res)}
	f.of.Overrides, f.of.Masks = slices.Clone(c.Overrides), slices.Clone(c.Masks) // the caller may change them
	if v, broken := res.Primary(); broken {
		f.violation, f.text = true, campaign.ViolationLine(v)
	}
	dir := cmp.Or(os.Getenv("SIM_OUT"), filepath.Join(os.TempDir(), "raftsim-failures"))
	older, _ := os.ReadDir(dir) // it need not exist
	file, err := campaign.Keep(cat, c, res, dir, campaign.Hints{Program: "simrun"})
	if err != nil {
		file = "the seed file could not be written: " + err.Error()
	} else if !slices.ContainsFunc(older, func(e fs.DirEntry) bool { return e.Name() == filepath.Base(file) }) {
		f.created = file
	}
	f.text += "\n" + file
	return f
}
