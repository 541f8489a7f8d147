package store

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/check/names"
	"raftsim/internal/past/oldnames"
)

// NewestNaming counts the versions that have renamed findings, since stores record it.
const NewestNaming = names.Version

func (c *contents) naming() int {
	oldest := NewestNaming
	for _, p := range c.plans {
		oldest = min(oldest, p.Tally.Naming)
	}
	return oldest
}

// formerName is the identity that an older version of the names has given to a finding.
type formerName struct {
	identity string
	version  int
}

// pastOf returns the track of a former identity, or nil. An identity that is still in use is the past of another one only if
// its own version has shown it.
func (m *memory) pastOf(former formerName) *track {
	if t := m.tracks[former.identity]; t != nil && t.Naming <= former.version {
		return t
	}
	return nil
}

// formerNames returns the identities that earlier versions gave to the findings of a night.
func (m *memory) formerNames(c *contents, sights []sight) map[string]formerName {
	var all Tally
	for _, p := range c.plans {
		all.Add(&Tally{Former: p.Tally.Former, Formers: p.Tally.Formers, Before: p.Tally.Before, Earlier: p.Tally.Earlier})
	}
	former, naming := map[string]formerName{}, map[string]int{}
	for identity, t := range m.tracks {
		naming[identity] = t.Naming
	}
	for _, s := range sights {
		if _, isDone := former[s.Identity]; !isDone {
			name, version := all.FormerOf(s.Identity, naming)
			former[s.Identity] = formerName{name, version}
		}
	}
	for identity, earlier := range all.Earlier { // an edit has renamed a function of the finding
		if at := slices.IndexFunc(earlier, func(name string) bool { return names.HasCallers(name) && m.tracks[name] != nil }); at >= 0 {
			former[identity] = formerName{earlier[at], NewestNaming}
		}
	}
	return former
}

// FormerOf returns a former identity of a finding that nights of its version have shown, or else its newest one of version 0, or "".
// naming has the Finding.Naming of each finding that earlier nights have shown.
func (t *Tally) FormerOf(identity string, naming map[string]int) (name string, version int) {
	wasShown := func(name string, version int) bool {
		its, isShown := naming[name]
		return isShown && its <= version
	}
	if name, version := names.BeforeClock(identity); name != identity && wasShown(name, version) {
		return name, version
	}
	for _, name := range t.Before[identity] {
		if version := names.VersionBefore(identity); wasShown(name, version) {
			return name, version
		}
	}
	for _, name := range append([]string{t.Former[identity]}, t.Formers[identity]...) {
		if wasShown(name, 0) {
			return name, 0
		}
	}
	for _, name := range slices.Sorted(maps.Keys(naming)) {
		if wasShown(name, oldnames.LastTranslated) && oldnames.Became(name, identity) {
			return name, oldnames.LastTranslated
		}
	}
	return t.Former[identity], 0
}

func sortedUnion(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// newTrack returns the track of a finding that no earlier night has shown. It goes on with the past of its former identity,
// unless the programs have changed since the first night with new names: then it may be a new bug.
func (m *memory) newTrack(identity string, build Build, naming int, former *track) *track {
	rule, _, _ := strings.Cut(identity, ": ")
	if former == nil || former.renamed && !former.upgraded[build.programs()] {
		return &track{
			Finding: Finding{Identity: identity, Rule: rule, Naming: naming, Nights: make([]FindingNight, m.nights)},
			builds:  map[string]bool{}, scopes: map[string][]Scope{}, tests: map[string][]string{}, checks: map[string][]Checks{},
		}
	}
	t := &track{
		Finding: former.Finding, builds: maps.Clone(former.builds), hits: maps.Clone(former.hits), runs: maps.Clone(former.runs),
		since: maps.Clone(former.since), clean: maps.Clone(former.clean), scopes: maps.Clone(former.scopes), tests: maps.Clone(former.tests),
		proving: maps.Clone(former.proving), checks: maps.Clone(former.checks), inRuntime: former.inRuntime, work: former.work,
	}
	t.Identity, t.Rule, t.Nights, t.Searches = identity, rule, slices.Clone(former.Nights), nil
	return t
}

// rename takes each former identity from the list of findings, once a night has shown one of its own.
func (m *memory) rename(c *contents, seen map[string][]sight, former map[string]formerName) {
	for identity := range seen {
		m.tracks[identity].renamed = false
	}
	for identity, sights := range seen {
		all := []formerName{former[identity]}
		for _, p := range c.plans {
			for _, symptom := range p.Tally.Before[identity] {
				all = append(all, formerName{identity: symptom, version: names.VersionBefore(identity)})
			}
		}
		for _, name := range all {
			if t := m.pastOf(name); t != nil && seen[t.Identity] == nil {
				t.handOver(c, sights, m.tracks[identity])
			}
		}
	}
}

// handOver ends the track of a former identity. The symptoms of one cause all go to one heir, which gets their earliest night.
func (t *track) handOver(c *contents, sights []sight, heir *track) {
	if !t.renamed {
		t.upgraded = map[string]bool{}
		for _, p := range c.plans {
			t.upgraded[p.Build.programs()] = true
		}
		if first := t.firstNight(); first < heir.firstNight() {
			copy(heir.Nights[first:heir.firstNight()], t.Nights[first:])
			heir.First = t.First
		}
	}
	t.renamed = true
	for _, s := range sights {
		t.blame(s.build) // so it is not fixed
	}
}

func (t *track) firstNight() int {
	return max(0, slices.IndexFunc(t.Nights, func(n FindingNight) bool { return n.State != "" }))
}

// noteEarlier takes the findings that earlier nights had under other names. Those names are not fixed while the new one shows.
func (m *memory) noteEarlier(c *contents) {
	for _, p := range c.plans {
		for identity, names := range p.Tally.Earlier {
			t := cmp.Or(m.tracks[identity], new(track))
			t.Earlier = sortedUnion(t.Earlier, names)
			for _, name := range names {
				if old := m.tracks[name]; old != nil {
					old.blame(p.Build)
					t.wasOpen = t.wasOpen || slices.Contains([]State{New, Known, NotSeen, BackAgain}, old.State)
				}
			}
		}
	}
}

// isBroad reports whether an entry that has accepted the finding can also hide other ones.
func (t *track) isBroad(e *Entry) bool {
	return e.Finding == "" || (t.hadFormer || oldnames.Became(e.Finding, t.Identity)) && !t.isNamedBy(e)
}

// isNamedBy reports whether an entry has the identity of the finding, or one that covers no other bug than it used to.
func (t *track) isNamedBy(e *Entry) bool {
	return e.Means(t.Identity) || slices.Contains(t.Earlier, e.Finding)
}
