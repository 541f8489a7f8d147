//go:build linux && amd64

package cluster

import (
	"strings"
	"testing"

	"raftsim/internal/run/kind"
	"raftsim/scenarios"
	"raftsim/sim"
)

func TestCueEndsAPause(t *testing.T) {
	const restart = "crash-at n2 #0 = at 20ms for 600ms"
	for line, want := range map[string]sim.Time{
		"op c1 t0 = put k1 at n2 after 1s cued": sim.Time(620 * ms),
		"op c1 t0 = put k1 at n2 after 1s":      sim.Time(1000 * ms),
		"op c1 t0 = put k1 at n2 from 1s cued":  sim.Time(1000 * ms),
		"op c1 t0 = put k1 at n1 after 1s cued": sim.Time(1000 * ms),
	} {
		r := play(t, systemOf(t, "quiet"), restart, line)
		if at := r.first(t, "c1", kind.Invoked, "put").At; at < want || at > want.Add(60*ms) {
			t.Errorf("%s: it begins at %v, want soon after %v", line, at, want)
		}
	}
}

func TestSeedsChooseTriggers(t *testing.T) {
	s := systemOf(t, "")
	cat := catalogueOf(t, s)
	vocabulary, err := cat.Vocabulary("mixed")
	if err != nil {
		t.Fatal(err)
	}
	var lines strings.Builder
	for seed := range uint64(15) {
		c, _ := cat.Case("mixed", seed)
		res, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{Record: true})
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range res.Recorded {
			lines.WriteString(vocabulary.Line(d))
		}
	}
	for _, word := range []string{" cued", " request "} {
		if !strings.Contains(lines.String(), word) {
			t.Errorf("no run has %q", word)
		}
	}
}

func TestRunEndsWithItsLastAnswer(t *testing.T) {
	r := play(t, systemOf(t, "", `recovery = "3s"`, `recovery = "300s"`))
	r.ends(t, "", "")
	answers := r.events("c1", kind.Completed, "")
	if last := answers[len(answers)-1].At; sim.Time(r.Virtual) != last {
		t.Errorf("the run ends at %v, and its last answer is at %v", r.Virtual, last)
	}
}

func TestRunWaitsForAServerThatHasJustStarted(t *testing.T) {
	for _, recovery := range []string{`recovery = "30s"`, `recovery = "300s"`} {
		s := systemOf(t, "later:panic=a_gap", `recovery = "3s"`, recovery, `timeout = "200ms"`, `timeout = "1s"`)
		playFor(t, s, 100*ms).ends(t, "CRASH/program-ended", "a gap")
	}
}
