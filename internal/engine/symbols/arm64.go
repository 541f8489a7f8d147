package symbols

// A call is BL: an opcode in the highest bits, and a signed distance in instructions.
const opcodeOfBL, opcodeBits, sizeOfBL = 0b100101, 6, 4

var arm64 = instructions{unit: sizeOfBL, callSize: sizeOfBL, distance: func(code []byte) (int64, bool) {
	word := le.Uint32(code)
	return sizeOfBL * int64(int32(word)<<opcodeBits>>opcodeBits), word>>(32-opcodeBits) == opcodeOfBL
}}
