package watch

import (
	"bytes"
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/raft"
)

// This judge demands that the encoding of a message keeps all its fields. It compares messages with
// what a receiver will decode. Most messages are alike, so it does this once in a run for each
// combination of type, flags and size.

// encodingJudge remembers which messages of a run it has compared.
type encodingJudge struct {
	seen    [1 << 7]uint64 // a bit for each combination; two combinations may share a bit
	decoded raft.Message
}

// isNew reports whether no message like m was compared yet, and notes that one is.
func (j *encodingJudge) isNew(m *raft.Message, size int) bool {
	flags := evidence.One(m.Reject) | evidence.One(m.Transfer)<<1 | evidence.One(m.Abstaining)<<2 | evidence.One(m.Patient)<<3 | evidence.One(m.Quiet)<<4
	like := (uint64(m.Type)<<5|flags)*997 + uint64(size)
	word, bit := like/64%uint64(len(j.seen)), uint64(1)<<(like%64)
	if j.seen[word]&bit != 0 {
		return false
	}
	j.seen[word] |= bit
	return true
}

// judgeEncoding compares a message that leaves the server with its encoding. The receiver reports an
// encoding that cannot be decoded.
func (n *Server) judgeEncoding(m *raft.Message, encoded []byte) {
	j := &n.watcher.encoding
	if !j.isNew(m, len(encoded)) || raft.DecodeMessage(encoded, &j.decoded) != nil {
		return
	}
	if field := differentField(m, &j.decoded); field != "" {
		n.watcher.AddFinding(checker.Crash, "message-differs", n.ID, fmt.Sprintf(
			"n%d sends n%d a message of type %v in term %d, and its encoding has another value of %s", n.ID, m.To, m.Type, m.Term, field))
	}
}

// differentField returns the name of a field in which two messages differ, or "".
func differentField(a, b *raft.Message) string {
	switch {
	case a.Type != b.Type:
		return "Type"
	case a.Reject != b.Reject:
		return "Reject"
	case a.Transfer != b.Transfer:
		return "Transfer"
	case a.Abstaining != b.Abstaining:
		return "Abstaining"
	case a.Patient != b.Patient:
		return "Patient"
	case a.Quiet != b.Quiet:
		return "Quiet"
	case a.From != b.From:
		return "From"
	case a.To != b.To:
		return "To"
	case a.Term != b.Term:
		return "Term"
	case a.LogTerm != b.LogTerm:
		return "LogTerm"
	case a.Index != b.Index:
		return "Index"
	case a.Commit != b.Commit:
		return "Commit"
	case a.CommitTerm != b.CommitTerm:
		return "CommitTerm"
	case a.RejectHint != b.RejectHint:
		return "RejectHint"
	case a.Round != b.Round:
		return "Round"
	case a.Epoch != b.Epoch:
		return "Epoch"
	case a.Context != b.Context:
		return "Context"
	case a.Offset != b.Offset:
		return "Offset"
	case a.Length != b.Length:
		return "Length"
	case a.Size != b.Size:
		return "Size"
	case !slices.EqualFunc(a.Entries, b.Entries, sameEntry):
		return "Entries"
	case !bytes.Equal(a.Data, b.Data):
		return "Data"
	case (a.Conf == nil) != (b.Conf == nil) || a.Conf != nil && !a.Conf.Equivalent(b.Conf):
		return "Conf"
	}
	return ""
}

func sameEntry(a, b raft.Entry) bool {
	return a.Term == b.Term && a.Index == b.Index && a.Type == b.Type && bytes.Equal(a.Data, b.Data)
}
