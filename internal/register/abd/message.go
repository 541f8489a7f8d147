package abd

import (
	"encoding/binary"
	"fmt"
	"strconv"
)

// Kind is the kind of a message.
type Kind uint8

const (
	Query  Kind = iota // to a replica: asks for its version of the key
	Store              // to a replica: stores this version, unless the replica has a newer one
	Answer             // to a client: the replica's version, which is durable
	Stored             // to a client: this version or a newer one is durable
	kinds
)

// KindNames returns the names of the kinds, by number.
func KindNames() []string { return []string{"query", "store", "answer", "stored"} }

// KindDocs describes the messages of each kind, by number.
func KindDocs() []string {
	return []string{
		"requests for the version of a key", "requests to store a version",
		"responses of replicas with their version", "responses of replicas that a version is durable",
	}
}

// String returns the name of the kind.
func (k Kind) String() string {
	if k < kinds {
		return KindNames()[k]
	}
	return fmt.Sprintf("kind(%d)", uint8(k))
}

// ToReplica reports whether clients send messages of this kind to replicas. Replicas send the
// others to clients.
func (k Kind) ToReplica() bool { return k == Query || k == Store }

// Message is a message between clients and replicas. Client, Operation and Kind identify the phase
// of an operation.
type Message struct {
	Kind      Kind
	Client    uint64
	Operation uint64 // number of the operation, unique for the client
	Key       uint64 // below MaxKeys
	Version   Version
}

// messageSize is the size of every message, in bytes.
const messageSize = 1 + 6*8

// AppendMessage appends the encoding of m: its kind, and six words in big-endian order.
func AppendMessage(dst []byte, m *Message) []byte {
	dst = append(dst, byte(m.Kind))
	for _, word := range [...]uint64{m.Client, m.Operation, m.Key, m.Version.Counter, m.Version.Writer, m.Version.Value} {
		dst = binary.BigEndian.AppendUint64(dst, word)
	}
	return dst
}

// DecodeMessage decodes the output of AppendMessage and refuses all other bytes.
func DecodeMessage(b []byte, m *Message) error {
	if len(b) != messageSize {
		return fmt.Errorf("abd: a message of %d bytes: want %d", len(b), messageSize)
	}
	word := func(i int) uint64 { return binary.BigEndian.Uint64(b[1+8*i:]) }
	*m = Message{
		Kind: Kind(b[0]), Client: word(0), Operation: word(1), Key: word(2),
		Version: Version{Timestamp{word(3), word(4)}, word(5)},
	}
	if m.Kind >= kinds {
		return fmt.Errorf("abd: a message of unknown %v", m.Kind)
	}
	if m.Key >= MaxKeys {
		return fmt.Errorf("abd: a message about key %d: want one below %d", m.Key, MaxKeys)
	}
	return nil
}

// AppendText appends m as one line of text: "store c2#7 k0 5.2=1234".
func (m *Message) AppendText(dst []byte) []byte {
	dst = append(append(dst, m.Kind.String()...), " c"...)
	dst = append(strconv.AppendUint(dst, m.Client, 10), '#')
	dst = append(strconv.AppendUint(dst, m.Operation, 10), " k"...)
	dst = strconv.AppendUint(dst, m.Key, 10)
	if m.Kind == Query {
		return dst
	}
	return m.Version.AppendText(append(dst, ' '))
}

// AppendText appends v as one word: "5.2=1234", or "none" for a key that was never written.
func (v Version) AppendText(dst []byte) []byte {
	if v == (Version{}) {
		return append(dst, "none"...)
	}
	dst = append(v.Timestamp.AppendText(dst), '=')
	return strconv.AppendUint(dst, v.Value, 10)
}

// AppendText appends t as one word: "5.2", counter and writer.
func (t Timestamp) AppendText(dst []byte) []byte {
	dst = append(strconv.AppendUint(dst, t.Counter, 10), '.')
	return strconv.AppendUint(dst, t.Writer, 10)
}
