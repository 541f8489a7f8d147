package abi

// This file is also compiled into the runtime of guests with C code. The host has the masks of their threads and the
// pending signals. The guest has the handlers, and builds their frames.

// These calls have numbers that Linux leaves free.
const (
	SimThreadBegins = 400 + iota // (id of the new thread), which inherits the caller's mask
	SimThreadEnds                // (exit code)
	SimTakeSignal                // (address of a siginfo_t); the result is the signal whose handler must run, or 0
	SimBeginHandler              // (signals to block, address for the mask that holds after the handler)
	SimEndHandler                // (that mask)
)

// SimInterrupt is the event for a thread that must call SimTakeSignal. Data is its id, or 0 for any idle thread.
const SimInterrupt = 16

// SimClockSteps is the event for a step of the wall clock.
const SimClockSteps = SimInterrupt + 1

// SimRestart is the error number of an interrupted call that SA_RESTART repeats. Without that flag it becomes EINTR.
const SimRestart = 512

// SimSignalHeader is the header with the words that follow it in its last page.
type SimSignalHeader struct {
	SimHeader
	Thread    int64 // the id of the C thread that waits for the host's answer, or 0
	Signalled bool  // a part of that answer: the thread must call SimTakeSignal
}

// SimBadBuffer is a call (number): the guest has got a fault while it copied a buffer of that call.
const SimBadBuffer = SimThreadBegins - 1
