package world

import (
	"errors"
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/raft/storage"
	"raftsim/raft/vfs"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// terminate carries out the death of the process, and schedules the next start.
func (n *node) terminate() {
	cause, down := n.Death, n.Downtime
	n.watch.ProcessEnding(cause)
	if n.server != nil { // it is nil if the server panicked while it started
		caller := n.world.enterTestedCode()
		n.server.Close()
		n.world.stage.Code = caller
		n.watch.ProcessClosed(cause)
	}
	n.server, n.core = nil, nil
	n.openReads = n.openReads[:0]
	n.clearQueue()
	n.EndProcess()
	n.watch.ProcessEnded(cause)
	switch {
	case cause == stage.Removed:
		n.state = removed
	case cause == stage.Panicked && n.GivenUp(), cause == stage.Halted && down == 0:
	default:
		n.ScheduleRestart(down)
	}
}

// kill ends the process between two events.
func (n *node) kill(cause stage.DeathCause, down time.Duration) {
	if n.up() {
		n.Death, n.Downtime = cause, down
		n.terminate()
	}
}

// crashFor ends the process if there is one. The server starts again after down.
func (n *node) crashFor(down time.Duration) {
	if n.up() {
		n.kill(stage.Crashed, down)
		return
	}
	n.ScheduleRestart(down)
}

func (n *node) start() { n.call(callStart, 0, disk.Completion{}) }

// selfChecking is a core from server.Drive. Its driver sees mistakes that do not reach the watchers.
type selfChecking interface {
	ReportMistakes(report func(signature, text string))
}

// startProcess starts the server's process.
func (n *node) startProcess() {
	w := n.world
	cfg := w.config
	sc := cfg.Server
	sc.Raft = cfg.Raft
	sc.Raft.ID, sc.Raft.Jitter = n.id, callbacks{n}.Jitter
	sc.Forward, sc.Announce = cfg.Forward, w.beaconTargets()
	n.changeOptions(&sc)
	newCore := cfg.NewCore
	if newCore == nil {
		newCore = server.NewRaft
	}
	sc.NewCore = func(c raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
		initial.FirstVoters = serverIDs(cfg.Servers)
		core, err := newCore(c, now, initial)
		n.core = core
		if driven, ok := core.(selfChecking); ok {
			driven.ReportMistakes(n.watch.DriverReported)
		}
		return core, err
	}
	// A server promises to notice lost data if the disk shows that the data was there. Data after
	// the last mark may also be missing because of a torn write (package raft/storage, "What cannot
	// be told"). So damage that the server could not notice is outside the contract, and is
	// repaired before the server reads the disk.
	unnoticeable := w.disks.Untold(n.id, n.Disk)
	if unnoticeable {
		n.Disk.Repair()
	}
	n.watch.ProcessStarting(unnoticeable)
	machine := n.newMachine()
	if machine == nil {
		return
	}
	n.watch.OptionsChosen(&sc, machine)
	w.stage.Code = sim.TestedCode
	s, err := server.Restart(sc, n.Disk.CalledFS(&w.stage.Code), callbacks{n}, callbacks{n}, noteCalls(machine, &n.asked))
	w.stage.Code = sim.HarnessCode
	if err != nil {
		n.world.startRefused(n, err)
		return
	}
	n.server = s
}

// newMachine asks the application for a new state machine. If the application fails, the run has no
// result.
func (n *node) newMachine() (machine statemachine.StateMachine) {
	w := n.world
	defer func() {
		if p := recover(); p != nil {
			w.applicationError = &workload.ApplicationError{Problem: fmt.Sprintf("making a state machine panicked: %v", p)}
		}
	}()
	if machine = n.newMachineOf(w.config.Application); machine == nil {
		w.applicationError = &workload.ApplicationError{Problem: "it made a state machine that is nil"}
	}
	return machine
}

// Halt implements server.Host.
func (n *node) Halt(err error) {
	n.Death, n.Downtime = stage.Halted, 0
	if err == nil {
		err = errors.New("the server gave up and named no error")
	}
	if n.hasFaultAsCause(err) {
		n.Downtime = 2 * n.world.config.Raft.ElectionTimeout // the operator starts it again
		return
	}
	property := checker.Durability
	if errors.Is(err, storage.ErrChunk) {
		// The disk is intact, but the server was given chunks that do not fit together.
		property = checker.Crash
	}
	n.world.stage.AddMarked(property, "server-halted", haltMark(err), n.id, err.Error())
}

// startRefused handles a start that failed. After deliberate damage of its disk, a server may
// refuse to start for good.
func (w *World) startRefused(n *node, err error) {
	n.Disk.Crash()
	excused := n.hasFaultAsCause(err)
	n.watch.StartRefused(err, excused)
	if excused {
		n.diskLost = errors.As(err, new(*storage.CorruptError)) || errors.Is(err, storage.ErrEmpty) ||
			errors.Is(err, disk.ErrUnreadable) // a later attempt would fail, too
		if !n.diskLost {
			// The disk was full, a sync failed, or the disk could not be read. A later attempt may
			// succeed.
			n.ScheduleRestart(2 * w.config.Raft.ElectionTimeout)
		}
		return
	}
	w.stage.AddMarked(checker.Durability, "server-halted", haltMark(err), n.id, err.Error())
}

// hasFaultAsCause reports whether a fault of the case explains that a server refuses to continue.
func (n *node) hasFaultAsCause(err error) bool {
	for _, reason := range [...]error{disk.ErrNoSpace, disk.ErrSyncFailed, disk.ErrUnreadable, disk.ErrReadFailed, disk.ErrFrozen} {
		if errors.Is(err, reason) {
			return true
		}
	}
	if errors.Is(err, storage.ErrEmpty) {
		// A fault emptied the disk, so the server must not start.
		return n.diskWiped || n.Disk.Damaged()
	}
	return n.Disk.Damaged() && errors.As(err, new(*storage.CorruptError))
}

// join gives the machine the empty disk of a new member and starts it. It does nothing if the
// machine is already joining. after is an index at which a configuration without this server is
// committed. With Config.KeepDisks, a former member with a sound disk goes on as it is.
func (n *node) join(after uint64) {
	if was := n.state; n.world.config.KeepDisks && (was == member || was == removed) && !n.diskDamaged && !n.diskLost {
		if n.state = joining; was == removed {
			n.start()
			n.finishEvent()
		}
	}
	if n.state != joining {
		n.kill(stage.Removed, 0)
		n.Disk.Wipe()
		if err := n.Disk.Setup(func(fsys vfs.FS) error { return server.Join(fsys, n.id, after) }); err != nil {
			n.world.stage.AddFinding(checker.Durability, "refused-needlessly", n.id, "an empty disk refuses a new member: "+err.Error())
			n.state = removed
			return
		}
		rejoins := n.state != spare
		n.state, n.diskLost, n.diskWiped, n.joinedAfter = joining, false, false, after
		n.watch.JoinStarted(rejoins)
		n.CancelRestart()
		n.start()
		n.finishEvent()
	}
}
