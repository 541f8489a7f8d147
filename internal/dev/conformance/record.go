package conformance

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/run/kind"
	"raftsim/internal/tools/explain"
	"raftsim/internal/tools/view"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// record checks that the record has the whole run, and that writing it changes nothing.
func (r *trial) record(t *testing.T) {
	rec, res, err := r.runner.Record(r.c, nil, nil)
	must(t, err)
	if rec.Digest != r.plain.Digest || !slices.Equal(res.Violations, r.plain.Violations) {
		t.Error("the record changes the run")
	}
	count, steps := make(map[string]uint64), uint64(0)
	for i := range rec.Events {
		e := &rec.Events[i]
		count[e.Kind]++
		if e.Step > steps {
			if steps++; e.Step != steps || e.Kind != kind.Step && e.Kind != kind.Delivered && e.Kind != kind.Lost {
				t.Fatalf("step %d begins with %+v", steps, e)
			}
		}
		if sent := rec.Event(e.Cause); e.Kind == kind.Delivered && (sent.Kind != kind.Sent || sent.Proc != e.Str("from") || sent.Str("to") != e.Proc) {
			t.Fatalf("%+v is the cause of %+v", sent, e)
		}
	}
	if steps != res.Steps || count[kind.Delivered] == 0 || count[kind.Ended] == 0 || len(rec.Counters) == 0 || rec.Role("n1") != "server" || rec.Role("c1") != "client" {
		t.Errorf("the record has %d of %d steps, the processes %v, the counters %v, and the events %v", steps, res.Steps, rec.Processes, rec.Counters, count)
	}
	if !slices.ContainsFunc(rec.Events, func(e record.Event) bool { return e.Kind == kind.Fault && e.Str("name") == r.Decides && e.Text != "" }) {
		t.Errorf("the record lacks the fault %s", r.Decides)
	}
	if f := rec.Findings[0]; f.Signature() != r.Rule || f.Promise == "" || rec.Event(f.Shows).Step != r.broken.Step {
		t.Errorf("the first finding is %+v, and shows in %+v", f, rec.Event(f.Shows))
	}
	operations := &res.Counts.Operations
	if count[kind.Invoked] != operations.Invoked || count[kind.Completed] != operations.Completed || count[kind.Started] == 0 || count[kind.State] == 0 {
		t.Errorf("the run has the operations %+v, and the record has the events %v", *operations, count)
	}
	r.rewording(t, rec)
}

// rewording checks that explain selects the same events if all sentences change.
func (r *trial) rewording(t *testing.T, rec *record.Record) {
	before, err := explain.FromRecord(rec, "")
	must(t, err)
	reworded := *rec
	reworded.Events, reworded.Findings = slices.Clone(rec.Events), slices.Clone(rec.Findings)
	shift := func(text string) string { return strings.Map(func(c rune) rune { return c + 0x4e00 }, text) }
	for i := range reworded.Events {
		reworded.Events[i].Text = shift(reworded.Events[i].Text)
	}
	for i := range reworded.Findings {
		reworded.Findings[i].Detail = shift(reworded.Findings[i].Detail)
	}
	after, err := explain.FromRecord(&reworded, "")
	must(t, err)
	numbers := func(e *explain.Explanation) (all []uint64) {
		for _, event := range e.Events {
			all = append(all, event.Number)
		}
		return all
	}
	if diff := cmp.Diff(numbers(before), numbers(after)); diff != "" || len(before.Events) == 0 {
		t.Errorf("other words select other events: %s", diff)
	}
}

// longRecord checks a record that does not fit.
func (r *trial) longRecord(t *testing.T) {
	rec, _, err := r.runner.Record(r.c, &record.Writer{Limit: 10_000}, nil)
	must(t, err)
	if at := rec.Event(rec.Findings[0].Shows).At; rec.Dropped == 0 || at <= rec.WholeFrom || at > rec.WholeUntil {
		t.Errorf("the violation is at %v; without %d events, the record is whole from %v to %v", at, rec.Dropped, rec.WholeFrom, rec.WholeUntil)
	}
	_, err = explain.FromRecord(rec, "")
	must(t, err)
}

// savedRecord checks that a program which does not know the system reads its record, with the same results.
func (r *trial) savedRecord(t *testing.T) {
	folder := t.TempDir()
	saved, page := filepath.Join(folder, "failure.record"), filepath.Join(folder, "failure.html")
	r.command(t, cli.ExitPass, "export", r.path, "--record", "--out", saved)
	stranger, err := scenarios.NewCatalogue(scenarios.Builtin()[0])
	must(t, err)
	other := &trial{cat: stranger}
	for _, format := range []string{"--perfetto", "--shiviz", "--jepsen"} {
		if other.command(t, cli.ExitPass, "export", saved, format) != r.command(t, cli.ExitPass, "export", r.path, format) {
			t.Errorf("export %s of the record differs from that of the seed file", format)
		}
	}
	text := strings.Join(strings.Fields(other.command(t, cli.ExitPass, "explain", saved)), " ")
	for _, want := range append(slices.Clone(r.Needs), r.Rule) {
		if !strings.Contains(text, want) {
			t.Errorf("the explanation of the record lacks %q: %s", want, text)
		}
	}
	other.command(t, cli.ExitPass, "view", saved, "--out", page)
	html, err := os.ReadFile(page)
	must(t, err)
	if !view.IsPage(html) || !strings.Contains(string(html), r.Rule) {
		t.Errorf("the page does not name %s", r.Rule)
	}
}
