package world

import (
	"time"

	"raftsim/internal/cores/watch/facts"
	"raftsim/internal/run/contract"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Config holds everything that a run of Raft cores depends on.
type Config struct {
	contract.Config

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
	Slowness       facts.Slowness // progress that judges do not demand
	EntryTime      time.Duration  // see facts.Config
	// Judges decode the bytes on disks; otherwise they use the tickets of the servers.
	DecodeDisks bool
	Memberships []Membership // memberships that the operator brings about one after the other
	Transition  Transition   // how the operator changes memberships
	Impatient   bool         // the operator asks for the next change while one is in progress
	KeepDisks   bool         // former members return with their disks
	Settle      bool         // the last membership must be reached in the liveness phase
	// Above 0: the cluster becomes quiet at the first leader change from then on, or when the faults end (quiet.go).
	QuietAfter time.Duration

	Application workload.Application
	// Session of the application, reused by later runs; nil for a new one.
	Session workload.Session
	Client  client.Config

	// With Noisy, election timeouts are drawn; otherwise they follow from server and term.
	Jitter bool
	Watch  facts.Selection
}
