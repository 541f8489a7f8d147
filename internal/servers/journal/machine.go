package journal

import (
	"strings"

	"raftsim/internal/check/reported"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
)

// Machine writes the events of one machine.
type Machine struct {
	journal *Journal
	machine *stage.Machine
	noted   State
}

// Of returns the writer for a machine.
func (j *Journal) Of(m *stage.Machine) *Machine { return &Machine{journal: j, machine: m} }

// Note is Journal.Note for this machine.
func (m *Machine) Note(kind, text string, values ...any) {
	m.journal.Note(m.machine.Proc, kind, text, values...)
}

// State is what tools draw of a server.
type State struct {
	Status string // up, paused, down or gone
	Leads  bool
}

// NoteState adds a state to the record, if it has changed. role is the name of the server's table in cluster.toml.
// A state that the server has reported takes the place of s.Leads. states may be nil.
func (m *Machine) NoteState(s State, role string, states *reported.Checker) {
	if s == m.noted {
		return
	}
	m.noted = s
	if states.Draw(m.machine.Proc, s.Status) {
		return
	}
	text, values := strings.Replace(s.Status, "up", "runs", 1), []any{"status", s.Status}
	if s.Leads {
		text, values = text+", leads", append(values, "role", "leader")
	}
	if role != "server" { // the default
		values = append(values, "kind", role)
	}
	m.journal.run.Events.Add(m.machine.Proc, kind.State, text, values...)
}
