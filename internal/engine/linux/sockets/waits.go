package sockets

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// wait is a way in which connections with a machine hang.
type wait struct {
	peer        sim.ProcID
	text        string
	connections int
}

// NoteWaits writes "waits" events for the connections with other machines that hang, if the run has a record.
// stackOf returns the stack of a machine.
func (s *Stack) NoteWaits(stackOf func(sim.ProcID) *Stack) {
	events := s.config.Run.Events
	if events == nil {
		return
	}
	for _, w := range s.waits(stackOf) {
		text := fmt.Sprintf("has %s with %s: %s", sentences.Counted(w.connections, "connection"), stage.NameOf(w.peer), w.text)
		events.Add(s.config.Proc, kind.Waits, text, "for", w.peer)
	}
}

func (s *Stack) waits(stackOf func(sim.ProcID) *Stack) (waits []wait) {
	for _, t := range s.active {
		if s.is(t.machine) || t.orphan || t.state == stateAnswering {
			continue
		}
		text := t.hangs(stackOf(t.machine))
		if i := slices.IndexFunc(waits, func(w wait) bool { return w.peer == t.machine && w.text == text }); i >= 0 {
			waits[i].connections++
		} else if text != "" {
			waits = append(waits, wait{peer: t.machine, text: text, connections: 1})
		}
	}
	return waits
}

// hangs says why a connection does not get on, or returns "". peer has its other end.
func (t *tcp) hangs(peer *Stack) string {
	other, port := peer.connections[endpoints{t.peer, t.local}], t.dialledPort()
	switch {
	case t.state == stateDialling:
		if t.retries > 0 {
			return fmt.Sprintf("a dial to port %d has no answer", port)
		}
	case t.underWay() && t.retries > 0:
		return fmt.Sprintf("TCP has sent data again on a connection with port %d, and waits %s for the next attempt", port, t.pause.Round(time.Millisecond))
	case other == nil || other.dial != t.dial || other.answer != t.answer:
		if !t.ended {
			return fmt.Sprintf("a connection with port %d is half open, because the other machine has forgotten it", port)
		}
	case other.unaccepted():
		return fmt.Sprintf("the program there does not accept at port %d", port)
	case other.received.size() > 0:
		return fmt.Sprintf("the program there has not read what has arrived on a connection with port %d", port)
	}
	return ""
}

// unaccepted reports whether the connection waits for Accept, or for room at its listener.
func (t *tcp) unaccepted() bool {
	if t.state == stateAnswering {
		return t.listener.full()
	}
	return slices.ContainsFunc(t.stack.tcpPorts.holders[t.local.Port()], func(k *Socket) bool {
		return slices.Contains(k.waiting, &t.Socket)
	})
}
