package campaigncmd

import (
	"testing"

	"raftsim/internal/cli/document"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

func TestFaultFamiliesNameCounters(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	all, _ := campaign.ListCounters(cat)
	counts := document.CountMap(all)
	for _, family := range faultFamilies {
		for _, name := range family.counters {
			if _, exists := counts[name]; !exists {
				t.Errorf("%s: there is no counter %s", family.words, name)
			}
		}
	}
}
