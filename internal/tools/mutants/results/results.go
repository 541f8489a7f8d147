// Package results keeps results of mutants in a file, so that an interrupted test can continue.
package results

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"raftsim/scenarios"
)

// Lines is a file of JSON values, one in each line. Each value is written at once, so that an
// interrupt loses none.
type Lines struct {
	mutex sync.Mutex
	file  *os.File
}

// Open opens or creates a file and calls each with its lines. If the last line is incomplete,
// because the machine stopped while it was written, it is removed.
func Open(path string, each func(line []byte) error) (*Lines, error) {
	fail := func(line int, err error) error {
		if pe := (*fs.PathError)(nil); errors.As(err, &pe) {
			err = pe.Err
		}
		return &scenarios.FileError{File: path, Line: line, Problem: err.Error()}
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, fail(0, err)
	}
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, fail(0, err)
	}
	text, err := os.ReadFile(path)
	whole := bytes.LastIndexByte(text, '\n') + 1
	for n, line := range bytes.Split(text[:whole], []byte{'\n'}) {
		if err == nil && len(line) > 0 {
			if err = each(line); err != nil {
				file.Close()
				return nil, fail(n+1, err)
			}
		}
	}
	if rest := text[whole:]; err == nil && len(rest) > 0 {
		if rest[0] != '{' {
			err = ErrOther
		} else {
			err = file.Truncate(int64(whole))
		}
	}
	if err != nil {
		file.Close()
		return nil, fail(0, err)
	}
	return &Lines{file: file}, nil
}

// Add writes a value.
func (l *Lines) Add(value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	_, err = l.file.Write(append(text, '\n'))
	return err
}

// Clear removes all lines.
func (l *Lines) Clear() error { return l.file.Truncate(0) }

// Close closes the file.
func (l *Lines) Close() error { return l.file.Close() }

// ErrOther means that a file has other content than results.
var ErrOther = errors.New("it is not a file with results of mutants: name another one with --results")
