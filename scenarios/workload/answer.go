package workload

import "bytes"

// Answer appends the answer of an operation in readable form: "ok", "c1#2" for the value that this
// operation wrote, or "nothing" for a key that was never written.
func (s *kvSession) Answer(dst []byte, client, seq uint64) []byte {
	line := s.Describe(nil, client, seq)
	if _, answer, hasAnswer := bytes.CutLast(line, []byte(" -> ")); hasAnswer {
		line = answer
	}
	line, _, _ = bytes.CutLast(line, []byte(" [step"))
	return append(dst, line...)
}
