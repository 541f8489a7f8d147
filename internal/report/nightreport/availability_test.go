package nightreport

import (
	"strings"
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/internal/store"
)

func TestAvailability(t *testing.T) {
	f := newFixture(t, t.TempDir())
	f.night(1, nil)
	h, err := f.store.History(store.Expect{})
	must(t, err)
	place, plan := Place{Call: "simrun", Files: f.store.Files()}, &h.Last().Plans[0]
	if a := New(h, place).Availability; a != nil {
		t.Errorf("without operations: %+v", a)
	}

	const share = "9,999 of 10,000 operations succeeded (99.9 %)."
	plan.Tally.Counters["operations"], plan.Tally.Counters["completed"] = 10_000, 9_999
	if o := New(h, place).Outline(); o.Availability != share || o.ViewOutage != "" {
		t.Errorf("an older store: %q, %q", o.Availability, o.ViewOutage)
	}

	ofServers := &store.Plan{Build: store.Build{Servers: "1"}}
	for _, call := range []string{"simrun", "simrun --cluster a.toml"} {
		if got := (Place{Call: call}).viewCommand(evidence.Outage{Scenario: "mixed"}, ofServers); strings.Count(got, "--cluster") != 1 {
			t.Errorf("for real servers: %s", got)
		}
	}

	plan.Build.Draws = "--faults=kill"
	if got := (Place{Call: "simrun --faults kill"}).viewCommand(evidence.Outage{Scenario: "stock"}, &plan.Plan); strings.Count(got, "--faults") != 1 {
		t.Errorf("the call has the flag already: %s", got)
	}

	plan.Set, plan.Build.Draws = []string{"a=b c"}, "--faults=kill;x --cluster=other"
	plan.Tally.Evidence.Outage = evidence.Outage{Length: 25e8, From: 1e9, Scenario: "stock", Seed: 7}
	h.Last().Tally.Evidence = plan.Tally.Evidence
	r := New(h, place)
	o := r.Outline()
	for _, text := range []string{o.Markdown(false), r.Summary(o, nil).String()} {
		for _, want := range []string{"2.500 s of virtual time", "stock seed 7", "simrun --faults='kill;x' view stock --seed 7 --set 'a=b c'"} {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
				t.Errorf("%q is not in:\n%s", want, text)
			}
		}
	}
}
