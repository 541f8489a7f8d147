package symbols

// A call is BL: an opcode in the highest bits, and a signed distance in instructions.
const opcodeOfBL, opcodeBits, sizeOfBL = 0b100101, 6, 4

var arm64 = instructions{unit: sizeOfBL, callSize: sizeOfBL, indirectCalls: indirectCallsOfARM64, distance: func(code []byte) (int64, bool) {
	word := le.Uint32(code)
	return sizeOfBL * int64(int32(word)<<opcodeBits>>opcodeBits), word>>(32-opcodeBits) == opcodeOfBL
}}

func indirectCallsOfARM64(code []byte) (all []indirectCall) {
	const opcodeOfBLR, maskOfBLR, opcodeOfLDR, maskOfLDR, stackPointer = 0xd63f0000, 0xfffffc1f, 0xf9400000, 0xffc00000, 31
	var slots [32]int64 // by register
	for at := 0; at+sizeOfBL <= len(code); at += sizeOfBL {
		word := le.Uint32(code[at:])
		to, from, offset := word&31, word>>5&31, 8*int64(word>>10&0xfff)
		switch {
		case word&maskOfBLR == opcodeOfBLR:
			all = append(all, indirectCall{offset: uint64(at), slot: slots[from]})
		case word&maskOfLDR == opcodeOfLDR && from == stackPointer:
			slots[to] = 0
		case word&maskOfLDR == opcodeOfLDR:
			slots[to] = offset
		}
	}
	return all
}
