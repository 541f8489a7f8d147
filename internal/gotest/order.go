package gotest

// In a run without delays, only the order of goroutines can be the cause of a failure. Two goroutines have an order where they
// use one lock or channel. So the record gets the last such uses before each failure, and the first one that comes too late.

import (
	"cmp"
	"maps"
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

const (
	// mostHeard bounds the passages of one place that a record hears of, so that a hot loop costs little.
	mostHeard = 1 << 15
	// A failure gets so many of the last pairs that the test begins, that it ends, and that it has no part in.
	pairsFromTest, pairsToTest, otherPairs = 3, 1, 2
	lastPlaces                             = 2
	// mostWaiting bounds the failures that wait for a late use.
	mostWaiting = 8
)

// inProcess is the number of a goroutine, or the address of a lock or channel.
type inProcess struct {
	child *native.Child
	id    uint64
}

// visit is a passage with its number in the order.
type visit struct {
	native.Passage
	number  int
	process string // see scope
	isTest  bool
}

func (v visit) goroutine() inProcess { return inProcess{child: v.Child, id: v.Goroutine} }
func (v visit) object() inProcess    { return inProcess{child: v.Child, id: v.Object} }
func (v visit) String() string       { return wordsOfPassage(v.Passage, v.process) }

// pair has two uses of a lock or channel in a row, by two goroutines.
type pair [2]visit

// order follows the passages of a test. It is nil unless the run has a record and no delays.
type order struct {
	events  *record.Writer
	callers map[*native.Place]native.Callers
	count   int

	first                    map[inProcess]visit // by goroutine
	last                     map[inProcess]visit // by lock or channel
	fromTest, toTest, others []pair
	places                   []visit
	panics                   map[uint64]*snapshot // by goroutine, while it runs its deferred calls
	waiting                  []*snapshot
}

// snapshot is the order at a failure.
type snapshot struct {
	number int // of the last visit before it
	before []visit
	late   string
	reason string // the detail of the violation, once that is known
	// These say that the clean-up may have started or woken a goroutine.
	hasStarted, hasWoken bool
}

func newOrder(events *record.Writer) *order {
	o := &order{events: events, callers: map[*native.Place]native.Callers{}, first: map[inProcess]visit{}}
	o.begin()
	return o
}

// begin forgets the tests so far.
func (o *order) begin() {
	if o != nil {
		*o = order{
			events: o.events, callers: o.callers, count: o.count, first: o.first,
			last: map[inProcess]visit{}, panics: map[uint64]*snapshot{},
		}
	}
}

// note takes a passage.
func (o *order) note(p native.Passage, process string) {
	if o == nil {
		return
	}
	callers, isKnown := o.callers[p.Place]
	if !isKnown {
		callers = p.Place.Callers()
		o.callers[p.Place] = callers
	}
	switch {
	case p.Child != nil:
	case callers.Panicking:
		o.panics[p.Goroutine] = o.beforePanic(p.Goroutine)
	case callers.Whole: // it has recovered
		delete(o.panics, p.Goroutine)
	}
	if callers.InMainModule && showsOrder(p.Place) {
		o.count++
		o.add(visit{Passage: p, number: o.count, process: process, isTest: runsTest(p)})
	}
}

// showsOrder leaves out the second place of an operation, and the private locks of functions like os.Getenv.
func showsOrder(p *native.Place) bool {
	if p.Operation == abi.SimLock && !slices.Contains([]string{"", "sync", "internal/sync", "context"}, p.Library) {
		return false
	}
	return isOwn(p) && p.Operation != native.Unlocked && p.Operation != abi.SimStarted
}

func (o *order) add(v visit) {
	if _, has := o.first[v.goroutine()]; !has {
		o.first[v.goroutine()] = v
	}
	if !o.callers[v.Place].InOtherModule { // or else they would be those of the failing assertion
		o.places = withLatest(o.places, v, lastPlaces, func(old visit) bool { return old.Place.Name == v.Place.Name })
	}
	if earlier, has := o.last[v.object()]; has && v.Object != 0 && earlier.Goroutine != v.Goroutine {
		o.addPair(pair{earlier, v})
	}
	o.last[v.object()] = v
	for _, s := range o.waiting {
		s.hasStarted = s.hasStarted || v.Place.Operation == native.Starts
		s.hasWoken = s.hasWoken || v.Place.Operation != abi.SimLock && v.Place.Operation != abi.SimReceive
	}
}

func (o *order) addPair(p pair) {
	isSame := func(old pair) bool { return old[0].Place == p[0].Place && old[1].Place == p[1].Place }
	switch {
	case p[0].isTest: // it may have been too early
		o.fromTest = withLatest(o.fromTest, p, pairsFromTest, isSame)
	case p[1].isTest:
		o.toTest = withLatest(o.toTest, p, pairsToTest, isSame)
	default:
		o.others = withLatest(o.others, p, otherPairs, isSame)
	}
	for _, s := range o.waiting {
		hadNotBegun := o.first[p[1].goroutine()].number > s.number
		isOfCleanUp := p[1].isTest || s.hasStarted || s.hasWoken && !hadNotBegun
		followsShown := slices.ContainsFunc(s.before, func(v visit) bool { return v.number == p[0].number })
		if s.late == "" && followsShown && !isOfCleanUp {
			s.late = p[1].String()
			o.tell(s, s.reason)
		}
	}
}

// withLatest appends an item in the place of an equal one, and keeps the last few.
func withLatest[T any](list []T, item T, most int, isSame func(T) bool) []T {
	list = append(slices.DeleteFunc(list, isSame), item)
	return slices.Delete(list, 0, max(0, len(list)-most))
}

// now returns the order so far. A goroutine that has only begun among those visits also shows its first one.
func (o *order) now() *snapshot {
	if o == nil {
		return nil
	}
	visits, oldest := slices.Clone(o.places), o.count
	for _, p := range slices.Concat(o.fromTest, o.toTest, o.others) {
		visits = append(visits, p[:]...)
	}
	shown := map[int]visit{}
	for _, v := range visits {
		shown[v.number], oldest = v, min(oldest, v.number)
	}
	for _, v := range visits {
		if first := o.first[v.goroutine()]; first.number > oldest {
			shown[first.number] = first
		}
	}
	s := &snapshot{number: o.count}
	s.before = slices.SortedFunc(maps.Values(shown), func(a, b visit) int { return cmp.Compare(a.number, b.number) })
	o.waiting = append(o.waiting[max(0, len(o.waiting)-mostWaiting+1):], s)
	return s
}

// beforePanic is now, without the deferred calls that a panic of a goroutine has run.
func (o *order) beforePanic(goroutine uint64) *snapshot {
	if o != nil && o.panics[goroutine] != nil {
		return o.panics[goroutine]
	}
	return o.now()
}

// tell writes the order at a violation to the record.
func (o *order) tell(s *snapshot, reason string) {
	if s == nil || reason == "" {
		return
	}
	s.reason = reason
	var before []string
	for _, v := range s.before {
		before = append(before, v.String())
	}
	o.events.Add(machine, kind.Order, "", "reason", reason, "passages", s.number, "before", before, "late", s.late)
}
