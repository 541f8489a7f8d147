package world

import (
	"fmt"
	"time"

	"raftsim/faults"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/raft"
	"raftsim/sim"
)

// Pause implements faults.World.
func (w *World) Pause(id sim.ProcID) { w.server(id).Pause() }

// Resume implements faults.World.
func (w *World) Resume(id sim.ProcID) {
	if n := w.server(id); n.Resume() {
		n.watch.Resumed()
		n.setTimer()
	}
}

// Suspend stops the machine of a server together with its clock. The server cannot notice this. If
// it leads, its lease still seems valid when it wakes, so the answers of leases are void from now
// on. If it follows, it keeps its promise not to vote for longer than necessary, which does no
// harm.
func (w *World) Suspend(id sim.ProcID) {
	n := w.server(id)
	n.clock.Stop(w.stage.Kernel.Now())
	n.Pause()
	if n.running() && n.status().Role == raft.StateLeader {
		w.leasesVoid()
	}
}

// Wake takes back one Suspend.
func (w *World) Wake(id sim.ProcID) {
	w.server(id).clock.Start(w.stage.Kernel.Now())
	w.Resume(id)
}

// SetClockRate implements faults.World.
func (w *World) SetClockRate(id sim.ProcID, ppm int64) {
	n := w.server(id)
	n.clock.SetRate(w.stage.Kernel.Now(), ppm)
	if drift := int64(w.config.Raft.MaxClockDriftPPM); ppm > drift || ppm < -drift {
		w.clocksBroken()
	}
	n.setTimer()
}

// StepClock implements faults.World.
func (w *World) StepClock(id sim.ProcID, by time.Duration) {
	n := w.server(id)
	n.clock.Step(w.stage.Kernel.Now(), int64(by))
	w.clocksBroken()
	n.setTimer()
}

// clocksBroken is called when a clock exceeds the error that leases allow for.
func (w *World) clocksBroken() {
	w.watch.ClocksBroken()
	w.leasesVoid()
}

// leasesVoid is called when leases no longer guarantee anything. The answers to lease reads count
// as out of contract from then on.
func (w *World) leasesVoid() {
	w.watch.LeasesVoid()
	w.session.ClocksBroken()
}

// Up implements faults.World.
func (w *World) Up(id sim.ProcID) bool { n := w.server(id); return n != nil && n.up() }

// Leader implements faults.World. It returns the leader of the highest term that has one now.
func (w *World) Leader() sim.ProcID { return w.highestTerm(raft.StateLeader, false) }

// AboutToWin implements faults.World. It returns the candidate of the highest term.
func (w *World) AboutToWin() sim.ProcID { return w.highestTerm(raft.StateCandidate, false) }

// Reading implements faults.World.
func (w *World) Reading() sim.ProcID { return w.highestTerm(raft.StateLeader, true) }

func (w *World) highestTerm(role raft.Role, reading bool) (id sim.ProcID) {
	var top uint64
	for _, n := range w.nodes[:w.slots()] {
		if n.running() && (!reading || len(n.openReads) > 0) {
			if st := n.status(); st.Role == role && st.Term > top {
				id, top = n.Proc, st.Term
			}
		}
	}
	return id
}

// Members implements faults.World.
func (w *World) Members() (voters, learners faults.Side) {
	if n := w.server(w.Leader()); n != nil {
		conf := n.configuration()
		return sideOf(conf.Voters), sideOf(conf.Learners)
	}
	return w.members.voters, w.members.learners
}

// Fronts implements faults.World.
func (w *World) Fronts() []sim.ProcID { return w.frontIDs }

// Reconfigure implements faults.World.
func (w *World) Reconfigure(voters, learners faults.Side, joint bool) bool {
	m, ok := w.reachable(Membership{Voters: voters, Learners: learners, Joint: joint})
	if !ok {
		return false
	}
	voters, learners, joint = m.Voters, m.Learners, m.Joint
	o := &w.operator
	if !o.active {
		if v, l := w.Members(); v == voters && l == learners {
			return false
		}
	}
	o.voters, o.learners, o.joint, o.active = voters, learners, joint, true
	o.schedule(0)
	return true
}

// AskNow makes the operator ask the leader at once, and not at its next attempt.
func (w *World) AskNow() { w.operator.takeStep() }

// reportEvents tells the faults that this server was elected, or has appended a change of the
// membership as the leader.
func (n *node) reportEvents(st *raft.Status) {
	event := faults.ChangeRequested
	if st.Term != n.led.term {
		event = faults.LeaderElected
		n.world.quiet.elected()
	}
	n.led.term, n.led.conf = st.Term, st.ConfIndex
	n.world.stage.Engine.Happened(event)
}

// Transfer implements faults.World.
func (w *World) Transfer(to sim.ProcID) bool {
	n := w.server(w.Leader())
	if w.lacks(w.abilities.Transfer, contract.UntriedTransfers) || n == nil || n.Paused() {
		return false
	}
	n.noteTransfer(uint64(to))
	n.watch.TransferWanted(uint64(to))
	err := n.call(callTransfer, uint32(to), disk.Completion{})
	n.watch.TransferDecided(err)
	n.finishEvent()
	return err == nil
}

// Snapshot implements faults.World.
func (w *World) Snapshot(id sim.ProcID) bool {
	n := w.server(id)
	if !n.running() || n.Paused() {
		return false
	}
	n.watch.SnapshotAsked(true)
	err := n.call(callSnapshot, 0, disk.Completion{})
	n.watch.SnapshotAsked(false)
	n.watch.SnapshotDecided(err)
	n.finishEvent()
	return err == nil
}

// StallDisk implements faults.World.
func (w *World) StallDisk(id sim.ProcID, d time.Duration) {
	n, until := w.server(id), w.stage.Kernel.Now().Add(d)
	n.Disk.Stall(until)
	n.watch.DiskDisturbed(until)
}

// Slow makes a server need longer for each step, and longer for some time.
func (w *World) Slow(id sim.ProcID, step, length time.Duration) {
	n := w.server(id)
	n.slower += step
	n.watch.Slowed(w.stage.Kernel.Now().Add(length))
}

// SpeedUp takes back one Slow. The server may still be busy with a step that began before.
func (w *World) SpeedUp(id sim.ProcID, step time.Duration) {
	n := w.server(id)
	n.slower -= step
	n.watch.Slowed(n.queue.busyUntil)
}

// ShortenTimeouts bounds the random part of all election timeouts of a server.
func (w *World) ShortenTimeouts(id sim.ProcID, most time.Duration) { w.server(id).jitterMax = most }

// FailReads makes the disk of a server, or one sector of it, unreadable for a time. It returns
// false if there is no such sector.
func (w *World) FailReads(id sim.ProcID, what faults.ReadErrors, length time.Duration) bool {
	n, until := w.server(id), w.stage.Kernel.Now().Add(length)
	n.watch.DiskDisturbed(until)
	return stage.FailReads(n.Disk, what, until)
}

// SnapshotNoSpace makes a running server begin a snapshot, and fills its disk during that. The
// write or the sync returns the error. For the given time there is space for small files only. It
// returns false if the server has not begun a snapshot.
func (w *World) SnapshotNoSpace(id sim.ProcID, length time.Duration, atSync bool) bool {
	n := w.server(id)
	n.filling = filling{until: w.stage.Kernel.Now().Add(length), atSync: atSync}
	_ = w.Snapshot(id) // it may say that the disk is full
	begun := n.filling.until == 0
	n.filling = filling{}
	return begun
}

// filling is a disk that gets full during the next snapshot. The zero value has no effect.
type filling struct {
	until  sim.Time
	atSync bool
}

// snapshotBegun fills the disk if a fault asks for it. There is space for the state, but not for
// the rest of the file.
func (n *node) snapshotBegun(size uint64) {
	if f := n.filling; f.until > 0 {
		n.filling = filling{}
		n.watch.DiskDisturbed(f.until)
		n.Disk.Fill(int64(size), f.until, f.atSync)
	}
}

// Damage implements faults.World.
func (w *World) Damage(id sim.ProcID, what faults.Damage) bool {
	if !w.abilities.LostEntries {
		return false
	}
	n := w.server(id)
	d := n.Disk
	switch what.Kind {
	case faults.DamageRot:
		if !d.Rot(what.File, what.Place, uint64(what.Bits)) {
			return false
		}
	case faults.DamageUnreadable:
		if !d.Unreadable(what.File, what.Place) {
			return false
		}
	case faults.DamageLoseWrite:
		d.LoseWrite(what.Place)
	case faults.DamageMisdirect:
		d.Misdirect(what.Place, what.To)
	case faults.DamageWipe:
		d.Wipe()
		n.diskWiped = true
	}
	n.diskDamaged = true
	n.watch.DiskDamaged(what.Kind == faults.DamageWipe)
	return true
}

// Crash implements faults.World.
func (w *World) Crash(id sim.ProcID, down time.Duration) { w.server(id).kill(stage.Crashed, down) }

// PowerLoss implements faults.World.
func (w *World) PowerLoss(id sim.ProcID, down time.Duration) {
	w.server(id).kill(stage.PowerLost, down)
}

// Outage implements faults.World.
func (w *World) Outage(id sim.ProcID) {
	f := w.fronts[id-frontBase-1]
	f.outages++
	f.watch.OutageChanged(true)
	f.watch.Stopped(f.core.Counters())
	if err := f.reset(); err != nil {
		panic(fmt.Sprintf("world: a configuration of f%d that was good is refused: %v", id-frontBase, err))
	}
}

// Restore implements faults.World.
func (w *World) Restore(id sim.ProcID) {
	f := w.fronts[id-frontBase-1]
	f.outages--
	f.watch.OutageChanged(f.outages > 0)
}

// Disturb implements sim.World.
func (w *World) Disturb(d sim.Disturbance) {
	w.watch.EventStarted()
	w.stage.Engine.Disturb(d)
}
