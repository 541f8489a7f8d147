//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
)

// An upgrade and its rollback change the arguments and the files of a server.
func TestTextsFollowTheBuild(t *testing.T) {
	s := systemOf(t, "", "#server", `args = ["${before v2.0.0 old}", "${since v2.0.0 new}"]`+"\n"+`files = { "/etc/conf" = "${since v2.0.0 new} file" }`)
	r := s.File.Servers[0]
	old, newer := *s.Of(r)[0], *s.Of(r)[1]
	old.Version, newer.Version = "v1.9.0", "v2.0.0"
	giveServers(s, &old, &newer)
	run := play(t, s, "upgrade #0 = at 400ms for 10ms forward", "upgrade #1 = at 1.1s for 10ms back")
	run.ends(t, "", "")
	for part, want := range map[string]int{`arguments ["old"], ID=, conf " file"`: 2, `arguments ["new"], ID=, conf "new file"`: 1} {
		if got := len(run.events("n1", kind.Log, part)); got != want {
			t.Errorf("%d starts with %s, want %d: %v", got, part, want, run.events("n1", kind.Log, "arguments"))
		}
	}
}

// withOlderUpgrade returns a system whose first build is v2.0.0, and whose key upgrade names v1.9.0.
func withOlderUpgrade(t *testing.T) *System {
	s := systemOf(t, "", "#server", `args = ["${before v2.0.0 old}", "${since v2.0.0 new}"]`)
	r := s.File.Servers[0]
	newer, old := *s.Of(r)[0], *s.Of(r)[1]
	newer.Version, old.Version, r.Builds[1].Version = "v2.0.0", "v1.9.0", "v1.9.0"
	giveServers(s, &newer, &old)
	return s
}

func TestOnlyALineExchangesTheBuilds(t *testing.T) {
	const line, upgrade, rollback = "older-first = yes\n", "upgrade #0 = at 400ms for 10ms forward\n", "upgrade #1 = at 1.1s for 10ms back"
	const old, newer = "second old ", "first new "
	s := withOlderUpgrade(t)
	for lines, want := range map[string]string{
		"": newer, upgrade: newer + old, line: old, line + upgrade: old + newer, line + upgrade + rollback: old + newer + old,
	} {
		got := ""
		for _, e := range play(t, s, lines).events("n1", kind.Log, `arguments ["`) {
			program, _, _ := strings.Cut(e.Text, " ")
			got += program + " " + strings.Split(e.Text, `"`)[1] + " "
		}
		if got != want {
			t.Errorf("%q: n1 starts as %q, want %q", lines, got, want)
		}
	}
}

func TestSeedsUpgradeFromAnOlderRelease(t *testing.T) {
	older, byFlag, usual := withOlderUpgrade(t), withOlderUpgrade(t), systemOf(t, "")
	byFlag.File.Choices = clusterfile.Choices{clusterfile.FlagUpgrade: "v1.9.0"}
	hasLine := func(c *scenarios.Case) bool { return slices.ContainsFunc(c.Overrides, nemesis.IsOlderFirstLine) }
	seen := map[bool]bool{}
	for seed := uint64(1); seed <= 40; seed++ {
		upgrades := nemesis.Of(older.File, seed, nemesis.WayOf(older.File, seed)).Has("upgrade")
		seen[upgrades] = true
		if hasLine(older.makeMixed(seed)) != upgrades {
			t.Errorf("seed %d: the line does not follow the upgrade, which is %v", seed, upgrades)
		}
		if hasLine(older.makeCalm(seed)) || hasLine(byFlag.makeMixed(seed)) || hasLine(usual.makeMixed(seed)) {
			t.Errorf("seed %d has the line without a reason", seed)
		}
	}
	if len(seen) != 2 {
		t.Error("want seeds with and without an upgrade")
	}
}

// The two sources differ in their words, so only a build can tell.
func TestCoverageDoesNotHideAnUpgradeToTheSameProgram(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	for upgrade, same := range map[string]bool{`package = "program"`: true, `tags = ["second"]`: false} {
		s := systemFor(mustParse(t, strings.Replace(testFile, `tags = ["second"]`, upgrade, 1)))
		s.Cover("")
		if err := s.Compile(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := gapsOf(s); strings.Contains(got, "same program") != same {
			t.Errorf("%s: got %q", upgrade, got)
		}
	}
}
