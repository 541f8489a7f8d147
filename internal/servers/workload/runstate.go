package workload

import (
	"fmt"
	"slices"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/sim"
)

// runState is what the Workload and all checks share.
type runState struct {
	*history.Log
	judges   *judge.Keys
	config   Config
	clients  []client
	Bulk     *bulk.Writers
	once     []onceKey
	involved []messages.Involved // the newest last
	counts   counts
	outages  evidence.OutageMeter // of the operations that a record has

	serves    bool
	final     bool
	finalAt   sim.Time
	settledAt sim.Time // since then no client waits for another one; see planFinal

	foundLoss bool   // see evidence.Counts.WithLoss
	retired   []bool // by position in Config.Servers

	cutOff  string // why the run has no verdict, although no program is wrong
	mistake error
}

// clientOf returns the client on a machine, or nil.
func (run *runState) clientOf(who sim.ProcID) *client {
	if id := int(who) - int(stage.ClientBase); id >= 1 && id <= len(run.clients) {
		return &run.clients[id-1]
	}
	return nil
}

func (run *runState) sendsOf(client sim.ProcID) uint64 {
	return run.config.Cluster.Machine(client).Sends
}

// Serves reports whether a client has had an answer.
func (run *runState) Serves() bool { return run.serves }

// faults returns the number of faults so far.
func (run *runState) faults() uint64 { return run.config.Cluster.FaultsSoFar() }

func (run *runState) formedAt() sim.Time { return run.config.Cluster.Status().FormedAt }

// owing returns the first client that still owes an answer, or nil.
func (run *runState) owing() *client {
	for i := range run.clients {
		if c := &run.clients[i]; !c.finished {
			return c
		}
	}
	return nil
}

// hasHadLastPhase reports whether the clients have ended their final operations, or have had all their time for them.
func (run *runState) hasHadLastPhase() bool {
	return run.serves && run.final && (run.owing() == nil || run.Now() >= run.finalAt.Add(run.config.Recovery))
}

// Mistake says how a program misuses package simclient, or is nil. The workload has then ended the run,
// which has no outcome.
func (run *runState) Mistake() error { return run.mistake }

func (run *runState) misuse(who sim.ProcID, format string, args ...any) {
	if run.mistake == nil {
		run.mistake = fmt.Errorf("the program of %s %s", stage.NameOf(who), fmt.Sprintf(format, args...))
		run.config.Run.End()
	}
}

// unanswered names an operation that every run needs an answer to, and that got none.
func (run *runState) unanswered() string {
	if !run.serves {
		return "operation"
	}
	for _, at := range run.Plan.Final {
		v := &run.Plan.Verbs[at]
		if !slices.ContainsFunc(run.History, func(o *history.Operation) bool { return o.Verb == v && o.Outcome == history.Answered }) {
			return v.Name
		}
	}
	return ""
}

// note adds an event to the record, and tells it to the narrator. Test listens before, to save the text.
func (run *runState) note(who sim.ProcID, kind, text string, values ...any) (event uint64) {
	if e := run.config.Run.Events; e != nil {
		event = e.Add(who, kind, text, values...)
	}
	if run.config.Journal.HasStory() {
		run.config.Journal.Tell(who, "%s", sim.Printable(text))
	}
	return event
}

func (run *runState) listens() bool { return run.config.Journal.HasReader() }

// gone reports whether a server owes no answers.
func (run *runState) gone(server sim.ProcID) bool {
	return server != 0 && run.config.Cluster.Excuses(server)
}

// lacksMajority reports whether most members owe no answers. The others cannot learn what is committed then.
func (run *runState) lacksMajority() bool {
	var members, gone int
	for at, id := range run.config.Servers {
		if run.retired[at] {
			continue
		}
		members++
		if run.gone(id) {
			gone++
		}
	}
	return 2*gone > members
}
