//go:build linux && amd64

package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/kind"
	"raftsim/scenarios"
	"raftsim/scenarios/explain"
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
	if e.Write(&page, explain.TextOptions{}); !strings.Contains(page.String(), "has the answer to c1#2") ||
		!slices.Contains(e.Needs, "1 further operation, which the clients begin by themselves.") {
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
