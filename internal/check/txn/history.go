package txn

import (
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
)

// Transaction is what a client did and saw. An operation on a single key is a transaction too.
type Transaction struct {
	ID         int // the caller's name for it
	Client     int
	Start, End int64 // transactions with equal times overlap; End counts only if it committed
	Outcome    Outcome
	Steps      []Step
}

// Outcome says whether a transaction took effect.
type Outcome uint8

const (
	Unknown Outcome = iota // it may commit at any time after its start, or never
	Committed
	Aborted
)

// Step is a read or a write. A key is either a register or a list.
//
// A delete is a Write of no value. A cas is an Expect and a Write, whether it committed or its outcome is unknown.
// A refused cas is a committed Read of what it found, or else a Differs.
type Step struct {
	Kind  StepKind
	Key   string
	Value Value
	List  []string // of a ReadList
}

// StepKind says what a step does. Reads count only in a committed transaction.
type StepKind uint8

const (
	Read    StepKind = iota // no value also stands for an empty list
	Write                   // values may repeat, but then only the search may be able to check their reads
	Expect                  // a read that also counts if a transaction with an unknown outcome took effect
	Differs                 // a read of any other value; only the search checks it
	Append                  // of an item that no other step appends to this key
	ReadList
)

func (k StepKind) writes() bool { return k == Write || k == Append }

// Value is the content of a register, or an item of a list. The zero value is that of a missing key.
type Value struct {
	Present bool
	Text    string
}

// Text returns the value with a text.
func Text(text string) Value { return Value{Present: true, Text: text} }

func (v Value) String() string {
	if !v.Present {
		return "nothing"
	}
	return v.Text
}

// History holds transactions in a compact form. The zero value is an empty history.
type History struct {
	Initial Value // of each register; set it before the first Add

	txns     []transaction
	steps    pages[step]
	keys     []key
	keyNames texts
	keyIndex index
	values   texts    // each key has its own numbers for values
	diverged *Anomaly // the first list that contradicts an earlier one
}

type transaction struct {
	id, client int
	start, end int64
	from, to   int32 // its steps
	outcome    Outcome
}

// step is a Step with numbers for texts. A ReadList becomes a Read of its last item.
type step struct {
	key, value int32
	kind       StepKind
}

type key struct {
	values             index
	longest            []item // each list that was read must be a prefix of it
	missing, initial   int32  // values
	isList, isRegister bool
}

type item struct{ value, reader int32 }

// MaxSteps bounds the reads and writes of a history, and also its transactions.
const MaxSteps = 50_000_000

// Add adds a transaction, and keeps none of its memory. The order of the calls is free.
// After an error, the history must not be checked.
func (h *History) Add(t Transaction) error {
	if t.Outcome != Committed {
		t.End = math.MaxInt64
	}
	if t.End < t.Start {
		return errors.New("the transaction ends before it starts: both times must be from the same clock")
	}
	if max(int(h.steps.len)+len(t.Steps), len(h.txns)) > MaxSteps {
		return fmt.Errorf("the history has more than %d reads and writes: record a shorter one", MaxSteps)
	}
	h.txns = append(h.txns, transaction{
		id: t.ID, client: t.Client, start: t.Start, end: t.End, outcome: t.Outcome, from: h.steps.len,
	})
	for i := range t.Steps {
		s := &t.Steps[i]
		if t.Outcome == Committed || s.Kind.writes() || s.Kind == Expect {
			if err := h.addStep(s); err != nil {
				return err
			}
		}
	}
	h.txns[len(h.txns)-1].to = h.steps.len
	return nil
}

func (h *History) addStep(s *Step) error {
	added := step{key: h.keyIndex.number(&h.keyNames, s.Key), kind: s.Kind}
	if int(added.key) == len(h.keys) {
		k := key{missing: h.values.add(""), isRegister: h.Initial.Present}
		k.initial = h.number(&k, h.Initial)
		h.keys = append(h.keys, k)
	}
	k := &h.keys[added.key]
	if s.Kind == Append || s.Kind == ReadList {
		k.isList = true
	} else if s.Kind == Write || s.Value.Present {
		k.isRegister = true
	}
	if k.isList && k.isRegister {
		return fmt.Errorf("key %s is both a list and a register: a key with appends must begin empty, "+
			"have no other writes, and be read as a list", s.Key)
	}
	if s.Kind == ReadList {
		added.kind, added.value = Read, h.addList(added.key, s.List)
	} else {
		added.value = h.number(k, s.Value)
	}
	if s.Kind == Append {
		entry := h.values.entries.at(added.value)
		if entry.appended {
			return fmt.Errorf("%s is appended to key %s a second time: give each append its own value", s.Value, s.Key)
		}
		entry.appended = true
	}
	h.steps.add(added)
	return nil
}

// addList compares a list that the last transaction read with the longest one, and returns its last item.
func (h *History) addList(key int32, list []string) int32 {
	k, reader := &h.keys[key], int32(len(h.txns)-1)
	if len(list) == 0 {
		return k.missing
	}
	for i, text := range list {
		if i == len(k.longest) {
			k.longest = append(k.longest, item{value: h.number(k, Text(text)), reader: reader})
		}
		if known := k.longest[i]; string(h.values.bytes(known.value)) != text {
			if h.diverged == nil {
				read := step{key: key, value: h.number(k, Text(text))}
				h.diverged = new(h.badRead(IncompatibleOrder, read, known.value, reader, known.reader))
			}
			break
		}
	}
	return h.number(k, Text(list[len(list)-1]))
}

func (h *History) number(k *key, v Value) int32 {
	if !v.Present {
		return k.missing
	}
	return k.values.number(&h.values, v.Text)
}

func (h *History) value(key, number int32) Value {
	if number == none || number == h.keys[key].missing {
		return Value{}
	}
	return Text(string(h.values.bytes(number)))
}

// stepsOf yields the steps of a transaction, with their numbers.
func (h *History) stepsOf(t int32) iter.Seq2[int32, step] {
	return func(yield func(int32, step) bool) {
		for i := h.txns[t].from; i < h.txns[t].to; i++ {
			if !yield(i, *h.steps.at(i)) {
				return
			}
		}
	}
}

// badRead returns an anomaly without a cycle.
func (h *History) badRead(kind Type, read step, other int32, txns ...int32) Anomaly {
	a := Anomaly{Type: kind, Key: string(h.keyNames.bytes(read.key))}
	a.Value, a.Other = h.value(read.key, read.value), h.value(read.key, other)
	for _, t := range slices.Compact(txns) {
		a.Transactions = append(a.Transactions, h.txns[t].id)
	}
	return a
}
