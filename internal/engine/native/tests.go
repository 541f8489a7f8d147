package native

import (
	"cmp"
	"time"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/overlay"
	"raftsim/internal/engine/symbols"
)

// Scheduler delays the goroutines of a program that was built with build.Source.Test. It takes the place of Config.AtPlace.
type Scheduler interface {
	// BeginsTest is called after the line "=== RUN" of a top-level test. All places are new then. It returns the
	// seed of the random numbers in that test. The child is nil in the first process.
	BeginsTest(*Child) (seed uint64)
	// StartsChild is called before a child runs. It returns the seed of its random numbers.
	StartsChild(*Child) (seed uint64)
	// Owns is called when a test or subtest of the first process begins. It returns a number above 0 for it.
	Owns(test string) (owner int)
	// Crashes is called before a goroutine of that process prints its panic or fatal error. It gets the number of the test
	// from which the goroutine descends, or 0.
	Crashes(owner int)
	// OutlivesPanics reports whether the panic of a goroutine that does not run a test ends only that goroutine. Children never do.
	OutlivesPanics() bool
	// Passes is called at the first passage of a place, and then as its answers say.
	Passes(Passage) Answer
	// Follows is called for passages during a delay with Answer.Follow. Those of a process count from 0 in each test. With
	// own, the passage is one of the next few of the delayed goroutine.
	Follows(p Passage, delay int, own bool)
}

// DeepScheduler is a Scheduler that can ask for more callers of the operation Wakes, and for Passage.Stack. Other places stay the same.
type DeepScheduler interface{ WantsAllCallers() bool }

// Answer says what happens at a passage.
type Answer struct {
	Delay   time.Duration
	Yield   int64 // in place of a delay: the new rank of the goroutine, from 1 to abi.SimLastRank
	Unheard int64 // so many passages of the place follow without a call
	Follow  bool  // for at most MostFollowed delays; it does not change the run
}

// MostFollowed bounds the delays with Answer.Follow of a process in one test.
const MostFollowed = abi.SimFollowed

// Passage is a goroutine at a place.
type Passage struct {
	Place     *Place
	Child     *Child        // nil in the first process
	Goroutine uint64        // its id in stacks
	Object    uint64        // the address of its lock or channel, or 0
	At        time.Duration // since the start of the run
	Counter   int64         // the address at which the process counts Answer.Unheard
	Stack     *Stack        // nil unless a DeepScheduler wants it
	IsOutput  bool          // for an Observer: it writes to stdout or stderr
	start     uint64
	places    *places
}

// Function returns the name of the function with which the goroutine began.
func (p Passage) Function() string {
	return symbols.ShortName(p.places.symbols.NameAt(p.start))
}

// Operation is what a goroutine of a test does at a place.
type Operation uint8

// At these, the goroutine has released its lock, and the delay is that of the new goroutine.
const Unlocked, Starts Operation = abi.SimUnlocked, abi.SimStart

// These are the operations of mutexes and channels.
const Locks, Sends, Receives, Closes, Selects Operation = abi.SimLock, abi.SimSend, abi.SimReceive, abi.SimClose, abi.SimSelect

// Atomic is the operation of a function of sync/atomic.
const Atomic Operation = abi.SimAtomic

// CallsKernel is the operation before input and output.
const CallsKernel Operation = abi.SimSystemCall

// Wakes is only for Scheduler.Follows: a sleep or a timeout of a test has ended.
const Wakes Operation = abi.SimWakes

// Verb says what a goroutine does at such a place.
func (o Operation) Verb() string {
	return [...]string{
		abi.SimLock: "takes a lock", abi.SimUnlocked: "has released a lock", abi.SimSend: "sends on a channel", abi.SimReceive: "receives from a channel",
		abi.SimClose: "closes a channel", abi.SimSelect: "enters a select", abi.SimWaitGroup: "changes a WaitGroup",
		abi.SimSystemCall: "makes a system call", abi.SimStart: "starts a goroutine", abi.SimStarted: "has started a goroutine",
		abi.SimAtomic: "uses an atomic variable", abi.SimAwait: "waits for a sync.Cond", abi.SimWake: "signals a sync.Cond",
		abi.SimWakes: "ends a sleep or reaches a timeout", abi.SimThreadWaits: "waits for another thread", abi.SimThreadWakes: "wakes another thread",
	}[o]
}

// When says when a goroutine stands still at such a place.
func (o Operation) When() string {
	if o == abi.SimUnlocked || o == abi.SimStarted {
		return "after it " + o.Verb()
	}
	return "before it " + o.Verb()
}

// inTest answers the call SimPlace of a test.
func (p *Process) inTest(c *call) int64 {
	s, child, words := p.config.Scheduler, p.config.member.child, c.in[0]
	switch c.Args[1] {
	case abi.SimBeginsTest:
		clear(p.counters)
		seed := s.BeginsTest(child)
		p.config.Sockets.SeedPorts(seed)
		if p.config.Observer != nil {
			p.putWords(c.Args[2], 1)
		}
		return int64(seed >> 1) // a negative result is an error number
	case abi.SimOffers, abi.SimIsReady, abi.SimChooses:
		p.config.Observer.Selects(selectStepOf(c, child))
		return 0
	case abi.SimMakes:
		p.config.Observer.MakesChannel(child, uint64(word(words, abi.SimWordObject)))
		return 0
	case overlay.SimShows:
		if child == nil {
			p.config.Output(words[:min(uint64(c.Args[2]), uint64(len(words)))])
		}
		return 0
	case overlay.SimOwns:
		if child != nil {
			return 0
		}
		return int64(s.Owns(string(p.peek(word(words, 0), c.Args[2]))))
	case overlay.SimCrashes:
		if child == nil {
			s.Crashes(int(c.Args[2]))
		}
		return 0
	case overlay.SimPanics:
		if child == nil && s.OutlivesPanics() {
			return 1
		}
		return 0
	}
	at := frames{operation: Operation(word(words, abi.SimWordOperation))}
	for i := range abi.SimWordObject {
		at.callers[i] = uint64(word(words, i))
	}
	if at.operation != Wakes && at.operation != abi.SimSystemCall {
		clear(at.callers[testFrames:])
	}
	passage := Passage{
		Place: p.placeAt(at), Child: child, Goroutine: uint64(word(words, abi.SimWordGoroutine)), Object: uint64(word(words, abi.SimWordObject)),
		start: uint64(word(words, abi.SimWordFunction)), places: placesOf(p.binary), At: time.Duration(p.now - uptime),
	}
	if c.Args[1] == abi.SimActs {
		if passage.Place != nil {
			passage.IsOutput = at.operation == abi.SimSystemCall && p.isStandardStream(passage.Object)
			p.config.Observer.Acts(passage)
		}
		return 0
	}
	if c.Args[1] == abi.SimFollows {
		if passage.Place != nil {
			s.Follows(passage, int(c.Args[2]/2), c.Args[2]%2 == 1)
		}
		return 0
	}
	answer := Answer{Unheard: never}
	if passage.Place != nil {
		if first := p.counterOf(passage.Place, c.Args[2]); first != c.Args[2] {
			p.putWords(c.Args[2], 0, first)
			return abi.SimShared
		}
		passage.Counter = c.Args[2]
		if deep, ok := s.(DeepScheduler); ok && deep.WantsAllCallers() {
			passage.Stack = &Stack{addresses: p.returnAddresses(p.fetch), binary: p.binary}
		}
		answer = s.Passes(passage)
	}
	p.putWords(c.Args[2], answer.Unheard)
	result := int64(answer.Delay)
	if answer.Yield > 0 {
		result = answer.Yield | abi.SimYields
	}
	if answer.Follow {
		result |= abi.SimFollow
	}
	return result
}

// counterOf returns the address at which the guest counts the passages of a place. Several chains of callers can be
// one place, and the first one of them has the counter.
func (p *Process) counterOf(place *Place, own int64) int64 {
	if !place.Direct {
		return own
	}
	if p.counters == nil {
		p.counters = map[uint64]int64{}
	}
	p.counters[place.Path] = cmp.Or(p.counters[place.Path], own)
	return p.counters[place.Path]
}
