package experiments

// A power loss takes each unsynced change, and most of them do no harm. For a bug report, trials find out which: a file is harmless
// if the failure also shows when it keeps its changes. A rare failure can go away by chance, and its files then stay in the report.

import (
	"maps"
	"path"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// mostHarmlessTrials bounds the trials for each violation.
const mostHarmlessTrials = 10

// LostFiles has each file that a power loss has changed, with the paths that its lost calls may have had.
type LostFiles map[string][]string

// Add notes what a power loss has done to a file.
func (f LostFiles) Add(l disk.Loss) {
	paths := slices.Concat(f[l.File], l.Undone, []string{path.Clean(l.File), l.WrittenAs})
	f[l.File] = slices.Compact(slices.Sorted(slices.Values(paths)))
}

// addHarmlessFiles adds an event with the harmless files of each violation.
func (r *Run) addHarmlessFiles() error {
	o := r.Outcome
	if len(r.LostFiles) == 0 || !r.looksForCauses() {
		return nil
	}
	for _, found := range r.Date(o.Violations)[:min(len(o.Violations), mostTargets)] {
		if found.MissingSync.InTrial || !slices.ContainsFunc(r.PowerLosses, func(at sim.Time) bool { return at <= found.until }) {
			continue
		}
		s := r.newSyncSearch()
		r.Events.Add(0, kind.Harmless, "", "finding", found.Identity(), "files", s.harmlessFiles(found))
		if s.err != nil {
			return s.err
		}
	}
	return nil
}

// harmlessFiles spares the files together, and then one after the other. That of a known cause is never harmless.
func (s *syncSearch) harmlessFiles(v Shown) (harmless []string) {
	lost := s.run.LostFiles
	all := slices.Sorted(maps.Keys(lost))
	staysWithout := func(spared []string) bool {
		losable := []string{}
		for _, file := range all {
			if !slices.Contains(spared, file) {
				losable = append(losable, lost[file]...)
			}
		}
		isSame := func(other Shown) bool {
			saysMore := strings.HasPrefix(other.Identity(), v.Identity()) // with a spared file, the disk can seem to have had a sync
			return v.Property == checker.Crash || names.Has(other.Violation, v.Identity()) || saysMore
		}
		t := s.try(&SyncTrial{losable: losable, until: v.until})
		return t.has(v) && slices.ContainsFunc(t.shows, isSame)
	}
	isOfCause := func(file string) bool {
		isSame := func(name string) bool { return s.run.Mask.Path(name) == v.MissingSync.Path }
		return v.MissingSync.Path != "" && slices.ContainsFunc(lost[file], isSame)
	}
	others := slices.DeleteFunc(slices.Clone(all), isOfCause)
	if len(others) > 0 && staysWithout(others) {
		return others
	}
	for _, file := range others {
		if len(others) > 1 && s.trials < mostHarmlessTrials && staysWithout(append(harmless, file)) {
			harmless = append(harmless, file)
		}
	}
	return harmless
}
