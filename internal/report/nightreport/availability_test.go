package nightreport

import (
	"strings"
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
)

func TestAvailability(t *testing.T) {
	f := newFixture(t, t.TempDir())
	f.night(1, nil)
	h, err := f.store.History(store.Expect{})
	must(t, err)
	place, plan := Place{Call: "simrun --faults kill", Program: "simrun", Files: f.store.Files()}, &h.Last().Plans[0]
	if a := New(h, place).Availability; a != nil {
		t.Errorf("without operations: %+v", a)
	}

	const share = "9,999 of 10,000 operations succeeded (99.9 %)."
	plan.Tally.Counters["operations"], plan.Tally.Counters["completed"] = 10_000, 9_999
	if o := New(h, place).Outline(); o.Availability != share || o.ViewOutage != "" {
		t.Errorf("an older store: %q, %q", o.Availability, o.ViewOutage)
	}

	ofServers := &store.PlanResult{Plan: store.Plan{Build: store.Build{Hash: "1", Servers: "1"}}}
	for _, w := range []store.Word{{Name: "2", Doc: "--cluster=."}, {Name: "1", Doc: "--cluster=.\n--out=/etc"}, {Name: "1", Doc: "--cluster=.\n--server-arg"}} {
		w.Group = store.GroupFlags
		if got := place.viewCommand(evidence.Outage{Scenario: "mixed"}, ofServers, []store.Word{w}); got != "" {
			t.Errorf("for %+v: %s", w, got)
		}
	}

	if got := place.viewCommand(evidence.Outage{Scenario: "mixed", Seed: 1}, new(store.PlanResult), nil); got != "simrun view mixed --seed 1" {
		t.Errorf("for the built-in Raft: %s", got)
	}

	plan.Set = []string{"a=b c"}
	h.Words = append(h.Words, store.Word{Name: plan.Build.Hash, Group: store.GroupFlags, Doc: "--cluster=.\n--faults=kill;x"})
	plan.Tally.Evidence.Outage = evidence.Outage{Length: 25e8, From: 1e9, Scenario: "stock", Seed: 7}
	r := New(h, place)
	o := r.Outline()
	for _, text := range []string{o.Markdown(false), r.Summary(o, false, func(c campaign.Command) string { return c.Line + "\n" }).String()} {
		for _, want := range []string{"2.500 s of virtual time", "stock seed 7", "simrun --cluster=. --faults='kill;x' view stock --seed 7 --set 'a=b c'"} {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
				t.Errorf("%q is not in:\n%s", want, text)
			}
		}
	}
}

func TestALargeCampaignDoesNotHideTheShareOfASmallOne(t *testing.T) {
	f := newFixture(t, t.TempDir())
	f.night(1, nil)
	h, err := f.store.History(store.Expect{})
	must(t, err)
	large := h.Last().Plans[0]
	large.Tally.Counters = map[string]uint64{"operations": 10_000, "completed": 10_000}
	small := large
	small.Scenarios, small.Build = []string{"queue"}, store.Build{Hash: "v2"}
	h.Words = append(h.Words, store.Word{Name: "v2", Group: store.GroupFlags, Doc: "--cluster=demo"})
	small.Tally.Counters = map[string]uint64{"operations": 10, "completed": 4}
	small.Tally.Evidence.Outage = evidence.Outage{Length: 2e9, Scenario: "queue", Seed: 7}
	large.Tally.Evidence.Outage = evidence.Outage{Length: 3e9, Scenario: "stock", Seed: 5}
	h.Last().Plans = []store.PlanResult{large, small}

	r := New(h, Place{Program: "simrun", Files: f.store.Files()})
	for _, want := range []string{"10,004 of 10,010", "stock seed 5", "the lowest share is 40.0 %, in queue with --cluster=demo on build v2"} {
		if got := r.Outline().Availability; !strings.Contains(got, want) {
			t.Errorf("%q is not in: %s", want, got)
		}
	}
	if got := r.planLines()[1].Text; !strings.Contains(got, "4 of 10 operations") || !strings.Contains(got, "queue seed 7") {
		t.Errorf("the small campaign has the line: %s", got)
	}
}
