//go:build linux && amd64

package cluster

import (
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
)

// An upgrade and its rollback change the arguments and the files of a server.
func TestTextsFollowTheBuild(t *testing.T) {
	s := systemOf(t, "", "#server", `args = ["${before v2.0.0 old}", "${since v2.0.0 new}"]`+"\n"+`files = { "/etc/conf" = "${since v2.0.0 new} file" }`)
	r := s.file.Servers[0]
	old, newer := *s.binaries[r][0], *s.binaries[r][1]
	old.Version, newer.Version = "v1.9.0", "v2.0.0"
	s.binaries[r] = []*native.Binary{&old, &newer}
	run := play(t, s, "upgrade #0 = at 400ms for 10ms forward", "upgrade #1 = at 1.1s for 10ms back")
	run.ends(t, "", "")
	for part, want := range map[string]int{`arguments ["old"], ID=, conf " file"`: 2, `arguments ["new"], ID=, conf "new file"`: 1} {
		if got := len(run.events("n1", kind.Log, part)); got != want {
			t.Errorf("%d starts with %s, want %d: %v", got, part, want, run.events("n1", kind.Log, "arguments"))
		}
	}
}

// The two sources differ in their words, so only a build can tell.
func TestCoverageDoesNotHideAnUpgradeToTheSameProgram(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	for upgrade, same := range map[string]bool{`package = "program"`: true, `tags = ["second"]`: false} {
		s := &System{file: mustParse(t, strings.Replace(testFile, `tags = ["second"]`, upgrade, 1))}
		s.Cover("")
		if err := s.Compile(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := gapsOf(s); strings.Contains(got, "same program") != same {
			t.Errorf("%s: got %q", upgrade, got)
		}
	}
}
