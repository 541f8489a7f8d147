package campaign

// A test may fail in a preview because it needs a test that was left out. go test cannot show that failure. But a flaky test
// can also fail there and pass in the whole run, so only an experiment withdraws a failure.

import (
	"slices"
	"strings"
	"sync"
)

// seedsToWithdraw must all have a failure, without delays.
const seedsToWithdraw = 10

// dependentIn returns the identities of those failures of a preview whose tests need the tests that it has left out.
func (r *testRuns) dependentIn(preview *lastRun, whole result) (identities []string) {
	if whole.err != nil {
		return nil
	}
	t := r.worker.team
	for _, v := range preview.violations {
		if has(whole.result, v.Identity()) || !selectorOf(t.config.Catalogue, r.scenario).PassesIn(whole.result, v) {
			continue
		}
		if r.alwaysFails(preview.without, v.Identity()) {
			identities = append(identities, v.Identity())
		}
	}
	return identities
}

// probe is a run of that experiment.
type probe struct {
	selection
	seed uint64
}

// probes has the identities of the failures in each probe. All seeds and failures of a package share them.
type probes struct {
	mutex    sync.Mutex
	failures map[probe][]string
}

func (r *testRuns) alwaysFails(without, identity string) bool {
	tests := r.worker.team.config.diagnoserOf(r.scenario)
	p := probe{selection: selection{scenario: r.scenario, without: without}}
	for failed := 0; failed < seedsToWithdraw; {
		p.seed++
		if p.seed == r.seed || tests.DelayLevel(p.seed) > 0 {
			continue
		}
		if !slices.Contains(r.failuresIn(p), identity) {
			return false
		}
		failed++
	}
	return true
}

// failuresIn returns nil for a run without a result.
func (r *testRuns) failuresIn(p probe) []string {
	all := &r.worker.team.last.probes
	all.mutex.Lock()
	identities, isMade := all.failures[p]
	all.mutex.Unlock()
	if isMade {
		return identities
	}
	other := *r
	other.seed, other.isExperiment = p.seed, true
	if made := other.run("", strings.Fields(p.without), 0); made.err == nil {
		identities = identitiesIn(made.result)
	}
	all.mutex.Lock()
	defer all.mutex.Unlock()
	all.failures[p] = identities
	return identities
}
