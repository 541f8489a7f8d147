package wasi

import (
	"bytes"
	"slices"
)

// Record has what a process has asked its system, and the answers. If a later process gets the same
// answers, it does the same. So it need not run: [Instance.Follow] repeats what it asks. The process runs
// only from the first answer that differs.
type Record struct {
	origin    origin
	turns     []turn
	exchanges []exchange
	data      []byte
	waits     []wait
	newest    int // the last turn with an image; 0 if there is none
}

// origin has all that a process depends on and does not ask its system for.
type origin struct {
	program   *Program
	args, env []string
	cost      int64 // of a look at the clock
	limit     int64 // of rounds without waiting
	stalls    bool  // as in Runtime
}

func (o origin) equal(other origin) bool {
	return o.program == other.program && slices.Equal(o.args, other.args) && slices.Equal(o.env, other.env) &&
		o.cost == other.cost && o.limit == other.limit && o.stalls == other.stalls
}

// turn is what a process does from one wait to the next.
type turn struct {
	now       int64  // the time of the machine
	exchanges int    // the first one
	image     *image // of the process before the turn, or nil
	// What follows is known after the turn.
	ended          bool // or waits again; false if it was ended from outside
	last, deadline int64
	err            error // why the process has ended
}

// wait is something that a process waits for.
type wait struct {
	clock, write bool
	port         int32 // -1 for none
}

// exchange is a question to the system, and its answer.
type exchange struct {
	kind   question
	port   int32 // the descriptor, in the order in which they were opened; -1 for the system
	offset int64 // with askReady: the first one in Record.waits
	size   int   // of the buffer; or the flags of askOpen, or the call of askControl
	n      int64
	err    Errno
	data   [2]int // what the process wrote or read, in Record.data
	rare   *rare
}

// rare has the parts of an exchange that most have not.
type rare struct {
	path, to string
	info     Info
	entries  []Entry
}

type question uint8

const (
	askRandom question = iota
	askShuffled
	askOutput
	askOpen
	askStat
	askMkdir
	askRemove
	askRename
	askReady
	askInfo
	askRead
	askWrite
	askClose
	askCloseWrite
	askReadAt
	askWriteAt
	askTruncate
	askSync
	askEntries
	askAccept
	askLstat
	askLink
	askSymlink
	askReadlink
	askSetModified
	askControl
)

// reads reports whether the data of an exchange is an answer.
func (q question) reads() bool {
	return q == askRandom || q == askRead || q == askReadAt || q == askReady
}

// unanswered is the error of a question during which the process was ended.
const unanswered Errno = 1 << 31

// add adds a question before it is answered.
func (r *Record) add(x *exchange, data []byte) {
	x.err, x.data[0] = unanswered, len(r.data)
	if !x.kind.reads() {
		r.data = append(r.data, data...)
	}
	x.data[1] = len(r.data)
	r.exchanges = append(r.exchanges, *x)
}

// answer completes the last question.
func (r *Record) answer(x *exchange, data []byte) {
	if x.kind.reads() {
		r.data = append(r.data, data[:x.n]...)
		x.data[1] = len(r.data)
	}
	r.exchanges[len(r.exchanges)-1] = *x
}

func (r *Record) dataOf(x *exchange) []byte { return r.data[x.data[0]:x.data[1]] }

// before returns a record that has the same turns before one, and the same exchanges before one. It can
// be continued without a change of r.
func (r *Record) before(turn, exchanges int) *Record {
	data, waits := 0, 0
	if exchanges > 0 {
		data = r.exchanges[exchanges-1].data[1]
	}
	for n := exchanges - 1; n >= 0; n-- {
		if x := &r.exchanges[n]; x.kind == askReady {
			waits = int(x.offset) + x.size
			break
		}
	}
	newest := min(r.newest, max(turn-1, 0))
	for newest > 0 && r.turns[newest].image == nil {
		newest--
	}
	return &Record{origin: r.origin, turns: r.turns[:turn:turn], exchanges: r.exchanges[:exchanges:exchanges], data: r.data[:data:data], waits: r.waits[:waits:waits], newest: newest}
}

// sameAnswer compares the answers to one question.
func (r *Record) sameAnswer(recorded, x *exchange, data []byte) bool {
	if recorded.n != x.n || recorded.err != x.err {
		return false
	}
	if x.kind.reads() && !bytes.Equal(r.dataOf(recorded), data[:x.n]) {
		return false
	}
	if x.rare == nil || recorded.rare == nil {
		return x.rare == recorded.rare
	}
	return x.rare.info == recorded.rare.info && x.rare.to == recorded.rare.to && slices.Equal(x.rare.entries, recorded.rare.entries)
}
