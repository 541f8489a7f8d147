package cluster

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/paxos"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// referee ends the faults, and demands progress in two steps. The run ends as soon as it has seen both.
//
// Time is up when no answer that it waits for has come for half of the last phase. So slow servers break no rule.
//
// At first, a minority may stay down. Each client must complete a write. Then all clients
// write to one key without end. When each has an answer, all running servers must execute what is committed by then.
// A livelock of EPaxos would end with the load, so a quiet cluster cannot show it.
//
// Then the minority returns, and the clients read. All servers must reach the same state.
type referee struct {
	world      *World
	began      sim.Time
	steps      int          // answers that it has waited for
	stepped    sim.Time     // when it saw the last one
	loaded     bool         // the clients write without end
	answered   sim.Time     // when each client had an answer under load; 0: not yet
	due        paxos.Vector // the commands that were committed when all clients had their answers
	progressed bool
	converged  bool
	failed     bool
}

// executionTimeouts is the time for those executions. A server waits up to eight timeouts before a recovery, and one
// recovery may wait for another.
const executionTimeouts = 20

// EndFaults implements stage.Rules.
func (r *referee) EndFaults() {
	w := r.world
	w.stage.EndFaults()
	r.began, r.stepped = w.stage.Kernel.Now(), w.stage.Kernel.Now()
	absent := r.absent()
	w.counts.Absences += uint64(absent.Len())
	if absent != 0 && w.stage.Events != nil {
		w.stage.Events.Add(0, kind.KeptDown, fmt.Sprintf("%v must stay down for a while: the other servers must make progress alone", absent), "servers", absent.String(), "mark", 1)
	}
	for _, n := range w.nodes {
		if absent.Has(n.Proc) {
			n.kill(stage.Crashed, 0)
			n.CancelRestart()
		} else {
			n.restart()
		}
	}
	w.stage.BeginQuietEnd(w.unit() / 2)
}

func (n *node) restart() {
	if !n.up && !n.GivenUp() {
		n.ScheduleRestart(0)
	}
}

// absent returns the servers that stay down after the faults. A majority must be left.
func (r *referee) absent() faults.Side {
	w := r.world
	absent := w.config.Absent & faults.SideOf(w.stage.Servers...)
	if w.counts.Panics > 0 || absent.Len() > w.options.Servers-w.options.Majority() {
		return 0
	}
	return absent
}

// Deadline implements stage.Rules. The referee looks twice in each timeout.
func (r *referee) Deadline(int) {
	w := r.world
	k := &w.stage.Kernel
	if steps := w.session.steps(); steps > r.steps {
		r.steps, r.stepped = steps, k.Now()
	}
	late := k.Now() >= r.stepped.Add(w.config.Liveness/2)
	if r.progressed {
		r.converged = r.demandConvergence(late)
	} else if r.progressed = r.demandProgress(late); r.progressed {
		late, r.stepped = false, k.Now()
		for _, n := range w.nodes {
			n.restart()
		}
	}
	if late || r.converged || r.failed {
		w.stage.End()
		return
	}
	k.ScheduleTimer(sim.Event{At: k.Now().Add(w.unit() / 2), To: stage.RefereeProc, Kind: stage.EventDeadline})
}

// demandProgress reports whether the first step is complete. If it is not, and time is up, that is a violation.
func (r *referee) demandProgress(late bool) bool {
	w := r.world
	if !r.hasAnswers(1, late) {
		return false
	}
	if k := &w.stage.Kernel; !r.loaded {
		r.loaded = true
		for i, id := range w.stage.Clients { // one after the other, so that their writes form a steady stream
			k.Schedule(sim.Event{At: k.Now().Add(w.unit() / 2 * time.Duration(i) / time.Duration(len(w.clients))), To: id, Kind: stage.EventLastOperations})
		}
	}
	if !r.hasAnswers(2, late) {
		return false
	}
	now := w.stage.Kernel.Now()
	if r.answered == 0 {
		r.answered, r.due = now, w.decisions.highest
	}
	late = late || now >= r.answered.Add(executionTimeouts*w.unit())
	for _, n := range w.nodes {
		if n.up && !r.hasExecuted(n, &r.due, late, "stuck-under-load", "while the clients go on writing") {
			return false
		}
	}
	return true
}

// hasAnswers reports whether each client has completed so many new writes. If not, and time is up, that breaks a rule.
func (r *referee) hasAnswers(due int, late bool) bool {
	w := r.world
	for _, cl := range w.clients {
		if answers := w.session.clients[cl.ID()].answers; answers < due {
			if late {
				r.recordWaits()
				w.violate(checker.Liveness, "no-progress", 0, checker.Evidence{}.With(cl.ID(), cl.Pending()),
					"c%d completed %d of %d new writes within %v %s", cl.ID(), answers, due, w.stage.Kernel.Now().Sub(r.began), w.stage.AfterFaults())
			}
			return false
		}
	}
	return true
}

// demandConvergence is like demandProgress for the second step.
func (r *referee) demandConvergence(late bool) bool {
	w := r.world
	for _, cl := range w.clients {
		if !w.session.finished(cl.ID()) {
			if late {
				r.recordWaits()
				w.violate(checker.Liveness, "operation-without-end", 0, checker.Evidence{}.With(cl.ID(), cl.Pending()), "c%d has not done its last reads at the end of the run", cl.ID())
			}
			return false
		}
	}
	all := w.decisions.highest
	for _, n := range w.nodes {
		if n.up {
			all.Merge(&n.replica().High)
		} else if !n.GivenUp() {
			if late {
				w.violate(checker.Liveness, "server-missing", n.id(), checker.Evidence{Kind: kind.Ended, Node: uint64(n.Proc)}, "n%d does not run at the end of the run", n.Proc)
			}
			return false
		}
	}
	var first *node
	for _, n := range w.nodes {
		switch {
		case !n.up:
		case !r.hasExecuted(n, &all, late, "server-behind", "at the end of the run"):
			return false
		case first == nil:
			first = n
		case first.replica().Store.Hash() != n.replica().Store.Hash():
			w.violate(checker.StateMachineSafety, "different-state", n.id(), checker.Evidence{Kind: kindInstalled},
				"n%d and n%d have executed the same commands, but their maps differ", first.Proc, n.Proc)
		}
	}
	return true
}

// hasExecuted reports whether a server has executed some commands. If it has not, and time is up, that breaks a rule.
func (r *referee) hasExecuted(n *node, due *paxos.Vector, late bool, rule, when string) bool {
	for s, number := range n.replica().Executed {
		if id := (paxos.ID{Server: s, Number: number + 1}); due.Has(id) {
			if late {
				r.failed = true
				r.recordWaits()
				r.world.violate(checker.Liveness, rule, n.id(), about(kindCommitted, 0, id), "n%d has not executed %v %s, %v %s; %s",
					n.Proc, id, when, r.world.stage.Kernel.Now().Sub(r.began), r.world.stage.AfterFaults(), n.stateOf(id))
			}
			return false
		}
	}
	return true
}

func (n *node) stateOf(id paxos.ID) string {
	if in := n.replica().Get(id); in != nil && in.Phase != paxos.Unknown {
		return fmt.Sprintf("it has %v it", in.Phase)
	}
	return "it lacks that command"
}

// recordWaits writes which clients wait for which servers, and the oldest command that each server waits for.
func (r *referee) recordWaits() {
	w := r.world
	for _, cl := range w.clients {
		cl.RecordWaits()
	}
	for _, n := range w.nodes {
		if !n.up || w.stage.Events == nil {
			continue
		}
		for in := range n.replica().Unexecuted() {
			if in.Phase != paxos.Committed {
				w.stage.Events.Add(n.Proc, kind.Waits, fmt.Sprintf("waits for the commit of %v, which is %v there", in.ID, in.Phase), "for", sim.ProcID(in.ID.Server))
				break
			}
		}
	}
}
