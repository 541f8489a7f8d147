package gotest

// Many tests seed a generator from the clock, and so does testing/quick. If all runs began at one time, all would test the same
// inputs. The time follows from the schedule, so similar runs vary it too. A case without the line begins at midnight.

import (
	"regexp"
	"time"

	"raftsim/internal/servers/native"
	"raftsim/sim"
)

const usualClockSpan, longestClockSpan = time.Hour, 24 * time.Hour

func keyOfClock() sim.Key { return sim.MakeKey(purposeClock, sim.Subject{}) }

// date returns native.Alone.Date.
func (w *world) date() int64 {
	words := sim.KeyedWords(w.seed, keyOfClock())
	return native.UsualDate + words.Between(0, w.clockSpan)
}

// quickInput matches the error of testing/quick, and the input after it.
var quickInput = regexp.MustCompile(`(#\d+: failed on input) .*`)

// withoutInputs returns the lines of a message for its mark. Each seed has other inputs, and all fail at one bug. A case that begins
// at midnight keeps its input, and so its mark.
func (w *world) withoutInputs(message []string) (lines []string) {
	if w.clockSpan == 0 {
		return message
	}
	for _, line := range message {
		lines = append(lines, quickInput.ReplaceAllString(line, "$1"))
	}
	return lines
}
