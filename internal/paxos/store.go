package paxos

import (
	"encoding/binary"
	"slices"

	"raftsim/raft/statemachine"
)

// Command is an operation of a client on the key-value map.
type Command struct {
	Client, Seq uint64
	Key         uint64
	Op          statemachine.Op
	Body        []byte // for statemachine.KV
}

// AppendPayload appends the payload of a command for statemachine.KV.
func AppendPayload(dst []byte, client, seq uint64, body []byte) []byte {
	return append(binary.AppendUvarint(binary.AppendUvarint(dst, client), seq), body...)
}

// DecodePayload returns the command in a payload. Its body aliases the payload. A body that the map
// does not understand counts as a write of key 0, and the map answers that it is invalid.
func DecodePayload(payload []byte) Command {
	r := reader{b: payload}
	c := Command{Client: r.word(), Seq: r.word()}
	c.Body = payload[r.at:]
	if parsed, err := statemachine.DecodeCommand(c.Body); err == nil {
		c.Key, c.Op = parsed.Key, parsed.Op
	}
	return c
}

// Writes reports whether the command can change its key.
func (c *Command) Writes() bool { return c.Op != statemachine.OpGet }

// Blind reports whether the result of the command is "ok" in every state.
func (c *Command) Blind() bool {
	return c.Op == statemachine.OpPut || c.Op == statemachine.OpDelete || c.Op == statemachine.OpAppend
}

// Conflicts reports whether the order of two commands matters.
func (c *Command) Conflicts(other *Command) bool {
	return c.Key == other.Key && (c.Writes() || other.Writes())
}

// Store is the state machine: the key-value map, and the last write of each client to each key.
//
// In EPaxos, servers agree only on the order of the writes to each key. So a key has all of its state for
// itself, also the part that finds retries. A client must have one operation under way at a time.
//
// Memory: O(keys × clients).
type Store struct {
	kv     *statemachine.KV
	keys   []key  // in ascending order
	Noops  Vector // has the commands that were executed as no-ops
	buffer []byte
}

type key struct {
	key         uint64
	version     uint32 // the number of executed writes, with retries
	writes, all Vector // has the executed writes, and all executed commands
	last        []answer
}

type answer struct {
	client, seq uint64
	result      []byte
}

func (s *Store) reset() {
	if s.kv == nil {
		s.kv = statemachine.NewKV()
	}
	s.kv.Reset()
	s.keys, s.Noops = s.keys[:0], Vector{}
}

// Hash returns a hash of the map.
func (s *Store) Hash() uint64 { return s.kv.Hash() }

// at returns the state of a key. It is valid until the next call.
func (s *Store) at(k uint64) *key {
	i := 0
	for end := len(s.keys); i < end; {
		if middle := (i + end) / 2; s.keys[middle].key < k {
			i = middle + 1
		} else {
			end = middle
		}
	}
	if i == len(s.keys) || s.keys[i].key != k {
		s.keys = slices.Insert(s.keys, i, key{key: k})
	}
	return &s.keys[i]
}

// Conflicts returns a set that has all executed commands that conflict with c, except no-ops. The last
// command of each server in it is such a command. The set only grows, also if commands are pruned.
func (s *Store) Conflicts(c *Command) Vector {
	if c.Writes() {
		return s.at(c.Key).all
	}
	return s.at(c.Key).writes
}

// Execution is the outcome of a command that is not a no-op.
type Execution struct {
	Version uint32 // the number of earlier writes to its key
	Retry   bool   // it has no effect: the same write, or a later one of its client, was executed before
	Result  []byte // valid until the next command; empty after a later write of its client
}

func (s *Store) execute(id ID, c *Command) Execution {
	k := s.at(c.Key)
	e := Execution{Version: k.version}
	if k.all.Add(id); !c.Writes() {
		s.buffer = s.kv.Apply(0, c.Body, s.buffer[:0])
		e.Result = s.buffer
		return e
	}
	k.writes.Add(id)
	k.version++
	last := k.of(c.Client)
	if e.Retry = c.Seq <= last.seq; !e.Retry {
		last.seq, last.result = c.Seq, s.kv.Apply(0, c.Body, last.result[:0])
	}
	if c.Seq == last.seq {
		e.Result = last.result
	}
	return e
}

// of returns the last write of a client.
func (k *key) of(client uint64) *answer {
	for i := range k.last {
		if k.last[i].client == client {
			return &k.last[i]
		}
	}
	k.last = append(k.last, answer{client: client})
	return &k.last[len(k.last)-1]
}

func (s *Store) appendTo(dst []byte) []byte {
	dst = appendNumbers(appendVector(dst, &s.Noops), uint32(len(s.keys)))
	for i := range s.keys {
		k := &s.keys[i]
		dst = appendNumbers(binary.AppendUvarint(dst, k.key), k.version, uint32(len(k.last)))
		dst = appendVector(appendVector(dst, &k.writes), &k.all)
		switch cell := s.kv.Lookup(k.key); {
		case cell.Present:
			s.buffer = statemachine.AppendPut(s.buffer[:0], k.key, cell.Value)
		case cell.Tombstone != 0:
			s.buffer = statemachine.AppendDelete(s.buffer[:0], k.key, cell.Tombstone)
		default:
			s.buffer = statemachine.AppendGet(s.buffer[:0], k.key)
		}
		dst = appendBytes(dst, s.buffer) // the command that restores the cell
		for _, a := range k.last {
			dst = appendBytes(binary.AppendUvarint(binary.AppendUvarint(dst, a.client), a.seq), a.result)
		}
	}
	return dst
}

// merge reads the store of another server. Each server may be ahead with some keys.
// Their writes have one order, so the higher version of a key contains the lower one.
func (s *Store) merge(b []byte) {
	r := reader{b: b}
	var v Vector
	r.vector(&v)
	s.Noops.Merge(&v)
	for range r.number() {
		k := s.at(r.word())
		version, clients := r.number(), r.number()
		r.vector(&v)
		k.writes.Merge(&v)
		r.vector(&v)
		k.all.Merge(&v)
		cell, newer := r.bytes(), version > k.version
		if newer {
			k.version, s.buffer = version, s.kv.Apply(0, cell, s.buffer[:0])
		}
		for range clients {
			if client, seq, result := r.word(), r.word(), r.bytes(); newer {
				last := k.of(client)
				last.seq, last.result = seq, append(last.result[:0], result...)
			}
		}
	}
}
