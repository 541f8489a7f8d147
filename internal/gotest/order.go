package gotest

// The record gets the last pairs of conflicting operations before each failure, and the first operation that comes too late.

import (
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
)

const (
	// A failure gets so many of the last pairs that the test begins, that it ends, and that it has no part in.
	pairsFromTest, pairsToTest, otherPairs = 3, 1, 2
	lastPlaces                             = 2
	// mostWaiting bounds the failures that wait for a late use.
	mostWaiting    = 8
	mostIncidental = 32
)

// pair has two conflicting operations of two goroutines.
type pair [2]*visit

// order follows the visits of a test. It is nil unless the run has a record.
type order struct {
	observer *observer
	count    int

	first                    map[inProcess]*visit // by goroutine
	last, lastChange         map[inProcess]*visit // by object
	unsettled                *visit               // the newest one, which may still take its default
	fromTest, toTest, others []pair
	places                   []*visit
	incidental               []*visit // the last ones, each with the number of the visit before it
	channels                 map[inProcess]*channel
	choices                  [][]*visit           // a select with several ready cases, and what has made them ready
	rivals                   [][]*visit           // a send, its receive, and another receiver
	panics                   map[uint64]*snapshot // by goroutine, while it runs its deferred calls
	waiting                  []*snapshot
}

// snapshot is the order at a failure.
type snapshot struct {
	number   int // of the last visit before it
	before   []*visit
	texts    []string // of those visits
	whole    []string // the same, with the incidental ones
	channels []string // see channelTexts
	late     string
	reason   string // the detail of the violation, once that is known
	// These say that the clean-up may have started or woken a goroutine.
	hasStarted, hasWoken bool
}

func newOrder(of *observer) *order {
	o := &order{observer: of, first: map[inProcess]*visit{}}
	o.begin()
	return o
}

// begin forgets the tests so far.
func (o *order) begin() {
	if o != nil {
		*o = order{
			observer: o.observer, count: o.count, first: o.first, channels: map[inProcess]*channel{},
			last: map[inProcess]*visit{}, lastChange: map[inProcess]*visit{}, panics: map[uint64]*snapshot{},
		}
	}
}

// note takes a visit that begins.
func (o *order) note(v *visit) {
	o.settle()
	switch {
	case v.Child != nil:
	case v.callers.Panicking:
		o.panics[v.Goroutine] = o.beforePanic(v.Goroutine)
	case v.callers.Whole: // it has recovered
		delete(o.panics, v.Goroutine)
	}
	switch isShown := v.callers.InMainModule && showsOrder(v.Place); {
	case isShown && v.isIncidental():
		v.number = o.count
		o.incidental = withLatest(o.incidental, v, mostIncidental, func(*visit) bool { return false })
	case isShown:
		o.unsettled = v
	default:
		for _, c := range v.cases { // the count of its values is no longer right
			delete(o.channels, v.inItsProcess(c.channel))
		}
	}
	if v.cases == nil || len(o.waiting) > 0 { // after a failure, no further visit may come
		o.settle()
	}
}

// choose takes the end of a select. One that has waited comes after the operation that has woken it.
func (o *order) choose(v *visit, position int) {
	v.chosen = position
	hasWaited := v.number > 0 && v.Place.Operation == native.Selects && !v.isIncidental()
	o.settle()
	if hasWaited {
		o.add(v)
	}
}

// begun counts the visits so far.
func (o *order) begun() int {
	if o.unsettled != nil {
		return o.count + 1
	}
	return o.count
}

func (o *order) settle() {
	if v := o.unsettled; v != nil {
		o.unsettled = nil
		o.add(v)
	}
}

// showsOrder leaves out the second place of an operation, and the private locks of functions like os.Getenv.
func showsOrder(p *native.Place) bool {
	if p.Operation == abi.SimLock && !slices.Contains([]string{"", "sync", "internal/sync", "context"}, p.Library) {
		return false
	}
	return isOwn(p) && p.Operation != native.Unlocked && p.Operation != abi.SimStarted
}

func (o *order) add(v *visit) {
	o.count++
	v.number = o.count
	if _, has := o.first[v.goroutine()]; !has {
		o.first[v.goroutine()] = v
	}
	isLoad := v.callers.Commutes && v.Place.Operation == native.Atomic
	if !v.callers.InOtherModule && !isLoad { // in another module, they would be those of the failing assertion
		o.places = withLatest(o.places, v, lastPlaces, func(old *visit) bool { return old.Place.Name == v.Place.Name })
	}
	for _, a := range o.observer.accessesOf(v) {
		if a.object == 0 || a.isIdle {
			continue
		}
		object := v.inItsProcess(a.object)
		earlier := o.lastChange[object]
		if a.changes {
			earlier = o.last[object]
			o.lastChange[object] = v
		}
		o.last[object] = v
		if earlier != nil && earlier.Goroutine != v.Goroutine {
			o.addPair(pair{earlier, v})
		}
	}
	o.useChannels(v)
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
		followsShown := slices.Contains(s.before, p[0])
		if s.late == "" && followsShown && !isOfCleanUp {
			s.late = o.observer.wordsOfVisit(p[1])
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
	o.settle()
	visits := slices.Clone(o.places)
	for _, p := range slices.Concat(o.fromTest, o.toTest, o.others) {
		visits = append(visits, p[:]...)
	}
	visits = inOrder(visits)
	for _, v := range visits {
		if first := o.first[v.goroutine()]; first.number > visits[0].number && !first.callers.Commutes {
			visits = append(visits, first)
		}
	}
	s := &snapshot{number: o.count, before: inOrder(visits), channels: o.channelTexts()}
	for _, v := range s.before {
		s.texts = append(s.texts, o.observer.wordsOfVisit(v))
	}
	whole := slices.Concat(s.before, o.incidental)
	slices.SortStableFunc(whole, func(a, b *visit) int { return a.number - b.number })
	for _, v := range whole {
		s.whole = append(s.whole, o.observer.wordsOfVisit(v))
	}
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
	o.observer.world.stage.Events.Add(machine, kind.Order, "", "reason", reason, "passages", s.number, "before", s.texts, "channels", s.channels, "late", s.late, "whole", s.whole)
}
