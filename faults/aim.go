package faults

import (
	"time"

	"raftsim/sim"
)

// aim is a slot that waits for its time, and then for a server in the wanted role.
type aim struct {
	what          sim.Disturbance
	until         sim.Time // no more looks after this time
	leaderLooks   int      // for a leader
	roleLooksLeft int      // looks left for another role; then the leader is the target
	done          bool     // the faults are over
	// Of an aim that becomes several faults: how far it is, and the server that it is about.
	step    int
	subject sim.ProcID
	asked   int      // requests of the current step
	awaits  Event    // it looks again when this happens
	next    sim.Time // it looks again then, whatever happens before
}

// How long an aim looks for a server in its role. Elections and reads are over within a few message
// delays, so the looks for them are close together. Looks are silent and cost no step.
const (
	maxLeaderLooks        = 20  // at most, T/10 apart
	leaderLooksPerTimeout = 10  // per T
	maxRoleLooks          = 400 // for another role, T/100 apart
	roleLooksPerTimeout   = 100
	// T if the knobs have no timeout, because a case has only overrides
	defaultTimeout = 100 * time.Millisecond
)

// queueAim queues the first look of an aim. It does nothing if the case has an override for the
// fault that the aim became. The override replaces the aim, whichever server it names.
func (e *Engine) queueAim(d sim.Disturbance) {
	if e.replaced(d) {
		return
	}
	at := sim.Time(d.Value.At)
	a := aim{what: d, until: at.Add(length(d))}
	if roleOf(d) != roleLeader {
		a.roleLooksLeft = maxRoleLooks
		a.until = a.until.Add(maxRoleLooks * e.fraction(roleLooksPerTimeout))
	}
	e.aims = append(e.aims, a)
	e.kernel.LookAt(at, uint32(len(e.aims)-1))
}

// replaced reports whether the case has an override for a fault that the aim becomes.
func (e *Engine) replaced(d sim.Disturbance) bool {
	k, target := kindOf(d.Key.Purpose()), sim.Key{}
	if k.plot == nil {
		target = resolved(d, 0)
	}
	for _, o := range e.kernel.Fates().Overrides() {
		p, ordinal := o.Key.Purpose(), o.Key.Subject().Ordinal
		if k.plot != nil && isTimed(p) && ordinal >= k.firstOf(d) && ordinal < k.firstOf(d)+seriesMax ||
			k.plot == nil && p == target.Purpose() && ordinal == target.Subject().Ordinal {
			return true
		}
	}
	return false
}

// firstOf returns the first ordinal of the faults that an aim of kind k becomes.
func (k *kind) firstOf(d sim.Disturbance) uint32 { return k.first + d.Key.Subject().Ordinal*seriesMax }

// aimed lays a fault that an aim with several faults becomes. Faults of the same kind and subject
// need different numbers, below seriesMax.
func (e *Engine) aimed(from *aim, number int, p sim.Purpose, subject sim.Subject, v sim.Value) {
	k := kindOf(from.what.Key.Purpose())
	subject.Ordinal = k.firstOf(from.what) + uint32(number)
	e.become(from.what.Key, sim.Disturbance{Key: sim.MakeKey(p, subject), Value: v})
}

// become lays a fault that an aim becomes. A random aim lays no membership that damage could leave without a majority.
func (e *Engine) become(aim sim.Key, fault sim.Disturbance) {
	if fault.Key.Purpose() == PurposeMembers {
		if voters, _, _ := decodeMembers(fault.Value.N); !e.knobs.survivesDamage(voters) && !e.isOverridden(aim) {
			return
		}
		fault.Value = e.Lacks.fit(fault.Value)
	}
	if e.kernel.Fates().EffectListener() != nil {
		if e.origins == nil {
			e.origins = make(map[sim.Key]sim.Key)
		}
		e.origins[fault.Key] = aim
	}
	e.kernel.Resolve(fault)
}

// resolved returns the key of the fault that an aim becomes when its target is id. A fault of the
// run has no subject.
func resolved(d sim.Disturbance, id sim.ProcID) sim.Key {
	becomes := kindOf(d.Key.Purpose()).becomes
	if kindOf(becomes).scope == ofRun {
		id = 0
	}
	return sim.MakeKey(becomes, sim.Subject{A: id, Ordinal: AimedOrdinal + d.Key.Subject().Ordinal})
}

// roleOf returns the role that the target of an aim must have.
func roleOf(d sim.Disturbance) int64 {
	if role := kindOf(d.Key.Purpose()).role; role != nil {
		return role(d.Value.N)
	}
	return roleLeader
}

// fraction returns T/n, or one nanosecond if that is longer.
func (e *Engine) fraction(n time.Duration) time.Duration {
	timeout := e.knobs.Timeout
	if timeout <= 0 {
		timeout = defaultTimeout
	}
	return max(timeout/n, 1)
}

// Look implements sim.World: aim n looks for a server in its role. A look changes nothing unless
// the aim strikes.
func (e *Engine) Look(n uint32) {
	a := &e.aims[n]
	if a.done {
		return
	}
	now := e.kernel.Now()
	if k := kindOf(a.what.Key.Purpose()); k.plot != nil {
		if again := k.plot(e, a); again > 0 {
			e.kernel.LookAt(now.Add(again), n)
		}
		return
	}
	target := sim.ProcID(0)
	if a.roleLooksLeft > 0 {
		a.roleLooksLeft--
		if target = e.inRole(a.what); target == 0 && a.roleLooksLeft > 0 {
			e.kernel.LookAt(now.Add(e.fraction(roleLooksPerTimeout)), n)
			return
		}
	}
	if target == 0 {
		target = e.world.Leader()
	}
	if target == 0 {
		a.leaderLooks++
		if next := now.Add(e.fraction(leaderLooksPerTimeout)); a.leaderLooks < maxLeaderLooks && next <= a.until {
			e.kernel.LookAt(next, n)
		}
		return
	}
	e.resolve(a.what, target)
}

// inRole returns the server that an aim at a winner or a reader looks for, or 0.
func (e *Engine) inRole(d sim.Disturbance) sim.ProcID {
	if roleOf(d) == roleReader {
		return e.world.Reading()
	}
	return e.world.AboutToWin()
}

// resolve turns an aim into a fault of its target. If that fault would change nothing, there is no
// fault.
func (e *Engine) resolve(d sim.Disturbance, target sim.ProcID) {
	k := kindOf(d.Key.Purpose())
	now, later := k.resolve(e, d, target)
	key := resolved(d, target)
	if !now.Calm() {
		e.become(d.Key, sim.Disturbance{Key: key, Value: now})
	}
	if !later.Calm() {
		e.become(d.Key, sim.Disturbance{Key: key.WithOrdinal(againOrdinal + d.Key.Subject().Ordinal), Value: later})
	}
}

// plainRole returns the role of an aim whose value has only the role.
func plainRole(n int64) int64 { return n }

// resolveLength returns a fault that begins at once and has the length of the aim.
func resolveLength(e *Engine, d sim.Disturbance, _ sim.ProcID) (now, later sim.Value) {
	return sim.Value{At: e.nextInstant(), For: d.Value.For}, later
}
