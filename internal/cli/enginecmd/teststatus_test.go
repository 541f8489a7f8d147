//go:build linux && amd64

package enginecmd

import (
	"io"
	"maps"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/gotest"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// foundSeeds has the seeds that would get a line "found".
type foundSeeds map[uint64]bool

func (f foundSeeds) Failed(run campaign.Run, _ checker.Violation) { f[run.Seed] = true }
func (foundSeeds) PutLast(_, _ string)                            {}
func (foundSeeds) BeginsLast(string)                              {}

func TestPermittedTimingFailureIsNotAnnounced(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"store.go": textOf("testdata/classes/store.go"), "store_test.go": textOf("testdata/classes/store_test.go"),
	})
	packages, _, err := listPackages("", gotest.Flags{}, nil)
	must(0, err)
	system := &gotest.System{Package: packages[0], Flags: usualDelays}
	system.Flags.AllowTiming, system.Flags.Run, system.Flags.Timeout = true, "TimingSleep|TestOrder", time.Minute
	must(0, system.Compile(t.Context(), io.Discard))
	found, failing := foundSeeds{}, foundSeeds{}
	s := must(campaign.Do(t.Context(), campaign.Config{
		Catalogue: must(scenarios.NewCatalogue(system.Scenario())), Scenarios: []string{system.Scenario().Name},
		Seeds: campaign.Range{First: 1, Last: 30}, Workers: 1, Tests: found,
		Ran: func(run campaign.Run, _ *scenarios.Result) {
			if run.Verdict == scenarios.Violation {
				failing[run.Seed] = true
			}
		},
	}))
	if permitted := s.Totals[0].Evidence.Timing.Sum(); permitted == 0 || len(found) == 0 || !maps.Equal(found, failing) {
		t.Errorf("%d permitted, found %v, failing %v", permitted, found, failing)
	}
}
