// Package record holds a run as data: a summary, and typed events. explain, view and export read it,
// for every system. They select events by kind and values. The text of an event is only for people.
//
// scenarios.Runner.Record makes a record. Package stage writes steps, messages, faults, cut links, and
// the ends and pauses of processes. A system adds these kinds with [Writer.Add]; values in brackets may
// be missing:
//
//	started                               a process begins a life
//	panicked   reason, stack              the program fails by itself
//	invoked    number, what, [key]        a client begins an operation
//	handled    client, number             a server gets or answers it
//	failed     number, error, [server]    an attempt fails
//	completed  number, answer, [server]   the client has its answer
//	abandoned  number                     the client gives up
//	told       number, server, redirect   the client has followed this answer to another place
//	waits      for, [since], [stack]      at a standstill, a process waits for another one
//	state      status, [kind], ...        the state of a process from now on; kind names its [[server]] table
//	log        [info]                     the program writes a line; info is 1 below the level of a warning
//
// A system may add kinds of its own, such as "voted" with a term and a peer. Any event may have the
// value "mark". With 1 it is a milestone, such as an election, and tools show it first. With -1 it is
// routine, and tools show it last.
//
// A judge names the earlier event that a violation contradicts in checker.Violation.Against.
//
// Events never enter the digest. Without a writer, a run makes none.
package record
