package scenarios

import (
	"slices"

	"raftsim/internal/past/versions"
	"raftsim/internal/run/behaviour"
)

// Behaviour returns what the versions in the case mean for real servers and Go tests. Other systems have no versions.
func (c *Case) Behaviour() behaviour.Behaviour {
	r := &c.Options.Run
	keys := versions.Keys{Version: r.Behaviour, Runtime: r.Runtime, Revision: r.Revision, IsCalm: c.Scenario == "calm"}
	if c.Options.hasRealServers() {
		keys.Lines = c.Overrides
	}
	return versions.Of(keys)
}

// versionOption is an option that selects the behaviour.
type versionOption struct {
	key                  string
	value, implied, last int // implied is the value of a seed file without the key
}

func (r *RunLimits) versions() [3]versionOption {
	implied := versions.Implied(r.Behaviour)
	return [...]versionOption{
		{key: "run.behaviour", value: r.Behaviour, last: behaviour.Newest},
		{key: "run.runtime", value: r.Runtime, implied: implied.Runtime, last: behaviour.LastRuntime},
		{key: "run.revision", value: r.Revision, implied: implied.Revision, last: behaviour.LastRevision},
	}
}

// withVersions returns the options for a seed file, with only those versions that it needs. nil stands for all options.
func (r *RunLimits) withVersions(keys []string) []string {
	if keys == nil {
		keys = optionKeys()
	}
	keys = slices.DeleteFunc(slices.Clone(keys), behaviour.IsOption)
	for _, v := range r.versions() {
		if v.value != v.implied {
			keys = append(keys, v.key)
		}
	}
	return keys
}
