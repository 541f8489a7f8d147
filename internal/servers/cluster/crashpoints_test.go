//go:build linux && amd64

package cluster

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// twoFiles returns a cluster of testdata/twofiles that permits one kind of crash.
func twoFiles(t *testing.T, count, crash string, arguments ...string) *System {
	t.Helper()
	testlevel.Costly(t, "builds programs")
	s := systemFor(mustParse(t, fmt.Sprintf(`version = 1
[[server]]
dir = "testdata/twofiles"
package = "."
args = ["-peers=${servers ${name}}"]
count = %s
ready = { port = 8000 }
[[client]]
dir = "testdata/twofiles"
package = "."
args = ["-client"]
[workload]
model = "own"
operations = { touch = 1 }
[faults]
timeout = "200ms"
window = "2s"
recovery = "3s"
survives = ["aimed", "goroutine", %q]
`, count, crash)), arguments...)
	if err := s.Compile(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s
}

// runSweep runs the first seeds of the profile sweep, until enough of them fail. It returns the recorded cases of those.
func runSweep(t *testing.T, s *System, runs uint64, enough int) (failed []*scenarios.Case, sum evidence.Counts) {
	t.Helper()
	cat := catalogueOf(t, s)
	runner := scenarios.NewRunner(cat)
	for seed := uint64(1); sum.Runs < runs && len(failed) < enough; seed++ {
		if !nemesis.WayOf(s.File, seed).Sweep {
			continue
		}
		c, err := cat.Case("mixed", seed)
		if err != nil {
			t.Fatal(err)
		}
		res, err := runner.Run(c, scenarios.RunOptions{Record: true})
		if err != nil {
			t.Fatal(err)
		}
		sum.Add(&res.Evidence)
		if res.Signature == "" {
			continue
		}
		if v, _ := res.Primary(); !strings.Contains(v.Detail, "the members are lost") {
			t.Fatalf("seed %d: %v", seed, v)
		}
		recorded := c.Explicit(res.Recorded)
		again, err := runner.Run(recorded, scenarios.RunOptions{})
		if err != nil || again.Digest != res.Digest {
			t.Fatalf("seed %d: the recorded case gives another run; error: %v", seed, err)
		}
		failed = append(failed, recorded)
	}
	t.Logf("%d of %d runs fail", len(failed), sum.Runs)
	return failed, sum
}

func TestSweepFindsTheRareKindOfFile(t *testing.T) {
	s := twoFiles(t, "1", "kill")
	const enough = 3
	failed, _ := runSweep(t, s, 30, enough)
	if len(failed) < enough {
		t.Fatalf("%d runs fail", len(failed))
	}
	cat := catalogueOf(t, s)
	runner := scenarios.NewRunner(cat)
	res, err := runner.Run(failed[0], scenarios.RunOptions{})
	if err != nil {
		t.Fatal(err)
	}
	small, err := shrink.Do(t.Context(), shrink.Config{Catalogue: cat, Case: failed[0], Signature: res.Signature, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	rec, res, err := runner.Record(small.Case, nil, nil)
	if err != nil || small.After.Faults > 2 {
		t.Fatalf("shrink leaves %+v; error: %v", small.After, err)
	}
	trial{res, rec}.first(t, "n1", kindStalledAtEnd, "with the file members")
}

func TestSweepFindsALossThatReplicasHide(t *testing.T) {
	if failed, _ := runSweep(t, twoFiles(t, "3", "kill", "-repairs"), 40, 1); len(failed) == 0 {
		t.Error("no run fails")
	}
}

func TestSweepCoversCrashPointsOfACorrectServer(t *testing.T) {
	for _, crash := range []string{"kill", "power"} {
		failed, sum := runSweep(t, twoFiles(t, "3", crash, "-correct"), 6, 1)
		points := fmt.Sprint(sum.DiskCalls)
		hasKinds := strings.Contains(points, "with the file cache-*") && strings.Contains(points, "with the file members")
		if len(failed) > 0 || sum.DiskCalls.Sum() == 0 || !hasKinds {
			t.Errorf("%s: %d runs fail, and the crash points are %s", crash, len(failed), points)
		}
	}
}
