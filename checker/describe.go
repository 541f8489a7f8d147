package checker

import (
	"fmt"
	"strconv"
)

// Describe appends one line about an operation: "c2#14 get k3 -> v:1f [step 120, 164]".
func (h *History) Describe(dst []byte, o *Operation) []byte {
	dst = fmt.Appendf(dst, "c%d#%d %s k%d", o.Client, o.Seq, o.Kind, o.Key)
	switch o.Kind {
	case OpPut:
		dst = append(dst, ' ')
		dst = h.describeState(dst, o.Written, o.wrote)
	case OpAppend:
		dst = fmt.Appendf(dst, " +%x", o.Written)
	case OpDelete:
		dst = append(dst, " leaving "...)
		dst = h.describeState(dst, o.Written, o.wrote)
	case OpCAS:
		dst = append(dst, ' ')
		dst = h.describeState(dst, o.Expected, o.expected)
		dst = append(dst, " to "...)
		dst = h.describeState(dst, o.Written, o.wrote)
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
		return append(dst, "never"...)
	case !present(cell):
		dst = append(dst, "missing:"...)
		if len(words) > 0 {
			dst = strconv.AppendUint(dst, words[0], 16)
		}
		return dst
	}
	dst = append(dst, "v:"...)
	if hidden := len(words) - wordsShown; hidden > 0 {
		dst = fmt.Appendf(dst, "(%d).", hidden)
		words = words[hidden:]
	}
	for i, word := range words {
		if i > 0 {
			dst = append(dst, '.')
		}
		dst = strconv.AppendUint(dst, word, 16)
	}
	return dst
}
