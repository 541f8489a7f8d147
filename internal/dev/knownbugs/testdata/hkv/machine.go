package main

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// machine implements raft.FSM.
type machine struct {
	mu    sync.Mutex
	state state
}

// state is the same on all servers that have applied the log up to Index.
type state struct {
	Index    uint64
	Revision uint64 // counts the changes, so an entry that is applied twice shows
	Items    map[string]item
}

type item struct {
	Value    string `json:"value"`
	Version  uint64 `json:"version"`  // the revision of its last write
	Modified int64  `json:"modified"` // Unix milliseconds
}

// command is an entry of the log.
type command struct {
	Key, Value string
	Deletes    bool
	IfVersion  *uint64 // nil for a write without a condition; 0 for a missing key
	Time       int64   // on the leader's clock
}

// lastChanged is the key whose value names the key of the last command.
const lastChanged = "_last-changed"

// Apply returns the item of the key, or nil if the condition is false.
func (m *machine) Apply(entry *raft.Log) any {
	var c command
	check(json.Unmarshal(entry.Data, &c))
	m.mu.Lock()
	defer m.mu.Unlock()
	s := &m.state
	s.Index = entry.Index
	if c.IfVersion != nil && *c.IfVersion != s.Items[c.Key].Version {
		return nil
	}
	if has(bugClock) {
		c.Time = time.Now().UnixMilli()
	}
	s.set(lastChanged, c.Key, c.Time)
	if c.Deletes {
		delete(s.Items, c.Key)
	} else {
		s.set(c.Key, c.Value, c.Time)
	}
	return s.Items[c.Key]
}

func (s *state) set(key, value string, modified int64) {
	s.Revision++
	s.Items[key] = item{Value: value, Version: s.Revision, Modified: modified}
}

func (m *machine) get(key string) (found item, exists bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	found, exists = m.state.Items[key]
	return found, exists
}

func (m *machine) copyState() state {
	m.mu.Lock()
	defer m.mu.Unlock()
	copied := m.state
	copied.Items = maps.Clone(copied.Items)
	return copied
}

// Snapshot copies the state, because the library applies further entries while it calls Persist.
func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	return snapshot{state: m.copyState(), of: m}, nil
}

// Restore replaces the state.
func (m *machine) Restore(from io.ReadCloser) error {
	var restored state
	if has(bugMerge) {
		restored = m.copyState()
	}
	if err := json.NewDecoder(from).Decode(&restored); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state = restored
	return nil
}

// snapshot implements raft.FSMSnapshot.
type snapshot struct {
	state state
	of    *machine
}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if has(bugLiveSnap) {
		s.state = s.of.copyState()
	}
	if err := json.NewEncoder(sink).Encode(s.state); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}
