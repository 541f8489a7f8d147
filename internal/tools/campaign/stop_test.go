package campaign

import (
	"context"
	"encoding/binary"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// A campaign that waits for a property ends at the first run that breaks it, and notes every rule
// that runs broke; one that waits for something else makes all its runs.
func TestStopAt(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	runs := uint64(testlevel.Size(3, 8))
	c := Config{Catalogue: cat, Scenarios: []string{"canary"}, Seeds: Range{1, runs}, Workers: 3}
	all, err := Do(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	if all.Stopped || all.Runs != runs || len(all.Broken) == 0 {
		t.Fatalf("stopped %v after %d runs, broken %v", all.Stopped, all.Runs, all.Broken)
	}
	for _, f := range all.Findings {
		if !slices.ContainsFunc(all.Broken, func(b Broken) bool {
			return b.Signature == f.Signature && b.Runs >= f.Count && b.Seed <= f.Seed && b.FirstRun == b.Seed && b.Scenario == "canary"
		}) {
			t.Errorf("%s names %d runs from seed %d on, but the broken rules are %v", f.Signature, f.Count, f.Seed, all.Broken)
		}
	}
	property, _, _ := strings.Cut(all.Broken[0].Signature, "/")
	for _, broken := range []string{property, all.Broken[0].Signature} {
		c.StopAt = []string{broken}
		s, err := Do(context.Background(), c)
		if err != nil {
			t.Fatal(err)
		}
		if first := all.Broken[0].FirstRun; !s.Stopped || s.Runs != first || s.Broken[0].Signature != all.Broken[0].Signature {
			t.Errorf("%v was first broken by run %d; stopped: %v, after %d runs, broken %v", broken, first, s.Stopped, s.Runs, s.Broken)
		}
	}
	for _, whole := range []string{checker.Bound.String(), property + "/other-rule"} {
		c.StopAt = []string{whole}
		if s, err := Do(context.Background(), c); err != nil || s.Stopped || s.Runs != runs || s.Digest != all.Digest {
			t.Errorf("%s was not broken, but the campaign stopped: %v, after %d runs (%v)", whole, s.Stopped, s.Runs, err)
		}
	}
}

// Seeds without an end have no total to show, wherever they begin.
func TestProgressWithoutEnd(t *testing.T) {
	for seeds, want := range map[string]uint64{"5-": 0, "1-": 0, "0-": 0, "5-9": 10} {
		r, err := ParseRange(seeds)
		if err != nil {
			t.Fatal(err)
		}
		config := Config{Scenarios: []string{"calm", "mixed"}, Seeds: r}
		c := collector{team: &team{config: config, total: config.total(), turns: config.round()}, summary: &Summary{}}
		if got := c.progress().Total; got != want {
			t.Errorf("%s: %d runs in all, want %d", seeds, got, want)
		}
	}
}

// forgetful is a counter of touches that forgets every seventh.
type forgetful struct{ touched, count uint64 }

func (m *forgetful) Apply(_ uint64, _, dst []byte) []byte {
	if m.touched++; m.touched%7 != 0 {
		m.count++
	}
	return binary.LittleEndian.AppendUint64(dst, m.count)
}

func (m *forgetful) Hash() uint64 { return m.touched }

// A lost update has one name, whether or not clients happened to see answers that another order
// explains. A seed file or a script with the name of former releases means the same.
func TestLostUpdateHasOneName(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat := catalogue(t, scenarios.Scenario{Name: "forgetful", Make: scenarios.MakeMixed, Application: &workload.Custom{
		AppName: "forgetful",
		Machine: func() statemachine.StateMachine { return new(forgetful) },
		Choices: []workload.Choice{{
			Text: "touch", Weight: 1, Write: true,
			Command: func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, 't'), "t" },
			Output:  func(b []byte) (any, error) { return binary.LittleEndian.Uint64(b), nil },
		}},
		Model: checker.PorcupineModel("touches", porcupine.Model{
			Init: func() any { return uint64(0) },
			Step: func(state, _, output any) (bool, any) {
				next := state.(uint64) + 1
				return output == nil || output == next, next
			},
		}),
	}})
	runs := uint64(testlevel.Size(4, 20))
	c := Config{Catalogue: cat, Scenarios: []string{"forgetful"}, Seeds: Range{1, runs}}
	s := do(t, c)
	if len(s.Findings) != 1 || s.Findings[0].Signature != "LIN/not-linearizable" || s.Findings[0].Count < runs*3/4 {
		t.Errorf("findings %+v", s.Findings)
	}
	const old = "LIN/answers-differ-from-model"
	c.StopAt = []string{old}
	if s := do(t, c); !s.Stopped {
		t.Errorf("a campaign that stops at %s goes on", old)
	}
	found, err := cat.Case("forgetful", s.Findings[0].Seed)
	if err != nil {
		t.Fatal(err)
	}
	r, err := Replay(cat, &scenarios.SeedFile{Case: found, Expect: scenarios.Expect{Verdict: scenarios.Violation, Signature: old}}, scenarios.RunOptions{}, time.Minute)
	if err != nil || r.Outcome != Reproduced {
		t.Errorf("a file that expects %s: %+v, %v", old, r, err)
	}
}
