package night

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/past/oldnames"
	"raftsim/internal/run/abandon"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Replayed is what a stored case did.
type Replayed struct {
	store.Replay
	// Stored is the case that shows the finding with this build. If none does, it is the replayed case.
	Stored store.Case
	// Unbuilt says that the case is intact, but that the programs that it needs do not build.
	Unbuilt bool

	made     *scenarios.Case
	symptom  string            // of the seed file
	before   scenarios.Share   // of the seed file
	result   *scenarios.Result // with its known violations
	counting *campaign.Shown   // another finding of the run, beside a known one
	own      *ownRun           // nil once the outcome is known
}

// ownRun is the run of a stored case, before any search.
type ownRun struct {
	file     *scenarios.SeedFile
	replayed *campaign.Replayed
	build    string
	asStored bool          // it has the finding without a change of its end
	outcome  store.Outcome // that its search gives to a run without a violation, or ""
}

// Finding returns the identity that the case has shown, or "".
func (r *Replayed) Finding() string {
	if r.Outcome == store.Reproduced || r.Outcome == store.Moved {
		return r.Identity
	}
	return r.Shows
}

// Counts reports whether the case has shown a finding that no entry lists.
func (r *Replayed) Counts() bool { return r.Finding() != "" && r.Known == "" }

// Replay replays this shard's part of the stored cases, searches for the findings that these have lost, and leaves the rest of
// the time to the campaign. It calls tell when a result is in the store. After a restart it tells the earlier results again.
func (s *Shard) Replay(tell func(Replayed)) error {
	s.keeping.Lock()
	defer s.keeping.Unlock()
	defer s.handOver()
	cases := s.cases()
	for _, c := range cases {
		s.causes = withCause(s.causes, c.Identity)
	}
	for _, r := range s.last.Replays {
		tell(s.recall(r, cases))
	}
	if s.last.Next > 0 || s.last.Ended {
		return nil // the runs have begun
	}
	s.isReplaying = true
	defer func() { s.isReplaying = false }()
	earlier := s.last.BeforeSeeds
	var waiting []*Replayed
	for _, c := range cases {
		isOwn := xxhash.Sum64String(c.ID)%uint64(s.plan.Shards) == uint64(s.number-1)
		isDone := slices.ContainsFunc(s.last.Replays, func(r store.Replay) bool { return r.Case == c.ID })
		if !isOwn || isDone || s.ctx.Err() != nil {
			continue
		}
		r := s.replayOnce(c)
		if r.own != nil || r.needsCase() || r.counting != nil {
			waiting = append(waiting, r)
		} else if err := s.publish(r, tell); err != nil {
			return err
		}
	}
	s.beginSearches(earlier)
	s.sortByUrgency(waiting)
	for _, r := range waiting {
		if err := s.publish(s.try(r.Stored), tell); err != nil {
			return err
		}
	}
	if s.ctx.Err() != nil {
		return s.save()
	}
	return nil
}

// publish stores and tells the result of a case. After an interrupt it does neither, so a resumed shard replays the case again.
func (s *Shard) publish(r *Replayed, tell func(Replayed)) (err error) {
	if s.ctx.Err() != nil {
		return nil
	}
	results := []Replayed{*r}
	if f := r.counting; f != nil {
		results = append(results, *r)
		results[1].shows(*f)
	}
	for i := range results {
		if err == nil {
			err = s.keepShown(&results[i])
		}
		s.last.Replays = append(s.last.Replays, results[i].Replay)
	}
	if err == nil && (r.Finding() != "" || r.Search.Turns > 0) {
		s.noteTime()
		err = s.save()
	}
	if err != nil {
		return err
	}
	for _, r := range results {
		tell(r)
	}
	return nil
}

// cases returns the cases of other nights, and those that other builds have stored in this night.
func (s *Shard) cases() []store.Case {
	cases, skipped := s.store.Cases(s.Night)
	s.skip(skipped)
	all, _ := s.store.Cases("")
	for _, c := range all {
		if c.Night == s.Night && c.Build != s.plan.Build && !slices.ContainsFunc(cases, func(o store.Case) bool { return o.ID == c.ID }) {
			cases = append(cases, c)
		}
	}
	return cases
}

// recall returns a result of the checkpoint with its case.
func (s *Shard) recall(replay store.Replay, cases []store.Case) Replayed {
	r := Replayed{Replay: replay}
	if at := slices.IndexFunc(cases, func(c store.Case) bool { return c.ID == replay.Case }); at >= 0 {
		r.Stored = cases[at]
		r.Unbuilt = r.Outcome == store.Unreadable && s.replayOnce(r.Stored).Unbuilt
	}
	if r.Finding() != "" && (r.Outcome != store.Reproduced || r.Stored.ID == "") {
		if live := s.liveCase(r.Finding()); live != nil {
			r.Stored = live.Case
		}
	}
	return r
}

// needsCase reports whether a finding has moved, has a new identity, or has shown in the case of another finding.
func (r *Replayed) needsCase() bool {
	return r.Outcome == store.Moved || r.Outcome == store.Another || r.isRenamed()
}

func (r *Replayed) isRenamed() bool {
	return r.Outcome == store.Reproduced && r.Identity != r.Stored.Identity
}

// keepShown stores a case for such a finding.
func (s *Shard) keepShown(r *Replayed) error {
	if !r.needsCase() {
		return s.keepFinished(r)
	}
	live := s.liveCase(r.Finding())
	if live == nil {
		live = &liveCase{Case: store.Case{Identity: r.Finding(), Set: r.Stored.Set}, made: r.made}
		if r.isRenamed() {
			live.Shrunk, live.Search, live.SizeWords = r.Stored.Shrunk, r.Stored.Search, r.Stored.SizeWords
			live.similar = r.before
		}
		s.live[r.Finding()] = live
	}
	var err error
	if live.ID == "" {
		live.Known = r.Known
		err = s.add(live, nil)
	}
	if live.ID != "" {
		r.Stored = live.Case
	}
	return err
}

// try returns the outcome of a case, with its search.
func (s *Shard) try(c store.Case) *Replayed {
	r := s.replayOnce(c)
	if r.own != nil && s.ctx.Err() == nil {
		s.conclude(r, s.findMoved(r))
	}
	return r
}

// replayOnce replays a case once in this process. If the result has no outcome yet, it needs a search.
func (s *Shard) replayOnce(c store.Case) *Replayed {
	if r := s.tried[c.ID]; r != nil && r.Stored.Identity == c.Identity {
		return r
	}
	r := &Replayed{Replay: store.Replay{Case: c.ID, Identity: c.Identity, Scenario: c.Scenario}, Stored: c}
	if err := s.replay(r); err != nil {
		r.Outcome, r.Detail = store.Unreadable, err.Error()
		if e, ok := errors.AsType[*scenarios.FileError](err); ok {
			r.Detail = e.Problem // without the path, which differs between machines
		}
	}
	s.tried[c.ID] = r
	return r
}

func (s *Shard) replay(r *Replayed) error {
	file, err := s.read(&r.Stored)
	if err != nil {
		return err
	}
	goOn := s.clock.stop()
	build, err := s.config.Catalogue.BuildOf(file.Case)
	goOn()
	if err != nil {
		r.Unbuilt = true
		return err
	}
	replayed, err := s.run(file, r.Identity)
	if err != nil {
		return err
	}
	s.rename(r, file, replayed.Result)
	_, asStored := violationOf(replayed.Result, r.Identity)
	if res := replayed.Result; res.EndedEarly && (!asStored || s.beginsKnown(r.Scenario, res)) {
		file.Case.Options.Run.EarlyEnd = false // the rest of the run may have the finding, or one that counts
		if replayed, err = s.run(file, r.Identity); err != nil {
			return err
		}
		s.rename(r, file, replayed.Result)
	}
	r.made, r.before, r.result = file.Case, file.Expect.Similar, replayed.Result
	r.symptom = file.Expect.Identity
	r.SamePrograms = s.plan.Build.Programs != "" && programsOf(file.Expect.Program) == programsOf(build)
	r.own = &ownRun{file: file, replayed: replayed, build: build, asStored: asStored}
	if _, same := violationOf(r.result, r.Identity); same || s.keepsRun(&r.Stored, file) {
		s.conclude(r, same)
	}
	return nil
}

// conclude sets the outcome. same says that r.result has the finding of the case.
func (s *Shard) conclude(r *Replayed, same bool) {
	own, file, replayed := r.own, r.own.file, r.own.replayed
	r.own, r.Outcome = nil, store.Moved
	if own.asStored && same && r.result == replayed.Result {
		r.Outcome = store.Reproduced
	}
	s.noteFormers(r.result)
	for _, v := range r.result.Violations {
		s.causes = withCause(s.causes, nameOf(v))
	}
	if v, ok := violationOf(r.result, r.Identity); ok {
		r.Identity = nameOf(v) // the case may have a former one
	}
	runsTests := s.config.Catalogue.Traits(file.Case.Scenario).RunsTests
	shown := s.findings(r.Scenario, r.result)
	switch at := slices.IndexFunc(shown, func(f campaign.Shown) bool { return nameOf(f.Violation) == r.Identity }); {
	case same && at >= 0 && shown[at].Known != "":
		r.Known = shown[at].Known
		r.describe(shown[at].Violation)
		if shown[0].Known == "" {
			r.counting = &shown[0]
		}
	case same && len(shown) > 0 && (at >= 0 || shown[0].Known == "" && !s.accepts(r)):
		v, _ := violationOf(r.result, r.Identity)
		r.describe(v)
	case len(shown) > 0:
		r.shows(shown[0])
	case replayed.Outcome == campaign.Undecided && runsTests:
		r.Outcome, r.Detail = store.OtherPath, replayed.Summary()
	case file.Case.Base.Noisy && r.Stored.Build.Draws != s.plan.Build.Draws, // its seed has drawn another run
		runsTests && hasOtherTestFlags(file, own.build):
		r.Outcome = store.OtherPath
	case own.outcome != "":
		r.Outcome = own.outcome
	case replayed.Outcome == campaign.PassesNow:
		r.Outcome = store.Passes
	case replayed.Outcome == campaign.CannotTell:
		r.Outcome = store.CannotTell
	default:
		r.Outcome = store.OtherPath
	}
}

// keepsRun reports whether a case is sure to have the run with which it was stored. A build that Options.Build names
// stays the same with a newer raftsim.
func (s *Shard) keepsRun(c *store.Case, file *scenarios.SeedFile) bool {
	return c.Build == s.plan.Build && !file.Case.IsOlder()
}

// rename gives r today's name of its finding, if its file is from an older release and a run shows that finding.
// The store then leads from the old name to the new one.
func (s *Shard) rename(r *Replayed, file *scenarios.SeedFile, res *scenarios.Result) {
	v, isRenamed := oldnames.Stored{Name: r.Identity, Text: file.Human}.Find(res.Violations)
	if !isRenamed || !oldnames.MayBeOld(file.Case.Options.Run.Behaviour, r.Identity) {
		return
	}
	past := map[string][]string{nameOf(v): {r.Identity}}
	r.Identity, r.symptom = nameOf(v), sim.Printable(v.Identity())
	s.counting.Lock()
	defer s.counting.Unlock()
	s.tally.Add(&store.Tally{Before: past, Earlier: past})
}

// run replays the seed file of a finding. A run that hangs is a violation.
func (s *Shard) run(file *scenarios.SeedFile, identity string) (*campaign.Replayed, error) {
	ctx, stop := context.WithCancel(s.ctx)
	defer stop() // a run that hangs must not keep its core
	cat, o := s.catalogueFor(identity), scenarios.RunOptions{Stop: stopper{ctx}, NoRemarks: !s.config.Known.ReadsDetails()}
	replayed, err := abandon.After(s.ctx, func() (*campaign.Replayed, error) {
		return campaign.Replay(cat, file, o, s.config.Hang)
	})
	if hang, ok := errors.AsType[*campaign.HangError](err); ok {
		return &campaign.Replayed{Outcome: campaign.Different, Result: hang.Result()}, nil
	}
	return replayed, err
}

// beginsKnown reports whether the first violation of a run is known.
func (s *Shard) beginsKnown(scenario string, res *scenarios.Result) bool {
	own := *res
	s.config.Known.Accept(scenario, &own, s.today())
	return slices.Contains(own.Known, res.Violations[0])
}

// shows makes r the result of a case that shows another finding than its own.
func (r *Replayed) shows(f campaign.Shown) {
	r.Outcome, r.Shows, r.Known = store.Another, nameOf(f.Violation), f.Known
	r.describe(f.Violation)
}

// findings returns the findings of a run, as a campaign counts them. It leaves the result unchanged.
func (s *Shard) findings(scenario string, res *scenarios.Result) []campaign.Shown {
	own := *res
	return s.config.Known.Findings(scenario, &own, s.today())
}

// today is the time that decides which known entries have expired. The start can be ahead of the clock: see
// store.Store.Start.
func (s *Shard) today() time.Time {
	if s.Now.Before(s.last.Started) {
		return s.Now
	}
	return s.last.Started
}

// accepts reports whether the known entries cover the violation that the case was stored for.
func (s *Shard) accepts(r *Replayed) bool {
	own := *r.result
	s.config.Known.Accept(r.Scenario, &own, s.today())
	_, counts := violationOf(&own, r.Identity)
	return !counts
}

func (s *Shard) read(c *store.Case) (*scenarios.SeedFile, error) {
	text, err := s.store.ReadFile(c.File)
	if err != nil {
		return nil, err
	}
	return s.config.Catalogue.ParseSeedFile(s.store.Path(c.File), text)
}

// hasOtherTestFlags reports whether a case of Go tests was made with other flags than those of a build. Then the
// failing test may not have run.
func hasOtherTestFlags(file *scenarios.SeedFile, build string) bool {
	_, then, _ := strings.Cut(file.Expect.Program, "+")
	_, now, _ := strings.Cut(build, "+")
	return then != now
}

// violationOf returns the first violation of a run that has an identity.
func violationOf(res *scenarios.Result, identity string) (checker.Violation, bool) {
	for _, v := range res.Violations {
		if names.Has(v, identity) {
			return v, true
		}
	}
	return checker.Violation{}, false
}

// stopper ends a run when a context is done.
type stopper struct{ ctx context.Context }

// Stopped implements sim.Stopper.
func (s stopper) Stopped() bool { return s.ctx.Err() != nil }

func (r *Replayed) describe(v checker.Violation) {
	r.Detail, r.Test = campaign.ViolationLine(v), v.Test
}
