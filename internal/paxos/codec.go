package paxos

import "encoding/binary"

// These are the bits of the second byte of a message. The lowest two have the phase.
const (
	bitNoop = 4 << iota
	bitFirst
	bitFlag
	bitSlots
	bitObstacles
)

// AppendMessage appends the encoding of m. Several messages may follow each other.
func AppendMessage(dst []byte, m *Message) []byte {
	flags := byte(m.Phase) | bit(m.Noop, bitNoop) | bit(m.HasFirst, bitFirst) | bit(m.Flag, bitFlag) |
		bit(m.Slots != Slots{}, bitSlots) | bit(len(m.Obstacles) > 0, bitObstacles)
	dst = append(dst, byte(m.Kind), flags, byte(m.From), byte(m.ID.Server))
	dst = appendNumbers(dst, m.ID.Number, m.View, m.Ballot, m.Promised, m.Voted, m.Count)
	dst = appendVector(appendVector(dst, &m.Deps), &m.First)
	if flags&bitSlots != 0 {
		dst = appendNumbers(dst, m.Slots.Accepted, m.Slots.Start, m.Slots.Length, m.Slots.Commit)
	}
	if flags&bitObstacles != 0 {
		dst = appendNumbers(dst, uint32(len(m.Obstacles)))
		for _, id := range m.Obstacles {
			dst = appendNumbers(dst, uint32(id.Server), id.Number)
		}
	}
	return appendBytes(dst, m.Bytes)
}

// DecodeMessage sets all fields of m from the first message in b, and returns the bytes after it. m.Bytes
// aliases b. Checksums protect links and disks, so bytes that are not a message are a bug, and cause a panic.
func DecodeMessage(b []byte, m *Message) (rest []byte) {
	flags := b[1]
	m.Kind, m.From, m.ID.Server, m.Phase = Kind(b[0]), int(b[2]), int(b[3]), Phase(flags&3)
	m.Noop, m.HasFirst, m.Flag = flags&bitNoop != 0, flags&bitFirst != 0, flags&bitFlag != 0
	r := reader{b: b, at: 4}
	m.ID.Number, m.View, m.Ballot, m.Promised, m.Voted, m.Count = r.number(), r.number(), r.number(), r.number(), r.number(), r.number()
	r.vector(&m.Deps)
	r.vector(&m.First)
	m.Slots, m.Obstacles = Slots{}, m.Obstacles[:0]
	if flags&bitSlots != 0 {
		m.Slots = Slots{Accepted: r.number(), Start: r.number(), Length: r.number(), Commit: r.number()}
	}
	if flags&bitObstacles != 0 {
		for range r.number() {
			m.Obstacles = append(m.Obstacles, ID{Server: int(r.number()), Number: r.number()})
		}
	}
	m.Bytes = r.bytes()
	return b[r.at:]
}

func bit(set bool, value byte) byte {
	if set {
		return value
	}
	return 0
}

func appendNumbers(dst []byte, numbers ...uint32) []byte {
	for _, n := range numbers {
		dst = binary.AppendUvarint(dst, uint64(n))
	}
	return dst
}

// appendVector appends the set of the servers that have commands in v, and their numbers.
func appendVector(dst []byte, v *Vector) []byte {
	at := len(dst)
	dst = append(dst, 0)
	for s, n := range v {
		if n != 0 {
			dst[at] |= 1 << s
			dst = binary.AppendUvarint(dst, uint64(n))
		}
	}
	return dst
}

func appendBytes(dst, b []byte) []byte { return append(appendNumbers(dst, uint32(len(b))), b...) }

// reader reads what the functions above append.
type reader struct {
	b  []byte
	at int
}

func (r *reader) word() (n uint64) {
	for shift := 0; ; shift += 7 {
		c := r.b[r.at]
		r.at++
		if n |= uint64(c&0x7f) << shift; c < 0x80 {
			return n
		}
	}
}

func (r *reader) number() uint32 { return uint32(r.word()) }

func (r *reader) vector(v *Vector) {
	*v = Vector{}
	servers := Set(r.b[r.at])
	r.at++
	for s := range servers.All() {
		v[s] = r.number()
	}
}

func (r *reader) bytes() []byte {
	n := int(r.number())
	r.at += n
	return r.b[r.at-n : r.at]
}
