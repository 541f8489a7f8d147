package cluster

// A power loss takes each unsynced change, and most of them do no harm. For a bug report, trials find out which: a file is harmless
// if the failure also shows when it keeps its changes. A rare failure can go away by chance, and its files then stay in the report.

import (
	"maps"
	"path"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/sim"
)

// mostHarmlessTrials bounds the trials for each violation.
const mostHarmlessTrials = 10

// lostFiles has each file that a power loss has changed, with the paths that its lost calls may have had.
type lostFiles map[string][]string

func (w *world) noteLostFile(l disk.Loss) {
	if machinecopy.Of(w.stage.Events) == nil {
		return
	}
	if w.lostFiles == nil {
		w.lostFiles = lostFiles{}
	}
	paths := slices.Concat(w.lostFiles[l.File], l.Undone, []string{path.Clean(l.File), l.WrittenAs})
	w.lostFiles[l.File] = slices.Compact(slices.Sorted(slices.Values(paths)))
}

// addHarmlessFiles adds an event with the harmless files of each violation.
func (w *world) addHarmlessFiles(v *sim.Vocabulary, c contract.Config, o *contract.Outcome, trials *supervised) error {
	if w.lostFiles == nil || !w.looksForCauses(c) {
		return nil
	}
	c = forFurtherRun(c)
	c.EarlyEnd = false // another violation could end a trial
	for _, found := range w.shownIn(o)[:min(len(o.Violations), mostTargets)] {
		if found.MissingSync.InTrial || !slices.ContainsFunc(w.counts.powerLossTimes, func(at sim.Time) bool { return at <= found.until }) {
			continue
		}
		s := &syncSearch{world: w, vocabulary: v, config: c, supervisor: trials, stepsLeft: max(trialSteps, trialStepsPerStep*int64(o.Steps))}
		w.stage.Events.Add(0, kind.Harmless, "", "finding", found.Identity(), "files", s.harmlessFiles(found))
		if s.err != nil {
			return s.err
		}
	}
	return nil
}

// harmlessFiles spares the files together, and then one after the other. That of a known cause is never harmless.
func (s *syncSearch) harmlessFiles(v shown) (harmless []string) {
	lost := s.world.lostFiles
	all := slices.Sorted(maps.Keys(lost))
	staysWithout := func(spared []string) bool {
		losable := []string{}
		for _, file := range all {
			if !slices.Contains(spared, file) {
				losable = append(losable, lost[file]...)
			}
		}
		isSame := func(other shown) bool { return v.Property == checker.Crash || names.Has(other.Violation, v.Identity()) }
		t := s.try(&syncTrial{losable: losable, until: v.until})
		return t.has(v) && slices.ContainsFunc(t.shows, isSame)
	}
	isOfCause := func(file string) bool {
		return v.MissingSync.Path != "" && slices.Contains(lost[file], v.MissingSync.Path)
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
