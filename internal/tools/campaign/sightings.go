package campaign

// A worker can see a failure long before its run counts: a slow Go test follows, or an experiment. It writes a seed file at
// once. The keeper's file of that run gets the same name. If the run never ends, the failure counts as the worker saw it.

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"sync"

	"raftsim/checker"
	"raftsim/internal/run/seedflags"
	"raftsim/scenarios"
)

// sightings has those failures. All goroutines use it.
type sightings struct {
	mutex sync.Mutex
	files []sighting          // the first of each finding
	open  map[uint64][]result // by index: the runs that have not ended, one for each selection of Go tests
}

type sighting struct {
	Kept
	file string // Kept.File, while that is a first form that this campaign has created
}

// fileNamer is a TestWatcher that announces the first seed files, but leaves out some.
type fileNamer interface {
	Failing(Kept) // replaces Config.Failing
	HasNamed(file string) bool
}

// isUnnamed reports whether a Go test has failed, but its failure has no name yet. It will then fail again.
func isUnnamed(res *scenarios.Result) bool {
	v, _ := res.Primary()
	return v.Property == checker.Test && v.Mark == ""
}

// sight takes the result so far of a run. The first violation is the new one, and without has the Go tests that the run leaves out.
func (t *team) sight(index uint64, without string, res *scenarios.Result) (first Kept, isNew bool) {
	c, s := &t.config, &t.sightings
	v, _ := res.Primary()
	var k sighting
	k.Run = t.runAt(index)
	k.Verdict, k.Signature, k.Identity, k.Without = res.Verdict, res.Signature, findingIn(res), without
	k.Result, k.Cause, k.Unconfirmed = res, v.Cause, true
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.note(result{index: index, result: res, without: without})
	var earlier []Finding
	for _, old := range s.files {
		if old.Identity == k.Identity && (v.Mark != "" || old.Scenario == k.Scenario) {
			return first, false
		}
		earlier = append(earlier, old.Finding)
	}
	if c.isSurplus(k.Finding, earlier) {
		return first, false
	}
	if made, err := CaseOfRun(c.Catalogue, k.Run, c.Set, res); err == nil && c.Out != "" {
		k.Written = Written{Case: made, Result: new(essence(res))}
		k.File, k.file, k.Problem = s.write(c, k.Kept)
	}
	s.files = append(s.files, k)
	return k.Kept, !isUnnamed(res)
}

// write makes the seed file of Kept.Written, in place of an earlier form from its run. The caller has the mutex.
// own is that file, or "" if an earlier campaign has left the same file.
func (s *sightings) write(c *Config, k Kept) (file, own string, err error) {
	v, _ := k.Result.Primary()
	file, err = WriteNew(c.Out, Stem(k.Written.Case, k.Written.Result), func(path string) ([]byte, error) {
		at := slices.IndexFunc(s.files, func(old sighting) bool {
			isSame := old.Identity == k.Identity || old.Identity == checker.WithoutClock(v.Identity()) || isUnnamed(old.Result)
			return old.file == path && isSame && old.Scenario == k.Scenario && old.Seed == k.Seed
		})
		own = path
		if _, err := os.Lstat(path); err == nil && at < 0 {
			own = ""
		}
		text, err := k.Written.Text(c.Catalogue, path, c.hints(k.Scenario))
		if err == nil && own == "" && isPartial(k.Result) {
			return finalForm(c.Catalogue, path, text), nil
		}
		if err != nil || at < 0 {
			return text, err
		}
		s.files[at].file = ""
		return text, WriteFile(path, text, true)
	})
	return file, own, err
}

// finalForm returns the file at path if an earlier campaign has ended the same run with that finding, and otherwise the first form.
// The keeper will take that file, so a first form beside it would stay for ever.
func finalForm(cat *scenarios.Catalogue, path string, first []byte) []byte {
	text, _ := os.ReadFile(path) // an error leaves no seed file
	earlier, errOfEarlier := cat.ParseSeedFile(path, text)
	now, errOfFirst := cat.ParseSeedFile(path, first)
	if errOfEarlier != nil || errOfFirst != nil {
		return first
	}
	isSameBuild := earlier.Expect.Program == now.Expect.Program && slices.Equal(seedflags.Read(string(text)), seedflags.Read(string(first)))
	if isSameBuild && earlier.Expect.Identity == now.Expect.Identity {
		return text
	}
	return first
}

// note adds the violations of a result to those of its run.
func (s *sightings) note(r result) {
	if isUnnamed(r.result) {
		return
	}
	if s.open == nil {
		s.open = map[uint64][]result{}
	}
	runs := s.open[r.index]
	at := slices.IndexFunc(runs, func(old result) bool { return old.without == r.without })
	switch {
	case at < 0:
		r.result = new(*r.result)
		s.open[r.index] = append(runs, r)
	case !has(runs[at].result, r.result.Identity()):
		runs[at].result.Violations = slices.Concat(runs[at].result.Violations, r.result.Violations)
	}
}

// end forgets the failures of a seed, and returns them.
func (s *sightings) end(index uint64) []result {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	runs := s.open[index]
	delete(s.open, index)
	return runs
}

// preview forgets the failures of a seed that its preview has, or has dropped at its end.
func (s *sightings) preview(r result) {
	for _, old := range s.end(r.index) {
		for _, v := range old.result.Violations {
			if r.result == nil || !has(r.result, v.Identity()) && old.without != r.without {
				s.mutex.Lock()
				s.note(result{index: r.index, result: partialResult(v), without: old.without})
				s.mutex.Unlock()
			}
		}
	}
}

// failing returns the seeds that have failed, and have not ended.
func (s *sightings) failing() (indexes []uint64) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for index := range s.open {
		indexes = append(indexes, index)
	}
	return indexes
}

// about names the failure of a run for the status line: "failure 3 of 10, TestVote". res has that failure first.
func (s *sightings) about(run Run, res *scenarios.Result) string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	v, _ := res.Primary()
	all := slices.DeleteFunc(slices.Clone(s.files), func(old sighting) bool { return isUnnamed(old.Result) })
	at := slices.IndexFunc(all, func(old sighting) bool { return old.Identity == run.Identity })
	if at < 0 || v.Property != checker.Test {
		return aboutSeed(run.Scenario, run.Seed)
	}
	return fmt.Sprintf("failure %d of %d, %s", at+1, len(all), cmp.Or(v.Test, "in no single test"))
}

// remove forgets some sightings, deletes their files, and returns them.
func (s *sightings) remove(isMeant func(sighting) bool) (removed []sighting) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, old := range s.files {
		if isMeant(old) {
			_ = os.Remove(old.file) // the file is still valid if it stays
			removed = append(removed, old)
		}
	}
	s.files = slices.DeleteFunc(s.files, isMeant)
	return removed
}

// withdraw takes back the failures that the end of their run has shown to be known, or to come only from a restart of Go tests.
func (c *collector) withdraw(r result) {
	run, known := c.run(r), &scenarios.Result{Violations: r.result.Known}
	removed := c.team.sightings.remove(func(old sighting) bool {
		isOfRun := r.err == nil && old.Seed == run.Seed && old.Scenario == run.Scenario && old.Without == run.Without && !isUnnamed(old.Result)
		return isOfRun && !has(r.result, old.Identity) && (isPartial(old.Result) || has(known, old.Identity))
	})
	for _, k := range removed {
		k.Verdict, k.File = scenarios.Pass, k.file
		if tell := c.team.config.Failing; tell != nil {
			tell(k.Kept)
		}
	}
}

// partialResult returns the result of a run of Go tests that has just had a failure.
func partialResult(v checker.Violation) *scenarios.Result {
	return &scenarios.Result{
		Verdict: scenarios.Violation, Signature: v.Signature(), Violations: []checker.Violation{scenarios.Printable(v)},
		InOrder: true, Unfinished: true, Undecided: "the run has not come to its end",
	}
}

// isPartial reports whether a result is such a one. No second run can confirm it.
func isPartial(res *scenarios.Result) bool { return res.Digest == 0 && res.Unfinished }

// addUnended lets the failures count that the workers have seen in runs without a result, unless other runs have them.
func (c *collector) addUnended() {
	indexes := c.team.sightings.failing()
	slices.Sort(indexes)
	for _, index := range indexes {
		for _, r := range c.team.sightings.end(index) {
			first, hasResult := c.pending[index]
			isNew := func(v checker.Violation) bool {
				_, isCounted := c.kinds[v.Identity()]
				return !isCounted && !(hasResult && first.result != nil && has(first.result, v.Identity()))
			}
			switch hasCounted := index < c.next; {
			case !hasResult && !hasCounted:
				c.pending[index] = r
			case !slices.ContainsFunc(r.result.Violations, isNew):
			case hasResult:
				r.rest, first.rest = first.rest, &r
				c.pending[index] = first
			default: // its run has hung
				for _, f := range c.findingsIn(r) {
					c.countFinding(f)
				}
			}
		}
	}
}

// removeSightings deletes the first files that the campaign does not need, unless a user has got their names.
func (c *collector) removeSightings() {
	namer, mayOmit := c.team.config.Tests.(fileNamer)
	c.team.sightings.remove(func(old sighting) bool {
		isAnnounced := c.team.config.Failing != nil && (!mayOmit || namer.HasNamed(old.file))
		isNeeded := func(k Kept) bool { return k.File == old.file || k.Identity == old.Identity && k.File == "" }
		return !isAnnounced && !slices.ContainsFunc(c.summary.Kept, isNeeded)
	})
}
