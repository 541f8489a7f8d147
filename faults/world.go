package faults

import (
	"time"

	"raftsim/sim"
)

// World is the system that the faults disturb. A silent wake-up may call the methods that read, so
// these must not change anything. The methods that act are called when a fault strikes or ends, and
// only for existing processes. Those with a result report whether they changed anything.
//
// The interface is released, so it gets no new methods: a world of another module would no longer
// compile. A new kind of fault asks in its row whether the world has the method that it needs.
type World interface {
	// Servers and Clients list all processes that take part in the run, up or down, member or
	// spare. They do not change during a run: the end of a cut must open the links that it closed.
	Servers() []sim.ProcID
	Clients() []sim.ProcID
	// Fronts lists the processes between clients and servers.
	Fronts() []sim.ProcID
	// Up reports whether a server is running, paused or not.
	Up(id sim.ProcID) bool
	// Leader returns the running leader of the highest term, or 0.
	Leader() sim.ProcID
	// AboutToWin returns a running candidate that lacks one vote, or 0.
	AboutToWin() sim.ProcID
	// Reading returns a running leader that has not yet answered a read, or 0.
	Reading() sim.ProcID
	// Members returns the newest configuration in the log of Leader. Without a leader it returns
	// the newest one known to be committed, and of a joint one the incoming half. Before the run
	// begins it is the configuration that the servers are bootstrapped with.
	Members() (voters, learners Side)

	// Block cuts the link from one process to another. Unblock takes back one Block.
	Block(from, to sim.ProcID)
	Unblock(from, to sim.ProcID)
	// Outage ends the process of a front, which forgets what it knew. Restore takes back one
	// Outage. After the last Restore the front starts anew.
	Outage(id sim.ProcID)
	Restore(id sim.ProcID)
	// Crash ends the process of a running server, PowerLoss stops its machine. The server starts
	// again after down. A world with the method MayStop(sim.ProcID) bool gets neither while that
	// returns false.
	Crash(id sim.ProcID, down time.Duration)
	PowerLoss(id sim.ProcID, down time.Duration)
	// Pause stops the machine of a server. Resume takes back one Pause. Meanwhile the clock goes
	// on, and all input waits: messages, completions of the disk, timers, the restart. After the
	// last Resume the input is delivered in its order, and deadlines that have passed come after
	// all other input. A pause outlasts the process: a server that dies during a pause starts again
	// after it.
	Pause(id sim.ProcID)
	Resume(id sim.ProcID)
	// SetClockRate makes the local clock of a server run ppm parts per million faster than true
	// time from now on, or slower if ppm is negative. It is above -1,000,000. StepClock sets the
	// clock forward at once. Both act on the machine, so they outlast the process, and both move
	// the true time of the deadlines that the server has set.
	SetClockRate(id sim.ProcID, ppm int64)
	StepClock(id sim.ProcID, by time.Duration)
	// Reconfigure makes an operator ask for a membership, through a joint configuration in any case
	// if joint is set. The operator repeats the request to the current leader until the membership
	// is in force, the next Reconfigure replaces it, or the faults are over. It returns false if
	// the membership is in force already and the operator has not asked for another one.
	Reconfigure(voters, learners Side, joint bool) bool
	// Transfer asks the current leader once to hand over to a server. It returns false if there is
	// no leader, or the leader refused.
	Transfer(to sim.ProcID) bool
	// Snapshot makes a running server begin a snapshot of what it has applied. It returns false if
	// the server has applied nothing new, or is already taking a snapshot.
	Snapshot(id sim.ProcID) bool
	// StallDisk makes the disk of a server complete nothing for d. Then the disk goes on with the
	// operations that wait.
	StallDisk(id sim.ProcID, d time.Duration)
	// Damage spoils data that the disk of a server holds durably, or will hold after its next sync.
	// It returns false if there is no such data.
	Damage(id sim.ProcID, what Damage) bool

	// ScheduleHeal schedules a protocol event at which the world calls Engine.Heal(slot).
	ScheduleHeal(at sim.Time, slot uint32)
}

// Basic implements the methods of World that not every protocol needs: leaders, fronts, operators,
// clocks and damage. They do nothing. Embed it in a World.
type Basic struct{}

// Fronts implements World. There are no fronts.
func (Basic) Fronts() []sim.ProcID { return nil }

// Leader implements World. There is no leader.
func (Basic) Leader() sim.ProcID { return 0 }

// AboutToWin implements World: there are no elections.
func (Basic) AboutToWin() sim.ProcID { return 0 }

// Reading implements World: there is no leader.
func (Basic) Reading() sim.ProcID { return 0 }

// Outage implements World.
func (Basic) Outage(sim.ProcID) {}

// Restore implements World.
func (Basic) Restore(sim.ProcID) {}

// SetClockRate implements World.
func (Basic) SetClockRate(sim.ProcID, int64) {}

// StepClock implements World.
func (Basic) StepClock(sim.ProcID, time.Duration) {}

// Reconfigure implements World.
func (Basic) Reconfigure(Side, Side, bool) bool { return false }

// Transfer implements World.
func (Basic) Transfer(sim.ProcID) bool { return false }

// Snapshot implements World.
func (Basic) Snapshot(sim.ProcID) bool { return false }

// Damage implements World.
func (Basic) Damage(sim.ProcID, Damage) bool { return false }
