//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"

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
