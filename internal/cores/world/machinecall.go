package world

import (
	"fmt"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/raft/statemachine"
	"raftsim/scenarios/workload"
)

// machineCall is the call of a state machine that is under way. If the machine panics, the report
// names its input.
type machineCall struct {
	method string // "" while no call is under way
	index  uint64 // of the entry that is applied
	input  []byte
}

// describe says what the machine was doing, as a part of a sentence; "" if no call was under way.
func (c *machineCall) describe(s workload.Session) string {
	switch c.method {
	case "Apply":
		return fmt.Sprintf("; while applying entry %d: %s", c.index, workload.CommandText(s, c.input))
	case "Query":
		return fmt.Sprintf("; while answering the query: %s", workload.CommandText(s, c.input))
	case "Restore":
		return fmt.Sprintf("; while restoring a snapshot of %d bytes", len(c.input))
	}
	return ""
}

// recorder is a state machine that notes its calls. It has the optional methods that the machine
// has, and Advance, which does nothing if the machine does not need it.
type recorder struct {
	statemachine.StateMachine
	timed statemachine.Timed // nil if the machine is not Timed
	call  *machineCall
}

// noteCalls returns m as a machine that notes its calls in c.
func noteCalls(m statemachine.StateMachine, c *machineCall) statemachine.StateMachine {
	*c = machineCall{}
	r := &recorder{StateMachine: m, call: c}
	r.timed, _ = m.(statemachine.Timed)
	snapshots, hasSnapshots := m.(statemachine.Snapshotter)
	reader, hasReader := m.(statemachine.Reader)
	s, q := snapshotRecorder{snapshots, c}, readRecorder{reader, c}
	switch {
	case hasSnapshots && hasReader:
		return struct {
			*recorder
			snapshotRecorder
			readRecorder
		}{r, s, q}
	case hasSnapshots:
		return struct {
			*recorder
			snapshotRecorder
		}{r, s}
	case hasReader:
		return struct {
			*recorder
			readRecorder
		}{r, q}
	}
	return r
}

// Apply implements statemachine.StateMachine.
func (r *recorder) Apply(index uint64, command, dst []byte) []byte {
	*r.call = machineCall{"Apply", index, command}
	dst = r.StateMachine.Apply(index, command, dst)
	r.call.method = ""
	return dst
}

// Advance implements statemachine.Timed.
func (r *recorder) Advance(now int64) {
	if r.timed != nil {
		r.timed.Advance(now)
	}
}

type snapshotRecorder struct {
	machine statemachine.Snapshotter
	call    *machineCall
}

// AppendSnapshot implements statemachine.Snapshotter.
func (s snapshotRecorder) AppendSnapshot(dst []byte) []byte { return s.machine.AppendSnapshot(dst) }

// Restore implements statemachine.Snapshotter.
func (s snapshotRecorder) Restore(b []byte) error {
	*s.call = machineCall{"Restore", 0, b}
	err := s.machine.Restore(b)
	s.call.method = ""
	return err
}

type readRecorder struct {
	machine statemachine.Reader
	call    *machineCall
}

// Query implements statemachine.Reader.
func (r readRecorder) Query(query, dst []byte) []byte {
	*r.call = machineCall{"Query", 0, query}
	dst = r.machine.Query(query, dst)
	r.call.method = ""
	return dst
}

// adviseOnStates says what to look at where servers have different states after the same entries.
// If the state machine is the user's own, it is the likely cause.
func (w *World) adviseOnStates(violations []checker.Violation) {
	if _, custom := w.config.Application.(*workload.Custom); !custom && !workload.IsOwn(w.config.Application) {
		return
	}
	for i := range violations {
		if likely := SuspectedMethods(violations[i]); likely != "" {
			violations[i].Detail += "; the likely cause is " + likely + " of the state machine"
		}
	}
}

// SuspectedMethods names methods of the state machine if servers have different states after the same entries. Otherwise it returns "".
func SuspectedMethods(v checker.Violation) string {
	if contradictsLog := v.Against.Kind == kind.Committed; contradictsLog {
		return ""
	}
	return map[string]string{"SMS/state-differs": "Apply or Restore", "SMS/snapshot-differs": "AppendSnapshot or Restore"}[v.Signature()]
}
