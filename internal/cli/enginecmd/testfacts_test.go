//go:build linux && amd64

package enginecmd

import (
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func TestFactsSortTheFailures(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"facts_test.go": textOf("testdata/facts/facts_test.go")})
	compileOnce(t)
	t.Run("the failing call", failingCallNamesTheFailure)
	t.Run("limits", limitsAreOneEntry)
	t.Run("bugs beside limits", bugsStayOutOfTheLimits)
	t.Run("an open line", func(t *testing.T) {
		simrun(t, cli.ExitViolation, sorted+"-count 60 -run Dots --out dots", "(1 distinct failure)")
	})
	t.Run("many messages", func(t *testing.T) {
		simrun(t, cli.ExitViolation, sorted+"-run Flood --out flood", "TestFloodSecond of mine")
	})
	t.Run("restarts", failureAfterRestartShrinks)
	t.Run("explain", explainHasOnlyOwnOperations)
}

func failingCallNamesTheFailure(t *testing.T) {
	writeKnown()
	out := simrun(t, cli.ExitViolation, sorted+"-count 10 -run Call --known known.toml", "no leader, in mine", "t.FailNow(): no quorum, in mine", "first leader, in mine", "second leader, in mine")
	if strings.Count(out, "[[known]]") != 4 {
		t.Error(out)
	}
	const older = `finding = 'TEST/failed: TestCallBare: t.FailNow(): heartbeat, in mine'`
	writeKnown(older, `finding = 'TEST/failed: TestCallFatal: write("heartbeat"), in mine'`)
	simrun(t, cli.ExitViolation, sorted+"-run CallBare|CallFatal --known known.toml", "known.toml:1 "+hasOldName, "no leader, in mine")
	writeKnown(older + "\nversion = 2")
	simrun(t, cli.ExitViolation, sorted+"-run CallBare --known known.toml")
}

func limitsAreOneEntry(t *testing.T) {
	const skip = "^TestRefusedFails$|^TestRefusedPanics$|^TestRefusedAlike$"
	out := simrun(t, cli.ExitViolation, sorted+"-count 10 -run Refused", "3 tests failed in each seed", "did not find sh", "| panic: exec", "-skip '"+skip+"'", "(2 distinct failures)")
	if crash := strings.Index(out, "exits\nTestRefusedAndFlaky"); crash < 0 || crash > strings.Index(out, "the simulator lacks") {
		t.Error(out)
	}
	simrun(t, cli.ExitViolation, sorted+"-run RefusedPanics --allow-timing --format json", `"class": "limit"`)
	simrun(t, cli.ExitPass, sorted+"-run Refused -skip Flaky|"+skip, "1 passed")
}

func bugsStayOutOfTheLimits(t *testing.T) {
	const heading = "== Tests that need something that the simulator lacks"
	out := simrun(t, cli.ExitViolation, sorted+"-count 20 -run Lookup --store store --night one", "2 tests failed in each seed")
	report := simrun(t, cli.ExitViolation, "report store", heading, "also: ", "check that go test passes")
	for _, text := range []string{out, report} {
		bugs, _, _ := strings.Cut(text[strings.Index(text, "== "):], heading)
		for _, bug := range []string{"an entry is lost", "the sum is wrong", "TestLookupAndDeadlock", "not in each seed"} {
			if !strings.Contains(strings.Join(strings.Fields(bugs), " "), bug) {
				t.Errorf("%q is not among the bugs:\n%s", bug, text)
			}
		}
	}
	if strings.Contains(out, "^TestLookupOfAnother$") {
		t.Error(out)
	}
}

func TestTheSkipOfALimitNamesTestsWithTheSameName(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"a_test.go":   `package mine; import ("os/exec"; "testing"); func TestStart(t *testing.T) { t.Fatal(exec.LookPath("sh")) }`,
		"b/b_test.go": `package b; import "testing"; func TestStart(t *testing.T) {}`,
	})
	simrun(t, cli.ExitViolation, sorted+"./...", "it also skips TestStart of mine/b")
}

func failureAfterRestartShrinks(t *testing.T) {
	simrun(t, cli.ExitViolation, sorted+"-run Restart --out restart")
	simrun(t, cli.ExitPass, "shrink restart/mine-TEST-panicked-1-2.seed --runs 10")
	simrun(t, cli.ExitViolation, "replay restart/mine-TEST-panicked-1-2-small.seed", "second")
}

func explainHasOnlyOwnOperations(t *testing.T) {
	simrun(t, cli.ExitViolation, sorted+"-run Noise --max-delay 0 --out noise")
	const explain = "explain noise/mine-TEST-failed-1.seed"
	if out := simrun(t, cli.ExitPass, explain, "mine.work"); strings.Contains(out, "mine.report") {
		t.Error(out)
	}
	simrun(t, cli.ExitPass, explain+" --trace", "mine.work", "mine.report")
}
