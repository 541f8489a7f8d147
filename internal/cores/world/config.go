package world

import (
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/cores/watch"
	"raftsim/internal/run/behaviour"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/scenarios/record"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Config holds everything that a run depends on.
type Config struct {
	Servers       int    // number of first members
	Spares        int    // number of servers that may be added later
	InitialLeader uint64 // the server that campaigns at time 0; 0 if no server does
	Raft          raft.Config
	Server        server.Config  // without Raft, NewCore and Forward, which are set here
	NewCore       server.NewCore // nil for the core of this project
	// What the cores can do; nil for all that the core of this project can do.
	Abilities *server.Abilities
	Routing   Routing
	Forward   bool // followers forward requests; otherwise they redirect clients
	// With Server.AsyncApply: time from the hand-out of committed entries until they are applied.
	ApplyDelay time.Duration
	// time that a server needs for a message, request, completed sync or timeout (workqueue.go)
	StepCost time.Duration
	// ChangeOptions is the probability that a server restarts with other options.
	ChangeOptions sim.Ratio
	// RestartClients is the probability that a client restarts after it has begun an operation.
	RestartClients sim.Ratio
	ApplyCost      time.Duration  // time that a server needs to apply an entry
	Slowness       watch.Slowness // progress that judges do not demand
	EntryTime      time.Duration  // see watch.Config
	// Judges decode the bytes on disks; otherwise they use the tickets of the servers.
	DecodeDisks bool
	Memberships []Membership // memberships that the operator brings about one after the other
	Transition  Transition   // how the operator changes memberships
	Impatient   bool         // the operator asks for the next change while one is in progress
	KeepDisks   bool         // former members return with their disks
	Settle      bool         // the last membership must be reached in the liveness phase

	Application workload.Application
	// Session of the application, reused by later runs; nil for a new one.
	Session workload.Session
	Plan    workload.Plan
	Client  client.Config
	Pace    workload.Pace

	Network network.Config
	Noise   network.Noise
	Disk    disk.Options
	// Fraction of power losses that leave parts of unsynced bytes, names and syncs.
	Torn   sim.Ratio
	Slow   SlowSync
	Fails  sim.Ratio // fraction of syncs that fail
	Full   DiskFull
	Faults faults.Knobs
	// With Noisy, election timeouts are drawn; otherwise they follow from server and term.
	Jitter bool

	Window   time.Duration // duration of the fault window
	Liveness time.Duration // duration of the liveness phase
	EarlyEnd bool          // the liveness phase ends as soon as its demands are met
	// A minority that stays down for half of the liveness phase, unless it may be needed.
	Absent faults.Side
	// The options run.runtime and run.revision, and what all versions in the case mean for real servers and Go tests.
	Runtime, Revision int
	Behaviour         behaviour.Behaviour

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
	Watch     watch.Selection
	// Subjects is told each subject that the run asks about, and its content. It may be nil.
	Subjects  sim.SubjectListener
	NoDigest  bool   // the digest of the run means nothing
	Until     string // signature of the violation that ends the run; "" for no such end
	Similar   bool   // see scenarios.RunOptions
	NoRemarks bool   // the same
	NoCauses  bool   // the same
	// BeginRemarkRun is that of scenarios.RunObserver, or nil.
	BeginRemarkRun func() bool
	Expected       ViolationSet // the same
	// BeginTrials gets the outcome so far before the first further run that explains its failure. It may be nil.
	BeginTrials func(*Outcome) Trials
}

// Trials decides about the further runs that explain one failure.
type Trials interface {
	// Next is called before each, and reports whether to make it. doing says what it is for. There are at most so many of
	// that kind, unless most is 0.
	Next(doing string, most int) bool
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
		Network: c.Network, Window: c.Window, Grace: c.Raft.ElectionTimeout,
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
