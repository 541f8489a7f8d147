package view

import (
	"bytes"
	"encoding/binary"
	"strings"
)

// splitOpcodes are the instructions whose operands get a part of their own: br, br_if, call, i32.const and i64.const.
const splitOpcodes = "\x0c\x0d\x10\x41\x42"

// split reorders the bytes of a WebAssembly module so that gzip makes it a tenth smaller: instructions repeat much
// more often without their operands. The function join in page/worker.js restores the module.
//
// The result has the lengths of its parts, and then the parts: the bytes before the code section, those after it,
// the instructions, and the operands for each of splitOpcodes. Split does not decode instructions. It may take
// another byte for an opcode, but then join does so too.
func split(module []byte) []byte {
	begin, end := codeSection(module)
	code := make([][]byte, 1+len(splitOpcodes))
	part := 0
	for _, b := range module[begin:end] {
		code[part] = append(code[part], b)
		if part == 0 {
			part = 1 + strings.IndexByte(splitOpcodes, b)
		} else if b < 0x80 { // the last byte of a number
			part = 0
		}
	}
	parts := append([][]byte{module[:begin], module[end:]}, code...)
	var lengths []byte
	for _, p := range parts {
		lengths = binary.LittleEndian.AppendUint32(lengths, uint32(len(p)))
	}
	return append(lengths, bytes.Join(parts, nil)...)
}

// codeSection returns the offsets around the code of a module, or zeros.
func codeSection(module []byte) (begin, end int) {
	const headerSize, codeID = 8, 10
	for at := headerSize; at < len(module); at = end {
		size, n := binary.Uvarint(module[at+1:])
		begin = at + 1 + n
		if n <= 0 || size > uint64(len(module)-begin) {
			break
		}
		end = begin + int(size)
		if module[at] == codeID {
			return begin, end
		}
	}
	return 0, 0
}
