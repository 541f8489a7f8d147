package register

import (
	"time"

	"raftsim/faults"
	"raftsim/internal/register/abd"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/sim"
)

// Config has everything that a run depends on.
type Config struct {
	Servers int
	Clients int
	Keys    int
	Hot     sim.Ratio // fraction of operations on key 0
	// Interval: least time from the beginning of one operation of a client to the next.
	Interval  time.Duration
	Pause     time.Duration // in the calm world: time from an answer to the next beginning
	FileBytes int64         // of a replica's file

	Listed     bool // until the final phase, a client does only the operations in the overrides
	RecordCalm bool // also record the operations of the calm world

	AttemptTimeout   time.Duration
	OperationTimeout time.Duration

	Network network.Config
	Disk    disk.Options
	Noise   func(sim.Purpose) sim.Noise // of messages and disks
	Faults  faults.Knobs

	Unit     time.Duration // unit for the downtime of halted servers and for the grace of faults
	Window   time.Duration // the fault window
	Liveness time.Duration // length of the final phase
	Absent   faults.Side   // a minority that stays down for the first half of the final phase

	Noisy     bool
	Seed      uint64
	Masks     []sim.Mask
	Overrides []sim.Disturbance
	CheckOnce bool
	Record    bool
	Bounds    sim.Bounds
	Until     string // end the run at a violation with this signature; "": do not
	Budget    uint64 // highest number of steps of the search for a legal order, per key
	Tracer    sim.Tracer
	Narrator  Narrator // may be nil
}

// setup returns the setup of a run whose caller has none.
func (c *Config) setup() stage.Setup {
	return stage.Setup{
		Noisy: c.Noisy, Seed: c.Seed, Noise: c.Noise, Masks: c.Masks, Overrides: c.Overrides, CheckOnce: c.CheckOnce, Record: c.Record,
		Bounds: c.Bounds, Tracer: c.Tracer, Until: c.Until, Network: c.Network, Window: c.Window, Grace: c.Unit,
	}
}

// maxWaiting is the highest number of answers that wait for a disk. It is many times the number of
// concurrent operations.
const maxWaiting = 1024

// These are the limits of a run.
const (
	maxServers = 31
	maxClients = 30
)

// NewVocabulary returns the vocabulary of these runs. extra has user-defined purposes. The
// vocabulary has only the faults that a register must survive.
func NewVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	specs := network.Specs(abd.KindNames())
	for _, s := range append(faults.Specs(abd.MomentNames()), disk.Specs()...) {
		if survived(s.Purpose) {
			specs = append(specs, s)
		}
	}
	specs = append(specs, sim.Spec{
		Purpose: PurposeOperation, Name: "op", Class: sim.ClassOperation, Doc: "the next operation of a client",
		Fields: sim.FieldA | sim.FieldEpoch, Value: choiceFormat{},
	})
	return sim.NewVocabulary(stage.ProcNames(), append(specs, extra...)...)
}

// survived reports whether the register must survive a fault of servers or disks.
func survived(p sim.Purpose) bool {
	switch p {
	case faults.PurposeIsolate, faults.PurposeSplit, faults.PurposeCut, faults.PurposeCrashAt, faults.PurposePowerAt, faults.PurposeBlackout,
		faults.PurposeCrash, faults.PurposePower, faults.PurposePause, faults.PurposeStall, faults.PurposeReadErrors,
		disk.Torn, disk.SlowSync, disk.Names, disk.Landed, disk.SyncFails, disk.NoSpace:
		return true
	}
	return false
}

// noise returns the function that says how often and how purposes depart from calm.
func (c *Config) noise() func(sim.Purpose) sim.Noise {
	who := faults.Population{Present: stage.Present(c.Servers, c.Clients), MomentWeights: momentWeights()}
	return func(p sim.Purpose) sim.Noise {
		if p == PurposeOperation {
			pause := int64(2 * c.Pause)
			return sim.Noise{Chance: sim.Ratio{Num: 1, Den: 1}, Draw: func(w *sim.Words) sim.Value {
				choice := c.draw(w)
				return sim.Value{N: choice, For: w.Between(0, pause)}
			}}
		}
		if n := c.Noise(p); n.Draw != nil {
			return n
		}
		return c.Faults.For(p, who)
	}
}

// momentWeights makes crashes more likely at the moments between writing, syncing and answering,
// where they do the most harm.
func momentWeights() []uint32 {
	return stage.MomentWeights(len(abd.MomentNames()),
		abd.MomentRestored, abd.MomentWritten, abd.MomentSubmitted, abd.MomentBegun, abd.MomentSynced, abd.MomentRemoved)
}
