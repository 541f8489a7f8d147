//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/run/kind"
	"raftsim/internal/servers/exits"
)

const termN1 = "term-at n1 #0 = at 500ms for 100ms"

func TestAServerThatCannotEndIsNamedByItsWaits(t *testing.T) {
	const stop = "store.stopAtSignal"
	for how, mark := range map[string]string{
		"deadlock": "a lock is held by " + stop + ", which waits in " + stop + ", called by main.main",
		"forgets":  "an endless wait in " + stop,
		"races":    "an endless wait in main.report and " + stop, // it ends in a calm cluster
		"polls":    "an endless wait in " + stop,
		"closes":   "an endless wait in " + stop,

		"starts-poller":    "an endless wait in main.poll",
		"ticks-then-polls": "an endless wait in main.poll",
		"polls-if-early":   "an endless wait in main.poll",

		// These end at a second signal.
		"second-beside-send":   "an endless wait in " + stop,
		"second-beside-poller": "an endless wait in main.poll",
		"second-if-early":      "an endless wait in " + stop,
		"forced":               "an endless wait in " + stop,
		"killed":               "an endless wait in " + stop,
	} {
		r := play(t, systemOf(t, "stop:"+how), termN1)
		if want := "LIVE/" + exits.RuleNoExit + ": " + mark; !slices.Equal(r.findings(), []string{want}) {
			t.Errorf("%s: %q, want %q", how, r.findings(), want)
			continue
		}
		if text := r.explained(t); !strings.Contains(text, "gets SIGTERM") || !strings.Contains(text, "stop.go") {
			t.Errorf("%s: %s", how, text)
		}
		if !r.isCoveredBy(t, strings.ReplaceAll(r.entries(), `"..."`, `"planted"`)) {
			t.Errorf("%s: its entry does not cover it:\n%s", how, r.entries())
		}
	}
}

func TestAServerMayOutlastItsGraceTime(t *testing.T) {
	for _, c := range [][]string{
		{"ignore-term"}, {"stop:ignores"}, {"stop:reloads"}, {"stop:drains"}, {"stop:lingers"}, {"stop:waits-for-peer"},
		{"stop:rotates"}, {"stop:rotates-once"}, {"stop:second"}, {"stop:second-by-context"},
		{"stop:counts-down"}, {"stop:counts-down-with-lock"}, {"stop:starts-countdown"}, {"stop:keeps-countdown"},
		{"stop:needs-peer", "isolate n1 #0 = at 400ms for 5s both"},
		{"stop:well", "pause n1 #0 = at 400ms for 5s"},
		{"stop:well", "stall n1 #0 = at 100ms for 5s"},
	} {
		r := playFor(t, systemOf(t, c[0]), 6000*ms, append(c[1:], termN1)...)
		if len(r.Violations) > 0 || len(r.events("n1", kind.Signalled, "SIGKILL")) != 1 {
			t.Errorf("%q: %v", c, r.Violations)
		}
	}
}
