package gotest

// Many tests seed a generator from the clock, and so does testing/quick. If all runs began at one time, all would test the same
// inputs. The time follows from the schedule, so similar runs vary it too. A case without the line begins at midnight.

import (
	"time"

	"raftsim/internal/engine/native"
	"raftsim/sim"
)

const usualClockSpan, longestClockSpan = time.Hour, 24 * time.Hour

func keyOfClock() sim.Key { return sim.MakeKey(purposeClock, sim.Subject{}) }

// date returns native.Alone.Date.
func (w *world) date() int64 {
	words := sim.KeyedWords(w.seed, keyOfClock())
	return native.UsualDate + words.Between(0, w.clockSpan)
}
