package campaigncmd

import (
	"slices"
	"testing"

	"raftsim/internal/run/contract"
	"raftsim/internal/tools/campaign"
)

func TestAPassNamesOnlyRequestsThatNoScenarioMade(t *testing.T) {
	const possible = contract.RemoveLastVoter | contract.AddVoter | contract.RemoveLeader | contract.DemoteVoter
	s := &campaign.Summary{Totals: []campaign.Totals{
		{Requests: contract.RequestUse{Possible: possible, Made: contract.AddVoter}},
		{Requests: contract.RequestUse{Possible: possible, Made: contract.RemoveLeader}},
	}}
	want := []string{"not tried: no run asked the core to remove the last voter; to demote a voter"}
	if got := requestNotes(s); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	s.Totals[0].Requests.Made = possible
	if got := requestNotes(s); got != nil {
		t.Errorf("after all requests: %q", got)
	}
}
