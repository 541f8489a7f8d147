package workload

// The inspector is a further process of a client program. It does only one operation, which asks a server for its state.
// So the other clients keep their operations and their times, and the history has no inspections.
//
// It asks all servers in a round, one after the other, so that they are likely to be at the same position.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Inspection says how a run inspects its servers.
type Inspection struct {
	Operation string
	Every     time.Duration // from one round to the next, while faults strike
	// Life returns how often a server has started, or 0 if the inspector must not ask it now.
	Life func(server sim.ProcID) uint64
	// Covers reports whether the inspector asks a server at all.
	Covers func(server sim.ProcID) bool
	// Read returns the state in the text of an answer. If it is nil, each answer is a State or a list of them.
	Read func(text string) (messages.State, error)

	// With AwaitsReplicas, the final operations wait until the replicas have caught up. That needs the functions below.
	AwaitsReplicas bool
	// MayRemove reports whether a client with operations of its own may have removed a member without saying so.
	MayRemove func(client sim.ProcID) bool
	IsReady   func(server sim.ProcID) bool
	MayLag    func(server sim.ProcID) bool // it may not be a member yet, or no leader owes it entries
	LagAdvice string                       // ends the text of that violation
	Leader    func() sim.ProcID            // 0 unless the servers have reported one leader for all their state
}

// looksPerRound is how often the inspector asks for work within Inspection.Every. That also limits the further rounds.
const looksPerRound = 5

// replicaCheck drives the inspector, and compares the states that it gets.
type replicaCheck struct {
	idleCheck
	asked  uint64
	queue  []sim.ProcID // the rest of the round
	server sim.ProcID   // that it asks now, or 0
	life   uint64       // of that server
	due    sim.Time     // of the next round
	last   bool         // the clients are done
	states states
	errors errorCounts

	wait replicaWait
}

func newReplicaCheck(base idleCheck, _ []check) check { return &replicaCheck{idleCheck: base} }

// InspectSoon asks for a round, because something has happened that can damage a server.
func (ch *replicaCheck) InspectSoon() { ch.due = 0 }

// InspectsLast is for the time after Done. The first call asks for a last round. It reports whether that has yet to end.
func (ch *replicaCheck) InspectsLast() bool {
	if !ch.last {
		ch.last, ch.due = true, 0
	}
	return ch.config.Inspection != nil && (ch.due == 0 || ch.server != 0)
}

// inspect takes a message of simclient.Run from the inspector, and returns what that does next.
func (ch *replicaCheck) inspect(m *messages.Message) messages.Reply {
	how := ch.config.Inspection
	if m.Is == "run" && !slices.Contains(m.Operations, how.Operation) {
		ch.misuse(workplan.Inspector, "has no function for the operation %s: add one, or correct the key inspect of %s", how.Operation, ch.config.File)
	}
	if ch.server != 0 {
		ch.takeInspection(m)
		ch.server = 0
	} else if ch.serves && ch.Now() >= ch.due {
		ch.queue, ch.due = ch.config.Servers, ch.Now().Add(how.Every)
		if ch.final && !ch.wait.isUnderWay() {
			ch.due = sim.Never
		}
	}
	for len(ch.queue) > 0 {
		server := ch.queue[0]
		ch.queue = ch.queue[1:]
		if life := how.Life(server); life > 0 {
			ch.server, ch.life = server, life
			ch.asked++
			name := stage.NameOf(workplan.Inspector)
			next := messages.Op{Client: name, Number: ch.asked, Name: how.Operation, Server: stage.NameOf(server), Key: "k0", Value: fmt.Sprint(name, "-", ch.asked), Final: ch.final}
			return messages.Reply{Op: &next, Timeout: min(ch.config.Timeout, how.Every/2)}
		}
	}
	if m.Is != "next" {
		ch.judgeStates()
	}
	return messages.Reply{Wait: how.Every / looksPerRound}
}

// takeInspection takes the end of an inspection. An error is no violation, because the server may be starting.
func (ch *replicaCheck) takeInspection(m *messages.Message) {
	all, err := ch.statesIn(m)
	ch.wait.take(ch.server, all, err)
	if err != nil {
		ch.errors.add(err.Error(), fmt.Sprintf("at %s: %.300v", stage.NameOf(ch.server), err))
		ch.note(ch.server, kind.Inspected, fmt.Sprintf("does not show its state: %.200v", err), "error", fmt.Sprintf("%.200v", err), "mark", -1)
		return
	}
	ch.counts.inspections++
	ch.involve(ch.config.Inspection.Operation, stage.NameOf(ch.server), m.Positions)
	for _, s := range all {
		ch.states.add(sighting{State: s, server: ch.server, life: ch.life, at: ch.Now()})
		if ch.listens() {
			digest := fmt.Sprintf("%.200s", s.Digest)
			ch.note(ch.server, kind.Inspected, fmt.Sprintf("has %q at %s", digest, s.Place()), "part", s.Part, "position", s.Position, "digest", digest, "mark", -1)
		}
	}
}

func (ch *replicaCheck) statesIn(m *messages.Message) ([]messages.State, error) {
	how := ch.config.Inspection
	switch {
	case m.Is != "ok":
		return nil, errors.New(cmp.Or(m.Text, "the process of the inspector has ended"))
	case m.Server != "" && m.Server != stage.NameOf(ch.server):
		return nil, fmt.Errorf("it has sent the request to %s", m.Server)
	case how.Read != nil:
		var text string
		_ = json.Unmarshal(m.Answer, &text) // without a text, Read says what is missing
		s, err := how.Read(text)
		return []messages.State{s}, err
	}
	all, err := parseStates(m.Answer)
	if err != nil {
		ch.misuse(workplan.Inspector, "answers %s with %.60s, but the key inspect needs a simclient.State, or a list of them", how.Operation, m.Answer)
	}
	return all, err
}

// parseStates reads a State, or a list of them.
func parseStates(answer []byte) (all []messages.State, err error) {
	if bytes.HasPrefix(answer, []byte("{")) {
		answer = fmt.Appendf(nil, "[%s]", answer)
	}
	d := json.NewDecoder(bytes.NewReader(answer))
	d.DisallowUnknownFields()
	err = d.Decode(&all)
	return all, err
}
