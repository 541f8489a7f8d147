package scenarios

import (
	"slices"

	"raftsim/internal/past/versions"
	"raftsim/internal/run/seedflags"
)

// IsOlder reports whether a case of real servers or Go tests is from an older search or runtime. It runs with today's, so its
// run can differ although its programs are the same.
func (c *Case) IsOlder() bool {
	r := &c.Options.Run
	hasVersions := c.Options.hasRealServers() || c.Options.Workload.Application == seedflags.GoTest
	return hasVersions && (r.Behaviour < seedflags.NewestBehaviour || r.Runtime < seedflags.LastRuntime)
}

// Renewed returns the case with today's versions, for a file that records a run of today. That run stays the same.
func (c *Case) Renewed() *Case {
	if !c.IsOlder() {
		return c
	}
	renewed := *c
	r := &renewed.Options.Run
	r.Behaviour, r.Runtime, r.Revision = seedflags.NewestBehaviour, seedflags.LastRuntime, seedflags.LastRevision
	return &renewed
}

// setOlderCountAside moves a count of similar runs to OlderSimilar if it describes another search or runtime than today's.
// Today's similar runs may then pass although the bug is there.
func (f *SeedFile) setOlderCountAside() {
	share := &f.Expect.Similar
	if f.Case.IsOlder() && share.Behaviour != seedflags.NewestBehaviour {
		f.Expect.OlderSimilar = Share{Failed: share.Failed, Runs: share.Runs}
		share.Failed, share.Runs, share.Behaviour = 0, 0, 0
	}
}

// versionKeys returns what package versions needs to translate a case. Only those of real servers need that.
func (c *Case) versionKeys() versions.Keys {
	if !c.Options.hasRealServers() {
		return versions.Keys{Lines: c.Overrides}
	}
	r := &c.Options.Run
	return versions.Keys{Version: r.Behaviour, Runtime: r.Runtime, Revision: r.Revision, Lines: c.Overrides, IsRandom: c.Base.Noisy}
}

// translate gives a parsed case the options and lines that its versions imply. A key in the file has priority.
func (p *fileParser) translate(c *Case) {
	keys := c.versionKeys()
	var cf caseFile
	cf.Run.FixedClock, cf.Run.OuterGodebug = keys.FixedClock(), keys.OuterGodebug()
	_ = p.decode(sectionCase, &cf) // parseCase has found no error
	c.Options.Run.FixedClock, c.Options.Run.OuterGodebug = cf.Run.FixedClock, cf.Run.OuterGodebug
	c.Overrides = keys.Translated()
}

// withVersions returns the options for a seed file, without those whose values the file implies. nil stands for all options.
func (c *Case) withVersions(keys []string) []string {
	if keys == nil {
		keys = optionKeys()
	}
	keys = slices.DeleteFunc(slices.Clone(keys), seedflags.IsImplied)
	r := &c.Options.Run
	implied, own := versions.Implied(r.Behaviour), c.versionKeys()
	addIf := func(differs bool, key string) {
		if differs {
			keys = append(keys, key)
		}
	}
	addIf(r.Behaviour != 0, "run.behaviour")
	addIf(r.Runtime != implied.Runtime, "run.runtime")
	addIf(r.Revision != implied.Revision, "run.revision")
	addIf(r.FixedClock != own.FixedClock(), "run.fixed_clock")
	addIf(r.OuterGodebug != own.OuterGodebug(), "run.outer_godebug")
	addIf(len(r.SteerPast) > 0, "run.steer_past")
	return keys
}

// checkVersions refuses a case of a newer raftsim.
func (r *RunLimits) checkVersions() error {
	for _, v := range [...]struct {
		key         string
		value, last int
	}{
		{key: "run.behaviour", value: r.Behaviour, last: seedflags.NewestBehaviour},
		{key: "run.runtime", value: r.Runtime, last: seedflags.LastRuntime},
		{key: "run.revision", value: r.Revision, last: seedflags.LastRevision},
	} {
		if v.value < 0 || v.value > v.last {
			return bad(v.key, "%d: must be 0 to %d; a higher one needs a newer simrun", v.value, v.last)
		}
	}
	return nil
}
