package recorded

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"raftsim/checker"
)

// Model says what the clients worked with.
//
//   - register: a value with the operations read, write and cas (compare-and-set);
//   - kv: a map with the operations get, put, delete, cas and append, which adds text to a value;
//   - lock: a lock with the operations acquire and release.
type Model string

const (
	Register Model = "register"
	KV       Model = "kv"
	Lock     Model = "lock"
)

// Models returns all models.
func Models() []Model { return []Model{Register, KV, Lock} }

// History is what the clients of one system did.
type History struct {
	Model      Model
	Operations []Operation // in the order of the lines where they begin; without those that failed

	failed   []Operation                // they had no effect, and only appear in reports
	initial  map[string]checker.Content // by key; without those that are missing at the beginning
	readings []Reading
}

// Operation is an operation of a client.
type Operation struct {
	checker.Attempt
	Key     string
	Verb    string // as in the file: write or put
	Client  string // "" if the file does not say
	Line    int    // where it begins
	EndLine int    // where its answer is; Line if one line has both, 0 for an event that is missing

	failed bool   // it had no effect
	reason string // its error
	said   *said  // nil once the file is read
}

// Read reads the history in a file of at most 256 MiB. An error names the line and says what would be right.
func Read(path string, model Model) (*History, error) { return Options(nil).Read(path, model) }

// Parse reads a history.
func Parse(data []byte, model Model) (*History, error) { return Options(nil).Parse(data, model) }

// Read is like the function [Read], with these options.
func (o Options) Read(path string, model Model) (*History, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	data, err := readAll(path, model)
	if err != nil {
		return nil, inFile(path, err)
	}
	h, err := o.Parse(data, model)
	if err != nil {
		return nil, inFile(path, err)
	}
	return h, nil
}

// inFile adds the file and the line to an error.
func inFile(path string, err error) error {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return fmt.Errorf("%s: is a directory: name the file of a history, like history.edn", path)
	}
	if why, ok := errors.AsType[*os.PathError](err); ok {
		err = why.Err
	}
	var p *problem
	if errors.As(err, &p) && p.line > 0 {
		return fmt.Errorf("%s:%d: %w", path, p.line, err)
	}
	return fmt.Errorf("%s: %w", path, err)
}

// Parse is like the function [Parse], with these options.
func (o Options) Parse(data []byte, model Model) (*History, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	text := textOf(data)
	b := newBuilder(model, o)
	const shortLine = 48 // empty lines must not reserve memory
	b.lines = min(strings.Count(text, "\n"), len(text)/shortLine)
	err := cmp.Or(checkEncoding(text), b.addValues(text))
	if err != nil && b.entries == 0 && isLog(text) {
		b = newBuilder(model, o)
		err = b.addLog(text, b.addEvent)
	} else if err != nil && b.entries == 0 && strings.Contains(text, "jepsen.core") {
		err = problemAt(0, "this log of Jepsen has no events: name the history.edn of the test, if it has one")
	}
	if err != nil {
		return nil, err
	}
	return b.finish()
}

// finish gives the operations their meaning, which can depend on all others.
func (b *builder) finish() (*History, error) {
	switch {
	case b.entries == 0:
		return nil, problemAt(0, "the file has no operations: write lines like %s", exampleLine)
	case b.events > 0 && b.whole > 0:
		return nil, problemAt(0, "some lines are operations, and others are events with a type: use one of the two")
	}
	b.compare = b.options.way(compareChoice, b.compare)
	for _, step := range []func() error{b.readInitial, b.splitKeys, b.interpret, b.nameKeys, b.setTimes} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	h := &History{Model: b.model, initial: map[string]checker.Content{}}
	if b.model == Lock {
		b.setHolders(h.initial)
	} else {
		b.setContents(h.initial)
	}
	b.remarkUnjudged()
	for i := range b.ops {
		if b.ops[i].said = nil; b.ops[i].failed {
			h.failed = append(h.failed, b.ops[i])
		}
	}
	h.Operations = slices.DeleteFunc(b.ops, func(o Operation) bool { return o.failed })
	h.readings = b.readings.list
	return h, nil
}
