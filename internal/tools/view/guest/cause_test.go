package guest_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/internal/tools/explain"
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// lostWrite returns a record in which a server has an event of one kind after a write. Many faults and restarts
// follow, and then a read that misses the write.
func lostWrite(t *testing.T, cause string) *record.Record {
	const server, client = 1, 101
	names, err := sim.NewVocabulary([]sim.ProcName{{Prefix: "c", Base: client - 1, First: client, Last: client}})
	if err != nil {
		t.Fatal(err)
	}
	w := &record.Writer{Vocabulary: names}
	w.AddProcess(server, "server")
	w.AddProcess(client, "client")
	name := w.Name(server)
	w.Begin(1, 1e9, 0, client, kind.Step, "")
	w.Add(client, kind.Invoked, "begins", "client", "c1", "number", 1, "what", "put k0 1")
	w.Add(client, kind.Completed, "has written", "client", "c1", "number", 1, "server", name)
	w.Begin(2, 2e9, 0, server, kind.Step, "")
	w.Add(server, cause, cause)
	w.Begin(3, 3e9, 0, server, kind.Step, "")
	for range 5 {
		w.Add(0, kind.Fault, kind.Fault, "strikes", []string{name}, "timed", 1)
		w.Add(server, kind.Started, "starts again", "mark", 1)
	}
	w.Begin(4, 4e9, 0, client, kind.Step, "")
	w.Add(client, kind.Invoked, "begins", "client", "c1", "number", 2, "what", "get k0")
	w.Begin(5, 5e9, 0, server, kind.Step, "")
	sent := w.Add(server, kind.Sent, "", "to", w.Name(client))
	w.Begin(6, 6e9, sent, client, kind.Delivered, "", "from", name)
	w.Add(client, kind.Completed, "reads nothing", "client", "c1", "number", 2, "server", name)
	v := checker.Violation{Property: checker.Linearizability, Step: 6, Against: checker.Evidence{}.With(1, 2).With(1, 1)}
	return w.Finish(record.Summary{Verdict: "violation", Steps: 6, End: 6e9, Findings: []record.Finding{{Violation: v}}})
}

func whyOf(t *testing.T, rec *record.Record) guest.Why {
	var all struct{ Why guest.Why }
	guest.Play(rec, func(text string) {
		if err := json.Unmarshal([]byte(text), &all); err != nil {
			t.Fatal(err)
		}
	})
	return all.Why
}

func TestCauseIsNotTheWrongRead(t *testing.T) {
	for _, cause := range []string{kind.DiskWiped, kind.DiskLoss, kind.DiskCorrupted, kind.Fault} {
		why := whyOf(t, lostWrite(t, cause))
		if why.Key[why.Cause].Text != cause {
			t.Errorf("%s: the cause is at %d of %+v", cause, why.Cause, why.Key)
		}
	}
}

func TestSectionsHaveTheTextOfExplain(t *testing.T) {
	rec := lostWrite(t, kind.DiskWiped)
	rec.Searched = true
	e, err := explain.FromRecord(rec, "")
	if err != nil {
		t.Fatal(err)
	}
	var want strings.Builder
	e.Write(&want, explain.TextOptions{})
	var got []string
	for _, s := range whyOf(t, rec).Sections {
		got = append(got, s.Head+"\n"+s.Text)
	}
	if strings.Join(got, "\n") != want.String() {
		t.Errorf("the page gets %q, but explain writes\n%s", got, &want)
	}
}

func TestHarm(t *testing.T) {
	for want, v := range map[string]checker.Violation{
		"a write was lost after a restart": {Rule: "not-linearizable", Parts: checker.Parts{Headline: "a write was lost after a restart"}},
		"a write was lost":                 {Rule: "write-lost", Mark: "after a restart"},
		"a client got a wrong response":    {Rule: "not-linearizable", Mark: "get"},
		"the sum is 99":                    {Rule: "own-judge", Mark: "the promise sum", Parts: checker.Parts{Headline: "the sum is 99"}},
	} {
		got := guest.BrokenBy(new(record.Record), &record.Finding{Violation: v, Promise: "A definition."})
		if got.Harm != want {
			t.Errorf("the headline is %q, want %q", got.Harm, want)
		}
	}
}

func TestFocusOnExpectedFinding(t *testing.T) {
	a, b, c := checker.Violation{Rule: "x", Mark: "a"}, checker.Violation{Rule: "y", Mark: "b"}, checker.Violation{Rule: "y", Mark: "c"}
	for want, expect := range map[string]scenarios.Expect{
		"abc": {},
		"bac": {Signature: c.Signature()},
		"cab": {Signature: c.Signature(), Identity: c.Identity()},
	} {
		all := []record.Finding{{Violation: a}, {Violation: b}, {Violation: c}}
		guest.Focus(&record.Record{Summary: record.Summary{Findings: all}}, &scenarios.SeedFile{Expect: expect})
		got := all[0].Mark + all[1].Mark + all[2].Mark
		if got != want {
			t.Errorf("the order is %s, want %s", got, want)
		}
	}
}

func TestDifferenceFromTheRecordedRun(t *testing.T) {
	lost := checker.Violation{Property: checker.Linearizability, Rule: "x", Mark: "lost"}
	stale := checker.Violation{Property: checker.Linearizability, Rule: "x", Mark: "stale"}
	recorded := scenarios.Expect{Verdict: scenarios.Violation, Signature: lost.Signature(), Identity: lost.Identity(), Digest: 1}
	run := func(digest uint64, v checker.Violation) record.Summary {
		return record.Summary{Verdict: "violation", Digest: digest, Findings: []record.Finding{{Violation: v}}}
	}
	for want, s := range map[string]record.Summary{
		"": run(1, lost),
		"This run has the same violation, and the digest 0000000000000002":            run(2, lost),
		"This run has the violation LIN/x: stale":                                     run(1, stale),
		"LIN/x: lost, and the digest 0000000000000001. This run has the verdict pass": {Verdict: "pass", Digest: 2},
	} {
		rec := &record.Record{Summary: s}
		if got := guest.Difference(rec, recorded); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := guest.Difference(rec, scenarios.Expect{Verdict: scenarios.Unstated}); got != "" {
			t.Errorf("a file without a result gets %q", got)
		}
	}
}

func TestOnlyASearchShowsWhatAFailureNeeds(t *testing.T) {
	for searched, want := range map[bool]string{true: "What the failure needs", false: "What the failure may need"} {
		rec := lostWrite(t, kind.DiskWiped)
		rec.Searched = searched
		hasHead := func(s explain.Section) bool { return s.Head == want }
		if sections := whyOf(t, rec).Sections; !slices.ContainsFunc(sections, hasHead) {
			t.Errorf("no section is called %q: %+v", want, sections)
		}
	}
}
