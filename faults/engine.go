// Which faults are legal, and why the system must survive them.
//
// Cuts. Links may fail in any pattern, in one direction only, for any time, towards servers and
// clients alike. Raft assumes of the network only that it forges no message (paper section 2,
// "delays, partitions, and packet loss, duplication, and reordering"). Safety must hold throughout.
// Progress is owed only while a majority is connected, and again soon after the links have healed.
// So every cut ends, by itself or when the fault window closes.
//
// Crashes and power losses. A server may stop between any two effects and start again from its
// disk. State that it has not made durable must not matter to any other process (paper section 5.1:
// a response leaves when the state is on stable storage). A crash leaves the data that the
// operating system holds, a power loss only the data that was synced. Any number of servers may be
// down, even all at once: a minority costs nothing but time, a majority costs progress until it is
// back. Disks come back as they were, so every acknowledged write is still on a majority of them.
// Only damage loses data.
//
// Outages. A frontend, a load balancer or a registry holds no state that another process relies on.
// It may be out for any time, and come back empty. Clients that have no other way to the servers
// make no progress meanwhile. Fronts are on both sides of a split. A server that is isolated from
// its clients is isolated from fronts, too.
//
// Pauses. A process may stand still for any time while its clock goes on (a garbage collector, a
// hypervisor, a stop signal). It wakes and believes what it last knew. Raft makes no promise about
// speed, so only progress may suffer. In particular, a leader that slept through the election of
// its successor must not answer reads.
//
// Suspended machines. The clock may stand still with the process. The server cannot notice this, so
// a leader may answer from a lease that has long ended. Such answers are outside the contract, and
// everything else holds.
//
// Slow disks. A sync may take any time. The server must not report its data as durable before the
// sync is done, and must do everything else meanwhile.
//
// Full disks. A server that has no space for a snapshot still has its log. It gives the snapshot
// up, and tries again later. Without space for its log it must stop, and nothing is lost.
//
// Operators. Changes of the membership, transfers of leadership and snapshots are duties and not
// faults. They go wrong when a fault comes in between. Clocks, damage and read errors have rules of
// their own, in clock.go, damage.go and readerrors.go.
//
// Moments. The interesting instants are between writing, syncing and sending. A timer never hits
// them. Hazards do.
//
// No fault acts on a process that does not exist, lasts beyond the fault window and its grace
// period, or depends on a draw that another server would shift.

package faults

import (
	"fmt"
	"slices"
	"time"

	"raftsim/sim"
)

// Engine lays out the faults of one run and puts them into effect. The zero value needs Reset. A
// world forwards the two methods of sim.World to it.
type Engine struct {
	Lacks Lacks // set it after Reset

	kernel  *sim.Kernel
	world   World
	knobs   Knobs
	effects []effect
	aims    []aim
	clocks  []clock // by id
	counts  Counts
	stops   int                 // number of crashes and power losses that stopServer has made
	origins map[sim.Key]sim.Key // the aim that a fault came from; only for a sim.EffectListener
}

// Reset makes e the engine of the run of k, which must have been reset before, and keeps the memory
// of e. knobs says how many slots a noisy base has. It does not limit overrides.
func (e *Engine) Reset(k *sim.Kernel, w World, knobs Knobs) {
	*e = Engine{kernel: k, world: w, knobs: knobs, effects: e.effects[:0], aims: e.aims[:0], clocks: e.clocks[:0]}
}

// Lay asks for the fate of every slot and queues the faults that result. Then it puts those into
// effect that a run begins with. It is called once, when the world is complete.
func (e *Engine) Lay() {
	fates := e.kernel.Fates()
	for p := range purposes {
		if isTimed(p) && fates.Active(p) {
			e.forSlots(p, e.layOut)
		}
	}
	for _, d := range fates.Overrides() {
		if isTimed(d.Key.Purpose()) && !e.isSlot(d.Key) && e.exists(d.Key) {
			e.layOut(d.Key)
		}
	}
	e.startAllPermanent()
}

func (e *Engine) startAllPermanent() {
	for p := range purposes {
		if kindOf(p).scope == ofStart && e.kernel.Fates().Active(p) {
			e.startPermanent(p)
		}
	}
}

// LayGiven and LayDrawn together take the place of Lay in a world whose random faults begin later.
// LayGiven queues the timed overrides of the case, and puts the faults into effect that a run begins with.
func (e *Engine) LayGiven() {
	fates := e.kernel.Fates()
	for _, d := range fates.Overrides() {
		if isTimed(d.Key.Purpose()) && e.exists(d.Key) {
			e.layOut(d.Key)
		}
	}
	e.startAllPermanent()
}

// LayDrawn asks for the fate of every slot without an override. The noise must not draw a time that
// has passed.
func (e *Engine) LayDrawn() {
	fates := e.kernel.Fates()
	for p := range purposes {
		if !isTimed(p) || !fates.Active(p) {
			continue
		}
		e.forSlots(p, func(key sim.Key) {
			if !e.isOverridden(key) {
				e.layOut(key)
			}
		})
	}
}

// isOverridden reports whether the case has a line for a key.
func (e *Engine) isOverridden(key sim.Key) bool {
	return slices.ContainsFunc(e.kernel.Fates().Overrides(), func(d sim.Disturbance) bool { return d.Key == key })
}

// forSlots visits the slots of p that the knobs provide.
func (e *Engine) forSlots(p sim.Purpose, do func(sim.Key)) {
	n := e.knobs.slotsOf(p).Count
	if n == 0 {
		return
	}
	each := func(a, b sim.ProcID) {
		for i := range n {
			do(sim.MakeKey(p, sim.Subject{A: a, B: b, Ordinal: i}))
		}
	}
	switch kindOf(p).scope {
	case ofServer, ofProcess:
		for _, id := range e.world.Servers() {
			each(id, 0)
		}
	case ofFront:
		for _, id := range e.world.Fronts() {
			each(id, 0)
		}
	case ofDamaged:
		damageable := e.damageable()
		for _, id := range e.world.Servers() {
			if damageable.Has(id) {
				each(id, 0)
			}
		}
	case ofPair:
		for _, from := range e.world.Servers() {
			for _, to := range e.world.Servers() {
				if from != to {
					each(from, to)
				}
			}
		}
	case ofRun:
		each(0, 0)
	}
}

// isSlot reports whether forSlots visits key.
func (e *Engine) isSlot(key sim.Key) bool {
	s, scope := key.Subject(), kindOf(key.Purpose()).scope
	if s.Ordinal >= e.knobs.slotsOf(key.Purpose()).Count || !e.exists(key) {
		return false
	}
	switch scope {
	case ofFront:
		return true
	case ofDamaged:
		return e.damageable().Has(s.A)
	}
	return e.isServerOrNone(s.A) && e.isServerOrNone(s.B)
}

// exists reports whether the run has the subject of a timed key. A case may name processes that a
// smaller world lacks. They stay calm.
func (e *Engine) exists(key sim.Key) bool {
	s, k := key.Subject(), kindOf(key.Purpose())
	if k.aim() {
		return s.Ordinal < AimedOrdinal
	}
	switch k.scope {
	case ofPair:
		return s.A != s.B && e.takesPart(s.A) && e.takesPart(s.B)
	case ofFront:
		return e.isFront(s.A)
	case ofServer, ofDamaged:
		return e.isServer(s.A)
	case ofProcess:
		return e.isServer(s.A) || e.isClient(s.A)
	}
	return true
}

func (e *Engine) takesPart(id sim.ProcID) bool {
	return e.isServer(id) || e.isClient(id) || e.isFront(id)
}
func (e *Engine) isServer(id sim.ProcID) bool       { return slices.Contains(e.world.Servers(), id) }
func (e *Engine) isClient(id sim.ProcID) bool       { return slices.Contains(e.world.Clients(), id) }
func (e *Engine) isFront(id sim.ProcID) bool        { return slices.Contains(e.world.Fronts(), id) }
func (e *Engine) isServerOrNone(id sim.ProcID) bool { return id == 0 || e.isServer(id) }

func (e *Engine) layOut(key sim.Key) {
	v := e.kernel.Fates().Ask(key, e.kernel.Now(), 0)
	if v.Calm() {
		return
	}
	d := sim.Disturbance{Key: key, Value: v}
	e.tellEffect(key, false) // until it strikes
	if isAim(key.Purpose()) {
		e.queueAim(d)
	} else {
		e.kernel.Lay(d)
	}
}

// startPermanent asks for the fate of every server at the start, and puts it into effect.
func (e *Engine) startPermanent(p sim.Purpose) {
	for _, id := range e.world.Servers() {
		key := sim.MakeKey(p, sim.Subject{A: id})
		if v := e.kernel.Fates().Ask(key, e.kernel.Now(), 0); !v.Calm() {
			e.Disturb(sim.Disturbance{Key: key, Value: v})
		}
	}
}

// Disturb implements sim.World. It panics on a disturbance that does not strike at a time of its
// own.
func (e *Engine) Disturb(d sim.Disturbance) {
	p := d.Key.Purpose()
	k := kindOf(p)
	if k.strike == nil {
		panic(fmt.Sprintf("faults: purpose %d is not a timed fault", p))
	}
	stops := e.stops
	struck := k.strike(e, d)
	e.tellEffect(d.Key, struck || e.stops > stops) // some faults stop a server before they fail
	if !struck {
		return
	}
	e.counts.add(p)
	if k.end != nil {
		e.endLater(d)
	}
}

// tellEffect tells a listener whether a fault has changed anything. An aim has if one of its faults has.
func (e *Engine) tellEffect(key sim.Key, yes bool) {
	l := e.kernel.Fates().EffectListener()
	if l == nil {
		return
	}
	l.TookEffect(key, yes)
	if aim, ok := e.origins[key]; ok && yes {
		l.TookEffect(aim, true)
	}
}

// nextInstant returns the time at which a fault strikes that an aim becomes now.
func (e *Engine) nextInstant() int64 { return int64(e.kernel.Now() + 1) }

// stop ends the process of the server that d is about, or takes its power, for the length of d. It
// reports whether the server was up.
func (e *Engine) stop(d sim.Disturbance, power bool) bool {
	return e.stopServer(subject(d), power, length(d))
}

func (e *Engine) stopServer(id sim.ProcID, power bool, down time.Duration) bool {
	limit, hasLimit := e.world.(interface{ MayStop(id sim.ProcID) bool })
	if !e.world.Up(id) || hasLimit && !limit.MayStop(id) {
		return false
	}
	e.stops++
	if power {
		e.world.PowerLoss(id, down)
	} else {
		e.world.Crash(id, down)
	}
	return true
}

// blackout takes the power of a side, and reports whether any of its servers was up.
func (e *Engine) blackout(d sim.Disturbance) (hit bool) {
	for _, id := range e.world.Servers() {
		if Side(d.Value.N).Has(id) && e.stopServer(id, true, length(d)) {
			hit = true
		}
	}
	return hit
}

// pause stops the machine of a server that is up.
func (e *Engine) pause(d sim.Disturbance) bool {
	if !e.world.Up(subject(d)) {
		return false
	}
	e.world.Pause(subject(d))
	return true
}

// suspend stops the machine of a server that is up, and its clock.
func (e *Engine) suspend(d sim.Disturbance) bool {
	w, able := e.world.(interface{ Suspend(id sim.ProcID) })
	if !able || !e.world.Up(subject(d)) {
		return false
	}
	w.Suspend(subject(d))
	return true
}

// wake takes back one suspend.
func (e *Engine) wake(d sim.Disturbance) {
	e.world.(interface{ Wake(id sim.ProcID) }).Wake(subject(d))
}

// fillDuringSnapshot makes a server that is up begin a snapshot, for which its disk has no space.
func (e *Engine) fillDuringSnapshot(d sim.Disturbance) bool {
	w, able := e.world.(interface {
		SnapshotNoSpace(id sim.ProcID, length time.Duration, atSync bool) bool
	})
	return able && e.world.Up(subject(d)) && w.SnapshotNoSpace(subject(d), length(d), d.Value.N == 1)
}

// hold holds back what a server sends. It arrives when the time of d is over.
func (e *Engine) hold(d sim.Disturbance) bool {
	w, able := e.world.(interface {
		Hold(id sim.ProcID, sent, arrive time.Duration)
	})
	if able {
		w.Hold(subject(d), min(time.Duration(d.Value.N), length(d)), length(d))
	}
	return able
}

// slow makes a server slower, or ends that. It reports whether the server was up.
func (e *Engine) slow(d sim.Disturbance, begin bool) bool {
	w, able := e.world.(interface {
		Slow(id sim.ProcID, step, length time.Duration)
		SpeedUp(id sim.ProcID, step time.Duration)
	})
	switch {
	case !able:
	case !begin:
		w.SpeedUp(subject(d), time.Duration(d.Value.N))
	case e.world.Up(subject(d)):
		w.Slow(subject(d), time.Duration(d.Value.N), length(d))
		return true
	}
	return false
}

// shortenTimeouts bounds the random part of the election timeouts of a server.
func (e *Engine) shortenTimeouts(d sim.Disturbance) bool {
	w, able := e.world.(interface {
		ShortenTimeouts(id sim.ProcID, most time.Duration)
	})
	if able {
		w.ShortenTimeouts(subject(d), length(d))
	}
	return able
}

// crashAgain lays the crashes of a crash loop. Each comes up to a tenth of T after the last start.
func (e *Engine) crashAgain(a *aim) time.Duration {
	who, pick, _ := decodePick(a.what.Value.N)
	m := e.membership()
	id := choose(m.voters|m.learners, pick).First()
	if leader := e.world.Leader(); who == 0 && leader != 0 {
		id = leader
	}
	at, unit := e.nextInstant(), int64(e.fraction(1000))
	end := at + a.what.Value.For
	for i := 0; i < seriesMax && at < end && id != 0; i++ {
		down := unit * (1 + int64(hash(pick<<8|uint64(i))%100))
		e.aimed(a, i, PurposeCrashAt, sim.Subject{A: id}, sim.Value{At: at, For: down})
		at += down + unit*(1+int64(hash(pick<<8|uint64(i)|1<<32)%100))
	}
	return 0
}

// stall stops the disk of a server that is up.
func (e *Engine) stall(d sim.Disturbance) bool {
	if !e.world.Up(subject(d)) {
		return false
	}
	e.world.StallDisk(subject(d), length(d))
	return true
}

// Counts returns how often faults took effect so far, hazards apart. Those are in Hazards.Counts.
func (e *Engine) Counts() Counts { return e.counts }
