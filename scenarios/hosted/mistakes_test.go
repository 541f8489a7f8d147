package hosted

import (
	"strings"
	"testing"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// Each of these faults finds a mistake in a small program. Without the fault, the same runs pass.
func TestFaultsFindMistakes(t *testing.T) {
	p := compile(t, "testdata/mistakes")
	cat, err := scenarios.NewCatalogue(Scenarios(p)...)
	if err != nil {
		t.Fatal(err)
	}
	v, err := cat.Vocabulary("mixed")
	if err != nil {
		t.Fatal(err)
	}
	r := scenarios.NewRunner(cat)
	result := func(scenario, mistake string, seed uint64, masks ...sim.Mask) *scenarios.Result {
		t.Helper()
		p.Env = []string{"MISTAKE=" + mistake, "SIM_DISK=lenient"} // the program does not sync the name of its folder
		c, err := cat.Case(scenario, seed)
		if err != nil {
			t.Fatal(err)
		}
		c.Masks = masks
		res, err := r.Run(c, scenarios.RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		return res
	}
	const most = 20 // runs until a mistake is found
	for _, c := range []struct{ mistake, scenario, fault string }{
		{"stall", "mixed", "schedule"},
		{"home", "calm", "home"},
		{"suspend", "mixed", "suspend"},
		{"members", "mixed", "members,aim-members"},
		{"transfer", "mixed", "transfer,aim-transfer"},
		{"snapshot", "mixed", "snapshot,aim-snapshot"},
	} {
		without, err := v.ParseMask("quiet " + c.fault + " * *")
		if err != nil {
			t.Fatal(err)
		}
		for seed := uint64(1); ; seed++ {
			if seed > most {
				t.Errorf("%d runs do not find the mistake %q", most, c.mistake)
				break
			}
			if res := result(c.scenario, c.mistake, seed, without); res.Verdict != scenarios.Pass {
				t.Errorf("%s, seed %d without %s: %v", c.mistake, seed, c.fault, res.Violations)
			}
			if res := result(c.scenario, c.mistake, seed); res.Verdict != scenarios.Pass {
				t.Logf("%s, seed %d: %v", c.mistake, seed, res.Violations)
				break
			}
		}
	}
	for seed := range uint64(5) {
		if res := result("mixed", "", seed); res.Verdict != scenarios.Pass {
			t.Errorf("without a mistake, seed %d: %v", seed, res.Violations)
		}
	}
}

// A program may end when its disk is full. It starts again, and no rule is broken.
func TestFullDisksEndPrograms(t *testing.T) {
	v, err := newVocabulary()
	if err != nil {
		t.Fatal(err)
	}
	full, err := v.ParseLine("no-space n1 #20 = after 0 for 300ms")
	if err != nil {
		t.Fatal(err)
	}
	told := new(story)
	res := run(t, compile(t, "testdata/mistakes"), 1, func(c *scenarios.Case) {
		c.Base.Noisy, c.Overrides = false, []sim.Disturbance{full}
	}, scenarios.RunOptions{Narrator: told})
	if res.Verdict != scenarios.Pass {
		t.Errorf("found %v", res.Violations)
	}
	if text := told.String(); strings.Count(text, "refused a write") != 1 || strings.Count(text, "n1          leads term 1") != 2 {
		t.Error("the program did not end once and start again")
	}
}

// A refusal that arrives twice does not make a client repeat a set that another server has taken.
func TestSecondRefusals(t *testing.T) {
	v, err := newVocabulary()
	if err != nil {
		t.Fatal(err)
	}
	var all []sim.Disturbance
	for _, line := range []string{
		"doubled n3>c1 reply t1.1 #0 = 12ms", // it arrives after c1 has asked n1
		"late n1>c1 reply t1.1 #0 = 80ms",
		"late c1>n1 request t1.1 #1 = 1ms", // exists only if c1 asks n1 again
	} {
		d, err := v.ParseLine(line)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, d)
	}
	sim.SortDisturbances(all)
	res := run(t, compile(t, "testdata/mistakes"), 1, func(c *scenarios.Case) {
		c.Base.Noisy, c.Overrides, c.Options.Run.Window = false, all, time.Second
		c.Options.Workload.AttemptTimeout = time.Second
	}, scenarios.RunOptions{})
	hit := 0
	for _, n := range res.Hits {
		if n > 0 {
			hit++
		}
	}
	if hit != 2 {
		t.Errorf("%d of the disturbances took effect, want the first two: %v", hit, res.Hits)
	}
}
