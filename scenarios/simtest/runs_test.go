package simtest

import (
	"testing"

	"raftsim/raft/server"
	"raftsim/scenarios"
)

func TestDefaultRunsFollowTheWeights(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.With(server.NewRaft, server.AllAbilities())...)
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		scenario    string
		isNamed     bool
		given, want uint64
	}{
		{scenario: "harm", want: 320},
		{scenario: "calm", want: 20},
		{scenario: "harm", isNamed: true, want: 20},
		{scenario: "harm", given: 3, want: 3},
	} {
		if got := (settings{runs: tc.given}).withRuns(cat, tc.scenario, tc.isNamed).runs; got != tc.want {
			t.Errorf("%+v: %d seeds", tc, got)
		}
	}
}
