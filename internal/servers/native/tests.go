package native

import (
	"time"

	"raftsim/internal/servers/native/abi"
)

// Scheduler delays the goroutines of a program that was built with Source.Test. It takes the place of Config.AtPlace.
type Scheduler interface {
	// BeginsTest is called after the line "=== RUN" of a test that is no subtest. All places are new then. It returns the
	// seed of the random numbers in that test. The child is nil in the first process.
	BeginsTest(*Child) (seed uint64)
	// StartsChild is called before a child runs. It returns the seed of its random numbers.
	StartsChild(*Child) (seed uint64)
	// Passes is called at the first passage of a place. It returns for how long the goroutine stands still, and how many
	// passages of that place follow without a call.
	Passes(Passage) (delay time.Duration, unheard int64)
	// Overtakes is called for some passages during the first delays of a process in a test, which count from 0. same says
	// that the delayed goroutine is at the same lock or channel.
	Overtakes(p Passage, delay int, same bool)
}

// Passage is a goroutine at a place.
type Passage struct {
	Place     *Place
	Child     *Child // nil in the first process
	Goroutine uint64 // its id in stacks
	start     uint64
	places    *places
}

// Function returns the name of the function with which the goroutine began.
func (p Passage) Function() string {
	if f := p.places.symbols.PCToFunc(p.start); f != nil {
		return shortName(f)
	}
	return ""
}

// Operation is what a goroutine of a test does at a place.
type Operation uint8

// Starts is the operation whose delay is that of the new goroutine.
const Starts Operation = abi.SimStart

// When says when a goroutine stands still at such a place.
func (o Operation) When() string {
	return [...]string{
		abi.SimLock: "before it takes a lock", abi.SimUnlocked: "after it has released a lock", abi.SimSend: "before it sends on a channel",
		abi.SimReceive: "before it receives from a channel", abi.SimClose: "before it closes a channel", abi.SimSelect: "before a select",
		abi.SimWaitGroup: "before it changes a WaitGroup", abi.SimSystemCall: "before a system call", abi.SimStart: "before it begins",
		abi.SimStarted: "after a go statement",
	}[o]
}

// inTest answers the call SimPlace of a test.
func (p *Process) inTest(c *call) int64 {
	s, child, words := p.config.Scheduler, p.config.member.child, c.in[0]
	if c.Args[1] == abi.SimBeginsTest {
		return int64(s.BeginsTest(child) >> 1) // a negative result is an error number
	}
	at := frames{operation: Operation(word(words, abi.SimWordOperation))}
	for i := range abi.SimWordOvertaken {
		at.callers[i] = uint64(word(words, i))
	}
	passage := Passage{Place: p.placeAt(at), Child: child, Goroutine: uint64(word(words, abi.SimWordGoroutine)), start: uint64(word(words, abi.SimWordFunction)), places: placesOf(p.binary)}
	switch overtaken := word(words, abi.SimWordOvertaken); {
	case passage.Place == nil:
		return p.putWords(c.Args[2], never)
	case c.Args[1] == abi.SimOvertakes:
		s.Overtakes(passage, int(overtaken/2), overtaken%2 == 1)
		return 0
	}
	delay, unheard := s.Passes(passage)
	p.putWords(c.Args[2], unheard)
	return int64(delay)
}
