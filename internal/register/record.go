package register

import (
	"fmt"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/internal/register/abd"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// This file writes the events that a story does not have. story.go writes the others.

// startRecord makes the run write events, if it has a writer and no narrator.
func (w *World) startRecord() {
	if w.events = nil; w.stage.Events == nil || w.config.Narrator != nil {
		return
	}
	w.events = w.stage.Events
	w.events.AfterStep(func() {
		for _, n := range w.nodes[:w.config.Servers] {
			n.recordState()
		}
	})
}

func (n *node) recordState() {
	status, text := "up", ""
	switch {
	case n.GivenUp():
		status, text = "gone", "lost for good"
	case !n.up():
		status, text = "down", "down"
	case n.Paused():
		status, text = "paused", "paused"
	default:
		text = "has " + n.versionsText()
	}
	if text != n.shown {
		n.shown = text
		n.world.events.Add(n.Proc, kind.State, text, "status", status)
	}
}

func keyName(key uint64) string { return fmt.Sprintf("k%d", key) }

// versionValues returns the values of an event about a version of a key.
func versionValues(key uint64, t abd.Timestamp) []any {
	return []any{"key", keyName(key), "index", key + 1, "term", t.Counter, "peer", stage.ClientBase + sim.ProcID(t.Writer)}
}

// addAgainst records a violation that contradicts an earlier event or an operation.
func (w *World) addAgainst(e checker.Evidence, p checker.Property, rule string, node uint64, detail string) {
	k := &w.stage.Kernel
	w.stage.Findings.Add(checker.Violation{Property: p, Rule: rule, Step: k.Steps(), At: int64(k.Now()), Node: node, Detail: detail, Against: e})
}

// answerWith names the answer in which the replica said that it has a version.
func (n *node) answerWith(key uint64, t abd.Timestamp) checker.Evidence {
	return checker.Evidence{Kind: kind.Handled, Node: uint64(n.Proc), Index: key + 1, Term: t.Counter, Peer: uint64(stage.ClientBase) + t.Writer}
}

// recordAnswer writes that the replica answers a client.
func (n *node) recordAnswer(m *abd.Message) {
	if events := n.world.events; events != nil {
		has := "nothing"
		if m.Version.Timestamp != (abd.Timestamp{}) {
			has = string(m.Version.Timestamp.AppendText(nil))
		}
		if m.Kind == abd.Stored {
			has = "at least " + has
		}
		events.Add(n.Proc, kind.Handled, fmt.Sprintf("tells c%d#%d that it has %s of k%d", m.Client, m.Operation, has, m.Key),
			append(versionValues(m.Key, m.Version.Timestamp), "client", stage.ClientBase+sim.ProcID(m.Client), "number", m.Operation)...)
	}
}

// round has the replicas that have not answered the last question of a client.
type round struct {
	operation uint64
	question  abd.Kind
	silent    faults.Side
}

func (r *round) asks(to sim.ProcID, m *abd.Message) {
	if m.Operation != r.operation || m.Kind != r.question {
		*r = round{operation: m.Operation, question: m.Kind}
	}
	r.silent |= faults.SideOf(to)
}

func (r *round) hears(from sim.ProcID, m *abd.Message) {
	if m.Operation == r.operation && (m.Kind == abd.Stored) == (r.question == abd.Store) {
		r.silent &^= faults.SideOf(from)
	}
}

// recordTimeout writes that no majority has answered in time.
func (c *client) recordTimeout() {
	if events := c.world.events; events != nil {
		why := fmt.Sprintf("no reply in time from %v", c.round.silent)
		events.Add(c.proc, kind.Failed, fmt.Sprintf("fails with c%d#%d: %s", c.id, c.seq, why), "number", c.seq, "error", why)
	}
}

// recordWaits writes which clients wait for which replicas.
func (w *World) recordWaits() {
	for _, c := range w.clients[:w.config.Clients] {
		for _, n := range w.nodes[:w.config.Servers] {
			if w.events != nil && c.core.Busy() && c.round.silent.Has(n.Proc) {
				w.events.Add(c.proc, kind.Waits, fmt.Sprintf("waits for the response of n%d to c%d#%d", n.Proc, c.id, c.seq),
					"for", n.Proc, "since", c.lastBegin, "client", c.proc, "number", c.seq)
			}
		}
	}
}
