package faults

import "raftsim/sim"

// Population has the processes of a run on which draws may depend. A value names only processes
// that are present. If another process joins, the values in the slots do not change.
type Population struct {
	Present Side // servers and clients of the run; 0: all possible ones
	Spares  Side // the servers that are not members at the beginning
	Lacks   Lacks
	// By moment: multiplies the chance of hazards (nil, or beyond the end: 1).
	MomentWeights []uint32
}

// For returns the noise of one purpose, the zero value for a purpose of another package.
func (k Knobs) For(p sim.Purpose, pop Population) sim.Noise { return k.Noise(p, &pop) }

// Noise is For without copies of k and pop. They must not change while the noise is in use.
func (k *Knobs) Noise(p sim.Purpose, pop *Population) sim.Noise {
	if !isOwnPurpose(p) {
		return sim.Noise{}
	}
	row := kindOf(p)
	draw := row.draw
	n := sim.Noise{Draw: func(w *sim.Words) sim.Value { return draw(k, pop, w) }}
	switch {
	case row.ratio != nil:
		n.Chance = *row.ratio(k)
		if row.scope == ofMoment {
			n.Weights = pop.MomentWeights
		}
	case k.Meet.Zero():
		n.Chance = row.slots(k).Chance
	default:
		n.Chance = row.slots(k).Chance
		n.Draw = func(w *sim.Words) sim.Value {
			v := draw(k, pop, w)
			k.drawMeeting(w, &v)
			return v
		}
	}
	return n
}

// present returns all processes that take part.
func (pop *Population) present() Side {
	if pop.Present == 0 {
		return serverBits | clientBits | ClientsBoth
	}
	return pop.Present | ClientsBoth
}

// members returns the first membership.
func (pop *Population) members() membership {
	m := membership{servers: pop.present() & serverBits}
	if m.voters = m.servers &^ pop.Spares; m.voters == 0 {
		m.voters = m.servers
	}
	return m
}

// drawMeeting draws whether a fault begins near MeetAt instead. It takes two words after all
// others, so the rest of the value does not change. It leaves a calm value unchanged, because a seed file
// cannot hold a fault that has only a time.
func (k *Knobs) drawMeeting(w *sim.Words, v *sim.Value) {
	meets, after := w.Chance(k.Meet), w.Below(uint64(2*max(k.Timeout, 0)))
	if meets && !v.Calm() {
		v.At = max(min(int64(k.MeetAt)+int64(after), int64(k.Window)-1), 0)
	}
}
