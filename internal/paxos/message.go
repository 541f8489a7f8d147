package paxos

import (
	"fmt"
	"strings"
)

// Kind is the kind of a message or of a record on the disk.
type Kind uint8

// The kinds up to Snapshot belong to both protocols.
const (
	Accept    Kind = iota // ID, Ballot, Value, the payload
	AcceptOK              // ID, Ballot
	Commit                // ID, Value, the payload; also the answer to each question about a committed command
	Recover               // ID, Ballot
	RecoverOK             // ID, Ballot, State, the payload
	Refuse                // ID, and the higher Ballot that the sender has promised
	Status                // Deps: the commands that the sender knows as committed
	Snapshot              // Deps: the executed commands; Bytes: Count bytes for CommitsOf, and the store

	PreAccept   // EPaxos: ID, First, the payload
	PreAcceptOK // ID, Deps
	Validate    // ID, Ballot, First, the payload
	ValidateOK  // ID, Ballot, Obstacles, and Flag if an obstacle is committed
	Waiting     // ID, Count: the servers that had pre-accepted the first set unchanged

	Prepare // SDPaxos: Slots.Commit
	Vote    // Slots, Bytes: the slots after Slots.Start; Deps: the commands that the sender knows of
	Order   // Slots, Bytes as in a Vote, and Flag if a majority follows the sender
	OrderOK // Slots

	// These two are only records.
	SavedCommand // ID, State, the payload
	SavedSlots   // Slots, Bytes as in a Vote
)

// KindNames returns the names of the kinds of messages, by number.
func KindNames() []string {
	return []string{
		"accept", "accept-ok", "commit", "recover", "recover-ok", "refuse", "status", "snapshot",
		"pre-accept", "pre-accept-ok", "validate", "validate-ok", "waiting", "prepare", "vote", "order", "order-ok",
	}
}

// asks reports whether a message of this kind asks a server to take part in a ballot.
func (k Kind) asks() bool { return k == PreAccept || k == Accept || k == Recover || k == Validate }

// Phase says how far a command has come at one server.
type Phase uint8

const (
	Unknown Phase = iota
	PreAccepted
	Accepted
	Committed
)

func (p Phase) String() string {
	return [...]string{"unknown", "pre-accepted", "accepted", "committed"}[p]
}

// Value is what servers decide about a command.
type Value struct {
	Noop bool
	Deps Vector // EPaxos: it depends on those of these commands that conflict with it
}

// State is what a server must not forget about a command, besides its payload.
type State struct {
	Phase    Phase
	Promised uint32 // it takes part in no lower ballot
	// Voted is the ballot in which it accepted Value. It differs from Promised, or an old vote would
	// look new (Sutra 2019).
	Voted uint32
	Value
	First    Vector // EPaxos: the dependencies that the coordinator proposed
	HasFirst bool
}

// Slots describes the sender's log of slots in SDPaxos. Slots have the numbers from 1.
type Slots struct {
	Accepted uint32 // the view whose sequencer wrote the log
	Start    uint32 // the slots up to this one are left out of the message
	Length   uint32
	Commit   uint32 // the slots up to this one are committed
}

// Message is a message between servers, or a record on a disk. The comments of the kinds name its fields.
type Message struct {
	Kind   Kind
	From   int
	View   uint32 // SDPaxos: the highest view that the sender knows of
	ID     ID
	Ballot uint32
	State
	Slots     Slots
	Count     uint32
	Flag      bool
	Obstacles []ID
	Bytes     []byte
}

// String describes the message without its kind and sender, for traces.
func (m *Message) String() string {
	var parts []string
	add := func(has bool, format string, values ...any) {
		if has {
			parts = append(parts, fmt.Sprintf(format, values...))
		}
	}
	add(m.ID.Server != 0, "%v", m.ID)
	add(m.Ballot != 0, "ballot %d", m.Ballot)
	add(m.Kind == RecoverOK, "%v", m.Phase)
	add(m.Phase == Accepted, "in ballot %d", m.Voted)
	add(m.Noop, "no-op")
	add(m.Deps != Vector{}, "%v", m.Deps)
	add(m.First != Vector{}, "first %v", m.First)
	add(len(m.Obstacles) > 0, "obstacles %v", m.Obstacles)
	add(m.Kind == ValidateOK && m.Flag, "a committed obstacle")
	add(m.Kind == Waiting, "with %d pre-accepts", m.Count)
	add(m.View != 0, "view %d", m.View)
	add(m.Kind >= Prepare, "%d slots of view %d, %d committed", m.Slots.Length, m.Slots.Accepted, m.Slots.Commit)
	return strings.Join(parts, " ")
}
