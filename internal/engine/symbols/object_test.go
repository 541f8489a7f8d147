package symbols

import (
	"bytes"
	"debug/elf"
	"testing"
)

func TestEarlierCallsTellTheCallsOfOneFunctionApart(t *testing.T) {
	const start, first, second = 0x1000, 0x100, 0x200
	var code []byte
	var ends []uint64
	for _, callee := range []int{first, second, first, first} {
		code = le.AppendUint32(append(code, opcodeOfCALL), uint32(callee-len(code)-sizeOfCALL))
		ends = append(ends, uint64(len(code)))
		code = append(code, "\x90\x90"...)
	}
	o := &Object{content: bytes.NewReader(code), segments: []elf.ProgHeader{{Vaddr: start, Filesz: uint64(len(code))}}}
	table := &Table{objects: []*Object{o}}
	for i, want := range []int{0, 0, 1, 2} {
		if got := table.EarlierCalls(Frame{Offset: ends[i], address: start + ends[i]}); got != want {
			t.Errorf("call %d: got %d, want %d", i, got, want)
		}
	}
}

func TestPlainName(t *testing.T) {
	for symbol, want := range map[string]string{
		"unixSync.part.0":                         "unixSync",
		"_cgo_0123456789ab_Cfunc_twice":           "twice",
		"_ZN7rocksdb12_GLOBAL__N_13LogIiE4SyncEv": "rocksdb::Log::Sync",
		"_ZN4raft4step17h0123456789abcdefE":       "raft::step",
	} {
		if got := plainName(symbol); got != want {
			t.Errorf("%s: %q, want %q", symbol, got, want)
		}
	}
}
