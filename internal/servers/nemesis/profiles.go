package nemesis

// A profile is one value, in the file with the functions that it names. A row in shares.go gives it seeds.

import (
	"slices"

	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/workload"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Profile is a kind of run. Operations cost most of the CPU time, and idle virtual time costs little.
// So most profiles have a long window, a thin load, and many faults that are aimed in one way.
type Profile struct {
	Name string
	doc  string
	shape
	needs
	focus
}

// shape has the numbers in which the runs of one profile can differ.
type shape struct {
	length  int64 // in windows of the file
	density int64 // of the timed faults
	breadth int64 // the percentage of its usual chance that a family of faults has
}

// needs is what a file must have for the focus of a profile.
type needs struct {
	needsAll, needsOne []string                     // families that it must permit
	suits              func(*clusterfile.File) bool // may be nil
}

// focus is all that a profile changes in a run. Each zero field leaves things as in the profile plain.
type focus struct {
	isFocused bool // the clients are slower, and faults at cues are rarer, so that the cluster works until the focus hits it

	// These decide about the case.
	isWide         bool             // see Way.Wide; a third of the other runs are wide, too
	upgradesAtOnce bool             // and never rolls back
	chances        map[string]int64 // the percentage of the runs that have a family
	onlyChances    bool             // the other families are off
	earlyOnceIn    uint64           // see Draw.Early; it can be neverEarly
	countServers   func(*Draw) int  // 0 leaves the choice to the usual draw
	setOptions     func(*Draw, *scenarios.Options)
	jumps          func(*Draw) bool // whether the run has time jumps
	snapshotsSoon  func(*Draw) bool // whether it has the line frequent-snapshots

	// These turn off faults that other profiles have.
	noSureFaults      func(*Nemesis) bool
	noSurePowerLosses bool
	noHousekeeping    bool
	noSplits          bool
	noLoneFault       bool
	noTakeHolders     bool

	// These say which parts of the rounds of snapshots.go a run has.
	hasRounds   bool
	oneRound    bool // see Nemesis.endsAtReturn
	growsWindow bool
	slowBulk    func(*Draw) bool // whether some bulk writes are spread over the window

	// These handle events. With false, the usual code handles the event.
	shapeLoad   func(*Nemesis, *workload.Config)
	begin       func(*Nemesis) []sim.Disturbance
	serving     func(p *planner, now int64)
	noise       func(*Nemesis, sim.Purpose) (sim.Noise, bool)
	atCue       func(*Nemesis, *sim.Words) (sim.Value, bool)
	atPlace     func(*Nemesis, *sim.Words) (sim.Value, bool)
	atSend      func(*Nemesis, *sim.Words) sim.Value
	slotsAtSend func(*Nemesis) int
}

const (
	usualChance = -1 // in focus.chances
	neverEarly  = ^uint64(0)
)

// A cluster that is down all the time has nothing to lose, so most runs have few families of faults. A mistake that needs
// several changes of the leader needs a long or a dense run.
var (
	plain = Profile{Name: "plain", doc: "faults are injected at random times"}
	dense = Profile{Name: "dense", doc: "twice as many faults are injected at random times"}
)

func (p Profile) with(s shape) Profile {
	p.shape = s
	return p
}

// fits reports whether a file has what the focus needs.
func (n *needs) fits(f *clusterfile.File) bool {
	permits := func(family string) bool { return slices.Contains(f.Survives, family) }
	forbids := func(family string) bool { return !permits(family) }
	hasOne := n.needsOne == nil || slices.ContainsFunc(n.needsOne, permits)
	return hasOne && !slices.ContainsFunc(n.needsAll, forbids) && (n.suits == nil || n.suits(f))
}

// Intensity returns by how much the profile multiplies the number of timed faults.
func (p *Profile) Intensity() uint32 { return uint32(p.length * p.density) }

// UsualSlots is the number of slots of a timed fault at the intensity 1.
const UsualSlots = 2

// The functions below fit several fields of a focus.

func yes[T any](T) bool    { return true }
func no[T any](T) bool     { return false }
func noSlots(*Nemesis) int { return 0 }
