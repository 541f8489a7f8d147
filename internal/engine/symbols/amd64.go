package symbols

import "golang.org/x/arch/x86/x86asm"

const opcodeOfCALL, sizeOfCALL = 0xe8, 5

var amd64 = instructions{unit: 1, callSize: sizeOfCALL, indirectCalls: indirectCallsOfAMD64, distance: func(code []byte) (int64, bool) {
	return sizeOfCALL + int64(int32(le.Uint32(code[1:]))), code[0] == opcodeOfCALL
}}

func indirectCallsOfAMD64(code []byte) (all []indirectCall) {
	slots := map[x86asm.Arg]int64{} // by register
	for at := 0; at < len(code); {
		instruction, err := x86asm.Decode(code[at:], 64)
		first := instruction.Args[0]
		_, isRegister := first.(x86asm.Reg)
		from, isLoad := instruction.Args[1].(x86asm.Mem)
		switch {
		case err != nil || !isRegister:
		case instruction.Op == x86asm.CALL:
			all = append(all, indirectCall{offset: uint64(at), slot: slots[first]})
		case instruction.Op == x86asm.MOV && isLoad && from.Base != x86asm.RSP && from.Base != x86asm.RIP:
			slots[first] = from.Disp
		case instruction.Op == x86asm.MOV:
			delete(slots, first)
		}
		at += max(1, instruction.Len)
	}
	return all
}
