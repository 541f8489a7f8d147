package native

import "slices"

// packer leaves long runs of zeros out of the bytes of a tape. Servers read and copy large files that they have only
// allocated. Equal bytes are packed alike. A result is valid until the next call of the same method.
//
// The packed form is a list of parts: the number of bytes, the number of zeros after them, and the bytes.
type packer struct{ packed, plain []byte }

const packBlock = 256

func (p *packer) pack(b []byte) []byte {
	zerosAt := func(i int) bool { return i+packBlock <= len(b) && [packBlock]byte(b[i:]) == [packBlock]byte{} }
	p.packed = p.packed[:0]
	for len(b) > 0 {
		n := 0
		for n < len(b) && !zerosAt(n) {
			n = min(n+packBlock, len(b))
		}
		end := n
		for zerosAt(end) {
			end += packBlock
		}
		p.packed = append(le.AppendUint32(le.AppendUint32(p.packed, uint32(n)), uint32(end-n)), b[:n]...)
		b = b[end:]
	}
	return p.packed
}

func (p *packer) unpack(b []byte) []byte {
	p.plain = p.plain[:0]
	for len(b) > 0 {
		n, zeros := int(le.Uint32(b)), int(le.Uint32(b[4:]))
		p.plain = slices.Grow(append(p.plain, b[8:8+n]...), zeros)
		p.plain = p.plain[:len(p.plain)+zeros]
		clear(p.plain[len(p.plain)-zeros:])
		b = b[8+n:]
	}
	return p.plain
}
