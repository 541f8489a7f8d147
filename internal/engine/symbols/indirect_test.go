package symbols

import (
	"slices"
	"testing"
)

// Each program calls the first method of an interface, and then a function from its stack.
func TestIndirectCallsHaveTheirSlots(t *testing.T) {
	ofAMD64 := []byte{0x48, 0x8b, 0x48, 0x18, 0xff, 0xd1, 0x48, 0x8b, 0x4c, 0x24, 0x20, 0xff, 0xd1}
	if got, want := amd64.indirectCalls(ofAMD64), []indirectCall{{offset: 4, slot: 24}, {offset: 11}}; !slices.Equal(got, want) {
		t.Errorf("amd64 has %v, want %v", got, want)
	}
	var ofARM64 []byte
	for _, word := range []uint32{0xf9400c01, 0xd63f0020, 0xf94013e1, 0xd63f0020} {
		ofARM64 = le.AppendUint32(ofARM64, word)
	}
	if got, want := arm64.indirectCalls(ofARM64), []indirectCall{{offset: 4, slot: 24}, {offset: 12}}; !slices.Equal(got, want) {
		t.Errorf("arm64 has %v, want %v", got, want)
	}
}
