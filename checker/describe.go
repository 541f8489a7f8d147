package checker

import (
	"fmt"
	"slices"
)

// Describe appends one line about an operation: "c2#14 get k3 -> c1#2 [step 120, 164]". The name of a write stands for its value.
func (h *History) Describe(dst []byte, o *Operation) []byte {
	dst = fmt.Appendf(dst, "c%d#%d %s k%d", o.Client, o.Seq, o.Kind, o.Key)
	if o.Kind == OpCAS {
		dst = h.describeState(append(dst, " from "...), o.Expected, o.expected)
	}
	dst = append(dst, " -> "...)
	switch {
	case o.ret == 0:
		dst = append(dst, "unknown"...)
	case o.Kind == OpGet:
		dst = h.describeState(dst, o.Observed, o.observed)
	case o.Kind == OpCAS && !o.Swapped:
		dst = append(dst, "saw "...)
		dst = h.describeState(dst, o.Observed, o.observed)
	case o.Kind == OpCAS:
		dst = append(dst, "swapped"...)
	default:
		dst = append(dst, "ok"...)
	}
	if o.Read != ReadLogged && o.ret != 0 {
		dst = fmt.Appendf(dst, " (%s at index %d", o.Read, o.ReadAt)
		if o.OutOfContract {
			dst = append(dst, ", out of contract"...)
		}
		dst = append(dst, ')')
	}
	if o.ret == 0 {
		return fmt.Appendf(dst, " [step %d, ...]", o.Invoke)
	}
	return fmt.Appendf(dst, " [step %d, %d]", o.Invoke, o.Return)
}

// wordsShown is the number of words at the end of a value that a line shows.
const wordsShown = 4

func (h *History) describeState(dst []byte, cell uint64, s span) []byte {
	words := h.at(s)
	switch {
	case cell == 0:
		return append(dst, "nothing"...)
	case !present(cell) && len(words) > 0:
		return h.describeWriter(append(dst, "nothing since "...), words[0], true)
	case len(words) == 0:
		return append(dst, "an empty value"...)
	}
	if hidden := len(words) - wordsShown; hidden > 0 {
		dst = fmt.Appendf(dst, "(%d).", hidden)
		words = words[hidden:]
	}
	for i, word := range words {
		if i > 0 {
			dst = append(dst, '.')
		}
		dst = h.describeWriter(dst, word, false)
	}
	return dst
}

// describeWriter names the operation that has written a word. It looks at the newest ones first, because most reads see those.
func (h *History) describeWriter(dst []byte, word uint64, isDelete bool) []byte {
	for i := len(h.ops) - 1; i >= 0; i-- {
		if o := &h.ops[i]; (o.Kind == OpDelete) == isDelete && slices.Contains(h.at(o.wrote), word) {
			return fmt.Appendf(dst, "c%d#%d", o.Client, o.Seq)
		}
	}
	return fmt.Appendf(dst, "(no client wrote %#x)", word)
}
