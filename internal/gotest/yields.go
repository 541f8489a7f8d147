package gotest

// Code takes no time, so even the shortest delay lasts until all other goroutines wait. A yield is finer: its goroutine stays
// ready, and gets a new rank. Yields come on top of the delays of a seed, because only those let a timer overtake a goroutine.

import (
	"fmt"
	"strconv"
	"strings"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/native"
	"raftsim/sim"
)

// yieldingPassages is the number of first passages of a place that yield. Delays mostly miss these.
const yieldingPassages = 4

// IsYield reports whether a line of a case is a yield. Its Value.N is the rank.
func IsYield(d sim.Disturbance) bool { return d.Key.Purpose() == purposeDelay && d.Value.N > 0 }

// yieldsAt leaves out new goroutines, which draw a rank anyway.
func (s *scheduler) yieldsAt(p *native.Place, passage uint64) bool {
	return s.plan.yields && passage < yieldingPassages && p.Operation != native.Starts
}

// drawYield does not use the words of the site, so that its delays stay the same. In half of the seeds, most yields let all
// other goroutines go first. Two goroutines with the same code then stay side by side.
func (s *scheduler) drawYield(at *site) int64 {
	seed := s.world.config.Seed
	ofRun, ofPassage := sim.KnobWords(seed, "yields"), sim.KnobWords(seed^at.id<<32^at.passage<<24, "yield")
	if ofRun.Below(2) == 0 && ofPassage.Below(4) > 0 {
		return abi.SimLastRank
	}
	return ofPassage.Between(1, abi.SimLastRank)
}

// pauseFormat has the forms "12ms" and "yield 417".
type pauseFormat struct{ sim.DelayFormat }

const yieldWord = "yield"

func (f pauseFormat) Form() string { return f.DelayFormat.Form() + ", or yield 999" }

func (f pauseFormat) Append(dst []byte, v sim.Value) []byte {
	if v.N > 0 {
		return fmt.Append(dst, yieldWord+" ", v.N)
	}
	return f.DelayFormat.Append(dst, v)
}

func (f pauseFormat) Parse(s string) (sim.Value, error) {
	digits, isYield := strings.CutPrefix(s, yieldWord)
	if !isYield {
		return f.DelayFormat.Parse(s)
	}
	rank, err := strconv.ParseInt(strings.TrimSpace(digits), 10, 64)
	if err != nil || rank < 1 || rank > abi.SimLastRank {
		return sim.Value{}, fmt.Errorf("value %q: must be yield 1 to yield %d", s, abi.SimLastRank)
	}
	return sim.Value{N: rank}, nil
}
