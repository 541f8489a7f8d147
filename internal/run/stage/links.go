package stage

import (
	"time"

	"raftsim/sim"
)

// Links implements the methods of faults.World and sim.World that are the same for all protocols:
// those about processes and links. A world embeds it.
type Links struct{ run *Run }

// LinksOf returns the links of a run.
func LinksOf(r *Run) Links { return Links{r} }

// Servers implements faults.World.
func (l Links) Servers() []sim.ProcID { return l.run.Servers }

// Clients implements faults.World.
func (l Links) Clients() []sim.ProcID { return l.run.Clients }

// Block implements faults.World.
func (l Links) Block(from, to sim.ProcID) {
	l.noteChange()
	l.run.Network.Block(from, to)
}

// Unblock implements faults.World.
func (l Links) Unblock(from, to sim.ProcID) {
	l.noteChange()
	l.run.Network.Unblock(from, to)
}

// Hold holds back what a server sends to other servers within a time. It arrives after a longer
// time.
func (l Links) Hold(id sim.ProcID, sent, arrive time.Duration) {
	for _, to := range l.run.Servers {
		if to != id {
			l.run.Network.Detain(id, to, sent, arrive)
		}
	}
}

// NextArrival returns when the next message of a server to another server arrives, sim.Never if none
// is under way.
func (l Links) NextArrival(from sim.ProcID) sim.Time {
	return l.run.Network.NextArrival(from, ClientBase)
}

// ScheduleHeal implements faults.World.
func (l Links) ScheduleHeal(at sim.Time, slot uint32) {
	l.run.Kernel.Schedule(sim.Event{At: at, To: RefereeProc, Kind: EventHeal, Payload: slot})
}

// Look implements sim.World.
func (l Links) Look(slot uint32) { l.run.Engine.Look(slot) }

// noteChange lets the record look at the links after this step, which may be that of a server.
func (l Links) noteChange() {
	if l.run.recorder != nil {
		l.run.recorder.linksMoved = true
	}
}
