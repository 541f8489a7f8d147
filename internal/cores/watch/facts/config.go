package facts

import (
	"time"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/raft"
	"raftsim/raft/front"
	"raftsim/raft/server"
	"raftsim/scenarios/record"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// LeadingTimeouts is the number of election timeouts for which a leader must have reached a working
// majority. It covers raft.StalledTimeouts.
const LeadingTimeouts = raft.StalledTimeouts + 2

// RoomyLog is a limit for the bytes of kept requests that no run reaches.
const RoomyLog = 1 << 20

// Slowness says which progress a cluster need not make, because the options of the run make it too
// slow. The zero value belongs to a cluster that must make all of it.
type Slowness struct {
	Leaders   bool // heartbeats and votes wait too long at servers, disks or links
	Answers   bool // clients may wait for an answer until the run ends
	Faults    bool // the same, but only before the faults end
	Turns     bool // other clients may take all places at the leader until the run ends
	Writes    bool // a write of many entries may take longer than an election timeout
	Applies   bool // the same for a state machine that applies them
	Snapshots bool // a server may receive a snapshot until the run ends
}

// LacksPreVote reports whether the options or the abilities of the core leave out pre-vote.
func (c *Cluster) LacksPreVote() bool {
	return c.Config.Raft.DisablePreVote || !c.Config.Abilities.PreVote
}

// LacksCheckQuorum reports whether the options or the abilities of the core leave out check-quorum.
func (c *Cluster) LacksCheckQuorum() bool {
	return c.Config.Raft.DisableCheckQuorum || !c.Config.Abilities.CheckQuorum
}

// ManyWaiting is the number of places with which a server can remember all losses of a run.
const ManyWaiting = 1024

// Config holds the parts of a run's configuration that watchers need.
type Config struct {
	Vocabulary  *sim.Vocabulary
	Application workload.Application
	// Session of the clients; only methods that change nothing are called.
	Session         workload.Session
	Noisy           bool        // faults are drawn
	ElectionPurpose sim.Purpose // purpose of election timeouts, which a story does not mention

	Abilities server.Abilities // of the cores
	// The cores forget entries that a snapshot replaces. Cores without stated abilities may keep the
	// whole log, as server.Basic does.
	Compacts bool
	// The cores heed raft.Config.MaxInflight. Others may send each follower all that it lacks, again and again.
	Limited bool
	// OwnCore says that the cores are package raft. Other cores may search for the common entry of two
	// logs in another way.
	OwnCore bool

	Raft     raft.Config
	Server   server.Config
	Costs    bool // applying entries takes time, so that servers may miss their deadlines
	Slowness Slowness
	// EntryTime is how long a follower needs for an entry while it catches up as fast as flow control allows.
	EntryTime time.Duration
	// ApplyCost is how long a state machine needs for an entry.
	ApplyCost time.Duration
	// Random faults lose or delay most messages of a kind, so Run has no reliable link before they end.
	LossyLinks bool
	// A server may restart with other options than Raft and Server.
	ChangesOptions bool
	// Judges decode the bytes on disks; otherwise they use the tickets of the servers.
	DecodeDisks bool
	Servers     int // number of first members
	Slots       int // number of all servers, including spares

	Strategy       uint8        // how requests reach the leader: an index of RoutingCounts.Requests
	Forwards       bool         // clients and fronts may ask any server, which forwards
	Front          front.Config // with Mode
	AttemptTimeout time.Duration
	Window         time.Duration // duration of the faults
	Liveness       time.Duration // duration of the quiet end

	Findings *checker.Findings // violations that hosts report themselves: panics, halts, bounds
	// Model steps of the search for a legal order, per part of the history.
	Budget   uint64
	Tracer   sim.Tracer        // receives states if it is a sim.StateTracer
	Narrator contract.Narrator // receives the story of the run; may be nil
	// Events receives the clauses of the story as events, unless there is a Narrator. It may be nil.
	Events *record.Writer
	Selection
}
