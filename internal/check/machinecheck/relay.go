package machinecheck

import (
	"bytes"
	"fmt"
	"slices"

	"raftsim/raft/statemachine"
)

// relay is a replica that moves: a snapshot carries its state to the other of two instances, which
// still has an older state or is new.
type relay struct {
	new            New
	machine, spare statemachine.StateMachine
	damages        bool
	steps          int
	earlier        []state // the initial state, and some later ones
	buf            []byte
}

type state struct {
	snapshot []byte
	hash     uint64
}

// A relay moves after each of its first steps. Later it moves only at each stride, because the states grow.
const denseSteps, stride = 80, 16

func newRelay(new New, damages bool) (*relay, error) {
	r := &relay{new: new, machine: new(), spare: new(), damages: damages}
	hash := r.machine.Hash()
	snapshot, err := r.snapshot(r.machine, hash)
	r.earlier = []state{{snapshot, hash}}
	return r, err
}

// step applies a command, compares the result with instances that were never restored, and moves
// the state to the spare instance.
func (r *relay) step(s Step, want []byte, hash uint64, others ...statemachine.StateMachine) error {
	got, err := s.Apply(r.machine)
	if err != nil {
		return fmt.Errorf("on an instance made from a snapshot: %w", err)
	}
	if !bytes.Equal(got, want) {
		return fmt.Errorf("the result is %s, but on an instance made from a snapshot %s", Text(want), Text(got))
	}
	if got := r.machine.Hash(); got != hash {
		return fmt.Errorf("the hash is %016x, but on an instance made from a snapshot %016x", hash, got)
	}
	if err := r.query(s.Queries, others[0]); err != nil {
		return err
	}
	r.steps++
	if r.steps > denseSteps && r.steps%stride != 0 {
		return nil
	}
	snapshot, err := r.snapshot(r.machine, hash)
	if err != nil {
		return err
	}
	for _, m := range others {
		other, err := r.snapshot(m, hash)
		if err != nil {
			return err
		}
		if !bytes.Equal(snapshot, other) {
			return fmt.Errorf("snapshots of equal states differ: %s, and on an instance made from a snapshot %s", Text(other), Text(snapshot))
		}
	}
	if r.steps%(2*stride) == stride {
		r.spare = r.new()
		r.earlier = append(r.earlier, state{snapshot, hash})
	}
	if r.damages {
		if err := refuse(r.spare, snapshot); err != nil {
			return err
		}
	}
	r.machine, r.spare = r.spare, r.machine
	return r.load(state{snapshot, hash})
}

// query compares the answers with those of an instance that was never restored.
func (r *relay) query(queries [][]byte, original statemachine.StateMachine) error {
	want, err := ask(original, queries)
	if err != nil {
		return err
	}
	got, err := ask(r.machine, queries)
	if err != nil {
		return fmt.Errorf("on an instance made from a snapshot: %w", err)
	}
	for i := range want {
		if !bytes.Equal(got[i], want[i]) {
			return fmt.Errorf("then query %s: the answer is %s, but on an instance made from a snapshot %s", Text(queries[i]), Text(want[i]), Text(got[i]))
		}
	}
	return nil
}

// goBack restores earlier states. If a state only grows, later snapshots do not show what Restore leaves behind.
// A machine may refuse such a snapshot, because no replica goes back.
func (r *relay) goBack() error {
	for _, s := range slices.Backward(r.earlier) {
		if isRefused := restore(r.machine, bytes.Clone(s.snapshot)) != nil; isRefused {
			break
		}
		if err := r.load(s); err != nil {
			return fmt.Errorf("after Restore of an earlier snapshot, which must replace the whole state: %w", err)
		}
	}
	return nil
}

// load restores a state, and checks that the machine then has it.
func (r *relay) load(s state) error {
	given := bytes.Clone(s.snapshot)
	if err := restore(r.machine, given); err != nil {
		return fmt.Errorf("snapshot %s: %w", Text(s.snapshot), err)
	}
	if !bytes.Equal(given, s.snapshot) {
		return fmt.Errorf("snapshot %s: Restore wrote to it: %s", Text(s.snapshot), Text(given))
	}
	poison(given)
	if got := r.machine.Hash(); got != s.hash {
		return fmt.Errorf("snapshot %s: the restored state has hash %016x, the original %016x", Text(s.snapshot), got, s.hash)
	}
	again, err := r.snapshot(r.machine, s.hash)
	if err != nil {
		return err
	}
	if !bytes.Equal(again, s.snapshot) {
		return fmt.Errorf("the snapshot is %s, but that of the restored state %s", Text(s.snapshot), Text(again))
	}
	return nil
}

// snapshot returns a copy of the machine's snapshot, and checks that taking it does not change the
// hash.
func (r *relay) snapshot(m statemachine.StateMachine, hash uint64) ([]byte, error) {
	snapshotter := m.(statemachine.Snapshotter)
	out, err := rough("AppendSnapshot", nil, &r.buf, func(_, dst []byte) []byte { return snapshotter.AppendSnapshot(dst) })
	if err != nil {
		return nil, err
	}
	if got := m.Hash(); got != hash {
		return nil, fmt.Errorf("AppendSnapshot changed the hash from %016x to %016x", hash, got)
	}
	return out, nil
}

// refuse restores a snapshot that is damaged in several ways. The machine may accept each as
// another state. If it refuses one, its state must not change.
func refuse(m statemachine.StateMachine, snapshot []byte) error {
	n := len(snapshot)
	for _, bad := range [][]byte{nil, snapshot[:n/2], append(bytes.Clone(snapshot), 0), flipped(snapshot, n/3), flipped(snapshot, n-1)} {
		before, hash := m.(statemachine.Snapshotter).AppendSnapshot(nil), m.Hash()
		given := bytes.Clone(bad)
		err := restore(m, given)
		poison(given)
		if err == nil {
			continue
		}
		if _, panicked := err.(*PanicError); panicked {
			return fmt.Errorf("damaged snapshot %s: %w", Text(bad), err)
		}
		if after := m.(statemachine.Snapshotter).AppendSnapshot(nil); m.Hash() != hash || !bytes.Equal(before, after) {
			return fmt.Errorf("damaged snapshot %s: refused (%w), but the state changed", Text(bad), err)
		}
	}
	return nil
}

func flipped(b []byte, at int) []byte {
	b = bytes.Clone(b)
	if at >= 0 && at < len(b) {
		b[at] ^= 0x55
	}
	return b
}

func restore(m statemachine.StateMachine, b []byte) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = &PanicError{Method: "Restore", Cause: fmt.Sprint(p)}
		}
	}()
	return m.(statemachine.Snapshotter).Restore(b)
}
