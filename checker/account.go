package checker

import (
	"slices"
	"strconv"
)

// Account is an operation as its client saw it, for tools that read histories.
type Account struct {
	Client, Seq uint64
	// Begun and Ended are steps of the run. Ended is NoReturn if the client got no answer.
	Begun, Ended uint64
	// Call and Return are the positions of both events among those of all clients. They order events
	// more finely than steps. Return is 0 without an answer.
	Call, Return uint64
	Verb         string // like read or write
	// Asked and Answer are nil, texts, numbers, or lists of them ([]any). For a map of keys, they are
	// pairs of a key and a value.
	Asked, Answer any
	// Refused: a cas found another value and changed nothing. Found is that value, if Shown is set.
	Refused, Shown bool
	Found          any
	// Failed: the operation ended with an error, and had no effect. It has a Return, but no answer.
	Failed bool
	// Weak: the answer may be older than what other clients have seen before.
	Weak bool
}

// IsTransaction reports whether Asked and Answer are lists of steps, each with "r" or "w", a key and a value.
func (a Account) IsTransaction() bool {
	steps, _ := a.Asked.([]any)
	if a.Verb != "txn" || len(steps) == 0 {
		return false
	}
	first, _ := steps[0].([]any)
	return len(first) == 3 && (first[0] == "r" || first[0] == "w")
}

// Accounts returns the operations of h by order of invocation. A delete writes a value of its own, and
// a key that was never written has the value nil. The functions return the text for a word of a value,
// and for the id of a delete.
//
// A key to which clients append has lists as values. The value of a delete is not a list, and the
// next append begins a new one.
func (h *History) Accounts(value, deleted func(word uint64) string) []Account {
	lists := make([]bool, len(h.keys))
	for i := range h.ops {
		if h.ops[i].Kind == OpAppend {
			lists[h.ops[i].key] = true
		}
	}
	all := make([]Account, 0, len(h.ops))
	for i := range h.ops {
		o := &h.ops[i]
		key := "k" + strconv.FormatUint(o.Key, 10)
		state := func(cell uint64, s span) any {
			words := h.at(s)
			switch {
			case !present(cell) && len(words) == 0:
				return nil
			case !present(cell):
				return deleted(words[0])
			case len(words) == 1 && !lists[o.key]:
				return value(words[0])
			}
			list := make([]any, len(words))
			for i, word := range words {
				list[i] = value(word)
			}
			return list
		}
		a := Account{Client: o.Client, Seq: o.Seq, Begun: o.Invoke, Ended: o.Return, Call: o.call, Return: o.ret, Weak: o.Read.own() || o.OutOfContract}
		switch o.Kind {
		case OpGet:
			a.Verb, a.Asked = "read", []any{key, nil}
			a.Answer = []any{key, state(o.Observed, o.observed)}
		case OpPut, OpDelete:
			a.Verb, a.Asked = "write", []any{key, state(o.Written, o.wrote)}
		case OpAppend:
			a.Verb, a.Asked = "append", []any{key, value(o.Written)}
		case OpCAS:
			expected := state(o.Expected, o.expected)
			a.Verb, a.Asked = "cas", []any{key, []any{expected, state(o.Written, o.wrote)}}
			if a.Refused = o.ret != 0 && !o.Swapped; a.Refused {
				a.Found, a.Shown = state(o.Observed, o.observed), true
			}
		}
		if a.Answer == nil {
			a.Answer = a.Asked
		}
		all = append(all, a)
	}
	return slices.Clip(all)
}
