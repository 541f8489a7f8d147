// Package machinecheck compares instances of a state machine that get the same commands, to find a breach of the contract of
// statemachine.StateMachine. Packages statemachinetest and simtest choose the commands.
package machinecheck

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"

	"raftsim/raft/statemachine"
)

// Script is what each instance gets.
type Script struct {
	Steps            []Step
	DamagesSnapshots bool // Restore also gets bytes that are not a snapshot
}

// Step is a command, and the queries that a statemachine.Reader gets after it.
type Step struct {
	Name    string // of the operation, if it has one
	Index   uint64
	Now     int64 // log time
	Command []byte
	Queries [][]byte
}

// New makes an instance in its initial state.
type New = func() statemachine.StateMachine

// Verify returns the first breach of the contract. statemachinetest.Verify describes the instances that it compares.
func (s Script) Verify(new New) error {
	if err := halfOfSnapshotter(new()); err != nil {
		return err
	}
	err := s.compare(new)
	if err != nil && !s.alike(new) {
		err = fmt.Errorf("%w. Two instances with equal treatment also differ: the machine depends on something besides its commands, "+
			"such as time, map order, a global variable or math/rand", err)
	}
	return err
}

// mostTries bounds the scripts that Shortened tries.
const mostTries = 100

// Shortened leaves out steps of a script that breaks the contract, as long as the rest still does.
func (s Script) Shortened(new New) Script {
	tries := 0
	for size := len(s.Steps) / 2; size > 0; size /= 2 {
		for end := len(s.Steps); end >= size && tries < mostTries; end -= size {
			tries++
			rest := s
			rest.Steps = slices.Concat(s.Steps[:end-size], s.Steps[end:])
			if len(rest.Steps) > 0 && rest.compare(new) != nil {
				s = rest
			}
		}
	}
	return s
}

// halfOfSnapshotter refuses a machine that is meant to have snapshots, and whose snapshots no check and no server would use.
func halfOfSnapshotter(m statemachine.StateMachine) error {
	_, isWhole := m.(statemachine.Snapshotter)
	has := func(method string) bool { return m != nil && reflect.ValueOf(m).MethodByName(method).IsValid() }
	if isWhole || !has("AppendSnapshot") && !has("Restore") {
		return nil
	}
	return fmt.Errorf("%T is not a statemachine.Snapshotter, so its snapshots would not be checked: it needs both "+
		"AppendSnapshot(dst []byte) []byte and Restore(b []byte) error", m)
}

// pairs is the number of pairs of instances that alike compares. Instances that depend on chance
// may agree by chance.
const pairs = 8

// alike reports whether instances with equal treatment give equal results.
func (s Script) alike(new New) bool {
	for range pairs {
		a, b := new(), new()
		for _, step := range s.Steps {
			x, errA := observe(a, step)
			y, errB := observe(b, step)
			if errA != nil || errB != nil {
				return true // the panic is the better explanation
			}
			if x.differs(y) != nil {
				return false
			}
		}
	}
	return true
}

func (s Script) compare(new New) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = &PanicError{Method: "it", Cause: fmt.Sprint(p)}
		}
	}()
	v := verification{calm: new(), rough: new()}
	if a, b := v.calm.Hash(), v.rough.Hash(); a != b {
		return fmt.Errorf("two new instances have hashes %016x and %016x", a, b)
	}
	if _, ok := v.calm.(statemachine.Snapshotter); ok {
		if v.relay, err = newRelay(new, s.DamagesSnapshots); err != nil {
			return err
		}
	}
	for i, step := range s.Steps {
		if err := v.step(step); err != nil {
			return fmt.Errorf("command %d %s: %w", i, Text(step.Command), err)
		}
	}
	if v.relay != nil {
		if err := v.relay.goBack(); err != nil {
			return err
		}
	}
	return s.replay(new(), v.calm.Hash(), v.results)
}

type verification struct {
	calm, rough statemachine.StateMachine
	relay       *relay // nil if the machine is not a Snapshotter
	results     [][]byte

	commandBuf, resultBuf []byte
}

func (v *verification) step(s Step) error {
	want, err := s.Apply(v.calm)
	if err != nil {
		return err
	}
	v.results = append(v.results, want)

	v.commandBuf = append(v.commandBuf[:0], s.Command...)
	got, err := rough("Apply", v.commandBuf, &v.resultBuf, s.on(v.rough))
	if err != nil {
		return err
	}
	if !bytes.Equal(got, want) {
		return fmt.Errorf("two instances return %s and %s; for the second one, buffers are reused, and Hash and Query are called more often", Text(want), Text(got))
	}
	a := v.calm.Hash()
	if b := v.rough.Hash(); a != b {
		return fmt.Errorf("two instances have hashes %016x and %016x", a, b)
	}
	if again := v.calm.Hash(); again != a {
		return fmt.Errorf("a hash asked for twice is %016x, then %016x", a, again)
	}
	for _, query := range s.Queries {
		if err := v.query(query, a); err != nil {
			return err
		}
	}
	if v.relay != nil {
		return v.relay.step(s, want, a, v.calm, v.rough)
	}
	return nil
}

// query asks both instances, and the rough one twice. All answers must be equal, and the hash must
// not change.
func (v *verification) query(query []byte, hash uint64) error {
	reader, ok := v.rough.(statemachine.Reader)
	if !ok {
		return nil
	}
	v.commandBuf = append(v.commandBuf[:0], query...)
	got, err := rough("Query", v.commandBuf, &v.resultBuf, reader.Query)
	if err != nil {
		return fmt.Errorf("then query %s: %w", Text(query), err)
	}
	for _, m := range []statemachine.StateMachine{v.rough, v.calm} {
		again, err := call("Query", bytes.Clone(query), nil, m.(statemachine.Reader).Query)
		if err != nil {
			return fmt.Errorf("then query %s: %w", Text(query), err)
		}
		if !bytes.Equal(got, again) {
			return fmt.Errorf("then query %s: answers %s and %s", Text(query), Text(got), Text(again))
		}
		if after := m.Hash(); after != hash {
			return fmt.Errorf("then query %s: it changed the hash from %016x to %016x", Text(query), hash, after)
		}
	}
	return nil
}

// replay applies all commands like a restarted replica.
func (s Script) replay(m statemachine.StateMachine, hash uint64, results [][]byte) error {
	for i, step := range s.Steps {
		got, err := step.Apply(m)
		if err != nil {
			return fmt.Errorf("command %d %s, replayed: %w", i, Text(step.Command), err)
		}
		if !bytes.Equal(got, results[i]) {
			return fmt.Errorf("command %d %s: the result is %s, but in a replay on a new instance %s", i, Text(step.Command), Text(results[i]), Text(got))
		}
	}
	if got := m.Hash(); got != hash {
		return fmt.Errorf("the hash is %016x, but after a replay on a new instance %016x", hash, got)
	}
	return nil
}
