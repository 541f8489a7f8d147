//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

var allSnapshotSteps = []kind.SnapshotStep{
	kind.SnapshotBegins, kind.SnapshotTaken, kind.SnapshotSends, kind.SnapshotArrives, kind.SnapshotRestored, kind.SnapshotInstalled,
}

func compiledFrom(t *testing.T, folder string) *System {
	testlevel.Costly(t, "builds programs")
	s, err := programs.Open(folder+"/cluster.toml", nil)
	if err == nil {
		err = s.Compile(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	return NewSystem(s)
}

// stepsWithALag returns the steps of a run in which one server lags, and another one restarts later.
func stepsWithALag(t *testing.T, s *System, lines ...string) []kind.SnapshotStep {
	text := seedFile(s, 16*time.Second, append(lines, "crash-at n3 #0 = at 4s for 5s", "crash-at n2 #0 = at 15s for 100ms")...)
	text = strings.NewReplacer("clients = 1", "clients = 3", "runtime = 2", "behaviour = 2", "timeouts = 3", "timeouts = 30", `base = "calm"`, `base = "noise 1"`, `"mixed"`, `"calm"`).Replace(text)
	cat := catalogueOf(t, s)
	file, err := cat.ParseSeedFile("test.seed", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	rec, res, err := scenarios.NewRunner(cat).Record(file.Case, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	trial{res, rec}.ends(t, "", "")
	if !slices.ContainsFunc(rec.Events, func(e record.Event) bool { return e.Kind == kind.CountedVote && e.Str("voter") != "0" }) {
		t.Error("the library reports no vote")
	}
	return slices.DeleteFunc(slices.Clone(allSnapshotSteps), func(step kind.SnapshotStep) bool {
		return !slices.ContainsFunc(rec.Events, func(e record.Event) bool { return e.Kind == string(step) && e.Int("index") > 0 })
	})
}

func TestOnlyTheLineMakesSnapshotsFrequent(t *testing.T) {
	for _, name := range []string{"hkv", "ekv"} {
		s := compiledFrom(t, "../../dev/knownbugs/testdata/"+name)
		if steps := stepsWithALag(t, s); len(steps) > 0 {
			t.Errorf("%s has %v without the line", name, steps)
		}
		if steps := stepsWithALag(t, s, "frequent-snapshots = yes"); !slices.Equal(steps, allSnapshotSteps) {
			t.Errorf("%s has only %v", name, steps)
		}
	}
}
