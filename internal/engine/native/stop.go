package native

import (
	"sync/atomic"
	"time"

	"raftsim/sim"
)

// Stop makes one run wait for a debugger, before the first turn of a process that fits. From there on, that process has no
// limit of real time.
type Stop struct {
	Proc        sim.ProcID // 0 for any
	At          sim.Time
	Step        uint64
	IsOptimized bool // the program is built as without a stop, so a debugger misses some variables
	// Wait returns when the run may go on. pid is the real process.
	Wait func(proc sim.ProcID, at time.Duration, pid int, program *Binary)

	isArmed, isTaken, isReached atomic.Bool
}

// Arm lets the next run stop.
func (s *Stop) Arm() {
	s.isReached.Store(false)
	s.isArmed.Store(true)
}

// Take is called at the start of each run. It returns nil unless that run must stop. s may be nil.
func (s *Stop) Take() *Stop {
	if s == nil || !s.isArmed.Swap(false) {
		return nil
	}
	s.isTaken.Store(true)
	return s
}

// Missed reports whether the run has not come to the stop. s may be nil.
func (s *Stop) Missed() bool { return s != nil && s.isTaken.Load() && !s.isReached.Load() }

// For returns the Config.Debug of a process. s may be nil.
func (s *Stop) For(k *sim.Kernel, proc sim.ProcID, program *Binary) func(pid int) bool {
	if s == nil || s.Proc != 0 && s.Proc != proc {
		return nil
	}
	return func(pid int) bool {
		if k.Now() < s.At || k.Steps() < s.Step {
			return false
		}
		isFirst := !s.isReached.Swap(true)
		if isFirst {
			s.Wait(proc, time.Duration(k.Now()), pid, program)
		}
		return isFirst
	}
}

// WantsVariables reports whether the program must be built without optimizations. s may be nil.
func (s *Stop) WantsVariables() bool { return s != nil && !s.IsOptimized }
