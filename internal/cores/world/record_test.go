package world_test

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/run/kind"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// recordOf returns the record of a case, and checks that a plain run has the same result.
func recordOf(t *testing.T, cat *scenarios.Catalogue, c *scenarios.Case) *record.Record {
	t.Helper()
	rec, recorded, err := scenarios.NewRunner(cat).Record(c, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	plain, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if plain.Digest != recorded.Digest || plain.Verdict != recorded.Verdict || plain.Counts != recorded.Counts || !slices.Equal(plain.Violations, recorded.Violations) {
		t.Fatalf("%s, seed %d: digest %x and %d violations with a record, %x and %d without", c.Scenario, c.Seed,
			recorded.Digest, len(recorded.Violations), plain.Digest, len(plain.Violations))
	}
	return rec
}

func briefCase(t *testing.T, scenario string, seed uint64) (*scenarios.Catalogue, *scenarios.Case) {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case(scenario, seed)
	if err != nil {
		t.Fatal(err)
	}
	c.Options.Run.Window = min(c.Options.Run.Window, 3*time.Second)
	return cat, c
}

// clauses has the clauses of a story, by process.
type clauses map[sim.ProcID][]string

var (
	repeatedClause = regexp.MustCompile(`^(.*) \((\d+) times\)$`)
	appliesSuffix  = strings.NewReplacer(", applies it", "", ", applies them", "")
)

func (clauses) Tell([]byte) {}

func (c clauses) Event(_ sim.Time, proc sim.ProcID, text []byte) {
	for clause := range strings.SplitSeq(appliesSuffix.Replace(string(text)), "; ") {
		times := 1
		if found := repeatedClause.FindStringSubmatch(clause); found != nil {
			clause = found[1]
			times, _ = strconv.Atoi(found[2])
		}
		c[proc] = append(c[proc], slices.Repeat([]string{clause}, times)...)
	}
}

func TestEventsAreTheClausesOfTheStory(t *testing.T) {
	untold := []string{kind.State, kind.Situation, kind.Failed, kind.Paused, kind.Resumed, kind.DiskLoss, kind.TookSnapshot, kind.RefusedStart, kind.EnteredTerm}
	for _, scenario := range []string{"mixed", "membership", "locks"} {
		cat, c := briefCase(t, scenario, 2)
		rec, told := recordOf(t, cat, c), clauses{}
		if _, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{Narrator: told}); err != nil {
			t.Fatal(err)
		}
		written := map[string][]string{}
		for _, e := range rec.Events {
			if e.Text != "" && !slices.Contains(untold, e.Kind) && (e.Kind != kind.Started || e.Int("mark") == 1) {
				written[e.Proc] = append(written[e.Proc], strings.Split(e.Text, "; ")...)
			}
		}
		v, _ := cat.Vocabulary(scenario)
		for _, p := range rec.Processes {
			id, _ := v.ParseProc(p.Name)
			got, want := append(written[p.Name], "(end)"), append(told[id], "(end)")
			for i := range min(len(got), len(want)) {
				if got[i] != want[i] {
					t.Errorf("%s: clause %d of %s is %q in the record, and %q in the story", scenario, i, p.Name, got[i], want[i])
					break
				}
			}
		}
		if len(told[1]) < 50 {
			t.Errorf("%s: n1 has only %d clauses", scenario, len(told[1]))
		}
	}
}

func TestRecordsHaveEveryOperationAndTheLastStates(t *testing.T) {
	for _, scenario := range []string{"mixed", "register"} {
		cat, c := briefCase(t, scenario, 3)
		rec := recordOf(t, cat, c)
		count, last := map[string]int64{}, map[string]record.Event{}
		for _, e := range rec.Events {
			count[e.Kind]++
			if e.Kind == kind.State {
				last[e.Proc] = e
			}
			if e.Kind == kind.Invoked && (e.Int("number") == 0 || !strings.HasSuffix(e.Str("what"), " "+e.Str("key"))) {
				t.Fatalf("%s: %+v", scenario, e)
			}
		}
		res, _ := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
		if o := res.Counts.Operations; count[kind.Invoked] != int64(o.Invoked) || count[kind.Completed] != int64(o.Completed) || count[kind.Abandoned] != int64(o.Abandoned) ||
			count[kind.Handled] < count[kind.Completed] || count[kind.Failed] < count[kind.Abandoned] || count[kind.Told] > 0 {
			t.Errorf("%s: events %v for operations %+v", scenario, count, o)
		}
		leaders := 0
		for _, e := range last {
			if e.Str("role") != "leader" {
				continue
			}
			leaders++
			if terms := e.Ints("terms"); terms[0] != e.Int("first") || terms[len(terms)-1] != e.Int("term") || !slices.Contains(e.Strs("voters"), e.Proc) {
				t.Errorf("%s: the leader ends with %+v", scenario, e)
			}
		}
		if len(last) != rec.Servers+rec.Spares || (leaders == 1) != (scenario == "mixed") {
			t.Errorf("%s: %d servers have a state, and %d of them lead", scenario, len(last), leaders)
		}
	}
}

// Events allocate memory, so a run without a record must not make their values.
func TestEventsAllocateNothingWithoutARecord(t *testing.T) {
	for _, scenario := range []string{"mixed", "register"} {
		cat, c := briefCase(t, scenario, 3)
		runner := scenarios.NewRunner(cat)
		c.Base.Noisy, c.Options.Cluster.SnapshotEntries, c.Options.Cluster.SegmentBytes = false, scenarios.Defaults().Cluster.SnapshotEntries, 1<<20 // new files allocate
		measure := func(window time.Duration) (allocations, operations float64) {
			c.Options.Run.Window = window
			allocations = testing.AllocsPerRun(1, func() {
				res, err := runner.Run(c, scenarios.RunOptions{Watch: facts.Selection{NoAnswers: true}}) // the search for a legal order allocates
				if err != nil {
					t.Fatal(err)
				}
				operations = float64(res.Counts.Operations.Invoked)
			})
			return allocations, operations
		}
		longAllocations, longOperations := measure(12 * time.Second)
		allocations, operations := measure(3 * time.Second)
		more, done := longAllocations-allocations, longOperations-operations
		if more >= 2*done { // each operation has several events
			t.Errorf("%s: %v more operations make %v more allocations", scenario, done, more)
		}
	}
}
