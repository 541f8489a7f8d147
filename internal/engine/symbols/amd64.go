package symbols

const opcodeOfCALL, sizeOfCALL = 0xe8, 5

var amd64 = instructions{unit: 1, callSize: sizeOfCALL, distance: func(code []byte) (int64, bool) {
	return sizeOfCALL + int64(int32(le.Uint32(code[1:]))), code[0] == opcodeOfCALL
}}
