package journal

// This file puts blocked writes and short reads into the record of a run.

import (
	"fmt"

	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
)

// Shortfalls returns the sockets.Config.Shortfalls of a machine.
func (m *Machine) Shortfalls() sockets.ShortfallListener {
	if !m.journal.HasReader() {
		return nil
	}
	return m
}

// BlockedWrite implements sockets.ShortfallListener.
func (m *Machine) BlockedWrite(s sockets.Shortfall) {
	text := fmt.Sprintf("has a blocked write to %s (port %d): the send buffer of %d bytes is full, and takes %d of %s",
		stage.NameOf(s.Peer), s.Port, s.Buffer, s.Moved, sentences.Counted(s.Asked, "byte"))
	m.Note(kind.BlockedWrite, text, "to", s.Peer, "asked", s.Asked, "moved", s.Moved)
}

// ShortRead implements sockets.ShortfallListener.
func (m *Machine) ShortRead(s sockets.Shortfall) {
	text := fmt.Sprintf("has a short read from %s (port %d): it gets only %s, because the rest of that write has not arrived",
		stage.NameOf(s.Peer), s.Port, sentences.Counted(s.Moved, "byte"))
	m.Note(kind.ShortRead, text, "from", s.Peer, "moved", s.Moved)
}
