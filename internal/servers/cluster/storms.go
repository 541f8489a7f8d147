package cluster

// A storm is the shape of the faults of a run. Operations cost most of the CPU time, and idle virtual time costs little.
// So a storm with a focus has a long window, a thin load, and many faults of one kind that are aimed in one way.

import (
	"slices"

	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

type storm struct {
	percent int64 // of the seeds have it
	length  int64 // in windows of the file
	density int64 // of the timed faults
	breadth int64 // the percentage of the usual chance that a family has
	focus   focus
}

// focus says at what a storm aims most of its faults.
type focus uint8

const (
	noFocus         focus = iota
	focusPlaces           // a server ends at a place, after its other goroutines have gone on for a while
	focusLog              // at log lines, milestones and recoveries
	focusLeader           // at one leader after the other, just after it has sent data
	focusRequests         // a server restarts or is cut off, during or just after an operation of any kind
	focusMajorities       // at the one server that two majorities share; see layRounds
)

// storms has each storm with its share of the seeds. A cluster that is down all the time has nothing to lose, so most
// storms have few families. A mistake that needs several changes of the leader needs a long or a dense one.
var storms = [...]storm{
	{percent: 10, length: 1, density: 1, breadth: 30},
	{percent: 5, length: 1, density: 1, breadth: 55},
	{percent: 5, length: 1, density: 1, breadth: 100},
	{percent: 5, length: 2, density: 1, breadth: 30},
	{percent: 5, length: 2, density: 1, breadth: 55},
	{percent: 5, length: 1, density: 2, breadth: 30},
	{percent: 5, length: 2, density: 2, breadth: 30},
	{percent: 10, length: 3, density: 1, breadth: 10, focus: focusPlaces},
	{percent: 5, length: 2, density: 1, breadth: 10, focus: focusPlaces},
	{percent: 5, length: 3, density: 1, breadth: 10, focus: focusLog},
	{percent: 5, length: 2, density: 1, breadth: 10, focus: focusLog},
	{percent: 15, length: 3, density: 1, breadth: 10, focus: focusLeader},
	{percent: 10, length: 3, density: 1, breadth: 10, focus: focusMajorities},
	{percent: 10, length: 2, density: 1, breadth: 10, focus: focusMajorities},
}

// requestStorm takes its share of the seeds from all others, in cases with triggers.
var requestStorm = storm{percent: 30, length: 2, density: 1, breadth: 10, focus: focusRequests}

// storm draws the storm of the seed.
func (d drawer) storm() storm {
	if d.triggers && d.between("storm of requests", 0, 99) < requestStorm.percent {
		return requestStorm
	}
	const step = 5 // of the shares
	draw := step * d.between("storm", 0, 100/step-1)
	for _, s := range storms {
		draw -= s.percent
		if draw < 0 {
			return s
		}
	}
	panic("the shares of the storms must add up to 100")
}

// faults returns by how much the storm multiplies the number of timed faults.
func (s storm) faults() uint32 { return uint32(s.length * s.density) }

// usualSlots is the number of slots of a timed fault in the mildest storm.
const usualSlots = 2

// focusOf returns the focus of a seed, if the file permits its faults.
func focusOf(f *clusterfile.File, d drawer) focus {
	focus := d.storm().focus
	if focus == focusMajorities {
		if slices.ContainsFunc(waysOut(), func(p sim.Purpose) bool { return permits(f, p) }) {
			return focus
		}
		return noFocus
	}
	if _, some := drawBlow(f, new(sim.Words), focus); !some || !permits(f, purposeAimed) || focus == focusPlaces && !permits(f, purposeGoroutine) {
		return noFocus
	}
	return focus
}

// chosen reports whether the mixed run of a seed has a family. Each run has only some, so that no
// fault hides the effects of the others in all runs. If the file permits few families, each is in more runs.
func chosen(f *clusterfile.File, d drawer, family family) bool {
	if !slices.Contains(f.Survives, family.name) {
		return false
	}
	percent, focus, draw := family.percent, focusOf(f, d), d.between(family.name, 0, 99)
	switch {
	case focus == focusMajorities && family.name == "rot":
		return draw < 75
	case focus == focusMajorities && (family.name == "aimed" || family.name == "goroutine"): // a bare majority has no server to spare
		return draw < 30
	case focus == focusRequests && family.name == "goroutine": // each restart reports its places anew
		return draw < 30
	case focus != noFocus && family.name == "aimed", focus == focusPlaces && family.name == "goroutine":
		return true
	}
	if !slices.Contains([]string{"torn", "goroutine", "aimed"}, family.name) { // these stop no server for long
		percent = percent * d.storm().breadth / 100
	}
	if len(f.Survives) <= 3 {
		percent = 90
	} else if focus == noFocus {
		percent = max(percent, 150/int64(len(f.Survives)))
	}
	return draw < percent
}

// drawBlow draws one of the blows that the file permits, with the weights of a focus.
func drawBlow(f *clusterfile.File, words *sim.Words, focus focus) (blow uint8, some bool) {
	var sum uint64
	for i, b := range blows() {
		if weight := b.weights[focus]; weight > 0 && permits(f, b.purpose) {
			if sum += weight; words.Below(sum) < weight {
				blow = uint8(i)
			}
		}
	}
	return blow, sum > 0
}

// blowOfFocus draws a blow at what the storm aims at. Two of three storms have only one.
func (w *world) blowOfFocus(words *sim.Words, focus focus) (blow uint8, some bool) {
	if same := sim.KnobWords(w.config.Seed, "focus.blow"); same.Below(3) != 0 {
		words = &same
	}
	return drawBlow(w.file, words, focus)
}

// thinning returns by how much the storm multiplies the pauses of the clients.
func (w *world) thinning() int64 {
	if w.focus == noFocus {
		return 1
	}
	return 2 << w.drawer.between("focus.load", 0, 2)
}
