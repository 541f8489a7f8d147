//go:build linux && amd64

package cluster

import (
	"strings"
	"testing"

	"raftsim/internal/check/names"
)

func TestAFailureThatNeedsAWrongClockSaysSo(t *testing.T) {
	const keys, stepBack = "gives_up = ['went back', 'overslept']", "wall-step n1 #0 = at 450ms by -1s"
	for _, c := range []struct {
		arguments, lines string
		needsClock       bool
	}{
		{lines: stepBack, needsClock: true},
		{lines: "clock-step n1 #0 = at 450ms by +1s", needsClock: true},
		{lines: "pause n1 #0 = at 450ms for 300ms\nwall-step n2 #0 = at 100ms by 1s"},
		{arguments: "later:exit", lines: "suspend n1 #0 = at 450ms for 100ms"},
	} {
		r := play(t, systemOf(t, c.arguments, "#server", keys), c.lines)
		v, found := r.Primary()
		if !found || names.NeedsClock(v.Identity()) || strings.Contains(v.Detail, "to except") != c.needsClock {
			t.Errorf("%q: %v", c.lines, r.Violations)
		}
		symptom := v.Identity()
		entry := "[[known]]\nreason = 'planted'\nversion = 3\nfinding = '" + symptom + "'"
		if !names.Has(v, symptom) || !r.isCoveredBy(t, entry) {
			t.Errorf("%q: the name of commit 6f751d4e does not mean %q", c.lines, v.Identity())
		}
	}
}
