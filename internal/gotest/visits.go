package gotest

// For a record, the runtime reports each operation on a lock, a channel or an atomic variable. Two operations conflict if they
// use one of these, and their order matters. Two loads do not conflict, and neither do two waits for the close of a channel.

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/native"
)

// inProcess is the number of a goroutine, or the address of a lock, a channel or a variable.
type inProcess struct {
	child *native.Child
	id    uint64
}

// visit is one operation of a goroutine.
type visit struct {
	native.Passage
	callers native.Callers
	number  int    // in the order
	process string // see scope
	isTest  bool

	cases  []channelCase // of a select, or the only one of a send or a receive
	chosen int           // a position in cases, or one of the two constants
}

const choseDefault, stillWaits = -1, -2

type channelCase struct {
	channel      uint64
	sends, ready bool
}

func (v *visit) goroutine() inProcess             { return v.inItsProcess(v.Goroutine) }
func (v *visit) inItsProcess(id uint64) inProcess { return inProcess{child: v.Child, id: id} }

// isIncidental reports whether an operation is inside package testing, or inside a call that logs or prints.
func (v *visit) isIncidental() bool {
	return v.IsOutput || slices.ContainsFunc(v.callers.Libraries, func(pkg string) bool { return pkg == "testing" || pkg == "log" || pkg == "log/slog" })
}

// access is what a visit does with one object.
type access struct {
	object  uint64
	changes bool
	isIdle  bool // a select with several cases has not received from that channel
}

// observer implements native.Observer for one run.
type observer struct {
	*scheduler
	callers map[*native.Place]native.Callers
	offers  map[inProcess][]channelCase // by goroutine, for its next select
	current map[inProcess]*visit        // by goroutine
	isSent  map[inProcess]bool          // by channel
	selects map[sourceLine][]string     // see casesAt
}

func newObserver(s *scheduler) *observer {
	return &observer{
		scheduler: s, callers: map[*native.Place]native.Callers{}, offers: map[inProcess][]channelCase{},
		current: map[inProcess]*visit{}, isSent: map[inProcess]bool{}, selects: map[sourceLine][]string{},
	}
}

func (o *observer) visitOf(p native.Passage) *visit {
	if _, isKnown := o.callers[p.Place]; !isKnown {
		o.callers[p.Place] = p.Place.Callers()
	}
	v := &visit{Passage: p, callers: o.callers[p.Place], process: o.scopes[p.Child].process, isTest: runsTest(p)}
	switch p.Place.Operation {
	case native.Selects:
		v.cases, v.chosen = o.offers[v.goroutine()], stillWaits
	case native.Sends, native.Receives:
		v.cases = []channelCase{{channel: p.Object, sends: p.Place.Operation == native.Sends}}
	}
	return v
}

// Acts implements native.Observer.
func (o *observer) Acts(p native.Passage) {
	v := o.visitOf(p)
	o.current[v.goroutine()] = v
	delete(o.offers, v.goroutine())
	for _, c := range v.cases {
		if c.sends {
			o.isSent[v.inItsProcess(c.channel)] = true
		}
	}
	o.order().note(v)
	o.noteOvertaking(v)
}

// Selects implements native.Observer. The select of a step may have no visit, because not each place is reported.
func (o *observer) Selects(step native.SelectStep) {
	goroutine := inProcess{child: step.Child, id: step.Goroutine}
	switch v := o.current[goroutine]; {
	case step.Kind == native.Offers:
		if step.Position == 0 {
			delete(o.offers, goroutine)
			delete(o.current, goroutine)
		}
		o.offers[goroutine] = append(o.offers[goroutine], channelCase{channel: step.Channel, sends: step.Sends})
	case v == nil, len(v.cases) <= max(step.Position, 0):
	case step.Kind == native.IsReady:
		v.cases[step.Position].ready = true
	case step.Channel == v.Object:
		delete(o.current, goroutine)
		o.order().choose(v, step.Position)
		o.noteOvertaking(v)
	}
}

// MakesChannel implements native.Observer.
func (o *observer) MakesChannel(child *native.Child, address uint64) {
	old, order := inProcess{child: child, id: address}, o.order()
	order.settle()
	delete(o.isSent, old)
	delete(order.channels, old)
	delete(order.last, old)
	delete(order.lastChange, old)
}

func (o *observer) order() *order {
	j := o.world.output
	if j.order == nil {
		j.order = newOrder(o)
	}
	return j.order
}

// accessesOf counts the try to send as a change, because a receiver may miss it.
func (o *observer) accessesOf(v *visit) (all []access) {
	if v.cases == nil {
		return []access{{object: v.Object, changes: !v.callers.Commutes}}
	}
	for i, c := range v.cases {
		takesValue := i == v.chosen && o.isSent[v.inItsProcess(c.channel)]
		isIdle := !c.sends && i != v.chosen && v.chosen != choseDefault
		all = append(all, access{object: c.channel, changes: c.sends || takesValue, isIdle: isIdle})
	}
	return all
}

// inOrder sorts visits, and drops nil and repetitions.
func inOrder(visits []*visit) []*visit {
	visits = slices.DeleteFunc(visits, func(v *visit) bool { return v == nil })
	slices.SortFunc(visits, func(a, b *visit) int { return cmp.Compare(a.number, b.number) })
	return slices.Compact(visits)
}
