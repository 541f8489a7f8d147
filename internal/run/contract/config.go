// Package contract is what the tools and each system under test agree on: a Config goes into a run, and an Outcome comes out.
// It knows no system.
package contract

import (
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/check/names"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/scenarios/record"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Config holds what a run of each system depends on.
type Config struct {
	Servers int // number of first members
	Plan    workload.Plan
	Pace    workload.Pace
	// The times after which a client gives up an attempt, and an operation.
	AttemptTimeout, OperationTimeout time.Duration
	Grace                            time.Duration // see stage.Setup

	Network network.Config
	Noise   network.Noise
	Disk    disk.Options
	// Fraction of power losses that leave parts of unsynced bytes, names and syncs.
	Torn   sim.Ratio
	Slow   SlowSync
	Fails  sim.Ratio // fraction of syncs that fail
	Full   DiskFull
	Faults faults.Knobs

	Window   time.Duration // duration of the fault window
	Liveness time.Duration // duration of the liveness phase
	EarlyEnd bool          // the liveness phase ends as soon as its demands are met
	// A minority that stays down for half of the liveness phase, unless it may be needed.
	Absent faults.Side
	// The options run.fixed_clock, run.outer_godebug and run.steer_past of real servers.
	FixedClock, OuterGodebug bool
	SteerPast                []string

	Noisy     bool
	Seed      uint64
	Masks     []sim.Mask
	Overrides []sim.Disturbance
	CheckOnce bool
	Record    bool
	Bounds    sim.Bounds
	Budget    uint64 // model steps of the search for a legal order, per part of the history
	Tracer    sim.Tracer
	Events    *record.Writer // takes the events for the record of the run; may be nil
	Narrator  Narrator       // receives the story of the run; may be nil
	Meter     Meter          // receives the clients' operations; may be nil
	// Subjects is told each subject that the run asks about, and its content. It may be nil.
	Subjects     sim.SubjectListener
	NoDigest     bool   // the digest of the run means nothing
	Until        string // signature of the violation that ends the run; "" for no such end
	Similar      bool   // see scenarios.RunOptions
	NoRemarks    bool   // the same
	NoCauses     bool   // the same
	TracesLosses bool   // the same
	// BeginRemarkRun is that of scenarios.RunObserver, or nil.
	BeginRemarkRun func() bool
	Expected       ViolationSet // the same
	// BeginTrials gets the outcome so far before the first further run that explains its failure. It may be nil.
	BeginTrials func(*Outcome) Trials
	Stopwatch   Stopwatch // may be nil
}

// Stopwatch measures one run.
type Stopwatch interface {
	// Trial is called before each further run that the run makes, and end after it.
	Trial() (end func())
	// Stop is called after the whole run.
	Stop()
}

// Leads has what is known about a failure before its trials. The zero value knows nothing.
type Leads struct {
	Known  []string      // the identities of its violations that known entries cover, as names.Listed returns them
	Listed []names.Entry // the causes on the known list
	Shown  []names.Entry // the causes of earlier failures that count
	Loose  []names.Entry // the entries for causes that are not in Listed, because no single trial can decide them
	// Settled is the part of Known that follows another known violation, and stays known with any cause.
	Settled []string
	// IsTimed says that the run is a new seed of a campaign with a time limit, so its trials may depend on the runs before it.
	IsTimed bool
	// SkipsShownHangs gives no trial to a server that is killed where one of these hangs after SIGTERM. Its run has no verdict.
	SkipsShownHangs bool
}

// Trials decides about the further runs that explain one failure.
type Trials interface {
	// Next is called before each, and reports whether to make it. doing says what it is for. There are at most so many of
	// that kind, unless most is 0.
	Next(doing string, most int) bool
	// Decide is Next for a run that decides whether the failure is known. Only an interrupt refuses it.
	Decide(doing string, most int) bool
	// Leads returns what is known before the first one.
	Leads() Leads
	// End is called after the last one.
	End()
}

// ViolationSet selects violations, such as the known ones.
type ViolationSet interface {
	Has(checker.Violation) bool
}

// Setup returns the part of the configuration that runs of all protocols share, for stage.Run.Reset.
// noise says how often the purposes of the protocol depart from calm.
func (c *Config) Setup(noise func(sim.Purpose) sim.Noise) stage.Setup {
	return stage.Setup{
		Noisy: c.Noisy, Seed: c.Seed, Noise: noise, Masks: c.Masks, Overrides: c.Overrides, CheckOnce: c.CheckOnce, Record: c.Record,
		Bounds: c.Bounds, Tracer: c.Tracer, Events: c.Events, Subjects: c.Subjects, NoDigest: c.NoDigest, Until: c.Until,
		Network: c.Network, Window: c.Window, Grace: c.Grace,
	}
}

// DiskFull says how often a disk gets full, and for how long.
type DiskFull struct {
	Chance   sim.Ratio // per sync
	Bytes    int64     // upper bound of the bytes that are written before the disk is full
	Min, Max time.Duration
}

// SlowSync says how often a sync is slow, and how slow.
type SlowSync struct {
	Chance   sim.Ratio
	Min, Max time.Duration
}

// MachineNoise returns how faults of links and disks are drawn, the zero value for other purposes.
func (c *Config) MachineNoise(p sim.Purpose) sim.Noise {
	switch p {
	case disk.Torn:
		return sim.Noise{Chance: c.Torn, Draw: disk.DrawTorn}
	case disk.Names:
		return sim.Noise{Chance: c.Torn, Draw: disk.DrawNames}
	case disk.Landed:
		return sim.Noise{Chance: c.Torn, Draw: disk.DrawLanded}
	case disk.SyncFails:
		return sim.Noise{Chance: c.Fails, Draw: disk.DrawSyncFails}
	case disk.NoSpace:
		if c.Full.Chance.Zero() {
			return sim.Noise{}
		}
		return sim.Noise{Chance: c.Full.Chance, Draw: disk.DrawSpace(c.Full.Bytes, c.Full.Min, c.Full.Max)}
	case disk.SlowSync:
		if c.Slow.Chance.Zero() {
			return sim.Noise{}
		}
		return sim.Noise{Chance: c.Slow.Chance, Draw: disk.DrawSlowSync(c.Slow.Min, c.Slow.Max)}
	}
	return c.Noise.For(p)
}
