package checker

import (
	"encoding/binary"
	"fmt"
)

// OpKind is the kind of an operation on one key.
type OpKind uint8

const (
	OpGet    OpKind = iota // returns the current state
	OpPut                  // replaces the state by a value
	OpDelete               // replaces the state by a tombstone
	// Replaces the expected state by a value, or returns the current state if it differs.
	OpCAS
	OpAppend // adds one word to a value; for a missing key, it is a put of that word
)

// String returns the name used in reports.
func (k OpKind) String() string {
	names := [...]string{OpGet: "get", OpPut: "put", OpDelete: "delete", OpCAS: "cas", OpAppend: "append"}
	if int(k) < len(names) {
		return names[k]
	}
	return fmt.Sprintf("op(%d)", uint8(k))
}

// ReadKind is the way in which a get is answered, and the guarantee for its client.
type ReadKind uint8

const (
	ReadLogged  ReadKind = iota // by an entry in the log, like all other operations
	ReadCurrent                 // from a server's state, outside the log, but linearizable
	// From a server's current state: the state of the key after the index that the answer names.
	ReadStale
	// Like ReadStale, but never older than an earlier answer to the client: implies
	// Invocation.Session.
	ReadSequential
)

// String returns the name used in reports.
func (k ReadKind) String() string {
	names := [...]string{ReadLogged: "logged", ReadCurrent: "current", ReadStale: "stale", ReadSequential: "sequential"}
	if int(k) < len(names) {
		return names[k]
	}
	return fmt.Sprintf("read(%d)", uint8(k))
}

// own reports whether the server answers from its own state. Linearizability does not apply to such
// a read.
func (k ReadKind) own() bool { return k == ReadStale || k == ReadSequential }

// NoReturn is the return step of an operation with an unknown outcome.
const NoReturn = ^uint64(0)

// Invocation is the start of an operation. Each write must have ids that no other write has,
// because the checker relies on that when it leaves out operations. If it notices a repeated id, it
// leaves out nothing.
type Invocation struct {
	Client    uint64
	Seq       uint64 // unique for the client
	Key       uint64
	Kind      OpKind
	Value     []byte   // put, cas: one or more words; append: one word. Not stored.
	Tombstone uint64   // delete: its id, not 0
	Expect    Seen     // cas. Not stored.
	Read      ReadKind // get
	// Get outside the log: the answer must not be older than an earlier answer to the client (see
	// ReadAt)
	Session bool
	Step    uint64
}

// Completion is the answer to an operation.
type Completion struct {
	Client  uint64
	Seq     uint64
	Swapped bool // cas: the value was replaced
	Seen    Seen // get, and cas that did not swap. Not stored.
	// ReadAt is the last index that the server had applied when it answered. A stale read is judged
	// by it. A current read gets its place in the witness order from it. If it is 0, the read has a
	// place only if it saw the initial state. No violation depends on that. For other operations it
	// matters only for Session.
	ReadAt uint64
	// OutOfContract marks a current read without a guarantee: a lease read while a clock was worse
	// than its declared bound.
	OutOfContract bool
	Step          uint64
}

// Operation is one operation of a history. Steps are those of the kernel. A client may get an
// answer and send the next operation in the same step, so the order of invocations and returns is
// finer than steps.
type Operation struct {
	Client, Seq, Key uint64
	Kind             OpKind
	Read             ReadKind
	Swapped          bool
	Session          bool
	OutOfContract    bool
	Written          uint64 // cell that a put, delete or cas writes; word that an append adds
	Expected         uint64 // cell that a cas expects
	Observed         uint64 // cell in the answer of a get or of a failed cas
	Invoke, Return   uint64 // steps; Return is NoReturn if the outcome is unknown
	ReadAt           uint64 // from the answer
	// With Session: highest ReadAt that the client had seen before it sent the operation.
	floor uint64

	call, ret uint64 // positions in the history, from 1; ret is 0 if the outcome is unknown
	key       uint32 // dense key number
	wrote     span   // words written (one tombstone id for a delete)
	expected  span   // words of the expected state
	observed  span   // words of the state in the answer
}

// span is a range of words in the history's storage. For a missing state it is the tombstone id, or
// empty.
type span struct{ from, count uint32 }

// completed reports whether the outcome was known at a position of the history.
func (o *Operation) completed(by uint64) bool { return o.ret != 0 && o.ret <= by }

// reads reports whether the operation returned a state and changed nothing.
func (o *Operation) reads(by uint64) bool {
	return o.completed(by) && (o.Kind == OpGet || o.Kind == OpCAS && !o.Swapped)
}

// DefaultLimit is the largest number of operations in a history if Limit is 0. MaxLimit is the
// largest possible Limit. The values of a history may have 64 times as many words.
const (
	DefaultLimit = 1 << 20
	MaxLimit     = 1 << 24
)

const wordsPerOperation = 64

// BoundError says that a bound was reached.
type BoundError struct {
	What  string
	Bound uint64
}

func (e *BoundError) Error() string {
	return fmt.Sprintf("checker: %s: bound of %d reached", e.What, e.Bound)
}

// History collects the operations of all clients in the order in which the harness sees them. A
// client may have any number of operations under way. The client and the sequence number identify
// an operation. Only the order of the calls determines which event came first. The zero value is an
// empty history.
type History struct {
	Limit uint64 // largest number of operations, at most MaxLimit; 0: DefaultLimit

	ops    []Operation
	words  []uint64
	byID   pairTable // (client, sequence) -> position in ops
	keyOf  pairTable // (key, 0) -> dense number
	keys   []uint64  // by dense number
	events uint64

	unlogged uint64    // reads outside the log
	clientOf pairTable // (client, 0) -> position in seen
	seen     []uint64  // highest ReadAt in the answers to a client
}

// Reset empties h and keeps its memory and its limit.
func (h *History) Reset() {
	h.ops = h.ops[:0]
	h.words = h.words[:0]
	h.byID.reset()
	h.keyOf.reset()
	h.keys = h.keys[:0]
	h.events, h.unlogged = 0, 0
	h.clientOf.reset()
	h.seen = h.seen[:0]
}

// Invoke records the start of an operation. It returns a *BoundError if the history is full. It
// returns another error if the model could not tell the operation from others: for a repeated pair
// of client and sequence number, a value that does not consist of whole words, or a delete without
// an id.
func (h *History) Invoke(in Invocation) error {
	limit := h.limit()
	if uint64(len(h.ops)) >= limit {
		return &BoundError{What: "operations in a history (History.Limit)", Bound: limit}
	}
	if _, ok := h.byID.find(in.Client, in.Seq); ok {
		return fmt.Errorf("checker: c%d#%d was invoked before", in.Client, in.Seq)
	}
	if err := in.validate(); err != nil {
		return err
	}
	op := Operation{Client: in.Client, Seq: in.Seq, Key: in.Key, Kind: in.Kind, Read: in.Read, Session: in.Session, Invoke: in.Step, Return: NoReturn}
	var err error
	switch in.Kind {
	case OpPut, OpCAS:
		op.Written = cellHash(in.Value)
		op.wrote, err = h.store(SeenValue(in.Value))
	case OpAppend:
		op.Written = binary.LittleEndian.Uint64(in.Value)
		op.wrote, err = h.store(SeenValue(in.Value))
	case OpDelete:
		op.Written = missingHash(in.Tombstone)
		op.wrote, err = h.store(seenMissing(in.Tombstone))
	}
	if err == nil && in.Kind == OpCAS {
		op.Expected = in.Expect.Cell()
		op.expected, err = h.store(in.Expect)
	}
	if err != nil {
		return err
	}
	key, ok := h.keyOf.find(in.Key, 0)
	if !ok {
		key = uint32(len(h.keys))
		h.keyOf.put(in.Key, 0, key)
		h.keys = append(h.keys, in.Key)
	}
	op.key = key
	if in.Read != ReadLogged {
		h.unlogged++
	}
	if in.Session {
		if client, ok := h.clientOf.find(in.Client, 0); ok {
			op.floor = h.seen[client]
		}
	}
	h.events++
	op.call = h.events
	h.byID.put(in.Client, in.Seq, uint32(len(h.ops)))
	h.ops = append(h.ops, op)
	return nil
}

func (in *Invocation) validate() error {
	if in.Read > ReadSequential || in.Kind != OpGet && in.Read != ReadLogged {
		return fmt.Errorf("checker: c%d#%d: a %s cannot be a %s read", in.Client, in.Seq, in.Kind, in.Read)
	}
	switch in.Kind {
	case OpGet:
		return nil
	case OpPut, OpCAS:
		if len(in.Value) == 0 || len(in.Value)%wordSize != 0 {
			return fmt.Errorf("checker: c%d#%d: %s of %d bytes: a value is one or more ids of %d bytes", in.Client, in.Seq, in.Kind, len(in.Value), wordSize)
		}
	case OpAppend:
		if len(in.Value) != wordSize {
			return fmt.Errorf("checker: c%d#%d: append of %d bytes: an append adds one id of %d bytes", in.Client, in.Seq, len(in.Value), wordSize)
		}
	case OpDelete:
		if in.Tombstone == 0 {
			return fmt.Errorf("checker: c%d#%d: delete without a tombstone id", in.Client, in.Seq)
		}
	default:
		return fmt.Errorf("checker: c%d#%d: no such operation: %s", in.Client, in.Seq, in.Kind)
	}
	return nil
}

// Return records the answer to an operation. An operation without an answer has an unknown outcome.
// Return fails if the operation was not invoked or already has an answer. It returns a *BoundError
// if the storage for words is full.
func (h *History) Return(out Completion) error {
	at, ok := h.byID.find(out.Client, out.Seq)
	if !ok {
		return fmt.Errorf("checker: c%d#%d returned but was not invoked", out.Client, out.Seq)
	}
	op := &h.ops[at]
	if op.ret != 0 {
		return fmt.Errorf("checker: c%d#%d returned twice", out.Client, out.Seq)
	}
	if out.OutOfContract && op.Read != ReadCurrent {
		return fmt.Errorf("checker: c%d#%d is not a current read, so it cannot be out of contract", out.Client, out.Seq)
	}
	op.Swapped = op.Kind == OpCAS && out.Swapped
	if op.Kind == OpGet || op.Kind == OpCAS && !out.Swapped {
		words, err := h.store(out.Seen)
		if err != nil {
			return err
		}
		op.observed, op.Observed = words, out.Seen.Cell()
	}
	op.ReadAt, op.OutOfContract = out.ReadAt, out.OutOfContract
	if out.ReadAt != 0 {
		h.learn(out.Client, out.ReadAt)
	}
	h.events++
	op.ret = h.events
	op.Return = out.Step
	return nil
}

// learn records that a client has seen the state after an index.
func (h *History) learn(client, index uint64) {
	at, ok := h.clientOf.find(client, 0)
	if !ok {
		at = uint32(len(h.seen))
		h.clientOf.put(client, 0, at)
		h.seen = append(h.seen, 0)
	}
	h.seen[at] = max(h.seen[at], index)
}

// Len returns the number of operations. At returns one of them, by order of invocation. The
// operation belongs to h.
func (h *History) Len() int            { return len(h.ops) }
func (h *History) At(i int) *Operation { return &h.ops[i] }

// Lookup returns the operation of a client by its sequence number, or nil.
func (h *History) Lookup(client, seq uint64) *Operation {
	if at, ok := h.byID.find(client, seq); ok {
		return &h.ops[at]
	}
	return nil
}

func (h *History) limit() uint64 {
	if h.Limit == 0 {
		return DefaultLimit
	}
	return min(h.Limit, MaxLimit)
}

// store saves the words of a state.
func (h *History) store(s Seen) (span, error) {
	at := span{from: uint32(len(h.words))}
	if !s.Present {
		if s.Tombstone != 0 {
			h.words = append(h.words, s.Tombstone)
			at.count = 1
		}
		return at, nil
	}
	value := s.Value
	if bound := h.limit() * wordsPerOperation; uint64(len(h.words)+len(value)/wordSize+1) > bound {
		return span{}, &BoundError{What: "words of values in a history (64 per operation of History.Limit)", Bound: bound}
	}
	for len(value) >= wordSize {
		h.words = append(h.words, binary.LittleEndian.Uint64(value))
		value = value[wordSize:]
	}
	if len(value) > 0 {
		h.words = append(h.words, tailWord(value))
	}
	at.count = uint32(len(h.words)) - at.from
	return at, nil
}

func (h *History) at(s span) []uint64 { return h.words[s.from : s.from+s.count] }

// marks returns the ids of the writes that made a state: the words of a value, or the cell of a
// deleted key. one provides the memory for the latter.
func (h *History) marks(cell uint64, s span, one *[1]uint64) []uint64 {
	switch {
	case present(cell):
		return h.at(s)
	case cell == 0:
		return nil
	}
	one[0] = cell
	return one[:]
}
