package faults

import (
	"cmp"
	"fmt"
	"strings"

	"raftsim/sim"
)

// Describe returns one line with the faults that are on, their frequency, and the faults that are
// off.
func (c Choice) Describe() string {
	m, k := &c.Messages, &c.Knobs
	order := ""
	if m.FIFO {
		order = " in order"
	}
	if c.Faultless {
		return fmt.Sprintf("swarm %s: no faults, messages%s", c.Profile, cmp.Or(order, " in any order"))
	}
	density := "dense"
	if m.Sparse {
		density = "sparse"
	}
	parts := []string{fmt.Sprintf("swarm %s: fault events %d", c.Profile, c.Events)}
	messages := list{}
	messages.add("lost", m.Lost, "")
	messages.add("doubled", m.Doubled, fmt.Sprintf(" %s %v", m.DoubledShape, m.DoubledMean))
	messages.add("late", m.Late, fmt.Sprintf(" %s %v", m.LateShape, m.LateMean))
	parts = append(parts, "messages "+density+order+messages.String())
	for _, f := range [...]struct {
		family family
		name   string
	}{
		{cuts, "partitions"}, {crashes, "crashes"}, {pauses, "pauses"}, {damages, "damage of " + k.Damageable.String()},
		{memberships, "membership"}, {operations, "operations"},
	} {
		if c.Profile.has(f.family) {
			parts = append(parts, f.name+listOf(k, f.family).String())
		}
		if f.family == crashes && c.CrashLoop {
			parts = append(parts, "a crash loop")
		}
	}
	parts = append(parts, fmt.Sprintf("clocks within %dppm", k.ClockDrift))
	if on := listOf(k, clocks); len(on) > 0 {
		parts = append(parts, "clock faults"+on.String())
	}
	if on := listOf(k, outages); len(on) > 0 {
		parts = append(parts, "outages"+on.String())
	}
	return strings.Join(parts, "; ")
}

// listOf lists the kinds of a family that are on: hazards first, then every other kind, followed by
// the aims that become it.
func listOf(k *Knobs, f family) (on list) {
	for p := range purposes {
		if row := kindOf(p); row.family == f && row.scope == ofMoment {
			on.add(row.name, *row.ratio(k), " a moment")
		}
	}
	for p := range purposes {
		if row := kindOf(p); row.family != f || row.slots == nil || row.becomes != 0 {
			continue
		}
		on.addSlots(k, p)
		for aim := range purposes {
			if kindOf(aim).becomes == p {
				on.addSlots(k, aim)
			}
		}
	}
	return on
}

// list has the kinds of faults of a family that are on.
type list []string

func (l *list) add(name string, chance sim.Ratio, more string) {
	if !chance.Zero() {
		*l = append(*l, name+" "+chance.String()+more)
	}
}

func (l *list) addSlots(k *Knobs, p sim.Purpose) {
	if s := k.slotsOf(p); s.Count > 0 {
		*l = append(*l, kindOf(p).name+" "+s.String())
	}
}

func (l list) String() string {
	if len(l) == 0 {
		return " off"
	}
	return " on (" + strings.Join(l, ", ") + ")"
}
