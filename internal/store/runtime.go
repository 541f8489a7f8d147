package store

// A newer runtime gives real servers and Go tests other hashes, although their source is the same. A store cannot tell that from
// a fix in the same night. So the first builds with that runtime have the bugs of the last builds with the older one.

import (
	"slices"

	"raftsim/internal/run/seedflags"
)

// olderRuntimes counts runtime 1, and each earlier overlay of runtime 2.
const olderRuntimes = 1 + seedflags.Overlay

func (b Build) hasRuntime2() bool { return b.Runtime >= seedflags.LastRuntime }

// runtime numbers these from 0 on.
func (b Build) runtime() int {
	if !b.hasRuntime2() {
		return 0
	}
	return 1 + b.Overlay
}

// followRuntime takes a night, before its runs count. sights are those of the finding.
func (t *track) followRuntime(c *contents, sights []sight) {
	if t.State == Fixed && sights == nil {
		return
	}
	for last := range olderRuntimes {
		t.followRuntimeAfter(last, c, sights)
	}
}

func (t *track) followRuntimeAfter(last int, c *contents, sights []sight) {
	tests := func(p *planFiles) bool {
		return slices.ContainsFunc(p.Scenarios, func(name string) bool {
			return slices.Contains(t.Scenarios, name) || slices.ContainsFunc(sights, func(s sight) bool { return s.Scenario == name })
		})
	}
	var older, has bool
	for _, p := range c.plans {
		if p.Build.runtime() == last && p.Build.programs() != "" {
			older = older || tests(p)
			has = has || t.isIn(p.Build) || slices.ContainsFunc(sights, func(s sight) bool { return s.build == p.Build })
		}
	}
	if older || has {
		t.inRuntime[last] = has
	}
	newer := false
	for _, p := range c.plans {
		hadOlder := last > 0 || p.Build.Architecture == "" // no other architecture has runtime 1
		if p.Build.runtime() > last && hadOlder && t.inRuntime[last] {
			t.blame(p.Build)
			t.UpgradedIn, newer = c.night, newer || tests(p)
		}
	}
	t.inRuntime[last], t.olderSearch = t.inRuntime[last] && !newer, t.olderSearch || newer
}
