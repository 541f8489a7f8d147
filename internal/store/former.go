package store

import (
	"maps"
	"slices"
	"strings"
)

// formerNames returns the identities that earlier versions gave to the findings of a night.
func (c *contents) formerNames() (former map[string]string) {
	for _, p := range c.plans {
		combine(&former, p.Tally.Former, func(a, b string) string { return max(a, b) })
	}
	return former
}

// newTrack returns the track of a finding that no earlier night has shown. It goes on with the past of its former identity,
// unless the findings of that were fixed under their new names: then it is another bug.
func (m *memory) newTrack(identity string, former *track) *track {
	rule, _, _ := strings.Cut(identity, ": ")
	if former == nil || former.renamed && former.State == Fixed {
		return &track{Finding: Finding{Identity: identity, Rule: rule, Nights: make([]FindingNight, m.nights)}, builds: map[string]bool{}}
	}
	t := &track{
		Finding: former.Finding, builds: maps.Clone(former.builds), hits: maps.Clone(former.hits), runs: maps.Clone(former.runs),
		since: maps.Clone(former.since), clean: maps.Clone(former.clean),
	}
	t.Identity, t.Rule, t.Nights = identity, rule, slices.Clone(former.Nights)
	return t
}

// rename gives each former identity the sights of its findings, so that it is not fixed while one of them lives.
func (m *memory) rename(seen map[string][]sight, former map[string]string) {
	for identity := range seen {
		m.tracks[identity].renamed = false
	}
	for _, identity := range slices.Sorted(maps.Keys(seen)) {
		name := former[identity]
		if t := m.tracks[name]; t != nil && !(t.renamed && t.State == Fixed) && (t.renamed || seen[name] == nil) {
			t.renamed, seen[name] = true, append(seen[name], seen[identity]...)
		}
	}
}
