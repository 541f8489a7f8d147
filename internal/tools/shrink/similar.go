package shrink

// Any real change of a program gives its cases other runs, whether it fixes their bugs or not. So one run says little about a
// fix. A similar run has the faults and operations of a case, and new seeds for all processes. It owes nothing to the luck of
// the case's own run, so the share of such runs that fail is a property of the bug, and can be compared between builds.

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/names"
	"raftsim/internal/run/stage"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Reseeds reports whether the similar runs of a scenario have new seeds for its processes, as those of real servers and Go
// tests do. CountSimilar and Recheck are only for such scenarios.
func Reseeds(cat *scenarios.Catalogue, scenario string) bool { return scheduleOf(cat, scenario) != nil }

// scheduleOf returns the kind of line that has the seed of a process, or nil.
func scheduleOf(cat *scenarios.Catalogue, scenario string) *sim.Spec {
	system, _ := cat.Describe(scenario) // an unknown scenario has no such line
	if v, err := cat.Vocabulary(scenario); err == nil && methodFor(&system).costly {
		for _, spec := range v.Specs() {
			if spec.Name == "schedule" {
				return spec
			}
		}
	}
	return nil
}

// similar makes the similar runs of a case. They depend only on their number, the case, and the places that its run passes.
type similar struct {
	*search
	from     *scenarios.Case
	schedule *sim.Spec
	formed   time.Duration // the times of the case count from this moment; 0 if they do not move
	slower   time.Duration // this build forms the cluster of the case so much later; it can be negative
	passed
}

// passed has the places that the run of a case with delays passes.
type passed struct {
	subjects
	places map[uint64][]sim.Key // by alias
	called map[uint64][]sim.Key // by the alias of their caller
	texts  map[sim.Key]string   // the names of those in called
}

// CalledBy implements scenarios.CallerListener.
func (p passed) CalledBy(place sim.Disturbance, caller uint64) {
	if place.Alias != caller {
		p.called[caller], p.texts[place.Key] = append(p.called[caller], place.Key), place.Value.Text
	}
}

func newSimilar(ctx context.Context, c *Config) (*similar, error) {
	if c.Signature == "" {
		return nil, errors.New("a search needs the signature of the violation")
	}
	s, err := newSearch(ctx, c)
	if err != nil {
		return nil, err
	}
	from := *c.Case
	from.Options.Run.EarlyEnd = false // another violation must not end a run before the finding
	all := &similar{search: s, from: &from, schedule: scheduleOf(c.Catalogue, from.Scenario)}
	if all.schedule == nil {
		return nil, errors.New("only real servers and Go tests have similar runs that can be counted")
	}
	if s.delays == nil || len(from.Overrides) == 0 {
		return all, nil
	}
	seen := make(subjects)
	all.passed = passed{seen, map[uint64][]sim.Key{}, map[uint64][]sim.Key{}, map[sim.Key]string{}}
	_, err = s.runners[0].Run(&from, scenarios.RunOptions{Stop: stopper{ctx}, Subjects: all.passed})
	for _, place := range slices.SortedFunc(maps.Keys(seen), sim.Key.Compare) {
		if alias := seen[place]; alias != 0 && place.Subject().Ordinal == 0 {
			all.places[alias] = append(all.places[alias], place)
		}
	}
	return all, err
}

// similarRun is one of them.
type similarRun struct {
	made       *scenarios.Case
	origins    []int              // by line: the position of the line of the case that it stands for, or -1
	hits       []uint32           // by line
	shown      *checker.Violation // the finding, known or not; nil if the run lacks it
	other      *checker.Violation // the first violation that is not known, or nil
	known      []checker.Violation
	undecided  string // why the run has no verdict
	passes     bool
	evidence   evidence.Counts
	askedDisks []sim.Purpose // those of ofUnsynced that had a subject
	fromStart  bool          // its times do not follow the forming of its cluster
	err        error

	followsResponses bool // see afterResponses
}

// each makes the runs of draw from the number next on and below n, and passes them in their order to take, until that returns
// false. It counts them in next.
func (s *similar) each(next *int, n int, draw func(int) *similarRun, take func(*similarRun) bool) error {
	defer s.forget()
	for begin := *next; begin < n; begin += len(s.runners) {
		if s.config.pauses() {
			return errPaused
		}
		wave := make([]*similarRun, min(n-begin, len(s.runners)))
		var done sync.WaitGroup
		for worker := range wave {
			wave[worker] = draw(begin + worker)
			done.Go(func() { s.run(worker, wave[worker]) })
		}
		done.Wait()
		for _, r := range wave {
			if err := cmp.Or(s.ctx.Err(), r.err); err != nil {
				return err
			}
			*next++
			if !take(r) {
				return nil
			}
		}
	}
	return nil
}

func (s *similar) run(worker int, r *similarRun) {
	defer func() {
		if recover() != nil { // the run neither passes nor shows the finding
			s.runners[worker] = scenarios.NewRunner(s.config.Catalogue)
		}
	}()
	s.followStart(worker, r)
	if r.followsResponses {
		s.followResponses(worker, r)
	}
	c := s.config
	o := scenarios.RunOptions{Until: cmp.Or(c.Identity, c.Signature), NoDigest: true, Stop: stopper{s.ctx}}
	caught := make(effects)
	if slices.ContainsFunc(r.made.Overrides, s.isHold) {
		o.Subjects = caught
	}
	res, err := s.runners[worker].Run(r.made, o)
	isWanted := func(v checker.Violation) bool {
		isRenamed := c.IsRenamed != nil && c.IsRenamed(v)
		return c.Identity == "" && v.Signature() == c.Signature || names.Has(v, c.Identity) || isRenamed
	}
	if err == nil && c.needsCauses(res) && !slices.ContainsFunc(res.Violations, isWanted) {
		res, err = s.runners[worker].Run(r.made, scenarios.RunOptions{NoRemarks: true, Stop: stopper{s.ctx}})
	}
	if r.err = err; err != nil {
		return
	}
	counting := c.counting(res)
	r.hits, r.passes, r.evidence = res.Hits, counting.Verdict == scenarios.Pass, res.Evidence
	for i, d := range r.made.Overrides {
		if s.isHold(d) && !caught[d.Key] { // a run reads such a line even if the program no longer has its gap
			r.hits[i] = 0
		}
	}
	r.known = counting.Known
	r.askedDisks = slices.DeleteFunc(ofUnsynced(), func(p sim.Purpose) bool { return res.Fates[p].Asked == 0 })
	if counting.Verdict == scenarios.Inconclusive {
		r.undecided = cmp.Or(res.Undecided, "its history is too hard to check")
	}
	if v, fails := counting.Primary(); fails {
		r.other = &v
	}
	if at := slices.IndexFunc(res.Violations, isWanted); at >= 0 {
		r.shown = &res.Violations[at]
	}
}

// effects says for each timed fault whether it has changed anything. It implements sim.EffectListener.
type effects map[sim.Key]bool

func (effects) Asked(sim.Key, sim.Time, uint64)  {}
func (e effects) TookEffect(k sim.Key, yes bool) { e[k] = yes }

// needsCauses reports whether only the search for missing syncs and races can tell if the violations of a run are known.
func (c *Config) needsCauses(res *scenarios.Result) bool {
	mayHaveCause := res.Counts.PowerLosses > 0 || res.Evidence.Holds.Occurred() > 0
	return c.Known != nil && mayHaveCause && len(res.Violations) > 0
}

// found returns the case of a run with a violation, without the seeds and delays that the run has not used.
func (s *similar) found(r *similarRun, v *checker.Violation, runs int) *Result {
	c := *r.made
	c.Overrides = nil
	for i, d := range r.made.Overrides {
		if r.hits[i] > 0 || s.delays == nil && r.origins[i] >= 0 {
			c.Overrides = append(c.Overrides, d)
		}
	}
	sim.SortDisturbances(c.Overrides)
	if s.delays != nil && c.Base.Noisy && !s.from.Base.Noisy {
		if lines, err := Pinned(s.ctx, s.config.Catalogue, &c); err == nil { // they survive edits
			c = *lines
		}
	}
	return &Result{
		Case: &c, Signature: v.Signature(), Identity: v.Identity(), Runs: uint64(runs), Whole: true, Before: s.size(s.from), After: s.size(&c),
	}
}

// draw returns the run with a number, before it is made.
func (s *similar) draw(n int) *similarRun {
	c, words := *s.from, sim.KnobWords(uint64(n), "similar run")
	c.Overrides = nil
	r, taken := &similarRun{made: &c}, map[sim.Key]bool{}
	add := func(origin int, d sim.Disturbance) {
		if !taken[d.Key] {
			taken[d.Key], c.Overrides, r.origins = true, append(c.Overrides, d), append(r.origins, origin)
		}
	}
	for _, key := range s.processes() {
		add(-1, sim.Disturbance{Key: key, Value: sim.Value{N: words.Between(1, math.MaxInt32)}})
	}
	if s.delays != nil && c.Base.Noisy {
		c.Base.Seed += uint64(n + 1)
	}
	for i, d := range s.from.Overrides {
		switch {
		case !s.is(d, sim.ClassFault):
			add(i, d)
		case s.delays == nil:
			add(i, s.shifted(d, n, &words))
		default:
			for _, d := range s.spread(d, n, &words) {
				add(i, d)
			}
		}
	}
	return r
}

// processes returns the keys of the seeds that a run may ask for.
func (s *similar) processes() (keys []sim.Key) {
	if s.delays != nil {
		return []sim.Key{s.delays.Seed}
	}
	const lives = 8
	life := func(id sim.ProcID, n int) {
		keys = append(keys, sim.MakeKey(s.schedule.Purpose, sim.Subject{A: id, Epoch: uint64(n)}))
	}
	for _, server := range upTo(s.from.Options.Cluster.Nodes) {
		for _, n := range upTo(lives) {
			life(sim.ProcID(server), n)
		}
	}
	for _, client := range upTo(s.from.Options.Workload.Clients) {
		life(stage.ClientBase+sim.ProcID(client), 1)
	}
	return keys
}

// shiftCycle divides the numbers of some runs that shifted leaves as they are.
const shiftCycle = 4

// shifted returns a fault of real servers as it is in a run. Another build may be slower, or write once more. So every second
// run moves the faults in time, and every fourth one also moves those that count their subject.
func (s *similar) shifted(d sim.Disturbance, n int, words *sim.Words) sim.Disturbance {
	shifts := [...]time.Duration{30, -3, -30, 3, 100, -10, -100, 10, 1, -1}
	moved := d
	switch {
	case n%2 == 1 && s.timed(&d):
		moved.Value.At = max(0, d.Value.At+int64(shifts[n/2%len(shifts)]*time.Millisecond))
	case n%shiftCycle == 3 && s.vocabulary.Spec(d.Key.Purpose()).Fields&sim.FieldOrdinal != 0:
		moved.Key = d.Key.WithOrdinal(uint32(max(0, int64(d.Key.Subject().Ordinal)+words.Between(0, 4)-2)))
	}
	if s.vocabulary.CheckValue(moved) != nil {
		return d
	}
	return moved
}

// spread returns the delays that stand for one of a Go test. An edit can move the race to another place of the function, and
// give its places other keys, but they keep their alias. It can also move the race into a function that this one calls.
//
// So a delay of a small case goes to all places with its alias, and to further passages there. Every fourth run adds the places
// of the called functions. That can delay both sides of a race, so every second run takes only one place: the delay's own, if that
// is still there. A delay of a large case goes to any one place.
func (s *similar) spread(d sim.Disturbance, n int, words *sim.Words) (all []sim.Disturbance) {
	const delaysOfAPlace = 16
	places, more := s.places[d.Alias], words.Below(delaysOfAPlace+1)
	if n%4 == 2 || n%2 == 1 && s.isGone(d) || len(places) == 0 {
		places = slices.Concat(places, s.called[d.Alias])
	}
	if len(places) == 0 {
		return []sim.Disturbance{d}
	}
	switch one := places[words.Below(uint64(len(places)))]; {
	case len(s.from.Overrides) > fewDisturbances:
		places, more = []sim.Key{one}, 0
	case n%2 == 1 && !s.isGone(d):
		places = []sim.Key{d.Key}
	case n%2 == 1:
		places = []sim.Key{one}
	}
	for _, place := range places {
		d := d
		if key := place.WithOrdinal(d.Key.Subject().Ordinal); key != d.Key {
			d.Key, d.Alias = key, s.subjects[place]
			if d.Value.Text, _, _ = strings.Cut(d.Value.Text, " ("); d.Value.Text != "" { // only the function of the old name is still right
				d.Value.Text = cmp.Or(s.texts[place], d.Value.Text)
			}
		}
		all = append(all, d)
		for range more {
			all = append(all, s.like(d, words))
		}
	}
	return all
}

// isGone reports whether a line is a delay whose place the run of the case does not pass.
func (s *similar) isGone(d sim.Disturbance) bool {
	_, passed := s.subjects[d.Key.WithOrdinal(0)]
	return s.delays != nil && s.is(d, sim.ClassFault) && !passed
}

// fresh returns a run of a search for the bug: it has the tests of the case, and the random delays of a seed.
func (s *similar) fresh(n int) *similarRun {
	c := *s.from
	c.Base, c.Masks, c.Overrides = scenarios.Base{Noisy: true, Seed: uint64(n + 1)}, nil, nil
	r := &similarRun{made: &c}
	for i, d := range s.from.Overrides {
		if s.is(d, sim.ClassSetting) {
			c.Overrides, r.origins = append(c.Overrides, d), append(r.origins, i)
		}
	}
	return r
}
