package faults

import "raftsim/sim"

// effect is a fault that has struck and is to be ended by the engine: links that are cut, a server
// that stands still, a clock that runs at another rate.
type effect struct {
	of     sim.Disturbance
	active bool
}

// endLater keeps the effect of d until its length is over.
func (e *Engine) endLater(d sim.Disturbance) {
	e.effects = append(e.effects, effect{of: d, active: true})
	e.world.ScheduleHeal(e.kernel.Now().Add(length(d)), uint32(len(e.effects)-1))
}

// Heal ends the effect that ScheduleHeal was called for. It does nothing if HealAll has ended it
// before.
func (e *Engine) Heal(slot uint32) {
	f := &e.effects[slot]
	if !f.active {
		return
	}
	f.active = false
	k := kindOf(f.of.Key.Purpose())
	k.end(e, f.of)
}

// Effect returns the disturbance that Heal(slot) ends, and whether it is still in effect.
func (e *Engine) Effect(slot uint32) (sim.Disturbance, bool) {
	return e.effects[slot].of, e.effects[slot].active
}

// HealAll ends every effect and disarms every aim, because the fault window closes. Clocks keep the
// error that they had from the start, and the membership stays as it is. A disk that stalls goes on
// stalling for the rest of its time, which is at most the grace period.
func (e *Engine) HealAll() {
	for i := range e.effects {
		e.Heal(uint32(i))
	}
	for i := range e.aims {
		e.aims[i].done = true
	}
}
