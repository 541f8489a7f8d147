package cli

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"raftsim/checker"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/kind"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// logging is a protocol that fails in each case with an override. With so many of them, it first logs a rare line.
type logging struct {
	scenarios.Protocol
	rareFrom int
	runs     *atomic.Int64 // if not nil, it is described like real servers
}

func (p logging) NewWorld() scenarios.World { return p }

func (p logging) Describe() scenarios.Description {
	return scenarios.Description{Chaotic: p.runs != nil}
}

func (p logging) NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	return p.Protocol.NewVocabulary(append(extra, sim.Spec{
		Purpose: 85, Name: "schedule", Class: sim.ClassTiming, Fields: sim.FieldA | sim.FieldEpoch, Value: sim.CountFormat{}, Doc: "a seed",
	})...)
}

func (p logging) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	if p.runs != nil {
		p.runs.Add(1)
	}
	o := &contract.Outcome{Recorded: c.Overrides, Hits: slices.Repeat([]uint32{1}, len(c.Overrides))}
	o.Steps = 1
	if tracer, ok := c.Tracer.(sim.DisturbanceTracer); ok && p.runs != nil {
		for _, d := range c.Overrides {
			tracer.Disturbed(0, []byte(v.Line(d)))
		}
	}
	log := func(like uint32, text string) {
		o.Lines = append(o.Lines, fingerprint.Line{Kind: like, Text: text})
		if c.Events != nil {
			c.Events.Add(1, kind.Log, text, "like", int64(like))
		}
	}
	log(1, "starts")
	if len(c.Overrides) >= p.rareFrom {
		log(2, "skips a block")
	}
	if len(c.Overrides) > 0 {
		log(3, "the bug struck")
		o.Violations = []checker.Violation{{Property: checker.Crash, Rule: "leak", Detail: "the bug struck"}}
	}
	return o, nil
}

// withLogs returns a catalogue with the scenario "logging". Only its first seed fails.
func withLogs(t *testing.T, rareFrom int, runs *atomic.Int64) *scenarios.Catalogue {
	s, timed := withLeak(t, 0, nil).Scenarios()[0], timedFaults(t)
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{
		Name: "logging", Protocol: logging{Protocol: s.Protocol, rareFrom: rareFrom, runs: runs},
		Make: func(seed uint64) *scenarios.Case {
			c := s.Make(seed)
			if seed != 1 {
				c.Overrides = nil
			} else if runs != nil {
				c.Overrides = slices.Clone(timed)
			}
			return c
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	return cat
}

// timedFaults returns four lines that a search of real servers keeps although no run asks for them.
func timedFaults(t *testing.T) (all []sim.Disturbance) {
	v, err := builtinScenarios(t).Vocabulary("register")
	if err != nil {
		t.Fatal(err)
	}
	for seed := uint64(1); len(all) < 4; seed++ {
		cat := builtinScenarios(t)
		c, _ := cat.Case("register", seed)
		res, err := campaign.Record(cat, c, 0)
		if err != nil {
			t.Fatal(err)
		}
		all = slices.DeleteFunc(res.Recorded, func(d sim.Disturbance) bool { return !v.Spec(d.Key.Purpose()).Timed })
	}
	return all[:4]
}

const (
	loggingCampaign = "campaign logging --seeds 1-12 --workers 1 --store store"
	loggingFile     = "simrun-out/logging-CRASH-leak-1.seed"
)

func TestRareLinesOfTheFirstRun(t *testing.T) {
	const rare = "skips a block (1 line of this kind here, in 0 passing runs)"
	cat := withLogs(t, 1, nil)
	out := says(t, cat, ExitViolation, "explain: ", loggingCampaign)
	stored := regexp.MustCompile(`seed-\w+\.seed`).FindString(out)
	if stored == "" {
		t.Errorf("the summary names no file of the store:\n%s", out)
	}
	says(t, cat, ExitViolation, stored, "report store")
	out += says(t, cat, ExitPass, "after:", "shrink --time 0 "+loggingFile)
	out += says(t, cat, ExitPass, rare, "explain "+loggingFile)
	if strings.Contains(out, "differs from") || strings.Count(out, " here, in ") != 1 {
		t.Errorf("one line is rare, and the small case has it:\n%s", out)
	}
	says(t, cat, ExitPass, "", "export --record -o saved "+loggingFile)
	says(t, cat, ExitPass, "compared with 11 passing runs", "explain saved")
	says(t, cat, ExitUsage, "needs the seed file", "explain saved --passing 2")
	says(t, cat, ExitViolation, rare, "report store --format json")

	text, err := os.ReadFile(loggingFile)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string][]byte{
		"old.seed": scenarios.LogNotes{}.Into(text), "bad.seed": bytes.Replace(text, []byte("runs: 11;"), []byte("runs: 1;"), 1),
	} {
		if err := os.WriteFile(name, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	says(t, cat, ExitPass, "with --passing 10", "explain old.seed")
	says(t, cat, ExitPass, rare, "explain old.seed --passing 2")
	says(t, cat, ExitUsage, "or delete the line", "explain bad.seed")
}

func TestRareLinesThatASmallCaseLoses(t *testing.T) {
	const lost = `has lost its rare log lines (compared with 11 passing runs): "skips a block"`
	cat := withLogs(t, 4, nil)
	says(t, cat, ExitViolation, lost, loggingCampaign)
	says(t, cat, ExitViolation, "has lost its rare log lines", "report store --format json")
	says(t, cat, ExitPass, lost, "explain simrun-out/logging-CRASH-leak-1-small.seed")
	says(t, cat, ExitPass, lost, "shrink --time 0 --force -o "+loggingFile+" "+loggingFile)
	says(t, cat, ExitPass, "skips a block (1 line", "explain "+loggingFile)
}

func TestShrinkStaysWithinItsRuns(t *testing.T) {
	var runs atomic.Int64
	cat := withLogs(t, 4, &runs)
	says(t, cat, ExitViolation, "", loggingCampaign+" --shrink 0")
	for _, most := range []int64{10, 11, 25} {
		var made []int64
		for _, workers := range []int{1, 8} {
			runs.Store(0)
			says(t, cat, ExitPass, "after:", fmt.Sprintf("shrink %s --force --runs %d --workers %d", loggingFile, most, workers))
			made = append(made, runs.Load())
		}
		if made[0] > most || made[0] != made[1] {
			t.Errorf("--runs %d has made %v runs", most, made)
		}
	}
}

func TestALaterNightShrinksACaseAndComparesItsRareLines(t *testing.T) {
	for _, limit := range []string{"", " --time 1h", " --shrink 1m"} {
		cat := withLogs(t, 4, new(atomic.Int64))
		says(t, cat, ExitViolation, "not confirmed or shrunk", loggingCampaign+" --night 1 --time 1ns")
		says(t, cat, ExitViolation, "", loggingCampaign+" --night 2 --seeds 2-12"+limit)
		says(t, cat, ExitViolation, "has lost its rare log lines", "report store --format json")
	}
}
