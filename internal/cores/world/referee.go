package world

import (
	"slices"

	"raftsim/faults"
	"raftsim/internal/run/stage"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// referee ends the fault window. Watchers check the deadlines after it.
type referee struct {
	stage.Referee
	world  *World
	absent faults.Side // the servers that it keeps down
	end    sim.Time    // of the liveness phase
}

// These flags mark the events at which the referee only looks at the cluster.
const (
	flagEarly = 1 // may the run end early?
	flagQuiet = 2 // have the members of a quiet cluster caught up?
)

// Deliver implements sim.Process.
func (r *referee) Deliver(ev sim.Event) {
	r.world.watch.EventStarted()
	switch ev.Flags {
	case flagEarly:
		r.tryEarlyEnd()
	case flagQuiet:
		r.lookAtQuietCluster()
	default:
		r.Referee.Deliver(ev)
	}
}

// Describe implements sim.Process.
func (r *referee) Describe(ev sim.Event, dst []byte) []byte {
	switch ev.Flags {
	case flagEarly:
		return append(dst, "may the run end?"...)
	case flagQuiet:
		return append(dst, "have the members caught up?"...)
	}
	return r.Referee.Describe(ev, dst)
}

// tryEarlyEnd lets the absent servers return when the others have shown progress, and ends the run when all has
// been shown. After a quarter of the liveness phase, absent servers wait for its middle. Their return may cause
// an election, and the first deadline demands a leader.
func (r *referee) tryEarlyEnd() {
	w := r.world
	progress := w.Leader() != 0 && !slices.ContainsFunc(w.clients[:w.config.Plan.Clients], func(cl *workload.Client) bool { return !cl.Wrote() })
	if r.absent != 0 && w.stage.Kernel.Now() <= sim.Time(w.config.Window+w.config.Liveness/4) && progress {
		for _, n := range w.nodes[:w.slots()] {
			if r.absent.Has(n.Proc) && !n.up() {
				n.ScheduleRestart(0)
			}
		}
		r.absent = 0
	}
	if progress && w.operator.done() && w.watch.AllShown() {
		w.watch.EndedEarly()
		w.stage.Kernel.Stop()
		return
	}
	r.scheduleEarlyEnd()
}

// scheduleEarlyEnd schedules the next call of tryEarlyEnd. There is none in the last election timeout, which the
// last two deadlines need.
func (r *referee) scheduleEarlyEnd() {
	c, k := &r.world.config, &r.world.stage.Kernel
	if at := k.Now().Add(c.Raft.ElectionTimeout / 3); c.EarlyEnd && at > k.Now() && at < r.end.Add(-c.Raft.ElectionTimeout) {
		r.scheduleLook(at, flagEarly)
	}
}

func (r *referee) scheduleLook(at sim.Time, flags uint8) {
	r.Run.Kernel.ScheduleTimer(sim.Event{At: at, To: stage.RefereeProc, Kind: stage.EventDeadline, Flags: flags})
}

// Deadline implements stage.Rules.
func (r *referee) Deadline(number int) {
	r.world.watch.DeadlineReached(number)
	if k := &r.Run.Kernel; r.world.config.QuietAfter > 0 && k.Now() == r.end {
		k.Stop() // World.Run has allowed for the longest quiet time
	}
}

// EndFaults implements stage.Rules.
func (r *referee) EndFaults() {
	w := r.world
	w.stage.EndFaults()
	r.absent = w.serversKeptDown()
	for _, n := range w.nodes[:w.slots()] {
		if r.absent.Has(n.Proc) {
			n.crashFor(w.config.Liveness / 2)
			continue
		}
		if !n.up() && !n.GivenUp() && (n.state == member || n.state == joining) {
			n.ScheduleRestart(0)
		}
	}
	if !w.config.Settle {
		w.operator.stop()
	}
	if w.config.QuietAfter > 0 && r.absent == 0 { // absent servers cannot catch up
		w.quiet.allowOneWrite()
		r.lookAtQuietCluster()
		return
	}
	r.beginLivenessPhase()
}

// beginLivenessPhase lets the clients begin their last operations, and schedules the deadlines.
func (r *referee) beginLivenessPhase() {
	w := r.world
	w.quiet.end()
	length := w.config.Liveness
	r.end = w.stage.Kernel.Now().Add(length)
	w.stage.BeginQuietEnd(length/2, length-w.config.Raft.ElectionTimeout, length)
	r.scheduleEarlyEnd()
}

// serversKeptDown returns the servers that stay down after the faults. The other servers are a
// quorum and must make progress without them. If all servers returned, a vote that only a third
// server gives could hide that the other two cannot agree (P05). The minority may be needed, and
// returns at once, if the membership was to change, or if a server has lost data or will lose a
// write.
func (w *World) serversKeptDown() faults.Side {
	absent := w.config.Absent & sideOf(serverIDs(w.config.Servers))
	if absent == 0 || 2*absent.Len() >= w.config.Servers || w.operator.active || len(w.config.Memberships) > 0 || w.operator.hasRequested {
		return 0
	}
	for _, n := range w.nodes[:w.config.Servers] {
		if n.state != member || n.diskLost || n.diskDamaged {
			return 0
		}
	}
	w.watch.ServersKeptDown(absent)
	return absent
}
