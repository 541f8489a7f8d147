package paxos

import (
	"fmt"
	"iter"
	"math/bits"
	"strings"
)

// MaxServers is the size of the largest cluster. Servers have the numbers from 1.
const MaxServers = 7

// ID names a command. Numbers begin at 1. The zero value names no command.
type ID struct {
	Server int
	Number uint32
}

func (id ID) String() string { return fmt.Sprintf("n%d.%d", id.Server, id.Number) }

// Vector is a set of commands: for each server, all of its commands up to a number.
type Vector [MaxServers + 1]uint32

// Has reports whether the set has a command.
func (v *Vector) Has(id ID) bool { return id.Number <= v[id.Server] }

// Add adds a command, and all earlier ones of its server.
func (v *Vector) Add(id ID) { v[id.Server] = max(v[id.Server], id.Number) }

// Merge adds all commands of another set.
func (v *Vector) Merge(other *Vector) {
	for s := range v {
		v[s] = max(v[s], other[s])
	}
}

// Covers reports whether the set has all commands of another one.
func (v *Vector) Covers(other *Vector) bool {
	for s := range v {
		if v[s] < other[s] {
			return false
		}
	}
	return true
}

// Len returns the number of commands.
func (v *Vector) Len() (sum uint32) {
	for _, n := range v {
		sum += n
	}
	return sum
}

// String names the last command of each server: "{n1.4, n3.2}".
func (v Vector) String() string {
	var last []string
	for s, n := range v {
		if n > 0 {
			last = append(last, ID{s, n}.String())
		}
	}
	return "{" + strings.Join(last, ", ") + "}"
}

// Set is a set of servers.
type Set uint8

// Has reports whether the set has a server.
func (s Set) Has(server int) bool { return s>>server&1 != 0 }

// With returns the set with one more server.
func (s Set) With(server int) Set { return s | 1<<server }

// Len returns the number of servers.
func (s Set) Len() int { return bits.OnesCount8(uint8(s)) }

// First returns the lowest server. The set must not be empty.
func (s Set) First() int { return bits.TrailingZeros8(uint8(s)) }

// All returns the servers in ascending order.
func (s Set) All() iter.Seq[int] {
	return func(yield func(int) bool) {
		for rest := s; rest != 0 && yield(rest.First()); rest &= rest - 1 {
		}
	}
}

func (s Set) String() string {
	var names []string
	for server := range s.All() {
		names = append(names, fmt.Sprintf("n%d", server))
	}
	return strings.Join(names, ", ")
}
