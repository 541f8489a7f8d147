package main

import (
	"encoding/json"
	"io"
	"sync"

	"github.com/hashicorp/raft"

	"raftsim/scenarios/hosted/examples/hashicorp/api"
	"raftsim/scenarios/hosted/examples/hashicorp/rules"
)

// machine implements raft.FSM and raft.ConfigurationStore. The library changes it from one goroutine, and
// requests read it from others.
type machine struct {
	judge *rules.Judge
	mutex sync.Mutex
	state state
}

type state struct {
	Index   uint64 // of the last command or configuration
	Values  map[string]string
	History []api.Configuration
}

func (m *machine) Apply(entry *raft.Log) any {
	var r api.Request
	if err := json.Unmarshal(entry.Data, &r); err != nil {
		panic(err)
	}
	a := api.Answer{Index: entry.Index}
	m.change(entry.Index, entry.Data, func(s *state) {
		switch r.Verb {
		case "get":
			a.Value = s.Values[r.Key]
		case "put":
			s.Values[r.Key] = r.Value
		case "delete":
			delete(s.Values, r.Key)
		case "cas":
			if a.Swapped = s.Values[r.Key] == r.Old; a.Swapped {
				s.Values[r.Key] = r.Value
			}
		}
	})
	return a
}

func (m *machine) StoreConfiguration(index uint64, c raft.Configuration) {
	members := map[string]raft.ServerSuffrage{}
	for _, server := range c.Servers {
		members[string(server.ID)] = server.Suffrage
	}
	text, _ := json.Marshal(members)
	m.change(index, text, func(s *state) { s.History = append(s.History, api.Configuration{Index: index, Members: members}) })
}

// change applies an entry, and shows it to the judge.
func (m *machine) change(index uint64, entry []byte, apply func(*state)) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	apply(&m.state)
	m.judge.Applied(m.state.Index, index, entry, m.state.Values)
	m.state.Index = index
}

func (m *machine) value(key string) string {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.state.Values[key]
}

func (m *machine) status() api.Answer {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return api.Answer{Index: m.state.Index, History: m.state.History}
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	data, err := json.Marshal(m.state)
	return image(data), err
}

func (m *machine) Restore(from io.ReadCloser) error {
	defer from.Close()
	var s state
	if err := json.NewDecoder(from).Decode(&s); err != nil {
		return err
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.state = s
	return nil
}

// batching implements raft.BatchingFSM, as the state machine of Vault does.
type batching struct{ *machine }

func (b batching) ApplyBatch(entries []*raft.Log) []any {
	answers := make([]any, len(entries))
	for i, entry := range entries {
		if entry.Type == raft.LogConfiguration {
			b.StoreConfiguration(entry.Index, raft.DecodeConfiguration(entry.Data))
		} else {
			answers[i] = b.Apply(entry)
		}
	}
	return answers
}

// image implements raft.FSMSnapshot.
type image []byte

func (i image) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(i); err != nil {
		return err
	}
	return sink.Close()
}

func (image) Release() {}
