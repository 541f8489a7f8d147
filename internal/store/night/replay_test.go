package night

import (
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// failing is a protocol whose runs break these rules, one after the other. An early end leaves only the first.
type failing struct {
	scenarios.Protocol
	rules []string
}

func (f failing) Describe() scenarios.Description {
	d := f.Protocol.(scenarios.Describer).Describe()
	d.EndsEarly, d.Options = true, append(d.Options, scenarios.Option{Key: "run.early_end"})
	return d
}

func (f failing) NewWorld() scenarios.World { return failingWorld{f.Protocol.NewWorld(), f.rules} }

type failingWorld struct {
	scenarios.World
	rules []string
}

func (w failingWorld) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	o, err := w.World.Run(v, c)
	if err != nil {
		return nil, err
	}
	o.InOrder, o.EndedEarly = true, c.EarlyEnd
	for i, rule := range w.rules {
		if i == 0 || !c.EarlyEnd {
			o.Violations = append(o.Violations, checker.Violation{Property: checker.Crash, Rule: rule, Detail: rule, At: int64(i + 1)})
		}
	}
	return o, nil
}

// replayFailing makes a night of one run of failing. It returns the results of the stored cases.
func replayFailing(t *testing.T, dir, night, known string, rules ...string) (all []Replayed) {
	t.Helper()
	scenario := catalogue(t, "register", "").Scenarios()[0]
	scenario.Protocol = failing{scenario.Protocol, rules}
	cat, err := scenarios.NewCatalogue(scenario)
	must(t, err)
	c := campaign.Config{Catalogue: cat, Scenarios: []string{"register"}, Seeds: campaign.Range{First: 1, Last: 1}, Known: new(campaign.Known), Out: t.TempDir()}
	if known != "" {
		must(t, c.Known.Ignore(known, "the test"))
	}
	hints := func(string) campaign.Hints { return campaign.Hints{Program: "simrun"} }
	s, err := Open(t.Context(), &c, Options{Dir: dir, Night: night, Build: night, Now: time.Unix(1e9, 0), Every: time.Hour, Hints: hints})
	must(t, err)
	defer s.Close()
	must(t, s.Replay(func(r Replayed) { all = append(all, r) }))
	_, err = campaign.Do(t.Context(), c)
	must(t, err)
	must(t, s.End(0, ""))
	return all
}

func TestAnEarlyEndHidesNothingInAReplay(t *testing.T) {
	for _, c := range []struct {
		known, counts string
		rules         []string
		outcome       store.Outcome
	}{
		{known: "CRASH/other", rules: []string{"other", "stored"}, counts: "CRASH/stored", outcome: store.Moved},
		{rules: []string{"other", "stored"}, counts: "CRASH/stored", outcome: store.Moved},
		{known: "CRASH/stored", rules: []string{"stored", "other"}, counts: "CRASH/other", outcome: store.Reproduced},
	} {
		dir := t.TempDir()
		replayFailing(t, dir, "1", "", "stored")
		all := replayFailing(t, dir, "2", c.known, c.rules...)
		last := all[len(all)-1]
		if rule, _ := checker.SplitIdentity(last.Finding()); all[0].Outcome != c.outcome || !last.Counts() || rule != c.counts {
			t.Errorf("%+v: first %+v, last %+v", c, all[0].Replay, last.Replay)
		}
	}
}
