package faults

import (
	"strings"
	"time"

	"raftsim/sim"
)

// kind is everything that this package knows about one kind of fault. kindOf has one row per kind.
// Fields that do not apply to a kind are not set. No other code names a kind, except Hazards, which
// asks for its two kinds at every moment.
type kind struct {
	name   string // as a disturbance prints it; with underscores, the name of its option
	doc    string // what happens, without a full stop
	scope  scope
	family family

	// slots returns the option with the number of slots. Kinds without slots have ratio instead,
	// which returns the option with their probability.
	slots func(*Knobs) *Slots
	ratio func(*Knobs) *sim.Ratio
	// needs returns another option that the kind needs to have an effect, and whether that option
	// is set.
	needs func(*Knobs) (option string, set bool)
	// swarm says how often runs of a swarm have the kind. Left out: never, unless a scenario sets
	// the option.
	swarm portion

	// format prints and parses values.
	format func() sim.ValueFormat
	// draw makes a value for noise. The number and the order of the words that it takes are part of
	// the meaning of a seed, and must not depend on the population.
	draw func(*Knobs, *Population, *sim.Words) sim.Value
	// names returns the processes that a value names, and all processes that it could name.
	names func(n int64) (named, all Side)
	// check refuses a value that can do nothing in any run.
	check func(sim.Value) error

	// strike puts the fault into effect, and reports whether anything changed.
	strike func(*Engine, sim.Disturbance) bool
	// end ends the effect when the length of the value is over or all faults are. Left out: the
	// effect has no end, or the world ends it.
	end func(*Engine, sim.Disturbance)

	// Of an aim, instead of strike and end: the kind of fault that it becomes, the role that its
	// target must have (left out: the leader), and the value of the fault. later is the value of a
	// second fault that follows from the first. A calm value means no fault.
	becomes sim.Purpose
	role    func(n int64) int64
	resolve func(e *Engine, aim sim.Disturbance, target sim.ProcID) (now, later sim.Value)
	// Of an aim that becomes several faults, instead of the three above: it is called at the time
	// of the aim, lays faults with Engine.aimed, and returns when to call it again, or 0. The
	// faults of slot k have the ordinals from first + k*seriesMax on.
	plot  func(*Engine, *aim) (again time.Duration)
	first uint32
}

// scope says which subjects have slots of a kind, or when the run asks for the kind.
type scope uint8

const (
	ofRun     scope = iota // slots of the run
	ofServer               // slots of every server
	ofProcess              // slots of every server; a line of a case may name a client, too
	ofFront                // slots of every front
	ofDamaged              // slots of every server that may be damaged
	ofPair                 // slots of every pair of servers, in each direction
	ofMoment               // no slots: a hazard, asked about at every moment of every server
	ofStart                // no slots: asked about once per server when the run begins
)

// aim reports whether k waits for a server in a role.
func (k *kind) aim() bool { return k.becomes != 0 || k.plot != nil }

// option returns the name of the option that says how often there is a fault of k.
func (k *kind) option() string { return strings.ReplaceAll(k.name, "-", "_") }

// timed reports whether k is laid out before the run.
func (k *kind) timed() bool { return k.scope != ofMoment && k.scope != ofStart }

// aboutServers reports whether the subject of k must be a server.
func (k *kind) aboutServers() bool {
	switch k.scope {
	case ofServer, ofDamaged, ofMoment, ofStart:
		return true
	}
	return false
}

// slotsOf returns the slots of p, the zero value for a hazard.
func (k *Knobs) slotsOf(p sim.Purpose) Slots {
	if slots := kindOf(p).slots; slots != nil {
		return *slots(k)
	}
	return Slots{}
}

// isOwnPurpose reports whether p is a purpose of this package.
func isOwnPurpose(p sim.Purpose) bool {
	return p >= purposesBegin && p < firstPurposesEnd || p >= laterPurposesBegin && p < purposesEnd
}

// isAim reports whether p is the purpose of an aim.
func isAim(p sim.Purpose) bool { k := kindOf(p); return k.aim() }

// isTimed reports whether p is a purpose of this package that is laid out before the run.
func isTimed(p sim.Purpose) bool { k := kindOf(p); return isOwnPurpose(p) && k.timed() }

// Counted reports whether Counts says how often p took effect. That holds for every purpose of this
// package but aims, which are counted as the fault that they became.
func Counted(p sim.Purpose) bool { return isOwnPurpose(p) && !isAim(p) }

// seriesMax is the number of ordinals of one slot of an aim that becomes several faults.
const seriesMax = 16

// Ordinals of the faults that aims become. Slot k of an aim becomes the fault with ordinal
// AimedOrdinal+k. A second fault that follows from it has ordinal againOrdinal+k. All slots, those
// of aims included, have ordinals below AimedOrdinal.
const (
	AimedOrdinal = 1000
	againOrdinal = 2000

	partitionOrdinal  = 100_000 // the cuts of a partition
	crashLoopOrdinal  = 200_000 // the crashes of a crash loop
	pairOrdinal       = 300_000 // the faults of a pair
	askOrdinal        = 400_000 // the requests to new leaders
	splitOrdinal      = 500_000 // the splits at changes of the membership
	rotationOrdinal   = 600_000 // the splits of a rotation
	comebackOrdinal   = 700_000 // the steps of a comeback
	atSnapshotOrdinal = 800_000 // the faults around received snapshots
)
