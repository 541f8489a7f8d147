package native

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestPacker(t *testing.T) {
	var p packer
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		var b []byte
		for range random.IntN(6) {
			b = append(b, bytes.Repeat([]byte{byte(random.IntN(2))}, random.IntN(4*packBlock))...)
		}
		if got := p.unpack(p.pack(b)); !bytes.Equal(got, b) {
			t.Fatalf("got %v, want %v", got, b)
		}
	}
	if n := len(p.pack(append([]byte{1}, make([]byte, 1<<20)...))); n > 3*packBlock {
		t.Errorf("zeros take %d bytes", n)
	}
}
