package gotest

// A goroutine may lose its processor at any place. A seed draws which passages of which places have a delay. Each test has
// places of its own, so a failure rarely needs the tests before it.

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/engine/native"
	"raftsim/scenarios"
	"raftsim/sim"
)

const (
	purposeDelay sim.Purpose = 85 + iota
	purposeOnly
	purposeSchedule
	purposeProcessors
	purposeClock
	purposeWithout
)

func keyOfSeed() sim.Key { return sim.MakeKey(purposeSchedule, sim.Subject{}) }

func specs() []sim.Spec {
	return []sim.Spec{{
		Purpose: purposeDelay, Name: "delay", Fault: true, Fields: sim.FieldEpoch | sim.FieldOrdinal, Value: native.PlaceFormat{ValueFormat: pauseFormat{}},
		Doc: "a goroutine is paused, or yields; t is a hash of the test and the place in the code, # counts its passages, and ~ is a hash of the function",
	}, {
		Purpose: purposeOnly, Name: "only-test", Class: sim.ClassSetting, Value: nameFormat{}, Doc: "the other tests do not run",
	}, {
		Purpose: purposeSchedule, Name: "schedule", Class: sim.ClassTiming, Value: sim.CountFormat{}, Doc: "the seed of the order of goroutines, and of all random numbers",
	}, {
		Purpose: purposeProcessors, Name: "processors", Class: sim.ClassSetting, Value: sim.CountFormat{}, Doc: "the tests see this many processors, and not one",
	}, {
		Purpose: purposeClock, Name: "clock-within", Class: sim.ClassSetting, Value: sim.DelayFormat{},
		Doc: "the schedule chooses the time of day at the start, up to so long after midnight",
	}, {
		Purpose: purposeWithout, Name: "without-tests", Class: sim.ClassSetting, Value: namesFormat{}, Doc: "these tests do not run",
	}}
}

// LongestDelayIn returns the length of the longest delay among the lines of a case.
func LongestDelayIn(lines []sim.Disturbance) (longest time.Duration) {
	for _, d := range lines {
		if d.Key.Purpose() == purposeDelay {
			longest = max(longest, time.Duration(d.Value.For))
		}
	}
	return longest
}

// lacks is a scenarios.Description.Lacks.
func (s *System) lacks(d sim.Disturbance) string {
	if d.Key.Purpose() != purposeDelay || s.binary == nil {
		return ""
	}
	for _, p := range s.programs {
		if p.Err == nil && p.Binary.Lacks(d.Value.Text) == "" {
			return ""
		}
	}
	return s.binary.Lacks(d.Value.Text)
}

// nameFormat is for the name of a test.
type nameFormat struct{}

func (nameFormat) Form() string { return "the name of a test" }
func (nameFormat) Append(dst []byte, v sim.Value) []byte {
	return append(dst, cmp.Or(v.Text, "calm")...)
}

func (nameFormat) Parse(s string) (sim.Value, error) {
	if s == "calm" {
		return sim.Value{}, nil
	} else if s == "" || strings.ContainsAny(s, " /") {
		return sim.Value{}, fmt.Errorf("value %q: must be the name of a top-level test", s)
	}
	return sim.Value{Text: s}, nil
}

// onlyTestOf is a scenarios.Delays.Narrow. If the flag --run names subtests, only-test would add the others.
func (s *System) onlyTestOf(v checker.Violation) (sim.Disturbance, bool) {
	test := topLevel(v.Test)
	return sim.Disturbance{Key: sim.MakeKey(purposeOnly, sim.Subject{}), Value: sim.Value{Text: test}}, test != "" && !strings.Contains(s.Flags.withValues().Run, "/")
}

// plan says how a run draws its delays. The zero value has none.
type plan struct {
	longest time.Duration
	// A plan has one of these. With passages, one in so many passages of each place has a delay. With places, one in so
	// many places has a single delay.
	passages, places uint64
	yields           bool // see yields.go
}

// planOf draws the plan of a seed. The more delays it has, the shorter they are, so that few timeouts of tests expire.
func planOf(seed uint64, longest time.Duration) plan {
	plans := [...]plan{
		{},
		{passages: 2, longest: longest / 100},
		{passages: 8, longest: longest / 10},
		{passages: 8, longest: longest / 10},
		{passages: 32, longest: longest / 3},
		{passages: 32, longest: longest / 3},
		{passages: 128, longest: longest},
		{places: 1, longest: longest},
		{places: 2, longest: longest},
		{places: 8, longest: longest},
	}
	words := sim.KnobWords(seed, "delays")
	return plans[words.Below(uint64(len(plans)))]
}

// site is a place in one test.
type site struct {
	id, function uint64
	name         string
	words        sim.Words
	passage      uint64   // the one of the next call
	drawn        uint64   // the next passage with a drawn delay
	given        []uint64 // the later passages that have lines in the case
}

const (
	none = math.MaxInt64
	// mostPassages keeps the passages of a place within the ordinals of keys.
	mostPassages = 1 << 23
	// denseFor is the number of passages of a place after which its delays get rarer. So a hot place costs little.
	denseFor = 32
	// singlePowers is the number of powers of two from which the passage of a single delay is drawn.
	singlePowers = 10
)

// scheduler implements native.Scheduler for one run.
type scheduler struct {
	world   *world
	plan    plan
	given   map[uint64][]uint64 // the passages in the lines of the case, by site
	taken   map[uint64]bool     // the ids of sites
	drawn   sim.Value           // that the noise gives to the passage that the fates are asked about
	passage native.Passage      // that one
	site    *site               // its place
	count   uint64

	placeBits       uint64 // longPlace, or 0
	hasToldOfDelays bool   // a story without System.TellsDelays has its one line about them

	observer *observer        // nil without a record
	injected map[sim.Key]bool // the delays; nil unless the run exempts timing failures

	*scope   // of the current passage
	scopes   map[*native.Child]*scope
	children int // that the current test has started
}

func newScheduler(w *world) *scheduler {
	s := &scheduler{world: w, given: map[uint64][]uint64{}, taken: map[uint64]bool{}, scopes: map[*native.Child]*scope{nil: {}}}
	if longest := w.system.Flags.MaxDelay; w.config.Noisy && longest > 0 {
		s.plan = planOf(w.config.Seed, longest)
		s.plan.yields = s.plan.longest > 0
	}
	if w.system.Flags.exemptsTiming() && w.trace == nil {
		s.injected = map[sim.Key]bool{}
	}
	for _, d := range w.config.Overrides {
		if at := d.Key.Subject(); d.Key.Purpose() == purposeDelay {
			s.given[at.Epoch] = append(s.given[at.Epoch], uint64(at.Ordinal))
		}
	}
	return s
}

func (s *scheduler) noise(p sim.Purpose) sim.Noise {
	always := sim.Ratio{Num: 1, Den: 1}
	switch p {
	case purposeDelay:
		return sim.Noise{Chance: always, Draw: s.drawDelay}
	case purposeSchedule:
		return sim.Noise{Chance: always, Draw: func(words *sim.Words) sim.Value { return sim.Value{N: words.Between(1, math.MaxInt32)} }}
	case purposeProcessors:
		return sim.Noise{Chance: always, Draw: func(*sim.Words) sim.Value { return sim.Value{N: int64(cmp.Or(s.world.system.Flags.CPU, usualCPU))} }}
	}
	return sim.Noise{}
}

func (s *scheduler) drawDelay(*sim.Words) sim.Value {
	v := s.drawn
	if !v.Calm() {
		v.Text = s.site.name
	}
	return v
}

// Passes implements native.Scheduler.
func (s *scheduler) Passes(p native.Passage) native.Answer {
	s.scope = s.scopes[p.Child]
	if s.countdowns[p.Counter].left > 0 {
		return s.passesForTrace(p)
	}
	if s.test == "" || !isOwn(p.Place) {
		return s.world.trace.hear(s.scope, passage{Passage: p}, native.Answer{Unheard: none})
	}
	at := s.sites[p.Place.Path]
	if at == nil {
		at = s.newSite(p.Place)
		s.sites[p.Place.Path] = at
	}
	s.drawn = sim.Value{}
	if at.passage == at.drawn {
		s.drawn.For = at.words.Between(1, max(1, s.plan.longest.Microseconds())) * int64(time.Microsecond)
		at.drawn = s.nextDrawn(at, at.passage+1)
	} else if s.yieldsAt(p.Place, at.passage) {
		s.drawn.N = s.drawYield(at)
	}
	s.passage, s.site = p, at
	line := sim.Disturbance{Key: sim.MakeKey(purposeDelay, sim.Subject{Epoch: at.id, Ordinal: uint32(at.passage)})}
	answer := s.ask(at, line)
	for len(at.given) > 0 && at.given[0] <= at.passage {
		at.given = at.given[1:]
	}
	passed := at.passage
	if at.passage = at.drawn; len(at.given) > 0 {
		at.passage = min(at.passage, at.given[0])
	}
	if s.yieldsAt(p.Place, passed+1) {
		at.passage = passed + 1
	}
	if answer.Unheard = none; at.passage < mostPassages {
		answer.Unheard = int64(at.passage - passed - 1)
	}
	return s.world.trace.hear(s.scope, passage{Passage: p, line: line}, answer)
}

// isOwn reports whether the code under test or one of its modules has a part in a place.
func isOwn(p *native.Place) bool { return p.Direct && p.Library != "testing" }

// functionOf returns the alias of the first function in the name of a place.
func (s *scheduler) functionOf(name string) uint64 {
	function, _, _ := strings.Cut(name, " (")
	return hashOf(s.test, wrapper.ReplaceAllString(function, ""))
}

func (s *scheduler) newSite(p *native.Place) *site {
	at := &site{id: hashOf(s.test, p.Path) | s.placeBits, function: s.functionOf(p.Name), name: nameOf(p)}
	for at.id == 0 || s.taken[at.id] { // one line can have several places
		at.id++
	}
	s.taken[at.id] = true
	if listener, ok := s.world.config.Subjects.(scenarios.CallerListener); ok {
		if _, caller, isCalled := strings.Cut(p.Name, ", called by "); isCalled {
			place := sim.Disturbance{Key: sim.MakeKey(purposeDelay, sim.Subject{Epoch: at.id}), Alias: at.function, Value: sim.Value{Text: at.name}}
			listener.CalledBy(place, s.functionOf(caller))
		}
	}
	at.given = slices.Sorted(slices.Values(s.given[at.id]))
	at.words = sim.KnobWords(s.world.config.Seed^at.id<<32, "site")
	if at.drawn = s.nextDrawn(at, 0); s.plan.places > 0 && at.words.Below(s.plan.places) == 0 {
		at.drawn = at.words.Below(1 << at.words.Below(singlePowers))
	}
	return at
}

// nextDrawn draws the first passage with a delay from one on.
func (s *scheduler) nextDrawn(at *site, from uint64) uint64 {
	if s.plan.passages == 0 {
		return none
	}
	return from + at.words.Below(2*(s.plan.passages+from/denseFor)-1)
}

// hashOf has 31 bits, to keep lines short.
func hashOf(parts ...any) uint64 {
	h := fnv.New32a()
	fmt.Fprintln(h, parts...)
	return uint64(h.Sum32() >> 1)
}

// ask returns the fate of the current passage.
func (s *scheduler) ask(at *site, d sim.Disturbance) native.Answer {
	if d.Value = s.world.stage.Fates.Ask(d.Key, s.world.stage.Kernel.Now(), at.function); d.Value.Calm() {
		return native.Answer{}
	}
	if IsYield(d) {
		if s.passage.Place.Operation == native.Starts {
			return native.Answer{}
		}
		return native.Answer{Yield: d.Value.N, Follow: s.tell(d)}
	}
	s.count++
	if s.injected != nil {
		s.injected[d.Key] = true
	}
	return native.Answer{Delay: time.Duration(d.Value.For), Follow: s.tell(d)}
}
