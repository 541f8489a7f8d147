package workload

import (
	"bytes"
	"math/bits"
	"strconv"
)

// deleted comes before the delete that a client saw.
const deleted = "nothing since "

// Answer appends the answer of an operation in readable form: "ok", "c1#2" for the value that this
// operation wrote, or "nothing" for a key that was never written.
func (s *kvSession) Answer(dst []byte, client, seq uint64) []byte {
	line := s.Describe(nil, client, seq)
	if _, answer, hasAnswer := bytes.CutLast(line, []byte(" -> ")); hasAnswer {
		line = answer
	}
	line, _, _ = bytes.CutLast(line, []byte(" [step"))
	line = bytes.ReplaceAll(line, []byte("never"), []byte("nothing"))
	line = bytes.ReplaceAll(line, []byte("missing:"), []byte(deleted))
	line = bytes.ReplaceAll(line, []byte("v:"), nil)
	for len(line) > 0 {
		n := 0
		for n < len(line) && (line[n] >= '0' && line[n] <= '9' || line[n] >= 'a' && line[n] <= 'f') {
			n++
		}
		word, err := strconv.ParseUint(string(line[:n]), 16, 64)
		if !bytes.HasSuffix(dst, []byte(deleted)) {
			// Values are written in one byte order and recorded in the other. Ids of deletes are not.
			word = bits.ReverseBytes64(word)
		}
		if client, seq := word>>clientShift, word&(1<<clientShift-1); err == nil && client > 0 && client < 1<<12 && seq > 0 {
			dst = append(dst, writerOf(word)...)
		} else {
			dst = append(dst, line[:n]...)
		}
		if line = line[n:]; len(line) > 0 {
			dst, line = append(dst, line[0]), line[1:]
		}
	}
	return dst
}
