//go:build linux && amd64

package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// withCache has n1 and n2 with these exceptions, and n3 without any.
func withCache(t *testing.T, except string) *System {
	return systemOf(t, "", "#server", "name = 'cache'\nexcept = ["+except+"]\nleads = { log = 'tick 1' }\n"+
		"[[server]]\nname = 'coordinator'\ndir = 'testdata/program'\npackage = '.'\nready = { port = 7000 }")
}

func TestExceptSparesOneKindOfServer(t *testing.T) {
	for _, c := range []struct{ fault, line, kind, part string }{
		{"power", "power-at n1 #0 = at 400ms for 10ms", kind.Ended, "power"},
		{"power", "power n1 sync t1 #4 = for 10ms", kind.Ended, "power"},
		{"power", "blackout #0 = at 400ms for 10ms side n1", kind.Ended, "power"},
		{"power", fmt.Sprintf("aimed n3 log #%d = at 400ms for 10ms power all after 0s", cueNumber("tick")), kind.Ended, "power"},
		{"power", "damage n1 #0 = at 400ms for 100ms rot 0 10 01", kind.Ended, "power"},
		{"power", "read-errors n1 #0 = at 300ms for 200ms power", kind.Ended, "power"},
		{"kill", "read-errors n1 #0 = at 300ms for 200ms crash", kind.Ended, "killed"},
		{"sigterm", "term n1 sync t1 #4 = for 100ms", kind.Signalled, ""},
		{"pause", fmt.Sprintf("aimed n3 log #%d = at 400ms for 100ms freeze all after 0s", cueNumber("tick")), kind.Paused, ""},
		{"pause", "time-jump #0 = at 400ms by 5s", kind.Told, "skip"},
		{"rot", "damage n1 #0 = at 400ms rot 0 10 01", kindDamaged, ""},
	} {
		if len(play(t, withCache(t, "'clock'"), c.line).events("n1", c.kind, c.part)) == 0 {
			t.Errorf("%q has no effect without its exception", c.line)
		}
		if got := play(t, withCache(t, "'"+c.fault+"'"), c.line).events("n1", c.kind, c.part); len(got) > 0 {
			t.Errorf("%q: %v", c.line, got)
		}
	}
	r := play(t, withCache(t, "'power'"), "blackout #0 = at 400ms for 10ms side n1,n3", "power-at n2 #0 = at 600ms for 10ms")
	r.first(t, "n3", kind.Ended, "power")
	if got := fmt.Sprint(r.Evidence.Needs, r.Evidence.Unfelt); !strings.Contains(got, `power at the servers "cache"`) || !strings.Contains(got, "except spares") {
		t.Errorf("the evidence has %s", got)
	}
}

func TestSeedsSpareAKindAndRepeat(t *testing.T) {
	cat := catalogueOf(t, withCache(t, "'power', 'kill', 'sigterm', 'pause', 'suspend', 'goroutine', 'rot', 'full-disk', 'failed-sync', 'read-error'"))
	runner, isOtherHit := scenarios.NewRunner(cat), false
	lastSeed := uint64(14)
	if testlevel.WithRepeats() {
		lastSeed = 26
	}
	for seed := uint64(7); seed <= lastSeed; seed++ {
		c, err := cat.Case("mixed", seed)
		if err != nil {
			t.Fatal(err)
		}
		r := recorded(t, cat, c)
		isOtherHit = isOtherHit || len(r.events("n3", kind.Ended, "power")) > 0
		isHit := func(e record.Event) bool {
			isFault := slices.Contains([]string{kind.Ended, kind.Paused, kind.Goroutine, kindDamaged}, e.Kind)
			return isFault && (e.Proc == "n1" || e.Proc == "n2")
		}
		if at := slices.IndexFunc(r.record.Events, isHit); at >= 0 && len(r.events("n1", kindUpgraded, "")) == 0 {
			t.Errorf("seed %d: %v", seed, r.record.Events[at])
		}
		listed := cat.ExplicitOperations(c, mustRun(t, runner, c, scenarios.RunOptions{Record: true, RecordCalm: true}).Recorded)
		if mustRun(t, runner, listed, scenarios.RunOptions{}).Digest != r.Digest {
			t.Errorf("seed %d: the explicit case has another run", seed)
		}
	}
	if !isOtherHit {
		t.Error("no seed takes the power of n3")
	}
}

func TestAFaultThatAllServersAreSparedIsNotDemanded(t *testing.T) {
	f := mustParse(t, strings.Replace(testFile, "#server", "except = ['power']", 1))
	if obstacle(f, "power") == "" || obstacle(f, "torn") == "" || obstacle(f, "kill") != "" {
		t.Errorf("the obstacles are %q, %q and %q", obstacle(f, "power"), obstacle(f, "torn"), obstacle(f, "kill"))
	}
}

func TestAnAimAtASparedServerIsNoEvidence(t *testing.T) {
	for _, c := range []struct{ fault, line string }{
		{"power", "aim-power #0 = at 500ms for 100ms leader"},
		{"kill", "aim-crash #0 = at 500ms for 100ms leader"},
		{"pause", "aim-pause #0 = at 500ms for 100ms leader"},
		{"power", fmt.Sprintf("aimed n3 log #%d = at 400ms for 10ms power leader after 0s", cueNumber("tick"))},
	} {
		if got := play(t, withCache(t, "'clock'"), c.line).Evidence; got.Disturbed != 1 {
			t.Errorf("%q does not count without its exception", c.line)
		}
		got := play(t, withCache(t, "'"+c.fault+"'"), c.line).Evidence
		if got.Disturbed != 0 || got.Struck != 0 || !strings.Contains(fmt.Sprint(got.Unfelt), "except spares") {
			t.Errorf("%q: disturbed %d, struck %d, without effect %v", c.line, got.Disturbed, got.Struck, got.Unfelt)
		}
	}
}
