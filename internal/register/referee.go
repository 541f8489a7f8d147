package register

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/register/abd"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
)

// referee ends the faults and checks the cluster after them.
type referee struct{ world *World }

// EndFaults implements stage.Rules.
func (r *referee) EndFaults() {
	w := r.world
	w.stage.EndFaults()
	absent := w.absent()
	for _, n := range w.nodes[:w.config.Servers] {
		switch {
		case absent.Has(n.Proc) && n.up():
			n.kill(stage.Crashed, w.config.Liveness/2)
		case absent.Has(n.Proc):
			n.ScheduleRestart(w.config.Liveness / 2)
		case !n.up() && !n.GivenUp():
			n.ScheduleRestart(0)
		}
	}
	w.stage.BeginQuietEnd(w.config.Liveness/2, w.config.Liveness)
}

// Deadline implements stage.Rules.
func (r *referee) Deadline(number int) {
	if number == 1 {
		r.demandProgress()
	} else {
		r.demandReplicas()
	}
}

// absent returns the servers that stay down after the faults. They must be a minority, because any
// majority must make progress.
func (w *World) absent() (absent faults.Side) {
	for _, n := range w.nodes[:w.config.Servers] {
		if n.Panics > 0 {
			return 0
		}
		if w.config.Absent.Has(n.Proc) {
			absent |= faults.SideOf(n.Proc)
		}
	}
	if absent.Len() > w.config.Servers-abd.Majority(w.config.Servers) {
		return 0
	}
	w.counts.Absences += uint64(absent.Len())
	return absent
}

// demandProgress checks that every client has completed a new write after the first half of the
// final phase, in which a majority was up.
func (r *referee) demandProgress() {
	w := r.world
	for _, c := range w.clients[:w.config.Clients] {
		if !c.wrote {
			w.recordWaits()
			w.addAgainst(checker.Evidence{}.With(c.id, c.seq),
				checker.Liveness, "no-progress", 0,
				fmt.Sprintf("c%d completed no new write within %v %s", c.id, w.config.Liveness/2, w.stage.AfterFaults()))
			return
		}
	}
}

// demandReplicas checks that at the end every replica is up and has every version that it has
// reported. It does not demand that all have the newest versions, because only later operations
// would bring them.
func (r *referee) demandReplicas() {
	w := r.world
	for _, n := range w.nodes[:w.config.Servers] {
		switch {
		case n.up():
			n.judgeTold("has ended")
		case !n.GivenUp():
			w.addAgainst(checker.Evidence{Kind: kind.Ended, Node: uint64(n.Proc)},
				checker.Liveness, "server-missing", uint64(n.Proc), fmt.Sprintf("n%d does not run at the end of the liveness phase", n.Proc))
		}
	}
	for _, c := range w.clients[:w.config.Clients] {
		if c.core.Busy() && (w.finishes() || w.stage.Kernel.Now() > c.lastBegin.Add(w.config.Unit)) {
			w.recordWaits()
			w.addAgainst(checker.Evidence{}.With(c.id, c.seq),
				checker.Liveness, "operation-without-end", 0, fmt.Sprintf("c%d#%d is under way at the end of the liveness phase", c.id, c.seq))
			return
		}
	}
}

// finishes reports whether the final phase is long enough for a client to read all keys. If it is
// not, an operation may have just begun at the end.
func (w *World) finishes() bool {
	c := &w.config
	each := min(c.Pause, c.Liveness) + 2*c.Network.Delay + c.Network.Spread + 2*c.Network.Sites.Longest(c.Servers)
	return each < c.Liveness/time.Duration(2*c.Keys)
}

// judgeMajority checks that a majority has the version that an operation returns or has written, at
// the time of the answer. Later operations then find it.
func (w *World) judgeMajority(client, operation, key uint64, t abd.Timestamp) {
	have := 0
	for _, n := range w.nodes[:w.config.Servers] {
		if key < uint64(len(n.told)) && !n.told[key].Less(t) || t == (abd.Timestamp{}) {
			have++
		}
	}
	if have < abd.Majority(w.config.Servers) {
		w.addAgainst(checker.Evidence{}.With(client, operation),
			checker.Durability, "returned-without-majority", 0, fmt.Sprintf("c%d#%d returned with %s of k%d, which %d of %d replicas had said they have",
				client, operation, t.AppendText(nil), key, have, w.config.Servers))
	}
}
