package client

import (
	"encoding/binary"
	"fmt"
	"strconv"
)

// MaxHops is how often servers may forward a request: once, by the server that received it from the
// client. This prevents a loop when two servers each take the other for the leader.
const MaxHops = 1

// Kind is the kind of a request.
type Kind uint8

// The numbers are part of the format. 0 is not a valid kind.
const (
	// KindCommand executes a command of a session.
	KindCommand Kind = 1
	// KindOpen opens a session.
	KindOpen Kind = 2
	// KindRead sends the state machine a query, which changes nothing and does not enter the log.
	KindRead Kind = 3
	// KindWho asks a server for its leader, its term and the members. Every server answers at once.
	// It is not an operation: Seq and Attempt only match the answer to the question.
	KindWho Kind = 4
)

func (k Kind) String() string {
	switch k {
	case KindCommand:
		return "command"
	case KindOpen:
		return "open"
	case KindRead:
		return "read"
	case KindWho:
		return "who"
	}
	return fmt.Sprintf("Kind(%d)", uint8(k))
}

// ReadKind is how a server answers a read. Each kind has its own guarantee.
type ReadKind uint8

// The numbers are part of the format.
const (
	// ReadLog sends the read through the log, in a session, like any command. Its request is a
	// KindCommand.
	ReadLog ReadKind = 0
	// ReadLeader: the leader answers after a round of messages confirms that it still leads (paper
	// §8). Linearizable.
	ReadLeader ReadKind = 1
	// ReadLease: the leader answers without a round of messages while its lease is valid.
	// Linearizable if the clocks stay within their assumed error.
	ReadLease ReadKind = 2
	// ReadFollower: the server that receives the request answers. It first asks the leader which
	// log index it must have applied. Linearizable.
	ReadFollower ReadKind = 3
	// ReadStale: the server that receives the request answers from its current state, which must be
	// at Request.Index or later.
	ReadStale ReadKind = 4
	// ReadSequential: the server that receives the request answers once it has applied
	// Request.Index, the highest log index in any answer to this client. The client never sees an
	// older state than before, and always sees its own writes. It may see the writes of other
	// clients late.
	ReadSequential ReadKind = 5
)

func (k ReadKind) String() string {
	switch k {
	case ReadLog:
		return "log"
	case ReadLeader:
		return "leader"
	case ReadLease:
		return "lease"
	case ReadFollower:
		return "follower"
	case ReadStale:
		return "stale"
	case ReadSequential:
		return "sequential"
	}
	return fmt.Sprintf("ReadKind(%d)", uint8(k))
}

// ReadKindNames returns the names of all kinds of read, indexed by kind. The caller may change the
// slice.
func ReadKindNames() []string {
	return []string{"log", "leader", "lease", "follower", "stale", "sequential"}
}

// Local reports whether the server that receives the read answers it, even if it is not the leader.
func (k ReadKind) Local() bool { return k == ReadFollower || k.Own() }

// Own reports whether the server that receives the read answers it without asking the leader. This
// holds for ReadStale and ReadSequential.
func (k ReadKind) Own() bool { return k == ReadStale || k == ReadSequential }

// Request is one attempt of an operation. All attempts of an operation have the same Client and
// Seq, by which servers recognise duplicates.
type Request struct {
	Kind    Kind
	Read    ReadKind // the kind of a KindRead; else ReadLog
	Client  uint64   // the client's id, from 1
	Seq     uint64   // the number of the operation for servers, from 1; see Generation
	Attempt uint32   // from 1, rising within an operation
	Hops    uint8    // 0 as sent by the client, 1 as forwarded by a server
	Origin  uint64   // the server that must answer when Hops is 1; 0 as sent by the client

	// Via is the front end that the reply returns through. 0: the reply goes directly to the
	// client.
	Via uint64

	// These three are for commands, and 0 for other kinds.
	Session uint64 // the session of the command
	Prev    uint64 // number of the session's previous command, or of its opening; 1 <= Prev < Seq
	Ack     uint64 // the client has answers to all lower numbers, or gave them up; 1 <= Ack <= Seq

	// Index is the log index that the server must have applied before it answers a ReadStale or
	// ReadSequential. It is 0 for other kinds.
	Index uint64

	Command []byte // the command or query for the state machine; empty in an opening
}

// These are sizes of headers. Every request begins with kind, client, seq, attempt, hops and
// origin, little endian, and then via if it is set. A command continues with session, prev and ack,
// and a read with its kind and index.
const (
	requestHeader = 1 + 8 + 8 + 4 + 1 + 8
	commandHeader = 3 * 8
	readHeader    = 1 + 8
)

// viaBit is set in the byte of the kind or status if the header ends with Via.
const viaBit = 0x80

func withVia(kind byte, via uint64) byte {
	if via != 0 {
		return kind | viaBit
	}
	return kind
}

// codecError is an error of decoding. It is a string type so that the errors are constants: they
// cost no allocation, and no code can reassign them.
type codecError string

func (e codecError) Error() string { return string(e) }

// These errors say why a request or reply does not decode.
const (
	ErrShort    = codecError("client: message shorter than its header")
	ErrKind     = codecError("client: request of an unknown kind")
	ErrRead     = codecError("client: read of an unknown kind")
	ErrClient   = codecError("client: message without a client")
	ErrSeq      = codecError("client: message without a sequence number")
	ErrAttempt  = codecError("client: message without an attempt")
	ErrHops     = codecError("client: request forwarded more than once")
	ErrOrigin   = codecError("client: request whose hops and origin disagree")
	ErrSession  = codecError("client: command without a session")
	ErrPrev     = codecError("client: command whose predecessor is not between 1 and its own number")
	ErrAck      = codecError("client: command whose acknowledgement is not between 1 and its own number")
	ErrTrailing = codecError("client: unexpected bytes after the end of the message")
	ErrVia      = codecError("client: message whose front end has id 0")
	ErrStatus   = codecError("client: reply of an unknown status")
	ErrLeader   = codecError("client: redirect or beacon without a leader")
	ErrIndex    = codecError("client: index in a message that must not have one")
	ErrOpened   = codecError("client: session in a reply that must not have one, or together with a result")
	ErrResult   = codecError("client: result in a reply that must not have one")
	ErrMembers  = codecError("client: malformed list of members, or a member with id 0 or listed twice")
)

// AppendRequest appends the encoding of r. It does not check r; DecodeRequest does. It leaves out
// fields that this kind of request does not have.
func AppendRequest(dst []byte, r *Request) []byte {
	dst = append(dst, withVia(byte(r.Kind), r.Via))
	dst = binary.LittleEndian.AppendUint64(dst, r.Client)
	dst = binary.LittleEndian.AppendUint64(dst, r.Seq)
	dst = binary.LittleEndian.AppendUint32(dst, r.Attempt)
	dst = append(dst, r.Hops)
	dst = binary.LittleEndian.AppendUint64(dst, r.Origin)
	if r.Via != 0 {
		dst = binary.LittleEndian.AppendUint64(dst, r.Via)
	}
	switch r.Kind {
	case KindCommand:
		dst = binary.LittleEndian.AppendUint64(dst, r.Session)
		dst = binary.LittleEndian.AppendUint64(dst, r.Prev)
		dst = binary.LittleEndian.AppendUint64(dst, r.Ack)
	case KindRead:
		dst = append(dst, byte(r.Read))
		dst = binary.LittleEndian.AppendUint64(dst, r.Index)
	}
	return append(dst, r.Command...)
}

// DecodeRequest sets all fields of r from b. Command aliases b and may be empty. After an error r
// is unchanged.
func DecodeRequest(b []byte, r *Request) error {
	if len(b) < requestHeader {
		return ErrShort
	}
	d := Request{
		Kind:    Kind(b[0] &^ viaBit),
		Client:  binary.LittleEndian.Uint64(b[1:]),
		Seq:     binary.LittleEndian.Uint64(b[9:]),
		Attempt: binary.LittleEndian.Uint32(b[17:]),
		Hops:    b[21],
		Origin:  binary.LittleEndian.Uint64(b[22:]),
	}
	switch {
	case d.Client == 0:
		return ErrClient
	case d.Seq == 0:
		return ErrSeq
	case d.Attempt == 0:
		return ErrAttempt
	case d.Hops > MaxHops:
		return ErrHops
	case (d.Hops == 0) != (d.Origin == 0):
		return ErrOrigin
	}
	rest := b[requestHeader:]
	if b[0]&viaBit != 0 {
		if len(rest) < 8 {
			return ErrShort
		}
		if d.Via, rest = binary.LittleEndian.Uint64(rest), rest[8:]; d.Via == 0 {
			return ErrVia
		}
	}
	if err := d.decodeRest(rest); err != nil {
		return err
	}
	*r = d
	return nil
}

// decodeRest reads the fields of this kind of request and the command. b begins after the common
// header.
func (r *Request) decodeRest(b []byte) error {
	switch r.Kind {
	case KindCommand:
		if len(b) < commandHeader {
			return ErrShort
		}
		r.Session = binary.LittleEndian.Uint64(b)
		r.Prev = binary.LittleEndian.Uint64(b[8:])
		r.Ack = binary.LittleEndian.Uint64(b[16:])
		r.Command = b[commandHeader:]
		switch {
		case r.Session == 0:
			return ErrSession
		case r.Prev == 0 || r.Prev >= r.Seq:
			return ErrPrev
		case r.Ack == 0 || r.Ack > r.Seq:
			return ErrAck
		}
	case KindOpen, KindWho:
		if len(b) != 0 {
			return ErrTrailing
		}
	case KindRead:
		if len(b) < readHeader {
			return ErrShort
		}
		r.Read = ReadKind(b[0])
		r.Index = binary.LittleEndian.Uint64(b[1:])
		r.Command = b[readHeader:]
		if r.Read == ReadLog || r.Read > ReadSequential {
			return ErrRead
		}
		if r.Index != 0 && !r.Read.Own() {
			return ErrIndex
		}
	default:
		return ErrKind
	}
	return nil
}

// AppendText appends r as one line of text:
//
//	open c5 #1 try 1
//	command c5 #12 try 2 from n3 session 17 after #11 ack #12: 9 bytes
//	read stale c5 #13 try 1 index 40: 9 bytes
func (r *Request) AppendText(dst []byte) []byte {
	dst = append(dst, r.Kind.String()...)
	if r.Kind == KindRead {
		dst = append(append(dst, ' '), r.Read.String()...)
	}
	dst = appendAttempt(dst, r.Client, r.Seq, r.Attempt)
	if r.Hops != 0 || r.Origin != 0 {
		dst = strconv.AppendUint(append(dst, " from n"...), r.Origin, 10)
	}
	if r.Via != 0 {
		dst = appendVia(dst, r.Via)
	}
	switch r.Kind {
	case KindOpen, KindWho:
		return dst
	case KindCommand:
		dst = strconv.AppendUint(append(dst, " session "...), r.Session, 10)
		dst = strconv.AppendUint(append(dst, " after #"...), r.Prev, 10)
		dst = strconv.AppendUint(append(dst, " ack #"...), r.Ack, 10)
	case KindRead:
		if r.Index != 0 {
			dst = strconv.AppendUint(append(dst, " index "...), r.Index, 10)
		}
	}
	return fmt.Appendf(dst, ": %d bytes", len(r.Command))
}

func (r *Request) String() string { return string(r.AppendText(nil)) }

func appendAttempt(dst []byte, client, seq uint64, attempt uint32) []byte {
	dst = strconv.AppendUint(append(dst, " c"...), client, 10)
	dst = strconv.AppendUint(append(dst, " #"...), seq, 10)
	return strconv.AppendUint(append(dst, " try "...), uint64(attempt), 10)
}

func appendVia(dst []byte, via uint64) []byte {
	return strconv.AppendUint(append(dst, " via "...), via, 10)
}
