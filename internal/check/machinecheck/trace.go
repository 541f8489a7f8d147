package machinecheck

import (
	"bytes"
	"fmt"

	"raftsim/raft/statemachine"
)

// Trace has all that an instance has shown in each step of a script.
type Trace struct {
	steps []Step
	seen  []observation
}

// Record applies a script to an instance.
func (s Script) Record(m statemachine.StateMachine) (Trace, error) {
	t := Trace{steps: s.Steps}
	for _, step := range s.Steps {
		o, err := observe(m, step)
		if err != nil {
			return t, err
		}
		t.seen = append(t.seen, o)
	}
	return t, nil
}

// Repeat applies one step to another instance, which has got the earlier ones, and returns a difference. The script may be shorter.
func (t Trace) Repeat(m statemachine.StateMachine, i int) error {
	if i >= len(t.steps) {
		return nil
	}
	o, err := observe(m, t.steps[i])
	if err == nil {
		err = t.seen[i].differs(o)
	}
	if err != nil {
		return fmt.Errorf("command %d %s: %w", i, Text(t.steps[i].Command), err)
	}
	return nil
}

type observation struct {
	result  []byte
	answers [][]byte
	state
}

func observe(m statemachine.StateMachine, step Step) (o observation, err error) {
	if o.result, err = step.Apply(m); err != nil {
		return o, err
	}
	if o.answers, err = ask(m, step.Queries); err != nil {
		return o, err
	}
	_, err = call("Hash or AppendSnapshot", nil, nil, func(_, _ []byte) []byte {
		o.hash = m.Hash()
		if s, ok := m.(statemachine.Snapshotter); ok {
			o.snapshot = bytes.Clone(s.AppendSnapshot(nil))
		}
		return nil
	})
	return o, err
}

// ask returns nothing for a machine that is not a Reader.
func ask(m statemachine.StateMachine, queries [][]byte) (answers [][]byte, err error) {
	reader, ok := m.(statemachine.Reader)
	if !ok {
		return nil, nil
	}
	for _, query := range queries {
		answer, err := call("Query", bytes.Clone(query), nil, reader.Query)
		if err != nil {
			return nil, err
		}
		answers = append(answers, bytes.Clone(answer))
	}
	return answers, nil
}

func (o observation) differs(other observation) error {
	if !bytes.Equal(o.result, other.result) {
		return fmt.Errorf("the result is %s in place of %s", Text(other.result), Text(o.result))
	}
	for i, answer := range o.answers {
		if !bytes.Equal(answer, other.answers[i]) {
			return fmt.Errorf("a query then answers %s in place of %s", Text(other.answers[i]), Text(answer))
		}
	}
	if o.hash != other.hash {
		return fmt.Errorf("the hash is %016x in place of %016x", other.hash, o.hash)
	}
	if !bytes.Equal(o.snapshot, other.snapshot) {
		return fmt.Errorf("the snapshot is %s in place of %s", Text(other.snapshot), Text(o.snapshot))
	}
	return nil
}
