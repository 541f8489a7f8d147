package nemesis

// This file keeps faults from the servers whose table has them in its key except. Many faults get their server only during the
// run, so each is checked when its time has come. That includes the lines of a case.

import (
	"slices"

	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// Excepts reports whether a process must not get the faults of a purpose.
func (n *Nemesis) Excepts(id sim.ProcID, p sim.Purpose) bool {
	isServer := id > 0 && int(id) <= n.config.Servers
	return isServer && slices.ContainsFunc(n.file.RoleOf(id, n.config.Servers).Except, func(name string) bool { return name == FamilyOf(p) })
}

// ExceptedSide returns the servers that must not get the faults of a purpose.
func (n *Nemesis) ExceptedSide(p sim.Purpose) (side faults.Side) {
	for _, id := range n.servers {
		if n.Excepts(id, p) {
			side |= faults.SideOf(id)
		}
	}
	return side
}

// MaskExcepted switches off the faults that have no time of their own, such as those at a call of the disk. It counts the lines
// that it drops, by their family.
func (n *Nemesis) MaskExcepted(v *sim.Vocabulary, s *stage.Setup) (dropped evidence.ByName) {
	for i, role := range n.file.Lineup(n.config.Servers) {
		if role.Except == nil {
			continue
		}
		mask := sim.Mask{A: sim.ProcID(i + 1)}
		for _, spec := range v.Specs() {
			if p := spec.Purpose; n.Excepts(mask.A, p) {
				mask.Purposes[p/64] |= 1 << (p % 64)
			}
		}
		s.Masks, s.Overrides = append(slices.Clip(s.Masks), mask), slices.Clone(s.Overrides)
	}
	for i, d := range s.Overrides {
		if p := d.Key.Purpose(); n.Excepts(d.Key.Subject().A, p) && !v.Spec(p).Timed {
			s.Overrides[i].Value = sim.Value{}
			dropped.Add(FamilyOf(p), 1)
		}
	}
	return dropped
}

// WithoutExcepted returns what is left of a timed fault, if anything is.
func (n *Nemesis) WithoutExcepted(d sim.Disturbance) (rest sim.Disturbance, isLeft bool) {
	switch id, p := d.Key.Subject().A, d.Key.Purpose(); {
	case n.Excepts(id, p):
		return d, false
	case p == PurposeAimed || p == PurposeAtSend:
		targets := n.Resolve(d)
		isHit := func(t sim.Disturbance) bool { return !n.Excepts(t.Key.Subject().A, t.Key.Purpose()) }
		return d, len(targets) == 0 || slices.ContainsFunc(targets, isHit)
	case p == PurposeTimeJump: // it pauses all servers
		return d, n.ExceptedSide(p) == 0
	case p == faults.PurposeBlackout && n.ExceptedSide(p) != 0:
		d.Value.N &^= int64(n.ExceptedSide(p))
		return d, d.Value.N != 0
	case p == faults.PurposeDamage && n.Excepts(id, faults.PurposePowerAt):
		d.Value.For = 0 // the time without power
	case p == faults.PurposeReadErrors && (n.Excepts(id, faults.PurposePowerAt) || n.Excepts(id, faults.PurposeCrashAt)):
		d.Value = faults.LimitStop(d.Value, Stops(func(p sim.Purpose) bool { return Permits(n.file, p) && !n.Excepts(id, p) }))
	}
	return d, true
}
