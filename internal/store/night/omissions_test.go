package night

import (
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

func openShard(t *testing.T, cat *scenarios.Catalogue) *Shard {
	t.Helper()
	c := campaign.Config{Catalogue: cat, Scenarios: []string{"register"}, Seeds: campaign.Range{First: 1, Last: 1}}
	hints := func(string) campaign.Hints { return campaign.Hints{Program: "simrun"} }
	s, err := Open(t.Context(), &c, Options{Dir: t.TempDir(), Build: "any", Now: time.Unix(1e9, 0), Hints: hints})
	must(t, err)
	t.Cleanup(func() { s.Close() })
	return s
}

func TestCaseThatCannotBeStoredIsReportedOnce(t *testing.T) {
	const identity = "CRASH/panic"
	crash := &scenarios.Result{Violations: []checker.Violation{{Property: checker.Crash, Rule: "panic"}}}
	unknown := &scenarios.Case{Scenario: "missing"}
	kept := campaign.Kept{Result: crash}
	kept.Run = campaign.Run{Scenario: "missing", Seed: 1, Identity: identity}
	for _, c := range []struct {
		name, want string
		keep       func(*Shard) error
	}{
		{"first case", "missing", func(s *Shard) error { return s.Keep(kept) }},
		{"further case", "missing", func(s *Shard) error { return s.KeepFurther(kept, fingerprint.Fingerprint{}) }},
		{"run fails", "missing", func(s *Shard) error {
			return s.keepSmaller(&liveCase{Case: store.Case{Identity: identity}}, &shrink.Result{Case: unknown})
		}},
		{"text fails", "missing", func(s *Shard) error {
			return s.add(&liveCase{Case: store.Case{Identity: identity}, made: unknown}, crash)
		}},
		{"run passes", "does not show the finding", func(s *Shard) error {
			return s.keepSetup(store.Sighting{Identity: identity, Scenario: "register", Seed: 1})
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := openShard(t, catalogue(t, "register", ""))
			must(t, c.keep(s))
			must(t, c.keep(s))
			got := s.Omissions()
			if len(got) != 1 {
				t.Fatalf("got %v, want one omission", got)
			}
			reason, ok := strings.CutPrefix(got[0].Error(), "no stored case for CRASH/panic: ")
			if !ok || !strings.Contains(reason, c.want) {
				t.Errorf("got %v, want %q", got[0], c.want)
			}
		})
	}
}

// unlisted is a protocol that cannot read all the code of its tests.
type unlisted struct{ buggy }

func (unlisted) Checks() (map[string]string, error) {
	return map[string]string{"TestA": "1"}, errors.New("go list failed")
}

func TestIncompleteChecksAreReportedAndKeepTheirStoredName(t *testing.T) {
	scenario := catalogue(t, "register", "").Scenarios()[0]
	scenario.Protocol = unlisted{buggy{Protocol: scenario.Protocol, programs: "2"}}
	cat, err := scenarios.NewCatalogue(scenario)
	must(t, err)
	s := openShard(t, cat)
	if got := s.Omissions(); len(got) != 1 || got[0].Part != PartChecks {
		t.Errorf("got %v, want the error of the checks", got)
	}
	want := store.Checks{"TestA": "1", "perhaps a helper in another module, which go list has not read": "2"}
	if got := s.plan.Checks["register"]; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
