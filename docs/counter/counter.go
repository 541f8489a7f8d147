// Package counter is a replicated counter: the example of docs/raft/your-own-state-machine.md.
package counter

import (
	"encoding/binary"
	"errors"

	"raftsim/raft/statemachine"
)

// Counter has two commands: "+" adds one, "?" reads. Both return the value.
type Counter struct{ value uint64 }

// New returns a counter at 0.
func New() statemachine.StateMachine { return &Counter{} }

// Apply executes a command from the log.
func (c *Counter) Apply(_ uint64, command, dst []byte) []byte {
	if string(command) == "+" {
		c.value++
	}
	return binary.BigEndian.AppendUint64(dst, c.value)
}

// Hash is equal for equal states.
func (c *Counter) Hash() uint64 { return c.value }

// Query answers a read without an entry in the log.
func (c *Counter) Query(_, dst []byte) []byte { return binary.BigEndian.AppendUint64(dst, c.value) }

// AppendSnapshot appends the whole state.
func (c *Counter) AppendSnapshot(dst []byte) []byte {
	return binary.BigEndian.AppendUint64(dst, c.value)
}

// Restore replaces the whole state.
func (c *Counter) Restore(b []byte) error {
	if len(b) != 8 {
		return errors.New("counter: a snapshot has 8 bytes")
	}
	c.value = binary.BigEndian.Uint64(b)
	return nil
}
