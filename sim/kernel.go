package sim

import (
	"fmt"
)

// Event happens to one process at one point in virtual time. It has 24 bytes and is copied by
// value.
type Event struct {
	At      Time
	order   uint64 // class:8 | sequence:56
	To      ProcID
	Kind    uint8  // defined by the receiver; part of the digest
	Flags   uint8  // defined by the receiver; part of the digest
	Payload uint32 // a handle, an incarnation, a small number; not part of the digest
}

// Process is a process that the kernel hosts. While it handles an event, it may schedule other
// events and ask for fates.
type Process interface {
	// Deliver handles ev.
	Deliver(ev Event)
	// Fold adds to d the data behind ev that is not in its fields, such as the bytes of a message.
	// The kernel calls it before Deliver. It must not change anything.
	Fold(ev Event, d *Digest)
	// Describe appends one line about ev, without a newline. The kernel calls it before Deliver,
	// and only if the run is traced.
	Describe(ev Event, dst []byte) []byte
}

// World carries out disturbances.
type World interface {
	// Disturb starts d at the current time. It schedules later effects, such as the end of a cut or
	// a restart, as events.
	Disturb(d Disturbance)
	// Look is a silent wake-up of generator slot n. It may read everything, but it may change the
	// run only through Kernel.Resolve.
	Look(n uint32)
}

// At one instant, disturbances strike first. Then come protocol events, timers and silent wake-ups,
// in this order. So a timeout does not fire if a message arrives at the same instant.
const (
	classProtocol = 1
	classTimer    = 2
)

// Bounds limits a run. 0 selects the default.
type Bounds struct {
	Steps        uint64 // per run; default 20,000,000
	InstantSteps uint64 // at one point in time; default 100,000

	// Stop can end the run early. The kernel calls it every 1024 steps. A stopped run has no
	// result: Run returns a *StoppedError. Nil never stops the run.
	Stop Stopper
}

// Stopper ends a run from outside. The kernel calls Stopped on the goroutine of the run.
type Stopper interface{ Stopped() bool }

// RenewedStopper is a Stopper with a limit of real time. A run that is long on purpose calls Renew while it makes progress, and the
// limit then begins again.
type RenewedStopper interface {
	Stopper
	Renew()
}

// stopEvery is the number of steps between two calls of Bounds.Stop.
const stopEvery = 1 << 10

// StoppedError says that Bounds.Stop ended a run.
type StoppedError struct {
	Steps uint64 // steps made before the stop
	At    Time
	Where string // what the system under test was running; "" if unknown
	Test  string // the Go tests that were running, as in checker.Violation.Test
	Tests string // the Go tests that had begun, as in checker.Violation.Tests

	Recorded []Disturbance // until the stop; only real servers list them
}

func (e *StoppedError) Error() string {
	return fmt.Sprintf("the run was stopped at %s, after %d steps", e.At, e.Steps)
}

// BoundError says that a run reached a bound: too many steps, too many steps at one instant, or
// more data than the run can keep.
type BoundError struct {
	Bound string // BoundSteps, BoundInstantSteps, or the name of another bound
	Limit uint64
	At    Time
	Event Event // the event that exceeded the bound
}

// Names of the bounds in Bounds.
const (
	BoundSteps        = "steps"
	BoundInstantSteps = "steps at one instant"
)

func (e *BoundError) Error() string {
	return fmt.Sprintf("bound reached: %d %s at %s", e.Limit, e.Bound, e.At)
}

// Kernel runs processes in virtual time. It has one queue of events, ordered by (time, class,
// sequence), and a queue of waiting disturbances. The zero value needs Reset. It is
// single-threaded.
type Kernel struct {
	now          Time
	sequence     uint64
	events       eventQueue
	waiting      disturbanceHeap // by (time, key), without sequence numbers
	looks        lookHeap        // by (time, slot)
	procs        []Process       // by id; nil if there is none
	hosted       []ProcID
	world        World
	fates        *Fates
	digest       Digest
	steps        uint64
	instantSteps uint64
	bounds       Bounds
	tracer       Tracer
	line         []byte
	stopped      bool
	undigested   bool       // see SkipDigest
	full         BoundError // if Limit is above 0, the run ends after this step
}

// Tracer sees every step of a run: its number, its event, the line of the event, and the digest
// including the event. The line is valid only during the call.
type Tracer interface {
	Step(n uint64, ev Event, line []byte, digest uint64)
}

// DisturbanceTracer is a Tracer that also sees each fault at the time when it strikes. The line is
// valid only during the call.
type DisturbanceTracer interface {
	Tracer
	Disturbed(at Time, line []byte)
}

// Reset prepares k for a run from time 0, and reuses its memory. world and tracer may be nil.
func (k *Kernel) Reset(fates *Fates, world World, bounds Bounds, tracer Tracer) {
	if bounds.Steps == 0 {
		bounds.Steps = 20_000_000
	}
	if bounds.InstantSteps == 0 {
		bounds.InstantSteps = 100_000
	}
	for _, id := range k.hosted {
		k.procs[id] = nil
	}
	*k = Kernel{
		events: k.events.emptied(), waiting: k.waiting[:0], looks: k.looks[:0], procs: k.procs, hosted: k.hosted[:0], line: k.line[:0],
		fates: fates, world: world, bounds: bounds, tracer: tracer,
	}
	if t, ok := tracer.(attached); ok {
		t.attach(k)
	}
}

// Host adds p as process id. It panics if the id is taken, because the two processes would share
// keys.
func (k *Kernel) Host(id ProcID, p Process) {
	if n := int(id) + 1; n > len(k.procs) {
		k.procs = append(k.procs, make([]Process, n-len(k.procs))...)
	}
	if k.procs[id] != nil {
		panic(fmt.Sprintf("sim: process %d is hosted twice", id))
	}
	k.procs[id], k.hosted = p, append(k.hosted, id)
}

// Now returns the current virtual time.
func (k *Kernel) Now() Time { return k.now }

// Steps returns the number of delivered events.
func (k *Kernel) Steps() uint64 { return k.steps }

// Fates returns the decision function of the run.
func (k *Kernel) Fates() *Fates { return k.fates }

// Digest returns the running digest, so that the caller can add final states.
func (k *Kernel) Digest() *Digest { return &k.digest }

// SkipDigest leaves the events of this run out of the digest. That saves time if the digest is not
// needed. Call it after Reset.
func (k *Kernel) SkipDigest() { k.undigested = true }

// Stop ends Run after the current step.
func (k *Kernel) Stop() { k.stopped = true }

// WasStopped reports whether Stop has ended the last Run.
func (k *Kernel) WasStopped() bool { return k.stopped }

// Exceed ends Run after the current step with a *BoundError. Call it when the run would have to
// keep more than limit of something; what names it.
func (k *Kernel) Exceed(what string, limit uint64) { k.full = BoundError{Bound: what, Limit: limit} }

// Schedule adds a protocol event at time ev.At. Events of one instant are delivered in the order in
// which they were scheduled. Schedule panics if the time has passed.
func (k *Kernel) Schedule(ev Event) { k.schedule(ev, classProtocol) }

// ScheduleTimer adds an event that is delivered after all protocol events of its instant.
func (k *Kernel) ScheduleTimer(ev Event) { k.schedule(ev, classTimer) }

func (k *Kernel) schedule(ev Event, class uint64) {
	if ev.At < k.now {
		panic(fmt.Sprintf("sim: event for process %d scheduled at %s, but it is %s", ev.To, ev.At, k.now))
	}
	ev.order = class<<56 | k.sequence
	k.sequence++
	k.events.push(ev)
}

// AllowStep raises the limit of steps of this run by one, for a step in which nothing has happened.
func (k *Kernel) AllowStep() { k.bounds.Steps++ }

// Lay queues a disturbance for the time in its value. It panics if the time has passed.
func (k *Kernel) Lay(d Disturbance) {
	if Time(d.Value.At) < k.now {
		panic(fmt.Sprintf("sim: disturbance laid at %s, but it is %s", Time(d.Value.At), k.now))
	}
	k.waiting.push(d)
}

// NextDisturbance returns the time of the first disturbance that waits, or Never.
func (k *Kernel) NextDisturbance() Time {
	if len(k.waiting) == 0 {
		return Never
	}
	return Time(k.waiting[0].Value.At)
}

// LookAt queues a silent wake-up of generator slot n.
func (k *Kernel) LookAt(at Time, n uint32) { k.looks.push(look{at: at, slot: n}) }

// Resolve queues a disturbance that a generator made during Look. It strikes at least one
// nanosecond later, because disturbances come first at each instant. Resolve does nothing if the
// case already overrides the key.
func (k *Kernel) Resolve(d Disturbance) {
	if Time(d.Value.At) <= k.now {
		d.Value.At = int64(k.now) + 1
	}
	if d, granted := k.fates.Emit(d); granted {
		k.waiting.push(d)
	}
}

// DropDisturbances removes the disturbances and silent wake-ups that still wait.
func (k *Kernel) DropDisturbances() {
	k.waiting = k.waiting[:0]
	k.looks = k.looks[:0]
}

// Run delivers all events up to and including time until, and sets the clock to that time. It
// returns a *BoundError if the run reached a bound. Each step costs one push and one pop of the
// queue: O(log events).
func (k *Kernel) Run(until Time) error {
	k.stopped = false
	for !k.stopped {
		next := Never
		if ev := k.events.first(); ev != nil {
			next = ev.At
		}
		if len(k.waiting) > 0 && Time(k.waiting[0].Value.At) <= next &&
			(len(k.looks) == 0 || Time(k.waiting[0].Value.At) <= k.looks[0].at) {
			d := k.waiting[0]
			if Time(d.Value.At) > until {
				break
			}
			k.waiting.pop()
			k.advance(Time(d.Value.At))
			if t, ok := k.tracer.(DisturbanceTracer); ok {
				k.line = k.fates.vocabulary.AppendLine(k.line[:0], d)
				t.Disturbed(k.now, k.line)
			}
			k.world.Disturb(d)
			continue
		}
		if len(k.looks) > 0 && k.looks[0].at < next {
			l := k.looks[0]
			if l.at > until {
				break
			}
			k.looks.pop()
			k.advance(l.at)
			k.world.Look(l.slot)
			continue
		}
		if next > until || k.events.len() == 0 {
			break
		}
		if err := k.step(); err != nil {
			return err
		}
	}
	if !k.stopped && until != Never {
		k.advance(until)
	}
	return nil
}

func (k *Kernel) advance(to Time) {
	if to > k.now {
		k.now = to
		k.instantSteps = 0
	}
}

func (k *Kernel) step() error {
	ev := k.events.pop()
	k.advance(ev.At)
	if k.steps >= k.bounds.Steps {
		return &BoundError{Bound: BoundSteps, Limit: k.bounds.Steps, At: k.now, Event: ev}
	}
	if k.instantSteps >= k.bounds.InstantSteps {
		return &BoundError{Bound: BoundInstantSteps, Limit: k.bounds.InstantSteps, At: k.now, Event: ev}
	}
	if k.fates.spent {
		k.Exceed("subjects of one kind", lastOrdinals)
	}
	if k.full.Limit > 0 {
		return &BoundError{Bound: k.full.Bound, Limit: k.full.Limit, At: k.now, Event: ev}
	}
	if k.steps%stopEvery == 0 && k.bounds.Stop != nil && k.bounds.Stop.Stopped() {
		return &StoppedError{Steps: k.steps, At: k.now}
	}
	k.steps++
	k.instantSteps++
	if int(ev.To) >= len(k.procs) || k.procs[ev.To] == nil {
		panic(fmt.Sprintf("sim: event for process %d at %s, but no process has this id", ev.To, ev.At))
	}
	p := k.procs[ev.To]
	if !k.undigested {
		k.digest.Word(uint64(ev.At))
		k.digest.Word(uint64(ev.To)<<16 | uint64(ev.Kind)<<8 | uint64(ev.Flags))
		p.Fold(ev, &k.digest)
	}
	if k.tracer != nil {
		k.line = p.Describe(ev, k.line[:0])
		k.tracer.Step(k.steps, ev, printableLine(k.line), k.digest.Sum())
	}
	p.Deliver(ev)
	return nil
}
