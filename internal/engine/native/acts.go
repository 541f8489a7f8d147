package native

import (
	"strings"

	"raftsim/internal/engine/abi"
)

// Observer hears what the goroutines of tests do with locks, channels and atomic variables. That does not change the run.
// It hears of the first 32,768 passages of each place in a test.
type Observer interface {
	// Acts is called when a goroutine goes on from a place, after any delay.
	Acts(Passage)
	// Selects is called for each step of a select. A select with one case and a default reports only that it takes the default.
	Selects(SelectStep)
	// MakesChannel gets the address of a new channel.
	MakesChannel(child *Child, address uint64)
}

// SelectStep is a fact about one case of the current select of a goroutine.
type SelectStep struct {
	Kind      SelectKind
	Child     *Child
	Goroutine uint64
	// Position is that of the compiler: the sends in their order, and then the receives from the last one on. Default is -1.
	Position int
	Channel  uint64 // 0 for nil, and for the choice among several cases
	Sends    bool   // only with Offers
}

// SelectKind says what a SelectStep tells.
type SelectKind uint8

// A select offers all its cases before its place. Then some may be ready, and at last it chooses one.
const Offers, IsReady, Chooses SelectKind = abi.SimOffers, abi.SimIsReady, abi.SimChooses

func selectStepOf(c *call, child *Child) SelectStep {
	step := SelectStep{
		Kind: SelectKind(c.Args[1]), Child: child, Position: int(c.Args[2]),
		Goroutine: uint64(word(c.in[0], abi.SimWordGoroutine)), Channel: uint64(word(c.in[0], abi.SimWordObject)),
	}
	switch step.Kind {
	case Offers:
		step.Sends = step.Position&abi.SimCaseSends != 0
		step.Position &^= abi.SimCaseSends
	case Chooses:
		step.Position--
	}
	return step
}

// commutes reports whether the order of two calls of a function of the library changes nothing.
func commutes(function string) bool {
	switch function {
	case "sync.(*RWMutex).RLock", "sync.(*RWMutex).TryRLock", "sync.(*WaitGroup).Done", "sync/atomic.(*Value).Load":
		return true
	}
	return strings.HasPrefix(function, "sync/atomic.Load")
}

// isStandardStream takes the address of an os.File or of a connection, or 0. Both begin with a pointer to a poll.FD.
func (p *Process) isStandardStream(object uint64) bool {
	const offsetOfDescriptor, stdout, stderr = 16, 1, 2
	file := p.peekWord(object)
	if file == 0 {
		return false
	}
	descriptor := p.peekWord(file + offsetOfDescriptor)
	return descriptor == stdout || descriptor == stderr
}
