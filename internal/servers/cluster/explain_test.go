//go:build linux && amd64

package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/run/kind"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios"
)

// A judge that names only the wrong answer may mean any earlier one, so explain shows those.
func TestExplanationOfAnOwnJudge(t *testing.T) {
	s := systemOf(t, "", `["client"]`, `["client", "judge-names-last"]`)
	cat := catalogueOf(t, s)
	text := strings.Replace(seedFile(s, 500*ms, "op c1 t0 = put k0 at n1 after 0s"), "[cluster]", "operations = \"listed\"\n[cluster]", 1)
	file, err := cat.ParseSeedFile("test.seed", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	rec, _, err := scenarios.NewRunner(cat).Record(file.Case, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	e, err := explain.FromRecord(rec, "")
	if err != nil {
		t.Fatal(err)
	}
	var page strings.Builder
	e.Write(&page, explain.TextOptions{})
	if !strings.Contains(page.String(), "has the response to c1#2") ||
		!slices.Contains(e.Needs, `At 0.007349 c1 begins c1#2 at n1: put k0 c1-2; the response at 0.013699 is "c1-2".`) {
		t.Error(page.String())
	}
}

// explained returns the explanation of a run in one line.
func (r trial) explained(t *testing.T) string {
	t.Helper()
	e, err := explain.FromRecord(r.record, "")
	if err != nil {
		t.Fatal(err)
	}
	var page strings.Builder
	e.Write(&page, explain.TextOptions{All: true})
	return strings.Join(strings.Fields(page.String()), " ")
}

func TestExplanationOfAPlainExit(t *testing.T) {
	lines := []string{restart}
	for i := range 12 {
		lines = append(lines, fmt.Sprintf("wall-step n1 #%d = at %dms by 1ms", i, 100+i))
	}
	r := play(t, systemOf(t, "exit-once"), lines...)
	r.first(t, "n1", kind.Ended, "exits")
	if text := r.explained(t); strings.Contains(text, "panics") || strings.Contains(text, "crashes") || !strings.Contains(text, "clock (12) and kill (1)") {
		t.Error(text)
	}
}

func TestNeedsHaveThePartsOfAFaultAndNoDefaults(t *testing.T) {
	s := systemOf(t, "exit-once", "size = { min = 1, max = 9 }", "size = { values = [1, 1] }")
	text := play(t, s, "setting size = 1", "read-errors n1 #0 = at 300ms for 200ms power").explained(t)
	if needs, _, _ := strings.Cut(text, "What came before it"); !strings.Contains(needs, "n1 loses power, and is back after 100ms; the disk") || strings.Contains(needs, "etting size") {
		t.Error(text)
	}
}

func TestAnOldLeaderLeadsUntilItSaysSo(t *testing.T) {
	r := play(t, systemOf(t, "", "#server", "leads = { log = 'tick 2', until = 'tick 4' }"))
	for _, name := range []string{"n1", "n2"} {
		until := time.Duration(r.events(name, kind.State, "")[2].At) // it runs, leads, and runs
		if want := r.wrote(t, name, "tick 4"); until != want {
			t.Errorf("%s leads until %v, want %v", name, until, want)
		}
	}
}

func TestStatesNameTheKindOfServer(t *testing.T) {
	r := play(t, systemOf(t, "", "#server", `name = "store"`))
	if got := r.events("n1", kind.State, "")[0].Str("kind"); got != "store" {
		t.Errorf("n1 is of the kind %q", got)
	}
}
