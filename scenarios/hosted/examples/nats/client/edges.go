package main

import "flag"

var (
	wide    = flag.Bool("wide", false, "draw sizes from a logarithmic scale, and more kinds of streams and consumers")
	servers = flag.Int("servers", 3, "the number of servers")
)

// The limits of the server.
const (
	mostReplicas   = 5
	mostInBatch    = 1000
	smallBlock     = 32_000 // bytes of a block, in a stream whose limit is below four of them
	recordOverhead = 30     // bytes of a message in a block, besides its subject, headers and data
)

// Large sizes cost CPU time, so they are rare.
const (
	usualCount = 12
	largeOdds  = 200
)

// drawCount returns a number of messages, at least 1. Without -wide, it is one of few.
func (c *call) drawCount(few ...int) int {
	switch {
	case !*wide:
		return oneOf(c.Op, "count", few...)
	case c.OneIn("many", largeOdds):
		return max(1, int(c.Size("number", mostInBatch)))
	}
	return 1 + int(c.Size("number", usualCount))
}

// drawPadding returns the padding of a message. At an edge, one without headers just fills a payload, a block or its stream.
func (c *call) drawPadding(s *stream, m message) int {
	switch {
	case *wide && c.OneIn("large", largeOdds):
		return int(c.Size("padding", c.nc.MaxPayload()-int64(len(m.Value))))
	case *wide && c.OneIn("any-size", 4):
		room := oneOf(c.Op, "room", smallBlock, smallBlock, min(s.policy.Bytes, 4*smallBlock))
		return int(c.Size("padding", room-int64(recordOverhead+len(m.Subject)+len(m.Value))))
	}
	return oneOf(c.Op, "size", 0, 0, 0, 0, 0, 300, 5_000, usualPadding)
}

// nearOr returns a sequence near one that a recent operation has involved, or else the usual one.
func (c *call) nearOr(s *stream, usual uint64) uint64 {
	if seq, ok := c.Near("near", s.name); ok && seq > 0 {
		return uint64(seq)
	}
	return usual
}

func (c *call) involves(s *stream, seq uint64) {
	if seq > 0 {
		c.Involves(s.name, int64(seq))
	}
}
