package bulk

// With Config.LargeBytes, the first bulk writes of a run are large. One client writes a value, and reads it back. Each value is four
// times as large as the last, and just above a usual limit, until the servers have that many bytes.
//
// A server or a client program may have a limit. It may show that by an error, a closed connection, a timeout or the end of the
// client. The client then overwrites the key with a smaller value. No later read asks for a key that the client could not read back.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/sim"
)

const (
	// MostLargeBytes bounds Config.LargeBytes.
	MostLargeBytes = 100_000_000
	// SlowRate is the bytes per second of a slow link.
	SlowRate = 1_000_000

	firstLarge, firstLargeSpread = 4100, 500 // bytes
	leastLarge, mostLarge        = 1000, 5_000_000
	mostLargeWrites              = 160 // enough for 5 MB under a limit of 64 KiB
)

// TimeFor returns what a deadline allows for so many bytes. A server may have to send them several times. bandwidth is 0 without a limit.
func TimeFor(bytes int, bandwidth int64) time.Duration {
	const transfers = 4
	return transfers * time.Duration(bytes) * time.Second / time.Duration(min(SlowRate, cmp.Or(bandwidth, SlowRate)))
}

// largeWrites says how far the large writes are.
type largeWrites struct {
	isOpen     bool
	left, size int               // the bytes that are still to come, and those of the next value
	values     map[uint32]string // by the number of their write
	key        int               // 0 if the next write takes a new one
	isWritten  bool              // the next operation reads the key
	failures   int               // in a row
	dueAt      sim.Time          // the next operation has begun by then, unless the client hangs
	hasLimit   bool
	wasCut     bool // a client program has not read a value whole

	largest, state uint64 // of the values that were read back
}

func newLargeWrites(bytes int) largeWrites {
	return largeWrites{isOpen: bytes > 0, left: bytes, size: min(bytes, firstLarge+bytes%firstLargeSpread), values: map[uint32]string{}}
}

// HasLargeValues reports whether a client has tried to write one.
func (ch *Writers) HasLargeValues() bool { return len(ch.large.values) > 0 }

// TriesLarge reports whether a process writes a large value, or reads it back.
func (ch *Writers) TriesLarge(process sim.ProcID) bool {
	return len(ch.writers) > 0 && ch.writers[0].process == process && ch.writers[0].task == largeTask
}

func (ch *Writers) timeoutOf(key int) time.Duration {
	return ch.host.Timeout + TimeFor(ch.keys.all[key].size, ch.config.Bandwidth)
}

// chooseLarge gives the first client its next operation. The others wait.
func (ch *Writers) chooseLarge(c *Writer) {
	l := &ch.large
	if ch.log.Now() < l.dueAt {
		ch.config.Reached(WritesLarge)
	}
	switch {
	case c.op.client != FirstClient:
		return
	case l.isWritten:
		ch.start(c, largeTask, ch.log.Plan.Final[0], l.key, ch.serverFor(c))
	default:
		if l.key == 0 || ch.log.Plan.KeepsWrites() {
			l.key = len(ch.keys.all)
			ch.keys.all = append(ch.keys.all, bulkKey{})
		}
		ch.keys.all[l.key].size = l.size
		ch.start(c, largeTask, ch.log.Plan.FirstWrite(), l.key, ch.serverFor(c))
		l.values[c.op.number] = padded(ch.valueOf(c.op), l.size)
		ch.keys.add(l.key, c.op)
		ch.recordWrite(c)
	}
	l.dueAt = ch.log.Now().Add(ch.timeoutOf(l.key) + 2*ch.host.Settling)
}

func (ch *Writers) takeLarge(c *Writer, m *messages.Message) {
	l := &ch.large
	if !l.isWritten {
		ch.recordWrite(c)
		ch.keys.end(l.key, c.op, ch.log.Plan.KeepsWrites())
	}
	switch limit := ch.limitIn(c, m); {
	case limit != "":
		ch.failLarge(limit)
	case l.isWritten:
		ch.takeRead(c, m)
		ch.keepLarge()
	default:
		l.isWritten, l.failures = true, 0
		ch.made++
		ch.line.made++
	}
	ch.line.answeredAt = ch.log.Now()
	isOver := l.size < leastLarge || len(l.values) >= mostLargeWrites || ch.config.LargeCostsTooMuch()
	if isOver && !l.isWritten {
		ch.endLarge()
	}
}

// limitIn returns the sign of a limit in the outcome of an operation, or "". A client program need not read with care, and may
// translate values into numbers. So a value that it has cut short, or a wrong first one, proves nothing about the servers.
func (ch *Writers) limitIn(c *Writer, m *messages.Message) string {
	l, read := &ch.large, ch.whole(c.key, c.op)
	switch {
	case c.op.outcome != history.Answered:
		return cmp.Or(m.Text, "the process of the client has ended")
	case !l.isWritten:
		return ""
	case read.TakeAnswer(m.Answer) != "":
		return "the client has not returned a value"
	case ch.log.Plan.Weak() && len(read.Values()) == 0:
		c.restsTil = ch.log.Now().Add(ch.host.Settling)
		return "no read shows it"
	}
	writes := ch.keys.all[l.key].writes
	value := ch.valueOf(writes[len(writes)-1])
	isCut := func(seen string) bool { return len(seen) < len(value) && strings.HasPrefix(value, seen) }
	mayBeClient := slices.ContainsFunc(read.Values(), isCut) || l.largest == 0 && !ch.isExpected(&ch.keys.all[l.key], read)
	if ch.config.HasClientProgram && mayBeClient {
		l.wasCut = true
		return "a read does not show it whole"
	}
	return ""
}

// failLarge takes a smaller size once each server has had its chance.
func (ch *Writers) failLarge(why string) {
	l := &ch.large
	l.failures++
	if l.failures < max(2, len(ch.host.Servers())) {
		return
	}
	ch.host.Note(0, kind.Told, fmt.Sprintf("a value of %d bytes has failed, so the next ones are smaller; the last error was %.200q", l.size, why), "mark", -1)
	l.size, l.hasLimit = l.size*2/3, true
	l.isWritten, l.failures = false, 0
}

// keepLarge takes a value that a client has read back.
func (ch *Writers) keepLarge() {
	const growth = 4
	l := &ch.large
	ch.keys.all[l.key].isInUse = true
	l.largest = max(l.largest, uint64(l.size))
	l.state += uint64(l.size)
	l.left -= l.size
	if !l.hasLimit {
		l.size = min(growth*l.size, mostLarge)
	}
	l.size = min(l.size, l.left)
	l.key, l.isWritten, l.failures = 0, false, 0
}

func (ch *Writers) endLarge() {
	l := &ch.large
	if !l.isOpen {
		return
	}
	l.isOpen = false
	ch.host.Note(0, kind.Told, fmt.Sprintf("the servers have %d bytes in large values, and the largest has %d", l.state, l.largest))
	ch.config.Reached(LargeEnds)
}

func (ch *Writers) addLargeEvidence(c *evidence.Counts) {
	l := &ch.large
	c.Snapshots.LargestValue, c.Snapshots.LargestState = l.largest, l.state
	if c.WithFaults == 0 && ch.config.LargeBytes > 0 && l.state == 0 {
		c.Unfelt.Add("large-data (no bulk write was large)", 1)
	}
	if l.wasCut {
		c.AddNeed(evidence.Need{
			Name: "whole-values", Text: "larger values, because a read did not show one whole", Optional: true,
			Help: "your client or your server cuts them short",
		})
	}
}
