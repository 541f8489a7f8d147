package main

import (
	"context"
	"encoding/json"
	"sync"

	pb "go.etcd.io/raft/v3/raftpb"
)

// command is an entry of the log. The empty Value deletes the key.
type command struct {
	ID, Key, Value string
	Old            *string `json:",omitempty"` // the value that the key must have; nil for any
}

// state is the whole map, or a change of it in which an empty value is a delete.
type state struct {
	Applied uint64
	Values  map[string]string
}

// machine is the state machine. Only one goroutine changes it, so that one reads it without the lock.
type machine struct {
	disk journal // of changes

	mu      sync.Mutex
	state   state
	changed chan struct{} // is closed at the next change
}

func openMachine() *machine {
	m := &machine{disk: journal{name: "state"}, state: state{Values: map[string]string{}}, changed: make(chan struct{})}
	for _, record := range m.disk.read() {
		m.state.merge(decodeState(record))
	}
	m.disk.replace(m.encode())
	return m
}

func decodeState(encoded []byte) (s state) {
	check(json.Unmarshal(encoded, &s))
	return s
}

func (m *machine) encode() []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	return must(json.Marshal(m.state))
}

func (s *state) merge(change state) {
	s.Applied = change.Applied
	for key, value := range change.Values {
		if value == "" {
			delete(s.Values, key)
		} else {
			s.Values[key] = value
		}
	}
}

// update changes the state in memory, and wakes the reads that wait.
func (m *machine) update(change func(*state)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(&m.state)
	close(m.changed)
	m.changed = make(chan struct{})
}

// apply stores the entries as one change. After a restart, the library repeats entries that the disk has already.
func (m *machine) apply(entries []*pb.Entry) (results []result) {
	change := state{Applied: m.state.Applied, Values: map[string]string{}}
	for _, entry := range entries {
		isNew := entry.GetIndex() > change.Applied
		change.Applied = max(change.Applied, entry.GetIndex())
		if isNew && entry.GetType() == pb.EntryNormal && len(entry.Data) > 0 {
			results = append(results, m.execute(entry.Data, change.Values))
		}
	}
	if change.Applied == m.state.Applied {
		return nil
	}
	if has(bugIndexFirst) {
		m.disk.add(must(json.Marshal(state{Applied: change.Applied})))
	}
	m.disk.add(must(json.Marshal(change)))
	m.disk.sync()
	m.update(func(s *state) { s.merge(change) })
	return results
}

// execute adds the effect of a command to the values of a change.
func (m *machine) execute(encoded []byte, changed map[string]string) result {
	var c command
	check(json.Unmarshal(encoded, &c))
	value, isChanged := changed[c.Key]
	if !isChanged {
		value = m.state.Values[c.Key]
	}
	if c.Old != nil && *c.Old != value {
		return result{id: c.ID, isRefused: true}
	}
	changed[c.Key] = c.Value
	return result{id: c.ID}
}

// restore takes a snapshot, unless the state is newer.
func (m *machine) restore(index uint64, encoded []byte) {
	if index <= m.state.Applied {
		return
	}
	whole := decodeState(encoded)
	whole.Applied = index
	m.disk.replace(must(json.Marshal(whole)))
	m.update(func(s *state) { *s = whole })
}

// get returns the value of a key once the machine has applied an index.
func (m *machine) get(ctx context.Context, index uint64, key string) (string, error) {
	for ctx.Err() == nil {
		m.mu.Lock()
		applied, value, changed := m.state.Applied, m.state.Values[key], m.changed
		m.mu.Unlock()
		if applied >= index || has(bugReadNoWait) {
			return value, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return "", ctx.Err()
}
