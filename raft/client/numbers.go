package client

import (
	"crypto/rand"
	"encoding/binary"
)

// Servers know an operation only by its client and its number. So two starts of a program with one
// id must not send the same numbers, and the later start must send the higher ones. A start knows
// nothing about earlier ones, so the number in a request has two halves:
//
//   - The lower half begins at a random value. So the start does not take a reply or a session of an
//     earlier start for its own.
//   - The upper half is the generation, and begins at 1. If the id has a session of this generation
//     or a later one, a server refuses the opening (ReplyTaken). The client then continues in the
//     generation after that session's.
//
// The new session ends the old one, so no command of an earlier start takes effect after it. The host
// does not see these numbers: its operations count from Config.LastSeq.

// GenerationSize is the count of numbers in one generation.
const GenerationSize = 1 << 32

// Generation returns the generation of the number in a request or reply.
func Generation(seq uint64) uint64 { return seq / GenerationSize }

// firstOffset returns the difference between the numbers of requests and those of operations, for
// a new client.
func firstOffset(cfg *Config) uint64 {
	first := cfg.FirstNumber
	if first == 0 {
		first = randomFirstNumber()
	}
	return first - (cfg.LastSeq + 1)
}

// randomFirstNumber returns a number of generation 1. It is the only source of chance in this package.
func randomFirstNumber() uint64 {
	var random [4]byte
	rand.Read(random[:]) // it never returns an error
	return GenerationSize + uint64(binary.LittleEndian.Uint32(random[:]))
}

// number returns the number of the operation in its requests and their replies.
func (op *operation) number() uint64 { return op.request.Seq + op.offset }

// send sends the latest attempt of an operation, with the numbers that servers see.
func (c *Client) send(op *operation, env Env) {
	r := &c.outgoing
	*r = op.request
	r.Seq = op.number()
	if r.Kind == KindCommand {
		r.Prev += op.offset
		r.Ack += op.offset
	}
	env.SendRequest(op.server, r)
}

// renumber repeats an opening in the generation after that of a used number. The commands that wait
// for the session follow it there when they join the session.
func (c *Client) renumber(i int, used uint64, env Env) {
	op := &c.ops[i]
	skipped := Generation(used) + 1 - Generation(op.number())
	c.offset += skipped * GenerationSize
	op.offset = c.offset
	op.busy, op.redirects = false, 0
	c.attempt(i, env)
}
