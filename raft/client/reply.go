package client

import (
	"encoding/binary"
	"fmt"
	"strconv"
)

// ReplyStatus is the result of one attempt. There is no status for "failed": a request that may be
// in some log gets no reply until it is applied, because no server can know that it will not be.
// Every status except ReplyOK describes this attempt only. An earlier attempt may have taken
// effect, or may do so later.
type ReplyStatus uint8

// The numbers are part of the format. 0 is not a valid status.
const (
	// ReplyOK: the command was committed and applied, the read was answered, or the session was
	// opened. Result is the state machine's answer.
	ReplyOK ReplyStatus = 1
	// ReplyRedirect: not accepted, so this attempt is in no log. Leader is the server's guess of
	// the leader.
	ReplyRedirect ReplyStatus = 2
	// ReplyBusy: not accepted, because a queue is full.
	ReplyBusy ReplyStatus = 3
	// ReplyUnavailable: not accepted, because the server knows no leader or could not confirm it.
	ReplyUnavailable ReplyStatus = 4
	// ReplyExpired: the command's session has ended. This attempt had no effect, and no attempt in
	// this session can take effect later.
	ReplyExpired ReplyStatus = 5
	// ReplyDropped: accepted, but this attempt never takes effect. An entry of another term has
	// replaced it in the log, or the session refused it.
	ReplyDropped ReplyStatus = 6
	// ReplyTooLarge: not accepted, because the command or query has more bytes than this server
	// allows. A retry at this server fails again.
	ReplyTooLarge ReplyStatus = 7
	// ReplyWho answers KindWho. Leader is the server's guess of the leader (0: unknown), and Term
	// is the server's term.
	ReplyWho ReplyStatus = 8
	// ReplyTaken: an opening is not accepted, because the client's id has a session of the same
	// generation or a later one. Used is the highest settled number of that session.
	ReplyTaken ReplyStatus = 9
)

func (s ReplyStatus) String() string {
	switch s {
	case ReplyOK:
		return "ok"
	case ReplyRedirect:
		return "redirect"
	case ReplyBusy:
		return "busy"
	case ReplyUnavailable:
		return "unavailable"
	case ReplyExpired:
		return "expired"
	case ReplyDropped:
		return "dropped"
	case ReplyTooLarge:
		return "too-large"
	case ReplyWho:
		return "who"
	case ReplyTaken:
		return "taken"
	}
	return fmt.Sprintf("ReplyStatus(%d)", uint8(s))
}

// Reply answers one attempt.
type Reply struct {
	Client  uint64
	Seq     uint64
	Attempt uint32 // the attempt this answers
	Status  ReplyStatus
	Leader  uint64 // the server's guess of the leader, 0 if unknown; always set in a redirect
	Index   uint64 // ReplyOK, ReplyExpired: the server's applied index when it answered
	Session uint64 // the id of a newly opened session; else 0
	Result  []byte // ReplyOK, except for an opening

	Term    uint64  // ReplyWho: the server's term; else 0
	Members Members // ReplyWho: the members as known by the server; else empty
	Used    uint64  // ReplyTaken: the client must continue in a later generation than this number's; else 0
	Via     uint64  // the front end that the reply returns through, copied from the request
}

// replyHeader is the size of the fields before the result or the members: client, seq, attempt,
// status, leader, index (ReplyWho: term; ReplyTaken: used) and session, little endian. Via follows
// them if it is set.
const replyHeader = 8 + 8 + 4 + 1 + 8 + 8 + 8

// AppendReply appends the encoding of r. It does not check r; DecodeReply does.
func AppendReply(dst []byte, r *Reply) []byte {
	dst = binary.LittleEndian.AppendUint64(dst, r.Client)
	dst = binary.LittleEndian.AppendUint64(dst, r.Seq)
	dst = binary.LittleEndian.AppendUint32(dst, r.Attempt)
	dst = append(dst, withVia(byte(r.Status), r.Via))
	dst = binary.LittleEndian.AppendUint64(dst, r.Leader)
	if r.Status == ReplyWho {
		dst = binary.LittleEndian.AppendUint64(dst, r.Term)
	} else if r.Status == ReplyTaken {
		dst = binary.LittleEndian.AppendUint64(dst, r.Used)
	} else {
		dst = binary.LittleEndian.AppendUint64(dst, r.Index)
	}
	dst = binary.LittleEndian.AppendUint64(dst, r.Session)
	if r.Via != 0 {
		dst = binary.LittleEndian.AppendUint64(dst, r.Via)
	}
	return append(append(dst, r.Members...), r.Result...)
}

// DecodeReply sets all fields of r from b. Result aliases b and may be empty. After an error r is
// unchanged.
func DecodeReply(b []byte, r *Reply) error {
	if len(b) < replyHeader {
		return ErrShort
	}
	d := Reply{
		Client:  binary.LittleEndian.Uint64(b),
		Seq:     binary.LittleEndian.Uint64(b[8:]),
		Attempt: binary.LittleEndian.Uint32(b[16:]),
		Status:  ReplyStatus(b[20] &^ viaBit),
		Leader:  binary.LittleEndian.Uint64(b[21:]),
		Index:   binary.LittleEndian.Uint64(b[29:]),
		Session: binary.LittleEndian.Uint64(b[37:]),
		Result:  b[replyHeader:],
	}
	if b[20]&viaBit != 0 {
		if len(d.Result) < 8 {
			return ErrShort
		}
		if d.Via, d.Result = binary.LittleEndian.Uint64(d.Result), d.Result[8:]; d.Via == 0 {
			return ErrVia
		}
	}
	if d.Status == ReplyWho {
		d.Term, d.Index = d.Index, 0
		d.Members, d.Result = Members(d.Result), nil
	}
	if d.Status == ReplyTaken {
		d.Used, d.Index = d.Index, 0
	}
	switch {
	case d.Client == 0:
		return ErrClient
	case d.Seq == 0:
		return ErrSeq
	case d.Attempt == 0:
		return ErrAttempt
	case d.Status < ReplyOK || d.Status > ReplyTaken:
		return ErrStatus
	case d.Status == ReplyRedirect && d.Leader == 0:
		return ErrLeader
	case d.Status != ReplyOK && d.Status != ReplyExpired && d.Index != 0:
		return ErrIndex
	case d.Session != 0 && (d.Status != ReplyOK || len(d.Result) != 0):
		return ErrOpened
	case d.Status != ReplyOK && len(d.Result) != 0:
		return ErrResult
	case !d.Members.valid():
		return ErrMembers
	}
	*r = d
	return nil
}

// AppendText appends r as one line of text:
//
//	reply c5 #12 try 2 redirect, leader n3
//	reply c5 #12 try 2 ok, leader n3, index 40: 9 bytes
//	reply c5 #1 try 1 ok, index 17, session 17
func (r *Reply) AppendText(dst []byte) []byte {
	dst = appendAttempt(append(dst, "reply"...), r.Client, r.Seq, r.Attempt)
	if r.Via != 0 {
		dst = appendVia(dst, r.Via)
	}
	dst = append(append(dst, ' '), r.Status.String()...)
	if r.Leader != 0 {
		dst = strconv.AppendUint(append(dst, ", leader n"...), r.Leader, 10)
	}
	if r.Status == ReplyWho {
		dst = r.Members.appendText(strconv.AppendUint(append(dst, ", term "...), r.Term, 10))
	}
	if r.Status == ReplyTaken {
		dst = strconv.AppendUint(append(dst, ", up to #"...), r.Used, 10)
	}
	if r.Index != 0 {
		dst = strconv.AppendUint(append(dst, ", index "...), r.Index, 10)
	}
	if r.Session != 0 {
		return strconv.AppendUint(append(dst, ", session "...), r.Session, 10)
	}
	if r.Status == ReplyOK {
		dst = fmt.Appendf(dst, ": %d bytes", len(r.Result))
	}
	return dst
}

func (r *Reply) String() string { return string(r.AppendText(nil)) }
