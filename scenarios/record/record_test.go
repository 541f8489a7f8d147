package record

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

const client = sim.ProcID(1025)

func writer(t *testing.T, limit int) *Writer {
	v, err := sim.NewVocabulary([]sim.ProcName{{Prefix: "n", First: 1, Last: 9}, {Prefix: "c", Base: 1024, First: 1025, Last: 1030}})
	if err != nil {
		t.Fatal(err)
	}
	return &Writer{Vocabulary: v, Limit: limit}
}

func TestValuesHaveFourTypes(t *testing.T) {
	w, list := writer(t, 0), []int64{1, 2}
	w.Add(1, "own", "a\x1b[2J", "n", uint64(7), "yes", true, "for", time.Second, "peer", sim.ProcID(2), "list", list, "all", []sim.ProcID{1, client}, "odd", struct{ A int }{3})
	list[0] = 9
	want := Event{Number: 1, Proc: "n1", Kind: "own", Text: sim.Printable("a\x1b[2J"), Values: []Value{
		{"n", int64(7)}, {"yes", int64(1)}, {"for", int64(1e9)}, {"peer", "n2"}, {"list", []int64{1, 2}}, {"all", []string{"n1", "c1"}}, {"odd", "{3}"},
	}}
	got := w.Finish(Summary{}).Events[0]
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if got.Int("peer") != 0 || got.Str("n") != "" || got.Strs("list") != nil || got.Ints("none") != nil {
		t.Error("a value of another type, or a missing one, is not zero")
	}
}

// What a step has changed belongs to that step. What happens after the clock has gone on belongs to none.
func TestEventsKnowTheirStep(t *testing.T) {
	w, now, changed := writer(t, 0), sim.Time(5), false
	w.Clock = func() sim.Time { return now }
	w.AfterStep(func() {
		if changed {
			changed = false
			w.Add(1, kind.State, "")
		}
	})
	w.Begin(1, now, 0, 1, kind.Step, "")
	w.Add(1, "own", "")
	changed, now = true, 8
	w.Add(2, "later", "")
	want := []Event{
		{Number: 1, Step: 1, At: 5, Proc: "n1", Kind: kind.Step},
		{Number: 2, Step: 1, At: 5, Proc: "n1", Kind: "own", Cause: 1},
		{Number: 3, Step: 1, At: 5, Proc: "n1", Kind: kind.State, Cause: 1},
		{Number: 4, At: 8, Proc: "n2", Kind: "later"},
	}
	if diff := cmp.Diff(want, w.Finish(Summary{}).Events); diff != "" {
		t.Error(diff)
	}
}

func TestFindingsPointAtEvents(t *testing.T) {
	w := writer(t, 0)
	step := func(n uint64, proc sim.ProcID, kind string, values ...any) uint64 {
		w.Begin(n, sim.Time(n), 0, proc, "step", "")
		return w.Add(proc, kind, "", values...)
	}
	voted := step(1, 1, "voted", "term", 2, "peer", sim.ProcID(2))
	other := step(2, 3, "voted", "term", 2, "peer", sim.ProcID(3))
	stored := step(3, 1, "stored", "first", 4, "last", 6)
	began, answered := step(4, client, kind.Invoked, "number", 1), step(5, client, kind.Completed, "number", 1)
	step(6, client, kind.Invoked, "number", 2)
	same := step(7, 1, "voted", "term", 2, "peer", sim.ProcID(4))

	var findings []Finding
	var want [][]uint64
	for _, c := range []struct {
		checker.Evidence
		want []uint64
	}{
		{checker.Evidence{Kind: "voted", Term: 2}, []uint64{other}},
		{checker.Evidence{Kind: "voted", Node: 1}, []uint64{voted}},
		{checker.Evidence{Kind: "voted", Peer: 4}, []uint64{same}},
		{checker.Evidence{Kind: "voted", Term: 3}, nil},
		{checker.Evidence{Kind: "appended stored", Index: 5}, []uint64{stored}},
		{checker.Evidence{Kind: "stored", Index: 7}, nil},
	} {
		v := checker.Violation{Property: checker.ElectionSafety, Rule: "rule", At: 7, Detail: strings.Repeat("x", len(want)), Against: c.Evidence}
		w.AddViolation(v)
		findings, want = append(findings, Finding{Violation: v}), append(want, c.want)
	}
	wrong := Finding{Violation: checker.Violation{Property: checker.Linearizability, Rule: "found-after-the-run"}}
	wrong.Against.Operations[0].Client, wrong.Against.Operations[0].Seq = 1, 1
	r := w.Finish(Summary{Findings: append(findings, wrong), End: 9})
	for i, f := range r.Findings[:len(want)] {
		if !slices.Equal(f.Contradicts, want[i]) || r.Event(f.Shows).Text != f.Detail {
			t.Errorf("%+v contradicts the events %v, want %v; it shows in %+v", f.Against, f.Contradicts, want[i], r.Event(f.Shows))
		}
	}
	if f := r.Findings[len(want)]; f.Shows != answered || !slices.Equal(f.Contradicts, []uint64{began, answered}) {
		t.Errorf("the wrong answer shows in event %d, and contradicts %v", f.Shows, f.Contradicts)
	}
}

func TestLongRunKeepsThePartBeforeTheViolation(t *testing.T) {
	const limit, steps, breaks = 50_000, 10_000, 6_000
	w := writer(t, limit)
	v := checker.Violation{Property: checker.ElectionSafety, Rule: "rule", At: breaks}
	w.Add(1, kind.State, "old")
	state, power := w.Add(1, kind.State, "new"), w.Add(2, kind.Ended, "")
	for n := uint64(1); n <= steps; n++ {
		if w.Begin(n, sim.Time(n), 0, 1, kind.Step, ""); n == breaks {
			w.AddViolation(v)
		}
	}
	r := w.Finish(Summary{Findings: []Finding{{Violation: v}}, End: steps})
	size, whole := 0, 0
	for i := range r.Events {
		e := &r.Events[i]
		if size += e.size(); e.Kind == kind.Step && e.At >= r.WholeFrom && e.At <= r.WholeUntil {
			whole++
		}
	}
	if size > limit+1000 || int(r.Dropped)+len(r.Events) != steps+4 || whole != int(r.WholeUntil-r.WholeFrom)+1 {
		t.Errorf("%d bytes, %d events and %d dropped ones; %d steps from %d to %d", size, len(r.Events), r.Dropped, whole, r.WholeFrom, r.WholeUntil)
	}
	if r.WholeFrom > breaks-200 || r.WholeUntil < breaks || r.WholeUntil == steps || r.Event(r.Findings[0].Shows).At != breaks {
		t.Errorf("the record is whole from %d to %d, and the violation is at %d", r.WholeFrom, r.WholeUntil, breaks)
	}
	if r.Event(1) != nil || r.Event(state) == nil || r.Event(power) == nil {
		t.Errorf("the record must keep only the last state and the end of a process: %+v", r.Events[:3])
	}
}

func TestFindingsDoNotPointAtWhatWasReplaced(t *testing.T) {
	for what, terms := range map[string][2]int{kind.Panicked: {0, 0}, kind.Stored: {1, 2}} {
		w, newest := writer(t, 0), uint64(0)
		for i, term := range terms {
			w.Begin(uint64(i+1), sim.Time(i+1), 0, 1, kind.Step, "")
			newest = w.Add(1, what, "", "index", 4, "term", term)
		}
		v := checker.Violation{Property: checker.Crash, Rule: "rule", At: 2, Against: checker.Evidence{Kind: what, Node: 1, Index: 4}}
		w.AddViolation(v)
		if got := w.Finish(Summary{Findings: []Finding{{Violation: v}}}).Findings[0].Contradicts; !slices.Equal(got, []uint64{newest}) {
			t.Errorf("%s: the violation contradicts the events %v, want %d", what, got, newest)
		}
	}
}

// Some judges speak when the next step begins.
func TestALateViolationShowsInItsOwnStep(t *testing.T) {
	w := writer(t, 0)
	w.Begin(1, 5, 0, 1, kind.Step, "")
	own := w.Add(1, kind.Appended, "", "index", 4)
	w.Add(2, kind.Lost, "")
	w.Begin(2, 8, 0, 3, kind.Step, "")
	v := checker.Violation{Property: checker.ConfigurationSafety, Rule: "rule", Step: 1, At: 5, Node: 1, Against: checker.Evidence{Kind: kind.Appended, Index: 4}}
	w.AddViolation(v)
	if f := w.Finish(Summary{Findings: []Finding{{Violation: v}}}).Findings[0]; f.Shows != own || !slices.Equal(f.Contradicts, []uint64{own}) {
		t.Errorf("the violation shows in event %d and contradicts %v, want %d for both", f.Shows, f.Contradicts, own)
	}
}

// The frequent lines of a loud program go first. Its rare lines, its last lines and all other events stay.
func TestLoudProgram(t *testing.T) {
	w, long := writer(t, 0), strings.Repeat("x", 1000)
	for i := range 40_000 {
		w.Begin(uint64(i+1), sim.Time(i), 0, 1, kind.Step, "")
		if w.Add(1, kind.Log, "request "+long); i == 1000 {
			w.Add(1, kind.Log, "the disk is full")
		}
	}
	r := w.Finish(Summary{})
	count := make(map[string]int)
	for _, e := range r.Events {
		count[e.Text]++
	}
	lines := count["request "+long]
	if count[""] != 40_000 || count["the disk is full"] != 1 || lines > 16<<10 || int(r.Dropped) != 40_000-lines {
		t.Errorf("%d steps, %d rare lines and %d frequent ones; %d are dropped", count[""], count["the disk is full"], lines, r.Dropped)
	}
	if last := r.Events[len(r.Events)-1]; last.Kind != kind.Log || r.WholeFrom == 0 || r.WholeUntil != last.At {
		t.Errorf("the last event is a %s; the record is whole from %v to %v", last.Kind, r.WholeFrom, r.WholeUntil)
	}
}
