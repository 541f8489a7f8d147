package machinecheck

import (
	"bytes"
	"fmt"
	"strconv"
	"unicode"
	"unicode/utf8"

	"raftsim/raft/statemachine"
)

// Apply makes a step on a machine, which gets its own copy of the command. It returns a copy of the result, or an error for a panic.
func (s Step) Apply(m statemachine.StateMachine) (result []byte, err error) {
	out, err := call("Apply", bytes.Clone(s.Command), nil, s.on(m))
	return bytes.Clone(out), err
}

// on returns a function that advances log time and applies a command.
func (s Step) on(m statemachine.StateMachine) func(command, dst []byte) []byte {
	return func(command, dst []byte) []byte {
		if timed, ok := m.(statemachine.Timed); ok {
			timed.Advance(s.Now)
		}
		return m.Apply(s.Index, command, dst)
	}
}

// rough calls a method with a reused dst that has content and spare room. It overwrites both
// buffers afterwards, and keeps the buffer of dst in buf for the next call.
func rough(name string, in []byte, buf *[]byte, method func(in, dst []byte) []byte) (result []byte, err error) {
	const before = "before"
	original := bytes.Clone(in)
	dst := append((*buf)[:0], before...)
	out, err := call(name, in, dst, method)
	if err != nil {
		return nil, err
	}
	if !bytes.HasPrefix(out, []byte(before)) {
		return nil, fmt.Errorf("result: %s changed what dst held: %q became %q", name, before, out)
	}
	if !bytes.Equal(in, original) {
		return nil, fmt.Errorf("%s wrote to its input: %s", name, Text(in))
	}
	*buf = out
	result = bytes.Clone(out[len(before):])
	poison(in)
	poison(out)
	return result, nil
}

// PanicError is a panic of the machine.
type PanicError struct{ Method, Cause string }

func (e *PanicError) Error() string {
	return fmt.Sprintf("machine: %s panicked: %s", e.Method, e.Cause)
}

// call calls a method of the machine and turns a panic into an error.
func call(name string, in, dst []byte, method func(in, dst []byte) []byte) (result []byte, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = &PanicError{Method: name, Cause: fmt.Sprint(p)}
		}
	}()
	return method(in, dst), nil
}

// poison overwrites a buffer up to its capacity.
func poison(b []byte) {
	b = b[:cap(b)]
	for i := range b {
		b[i] = 0xa5
	}
}

// Text returns bytes in quotes if most of them are text, and otherwise as hexadecimal digits.
func Text(b []byte) string {
	others := 0
	for _, r := range string(b) {
		if isText := r != utf8.RuneError && (unicode.IsPrint(r) || unicode.IsSpace(r)); !isText {
			others++
		}
	}
	if others > 0 && 2*others >= len(b) {
		return fmt.Sprintf("%x", b)
	}
	return strconv.Quote(string(b))
}
