package reported

import (
	"encoding/binary"
	"errors"
	"fmt"

	"raftsim/checker"
)

// These are the version, the kinds of messages and the parts of a write, as package raftstate has them.
const version = 1

const (
	isCluster = iota
	isCrash
	isWipe
	isStart
	isStep
	isStoring
	isStored
	isMistake
	isUnreadable
)

const partBallot, partLog = 1, 2

// message has the fields of all kinds.
type message struct {
	kind, raft  int
	servers     int
	id, group   string
	storesLater bool
	write       int // 0 for one that has ended
	parts       int
	state       state
}

// state is a raftstate.State.
type state struct {
	term                  uint64
	vote                  string
	isLeader, isCandidate bool
	commit                uint64
	base                  position
	last                  uint64
	hasVoters             bool
	voters, oldVoters     []string
	changed               []entry // the end of the log; the earlier entries are those of the instance's last report
}

type entry struct {
	term uint64
	hash uint32
}

// reader keeps its first error, and then reads zeros.
type reader struct {
	rest []byte
	err  error
}

var errFormat = errors.New("its message has the format of another release: use the package that came with this simrun")

// invalidState is the error of a state that no Raft can have. The Raft is wrong, or the function that reads it.
type invalidState string

func (e invalidState) Error() string { return string(e) }

func (r *reader) fail(err error) {
	if r.err == nil {
		r.rest, r.err = nil, err
	}
}

func (r *reader) number() int {
	n, length := binary.Varint(r.rest)
	if length <= 0 {
		r.fail(errFormat)
		return 0
	}
	r.rest = r.rest[length:]
	return int(n)
}

// count reads the length of something that has at least a byte for each element.
func (r *reader) count() int {
	n := r.number()
	if n < 0 || n > len(r.rest) {
		r.fail(errFormat)
		return 0
	}
	return n
}

func (r *reader) flag() bool { return r.number() != 0 }

func (r *reader) text() string {
	n := r.count()
	text := string(r.rest[:n])
	r.rest = r.rest[n:]
	return text
}

func (r *reader) texts() (all []string) {
	for range r.count() {
		all = append(all, r.text())
	}
	return all
}

// natural checks a term or an index.
func (r *reader) natural(field string, n int) uint64 {
	if n < 0 {
		r.fail(invalidState(fmt.Sprintf("%s is %d, and must not be negative", field, n)))
	}
	return uint64(n)
}

// parse also returns the kind, the Raft and the ID of a message that has an error.
func parse(bytes []byte) (m message, err error) {
	r := &reader{rest: bytes}
	if r.number() != version {
		return m, errFormat
	}
	m.kind = r.number()
	m.raft = r.number()
	switch m.kind {
	case isCluster:
		m.servers = r.number()
	case isCrash, isWipe:
		m.id = r.text()
	case isStart:
		m.id = r.text()
		m.group = r.text()
		m.storesLater = r.flag()
	case isStep:
	case isStoring:
		m.write = r.number()
		m.parts = r.number()
	case isStored:
		m.write = r.number()
	case isMistake:
		r.fail(errors.New(r.text()))
	case isUnreadable:
		m.id = r.text()
		m.group = r.text()
		r.fail(invalidState("the state cannot be read: " + r.text()))
	default:
		r.fail(errFormat)
	}
	if m.kind == isStart || m.kind == isStep || m.kind == isStoring {
		m.state = r.state()
	}
	return m, r.err
}

func (r *reader) state() (s state) {
	s.term = r.natural("Term", r.number())
	s.vote = r.text()
	s.isLeader = r.flag()
	s.isCandidate = r.flag()
	s.commit = uint64(max(r.number(), 0))
	s.base.index = r.natural("SnapshotIndex", r.number())
	if term := r.number(); s.base.index > 0 {
		s.base.term = r.natural("SnapshotTerm", term)
	}
	s.last = r.natural("LastIndex", r.number())
	if s.last < s.base.index {
		r.fail(invalidState(fmt.Sprintf("LastIndex is %d, and must be at least SnapshotIndex, which is %d", s.last, s.base.index)))
	}
	if s.last >= checker.MaxEntries {
		r.fail(fmt.Errorf("LastIndex is %d: it must be below %d", s.last, checker.MaxEntries))
	}
	s.hasVoters = r.flag()
	s.voters = r.texts()
	s.oldVoters = r.texts()
	for range r.count() {
		term := r.natural("the term of an entry", r.number())
		s.changed = append(s.changed, entry{term: term, hash: uint32(r.number())})
	}
	if uint64(len(s.changed)) > s.last-s.base.index {
		r.fail(errFormat)
	}
	return s
}
