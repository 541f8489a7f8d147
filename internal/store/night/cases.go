package night

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/abandon"
	"raftsim/internal/run/origin"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// liveCase is the best case that shows a finding with this build. Its ID is "" until it is stored.
type liveCase struct {
	store.Case
	made    *scenarios.Case
	similar scenarios.Share // of made; zero until it is counted
	moved   bool            // it is similar to a case of another build

	isUnconfirmed bool   // it is stored without any further run
	isMeasured    bool   // the campaign has spent all its time for similar runs
	remark        string // on the run that has found it, see checker.Parts.OnCase
}

// search is store.Case.Search: what a report says about the search that has found the case.
type search struct {
	Runs          uint64
	Before, After shrink.Size
	Refuted       int
}

// search returns the search that has found the case, if one has.
func (c *liveCase) search() (found search, ok bool) {
	err := json.Unmarshal(c.Search, &found)
	return found, err == nil
}

// triedMost is the number of stored cases of a finding that a shard tries, before it shrinks a new one.
const triedMost = 3

// liveCase returns the best stored case that shows a finding with this build, or a similar one. It
// returns nil without such a case. If a run of the finding counts, it takes no case that a known entry hides.
func (s *Shard) liveCase(identity string) *liveCase {
	if live, asked := s.live[identity]; asked {
		return live
	}
	var live *liveCase
	tries := 0
	cases := slices.DeleteFunc(s.store.CasesOf(identity), func(c store.Case) bool { return c.IsFurther() })
	mustCount := s.counts[identity] && len(s.plan.Known) > 0
	if own := slices.IndexFunc(cases, func(c store.Case) bool { return c.Build == s.plan.Build }); own > 0 && cases[own].Size == cases[0].Size {
		cases[0], cases[own] = cases[own], cases[0] // it needs no replay
	}
	for _, c := range cases {
		if c.Build == s.plan.Build && !mustCount {
			file, err := s.read(&c)
			if err != nil {
				s.omit(PartOldCase, identity, err)
				continue
			}
			if s.keepsRun(&c, file) {
				live = &liveCase{Case: c, made: file.Case, similar: file.Expect.Similar}
				break
			}
		}
		tries++
		isAffordable := s.tried[c.ID] != nil || s.hasTime()
		if isAffordable && (tries <= triedMost || c.Build == s.plan.Build) {
			if r := s.try(c); (r.Outcome == store.Reproduced || r.Outcome == store.Moved) && (r.Known == "" || !mustCount) {
				if live = (&liveCase{Case: c, made: r.made, similar: r.before}); r.Outcome == store.Moved {
					live.ID, live.similar, live.moved = "", scenarios.Share{}, true
					live.KnownBefore = "" // this night can have another known list
				}
				break
			}
		}
	}
	s.live[identity] = live
	return live
}

// Keep implements campaign.Journal.
func (s *Shard) Keep(k campaign.Kept) error {
	identity := sim.Printable(k.Identity)
	s.earlier() // here it does not hold up the runs
	s.noteFormers(k.Result)
	s.keeping.Lock()
	defer s.keeping.Unlock()
	if k.Shrunk != nil {
		return s.keepSmaller(s.smallCaseOf(k), k.Shrunk)
	}
	if !s.counts[identity] {
		s.counts[identity] = true
		delete(s.live, identity)
	}
	// A finding that is ahead of slower runs is not in the next checkpoint, so only a case can tell of it.
	counted := slices.ContainsFunc(s.sightings(), func(o store.Sighting) bool { return o.Identity == identity && o.Known == "" })
	if k.Unconfirmed {
		return s.keepUnconfirmed(identity, k, !counted)
	}
	return s.keepFirst(store.Sighting{Identity: identity, Scenario: k.Scenario, Seed: k.Seed}, k, !counted)
}

// keepUnconfirmed is keepFirst without any run. Such a case has no similar runs, so it never shows a fix.
func (s *Shard) keepUnconfirmed(identity string, k campaign.Kept, always bool) error {
	shows := func(c store.Case) bool {
		if r := s.tried[c.ID]; r != nil {
			return !c.IsFurther() && r.Outcome == store.Reproduced && r.Known == ""
		}
		return !c.IsFurther() && c.Build == s.plan.Build && c.Known == ""
	}
	stored := s.store.CasesOf(identity)
	if !always && slices.ContainsFunc(stored, shows) {
		return nil
	}
	first := &liveCase{Case: store.Case{Identity: identity, Set: s.config.Set}, made: k.Written.Case, isUnconfirmed: true}
	err := s.add(first, k.Written.Result)
	if first.ID != "" && len(stored) == 0 {
		s.live[identity] = first
	}
	return err
}

// keepFirst stores the case of a seed, if always is set or if no stored case shows its finding. k is zero if
// the campaign has not recorded the run.
func (s *Shard) keepFirst(f store.Sighting, k campaign.Kept, always bool) error {
	live := s.liveCase(f.Identity)
	if live != nil && live.Size >= unconfirmedSize && k.Written.Case != nil {
		live = nil
	}
	if live != nil && live.ID == "" {
		live.Known = f.Known
		if err := s.add(live, nil); err != nil {
			return err
		}
	}
	if live != nil && live.ID != "" && !always {
		return nil
	}
	run := campaign.Run{Scenario: f.Scenario, Seed: f.Seed, Without: k.Without, Steering: s.config.SteeringOf(f.Scenario, f.Seed, time.Now())}
	made, err := campaign.CaseOfRun(s.config.Catalogue, run, s.config.Set, k.Result)
	if err != nil {
		s.omit(PartCase, f.Identity, err)
		return nil // the checkpoint has the seed
	}
	first := &liveCase{Case: store.Case{Identity: f.Identity, Set: s.config.Set, Known: f.Known}, made: made}
	first.isMeasured = k.Written.Case != nil && s.isShared(f.Scenario)
	res := k.Result
	first.remark, first.KnownBefore, first.IsCutShort = remarkOn(res), k.Before, campaign.LacksCause(res, f.Identity)
	if w := k.Written; w.Similar.Runs > 0 || first.isMeasured { // the campaign has done the work of measure
		if v, _ := w.Result.Primary(); nameOf(v) == f.Identity {
			first.made, first.similar, res = w.Case, w.Similar, w.Result
		}
	}
	if err = s.add(first, res); first.ID != "" && (live == nil || live.ID == "") {
		s.live[f.Identity] = first
	}
	return err
}

// KeepFurther stores a run that the campaign has chosen for its fingerprint, unless the store has one like it from the
// same programs.
func (s *Shard) KeepFurther(k campaign.Kept, f fingerprint.Fingerprint) error {
	s.keeping.Lock()
	defer s.keeping.Unlock()
	identity := sim.Printable(k.Identity)
	stored := slices.ContainsFunc(s.store.CasesOf(identity), func(c store.Case) bool {
		isAlike := c.IsFurther() && c.Build.Programs == s.plan.Build.Programs && fingerprint.Alike(*c.Fingerprint, f)
		return isAlike && (c.Lost != "" || !k.IsOriginal)
	})
	if stored {
		return nil
	}
	var err error
	made := k.Written.Case
	if made == nil {
		made, err = campaign.CaseOfRun(s.config.Catalogue, k.Run, s.config.Set, k.Result)
	}
	if err != nil {
		s.omit(PartCase, identity, err)
		return nil
	}
	further := store.Case{Identity: identity, Set: s.config.Set, Fingerprint: &f}
	if k.IsOriginal {
		further.Lost = k.Differs
	}
	return s.add(&liveCase{Case: further, made: made, isUnconfirmed: k.Unconfirmed}, k.Result)
}

// isShared reports whether the campaign bounds the time for the findings of a scenario.
func (s *Shard) isShared(scenario string) bool { return s.config.Time > 0 && s.isChaotic(scenario) }

func (s *Shard) isChaotic(scenario string) bool {
	system, _ := s.config.Catalogue.Describe(scenario) // an unknown scenario is not chaotic
	return system.Chaotic
}

// smallCaseOf returns what keepSmaller needs besides the result of the search.
func (s *Shard) smallCaseOf(k campaign.Kept) *liveCase {
	small := &liveCase{Case: store.Case{Identity: sim.Printable(k.Identity), KnownBefore: k.Before}, isMeasured: s.isShared(k.Scenario)}
	small.IsCutShort = campaign.LacksCause(k.Result, small.Identity)
	if remark := remarkOn(k.Result); remark != "" && k.Shrunk.Case.Seed == k.Seed {
		small.remark = " Before shrinking:" + remark
	}
	return small
}

// remarkOn returns the remark of the violation for which a run counts. res may be nil.
func remarkOn(res *scenarios.Result) string {
	if res == nil {
		return ""
	}
	v, _ := res.Primary()
	return v.Parts.OnCase
}

// keepSmaller stores the result of a search, unless the store has a case that is as good and needs nothing else.
func (s *Shard) keepSmaller(small *liveCase, r *shrink.Result) error {
	identity := small.Identity
	live := s.liveCase(identity)
	worse := live != nil && (live.Shrunk || !r.Whole && len(live.Search) > 0 && len(live.made.Overrides) <= len(r.Case.Overrides))
	small.Set, small.made, small.similar = s.config.Set, r.Case, r.Similar
	lacksSimilar := small.isMeasured && r.Similar.Runs == 0 && shrink.Reseeds(s.config.Catalogue, r.Case.Scenario)
	small.Shrunk = r.Whole && !lacksSimilar // otherwise the next night goes on
	small.SizeWords = r.After.String()
	small.Search, _ = json.Marshal(search{Runs: r.Runs, Before: r.Before, After: r.After, Refuted: r.Refuted}) // numbers cannot fail
	if worse && !s.lacks(identity, s.needs(small)) {
		return nil
	}
	err := s.add(small, r.Recorded)
	if small.ID != "" && !worse {
		s.live[identity] = small
	}
	return err
}

// Smallest implements campaign.Journal. The unfinished search of an earlier night goes on. One that was
// interrupted in this night begins again, so that it ends as it would have without the interruption.
func (s *Shard) Smallest(identity string) (r *shrink.Result, goOn bool) {
	s.keeping.Lock()
	defer s.keeping.Unlock()
	live := s.liveCase(sim.Printable(identity))
	if live == nil || len(live.Search) == 0 {
		return nil, false
	}
	return live.result(identity), live.Night != s.Night || live.moved
}

// Searched tells the campaign whether a finding has a stored case from a search, and one from a finished search.
func (s *Shard) Searched(identity string) (hasBegun, hasFinished bool) {
	s.keeping.Lock()
	defer s.keeping.Unlock()
	for _, c := range s.store.CasesOf(sim.Printable(identity)) {
		if r := s.tried[c.ID]; r != nil && !r.Counts() {
			continue // it may be a case of another bug
		}
		hasBegun = hasBegun || len(c.Search) > 0
		hasFinished = hasFinished || c.Shrunk
	}
	return hasBegun, hasFinished
}

// Unfinished implements campaign.CaseJournal. It has the findings that count in the replays.
func (s *Shard) Unfinished() (all []*shrink.Result) {
	s.keeping.Lock()
	defer s.keeping.Unlock()
	var identities []string
	for _, r := range s.last.Replays {
		if replayed := (Replayed{Replay: r}); replayed.Counts() && s.isChaotic(r.Scenario) {
			identities = append(identities, replayed.Finding())
		}
	}
	slices.Sort(identities)
	for _, identity := range slices.Compact(identities) {
		live := s.liveCase(identity)
		if live == nil || live.Shrunk {
			continue
		}
		goesOn := s.config.ShrinkRuns > 0 && (live.Night != s.Night || live.moved)
		if goesOn || len(live.Search) == 0 {
			all = append(all, live.result(identity))
		}
	}
	return all
}

// result returns the case as the result of its search. Without a search, the numbers are 0.
func (c *liveCase) result(identity string) *shrink.Result {
	found, searched := c.search()
	signature, _ := checker.SplitIdentity(identity)
	r := &shrink.Result{
		Case: c.made, Signature: signature, Identity: identity, Whole: c.Shrunk,
		Runs: found.Runs, Before: found.Before, After: found.After, Refuted: found.Refuted,
	}
	if searched { // the few runs of a whole case do not replace the count after a search
		r.Similar = c.similar
	}
	return r
}

// ownName stands for the name of a stored seed file in its own text. The name is a hash of that text.
const ownName = "THIS-FILE"

// add stores a case for this night and build. res is its recorded result, or nil. A case that cannot be made, or
// whose run does not show the finding, is an omission, and its ID stays "".
func (s *Shard) add(c *liveCase, res *scenarios.Result) (err error) {
	cat := s.catalogueFor(c.Identity)
	if res == nil {
		res, err = abandon.After(s.ctx, func() (*scenarios.Result, error) { return campaign.Record(cat, c.made, s.config.Hang) })
		if hang, ok := errors.AsType[*campaign.HangError](err); ok {
			res = hang.Result()
		} else if err != nil {
			s.omit(PartCase, c.Identity, err)
			return nil
		}
	}
	v, shows := violationOf(res, c.Identity)
	if !shows {
		s.omit(PartCase, c.Identity, errNotReproduced)
		return nil
	}
	isCostly := v.Harm.Costly || res.Digest == 0 && res.Unfinished // a result from the middle of a run has no digest
	c.isMeasured = c.isMeasured || isCostly
	res = s.measure(c, res, v)
	v, _ = violationOf(res, c.Identity)
	hints := s.Hints(c.made.Scenario)
	text, err := campaign.TextOf(cat, c.made, res, names.Of(v), ownName, hints)
	if err != nil {
		s.omit(PartCase, c.Identity, err)
		return nil
	}
	if c.similar.Runs > 0 {
		text = c.similar.Into(text)
	}
	notes := s.logNotes()
	text, c.Passing = notes.Into(text), notes.Counts().Runs
	c.Night, c.Build, c.Scenario, c.Seed, c.Detail = s.Night, s.plan.Build, c.made.Scenario, c.made.Seed, campaign.ViolationLine(v)
	c.Test, c.Brief = v.Test, summary.Brief(v)
	c.IsCutShort = c.IsCutShort || campaign.LacksCause(res, c.Identity)
	if v.Parts.OnCase == "" && c.remark != "" {
		c.Detail += c.remark
		c.Brief = append(c.Brief, strings.TrimSpace(c.remark))
	}
	c.Origin = origin.OfScenarios(cat, c.Scenario).String()
	c.Size, c.Explanation, c.Commands, c.From = sizeOf(c, res), "", nil, ""
	isExit := v.Property == checker.Crash && summary.HarmOf(v.Signature()) != summary.WrongData
	c.Needs, c.Stuck = s.needs(c), !c.IsFurther() && isExit && s.stuck(c, res)
	if !hangs(c.Identity) && !c.IsFurther() && !c.isUnconfirmed && !isCostly && s.hasTime() {
		c.Explanation = s.explanation(c, text, names.Of(v))
	}
	for _, command := range hints.Finding(ownName, ownName) {
		if command.What != "go test" { // it would look for the file in the folder of its package
			c.Commands = append(c.Commands, store.Command{What: command.What, Line: strings.ReplaceAll(command.Line, ownName, store.FileMark)})
		}
	}
	return unwritten(s.store.AddCase(&c.Case, text, nil))
}

// stuck reports whether a case ends in a standstill. If its run has ended early, it makes the whole one.
func (s *Shard) stuck(live *liveCase, res *scenarios.Result) bool {
	var err error
	if res.EndedEarly && !live.isUnconfirmed && s.hasTime() {
		c := *live.made
		c.Options.Run.EarlyEnd = false
		res, err = abandon.After(s.ctx, func() (*scenarios.Result, error) {
			return campaign.Guarded(s.config.Catalogue, &c, scenarios.RunOptions{NoCauses: true, NoRemarks: true}, s.config.Hang)
		})
		s.omit(PartLiveness, live.Identity, err)
	}
	return err == nil && slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return v.Property == checker.Liveness })
}

// hangs reports whether a finding is a run without an end. Each further run of it would take as long.
func hangs(identity string) bool { return identity == new(campaign.HangError).Result().Identity() }

const (
	rank            = 1_000_000_000
	unconfirmedSize = 2*rank + rank/2 // the least one
)

// sizeOf orders the cases of a finding: those of finished searches are first, then those of other searches. Among
// these, a case with fewer lines is smaller. Further cases are last.
func sizeOf(c *liveCase, res *scenarios.Result) uint64 {
	switch {
	case c.Shrunk:
		return uint64(len(c.made.Overrides))
	case len(c.Search) > 0:
		return rank + uint64(len(c.made.Overrides))
	case c.IsFurther():
		return 3*rank + res.Steps
	case c.isUnconfirmed:
		return unconfirmedSize + res.Steps
	}
	return 2*rank + res.Steps
}

// longestExplanation is in bytes. Only cases that were not shrunk have longer ones.
const longestExplanation = 64 << 10

// explanation returns the text of the command explain for the seed file of a case, or "" if the run cannot be explained.
func (s *Shard) explanation(c *liveCase, seedFile []byte, identity string) string {
	cat := s.config.Catalogue
	rec, err := abandon.After(s.ctx, func() (*record.Record, error) {
		file, err := cat.ParseSeedFile(ownName, seedFile)
		if err != nil {
			return nil, err
		}
		rec, _, err := explain.OneRun(cat, file, func(cat *scenarios.Catalogue, f *scenarios.SeedFile) (*record.Record, error) {
			return campaign.GuardedRecord(cat, f.Case, &record.Writer{Without: explain.Unread}, s.config.Hang)
		})
		return rec, err
	})
	if err != nil {
		s.omit(PartExplanation, c.Identity, err)
		return ""
	}
	campaign.AddNotes(rec, s.logNotes())
	e, err := explain.FromRecord(rec, identity)
	if err != nil {
		s.omit(PartExplanation, c.Identity, err)
		return ""
	}
	cutShort := len(c.Search) > 0 && !c.Shrunk
	e.Shrunk = e.Shrunk && !cutShort
	var b strings.Builder
	e.Write(&b, explain.TextOptions{CutShort: cutShort, AsFound: !c.Shrunk})
	text := b.String()
	if len(text) > longestExplanation {
		text = text[:strings.LastIndexByte(text[:longestExplanation], '\n')+1] + "... The command explain has the rest.\n"
	}
	return text
}
