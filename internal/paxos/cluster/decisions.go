package cluster

import (
	"slices"

	"github.com/cespare/xxhash/v2"

	"raftsim/checker"
	"raftsim/internal/paxos"
)

// decisions judges what the servers commit and execute. The first server that decides something sets it for all.
type decisions struct {
	world    *World
	commands [paxos.MaxServers + 1][]decision // by coordinator and number
	highest  paxos.Vector                     // has all committed commands
	proposed paxos.Vector
	keys     []keyHistory
	slots    []slot
	answered []paxos.ID // SDPaxos: the commands that were answered before their execution
	settled  int        // so many of the first of these are executed
	firsts   []paxos.ID // the commands that took effect, in the order of their first executions
}

// decision is the first commit and the first execution of a command.
type decision struct {
	by          int // 0: no server has committed it
	value       paxos.Value
	client, seq uint64
	writes      bool
	after       int  // SDPaxos: the number of answered commands when it was proposed
	announced   bool // a Commit has left a server

	executedBy int
	version    uint32
	result     uint64 // a hash
}

type keyHistory struct {
	committed [paxos.MaxServers + 1][]uint32 // the numbers of its commands, ascending
	writes    []paxos.ID                     // in the order of execution
}

type slot struct{ by, server int }

func (d *decisions) reset(w *World) {
	d.world, d.highest, d.slots, d.firsts = w, paxos.Vector{}, d.slots[:0], d.firsts[:0]
	d.answered, d.settled, d.proposed = d.answered[:0], 0, paxos.Vector{}
	for s := range d.commands {
		d.commands[s] = d.commands[s][:0]
	}
	for i := range d.keys {
		k := &d.keys[i]
		for s := range k.committed {
			k.committed[s] = k.committed[s][:0]
		}
		k.writes = k.writes[:0]
	}
}

// at returns an element of a list, which grows by zero values.
func at[T any](list *[]T, i int) *T {
	if i >= len(*list) {
		*list = append(*list, make([]T, i+1-len(*list))...)
	}
	return &(*list)[i]
}

func (d *decisions) of(id paxos.ID) *decision { return at(&d.commands[id.Server], int(id.Number)) }

// committed checks that all servers commit a command with the same value.
func (d *decisions) committed(server int, in *paxos.Instance) {
	first := d.of(in.ID)
	switch {
	case first.by == 0:
		first.by, first.value = server, in.Value
		d.highest.Add(in.ID)
		if !in.Noop {
			first.client, first.seq, first.writes = in.Command.Client, in.Command.Seq, in.Command.Writes()
			d.judgeDependencies(server, in)
		}
	case first.value.Noop != in.Noop || !in.Noop && (first.client != in.Command.Client || first.seq != in.Command.Seq):
		d.world.violate(checker.StateMachineSafety, "different-commands", server, about(kindCommitted, first.by, in.ID),
			"n%d commits %v as %s, but n%d has committed it as %s", server, in.ID, payloadText(in.Noop, in.Command.Client, in.Command.Seq),
			first.by, payloadText(first.value.Noop, first.client, first.seq))
	case first.value != in.Value:
		d.world.violate(checker.StateMachineSafety, "different-dependencies", server, about(kindCommitted, first.by, in.ID),
			"n%d commits %v with the dependencies %v, but n%d has committed it with %v", server, in.ID, in.Deps, first.by, first.value.Deps)
	}
}

// judgeDependencies checks that of two committed commands of EPaxos that conflict, one depends on the other.
func (d *decisions) judgeDependencies(server int, in *paxos.Instance) {
	if d.world.protocol != EPaxos {
		return
	}
	k := at(&d.keys, int(in.Command.Key))
	for s := range k.committed {
		for _, number := range slices.Backward(k.committed[s]) {
			id := paxos.ID{Server: s, Number: number}
			if in.Deps.Has(id) {
				break
			}
			if other := d.of(id); (other.writes || in.Command.Writes()) && !other.value.Deps.Has(in.ID) {
				against := about(kindCommitted, other.by, id)
				d.world.violate(checker.StateMachineSafety, "conflict-without-order", server, against,
					"%v and %v conflict on k%d, but neither depends on the other: they are committed with %v and %v", in.ID, id, in.Command.Key, in.Deps, other.value.Deps)
				break
			}
		}
	}
	own := &k.committed[in.ID.Server]
	i, _ := slices.BinarySearch(*own, in.ID.Number)
	*own = slices.Insert(*own, i, in.ID.Number)
}

// ordered checks that all servers commit a slot of SDPaxos for the same server.
func (d *decisions) ordered(server int, number uint32, value int) {
	if first := at(&d.slots, int(number)); first.by == 0 {
		*first = slot{by: server, server: value}
	} else if first.server != value {
		against := checker.Evidence{Kind: kindOrdered, Node: uint64(first.by), Index: slotIndex(number)}
		d.world.violate(checker.StateMachineSafety, "different-slots", server, against,
			"n%d commits slot %d for n%d, but n%d has committed it for n%d", server, number, value, first.by, first.server)
	}
}

// executed checks that all servers execute the writes of a key in one order, each read between the same two
// of them, and each command with the same result.
func (d *decisions) executed(server int, in *paxos.Instance, e *paxos.Execution) {
	first, w := d.of(in.ID), d.world
	if first.by == 0 {
		w.violate(checker.StateMachineSafety, "executed-without-commit", server, about(kindVoted, server, in.ID), "n%d executes %v, which no server has committed", server, in.ID)
	}
	if in.Noop {
		return
	}
	c, result := &in.Command, xxhash.Sum64(e.Result)
	k := at(&d.keys, int(c.Key))
	switch {
	case first.executedBy == 0:
		first.executedBy, first.version, first.result = server, e.Version, result
		if int(e.Version) < len(k.writes) {
			other := k.writes[e.Version]
			by := d.of(other).executedBy
			w.violate(checker.StateMachineSafety, "different-order", server, about(kindExecuted, by, other),
				"n%d executes %v after %d writes of k%d, but n%d has executed the write %v there", server, in.ID, e.Version, c.Key, by, other)
		} else if c.Writes() {
			k.writes = append(k.writes, in.ID)
		}
		d.judgeAnswered(server, in.ID)
		if !e.Retry {
			d.firsts = append(d.firsts, in.ID)
		}
	case first.version != e.Version:
		w.violate(checker.StateMachineSafety, "different-order", server, about(kindExecuted, first.executedBy, in.ID),
			"n%d executes %v after %d writes of k%d, but n%d has executed it after %d", server, in.ID, e.Version, c.Key, first.executedBy, first.version)
	case first.result != result:
		w.violate(checker.StateMachineSafety, "different-result", server, about(kindExecuted, first.executedBy, in.ID),
			"n%d executes %v after the same writes of k%d as n%d, but with another result", server, in.ID, c.Key, first.executedBy)
	}
}

// judgeAnswered checks that a command executes after all that were answered before it was proposed, on any key.
func (d *decisions) judgeAnswered(server int, id paxos.ID) {
	for d.settled < len(d.answered) && d.of(d.answered[d.settled]).executedBy != 0 {
		d.settled++
	}
	if d.settled < d.of(id).after {
		early := d.answered[d.settled]
		d.world.violate(checker.Linearizability, "answered-too-early", server, about(kindsOfAnswers, early.Server, early),
			"n%d executes %v before %v, although n%d had answered that one before %v was proposed", server, id, early, early.Server, id)
	}
}

// order returns the order in which the operations took effect, for the judge of the history. Each attempt of a
// read is a command of its own. One of those counts that has seen the version in the answer.
func (d *decisions) order(s *session) (order []checker.Execution) {
	for _, id := range d.firsts {
		if c := d.of(id); c.writes || s.takeRead(c.client, c.seq, c.version) {
			order = append(order, checker.Execution{Client: c.client, Seq: c.seq, Index: uint64(len(order)) + 1})
		}
	}
	return order
}
