package main

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/cmd/simrun/cli"
	"raftsim/internal/run/contract"
	"raftsim/scenarios"
	"raftsim/sim"
)

// fragile is the register, described like real servers. It breaks a rule in each run with a fault.
type fragile struct{ scenarios.Protocol }

func (f fragile) Describe() scenarios.Description {
	d := f.Protocol.(scenarios.Describer).Describe()
	d.Chaotic = true
	return d
}

func (f fragile) NewWorld() scenarios.World { return fragileWorld{f.Protocol.NewWorld()} }

type fragileWorld struct{ scenarios.World }

func (w fragileWorld) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	c.Record = true
	o, err := w.World.Run(v, c)
	if err == nil && slices.ContainsFunc(o.Recorded, func(d sim.Disturbance) bool { return v.Class(d) == sim.ClassFault }) {
		o.Violations = append(o.Violations, checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Detail: "a fault", At: int64(time.Second)})
	}
	return o, err
}

// chaoticCampaign runs fragile without --shrink. Seeds 1 and 2 pause servers, seed 3 crashes them, and others have no fault.
func (p place) chaoticCampaign(more string, code int) *cli.Report {
	p.t.Helper()
	r, _ := p.chaoticOutput(more, code)
	return r
}

// chaoticOutput is chaoticCampaign, and also returns the text for people on one line.
func (p place) chaoticOutput(more string, code int) (*cli.Report, string) {
	p.t.Helper()
	register := builtin("register")
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "fragile", Protocol: fragile{register.Protocol}, Make: func(seed uint64) *scenarios.Case {
		c := &scenarios.Case{Options: scenarios.Defaults(), Base: register.Make(seed).Base}
		set := []string{
			"workload.application=register", "run.window=500ms", "faults.window=500ms", "faults.timeout=150ms",
			"faults.pause_min=10ms", "faults.pause_max=20ms", "faults.down_min=10ms", "faults.down_max=20ms",
		}
		if fault := map[uint64]string{1: "pause", 2: "pause", 3: "crash_at"}[seed]; fault != "" {
			set = append(set, "faults."+fault+"=4 x 1")
		}
		for _, assignment := range set {
			if err := c.Options.Set(assignment); err != nil {
				panic(err)
			}
		}
		return c
	}})
	if err != nil {
		p.t.Fatal(err)
	}
	var out, text bytes.Buffer
	arguments := slices.DeleteFunc(p.arguments(more), func(a string) bool { return a == "--shrink=1h" })
	r := new(cli.Report)
	if got := cli.MainOf(cat, cli.Options{Name: "sim"}, arguments, &out, &text); got != code || json.Unmarshal(out.Bytes(), r) != nil {
		p.t.Fatalf("campaign %s: exit code %d, want %d\n%s", more, got, code, &text)
	}
	return r, strings.Join(strings.Fields(text.String()), " ")
}

func TestASearchOfRealServersCountsRuns(t *testing.T) {
	one := newPlace(t).chaoticCampaign("--seeds 1", 1).Campaign.Findings[0].Shrunk
	if one == nil || !one.Finished || one.Runs > 100 || one.After.Faults != 1 {
		t.Fatalf("search %+v", one)
	}
	equal(t, "with three workers", newPlace(t).chaoticCampaign("--seeds 1 --workers 3", 1).Campaign.Findings[0].Shrunk, one)
	for _, limit := range []string{"--time 1ns", "--shrink 1ns", "--shrink 0"} {
		if f := newPlace(t).chaoticCampaign("--seeds 1 "+limit, 1).Campaign.Findings[0]; f.Shrunk != nil {
			t.Errorf("%s: search %+v", limit, f.Shrunk)
		}
	}
}

func TestTheNextNightShrinksAFindingThatItDoesNotHit(t *testing.T) {
	p := newPlace(t)
	p.chaoticCampaign("--night 1 --seeds 1 --time 1ns", 1)
	equal(t, "shrunk in the first night", p.history().Findings[0].Case.Shrunk, false)
	p.chaoticCampaign("--night 2 --seeds 4 --ignore LIN", 0)
	equal(t, "shrunk as a known finding", p.history().Findings[0].Case.Shrunk, false)
	p.chaoticCampaign("--night 3 --seeds 4", 1)
	equal(t, "shrunk in the last night", p.history().Findings[0].Case.Shrunk, true)
}

func TestAFindingShowsEachOfItsNeeds(t *testing.T) {
	for _, nights := range [][]string{{"1-3"}, {"1-2", "3"}} {
		p := newPlace(t)
		for _, seeds := range nights {
			p.chaoticCampaign("--night n"+seeds+" --seeds "+seeds, 1)
		}
		var out bytes.Buffer
		cli.MainOf(system(nil), cli.Options{Name: "sim"}, []string{"report", p.store()}, &out, &out)
		if text := out.String(); strings.Count(text, "smallest reproduction: ") != 2 || len(p.files("case-*")) != 4 {
			t.Errorf("nights %v have the cases %v and the report:\n%s", nights, p.files("case-*"), text)
		}
	}
}

func TestTheStoredCaseOfAnotherSeedIsNamed(t *testing.T) {
	p := newPlace(t)
	if _, text := p.chaoticOutput("--night 1 --seeds 1", 1); !strings.Contains(text, ", shrunk to") {
		t.Errorf("first night: %s", text)
	}
	const want = "the stored case of fragile seed 1, and not that of seed 2, is shrunk to"
	if _, text := p.chaoticOutput("--night 2 --seeds 2", 1); !strings.Contains(text, want) {
		t.Errorf("second night: %s", text)
	}
}
