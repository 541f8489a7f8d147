package server

import (
	"bytes"
	"fmt"
	"slices"

	"raftsim/raft"
)

// This file and drivensnapshots.go have the mistakes of a Raft that only its Driver can see. The driver delays messages, and fills in
// values from its own copy of the log and the snapshot, so the checkers see only the right ones.

// ReportMistakes names the function that gets these mistakes, each with the signature of a rule of package checker.
// Without such a function, the driver panics with an Error.
func (c driven) ReportMistakes(report func(signature, text string)) { c.report = report }

// accuse reports the first mistake against each rule. The text follows the name of the server.
func (d *Driver) accuse(signature, format string, values ...any) {
	if slices.Contains(d.broken, signature) {
		return
	}
	d.broken = append(d.broken, signature)
	text := fmt.Sprintf("n%d %s", d.cfg.ID, fmt.Sprintf(format, values...))
	if d.report == nil {
		panic(Error(text))
	}
	d.report(signature, text)
}

// step lets the Raft handle a message. Only here is the order of a response and a write that of the Raft. In Flush,
// it is the adapter's choice.
func (d *Driver) step(m raft.Message) {
	d.asker = asker{id: m.From, term: m.Term}
	d.adapter.Step(m)
	d.asker = asker{}
}

// asker is the sender of the message in Adapter.Step, with what the Raft has promised it in that call.
type asker struct {
	id, term     uint64
	hasVote      bool
	hasAck       bool
	acknowledged uint64 // the highest entry
}

// note takes a message of the Raft. A delayed response of an earlier term does not count: a later write may undo it.
func (a *asker) note(m *raft.Message) {
	switch {
	case m.Reject || m.To != a.id || m.Term != a.term:
	case m.Type == raft.MsgVoteResp:
		a.hasVote = true
	case m.Type == raft.MsgAppResp:
		a.hasAck, a.acknowledged = true, max(a.acknowledged, m.Index)
	}
}

// checkSave is called before the stored term or vote changes.
func (d *Driver) checkSave(term, vote uint64) {
	switch a := &d.asker; {
	case term != a.term:
	case a.hasVote && vote == a.id:
		d.accuse("DUR/vote-not-on-disk", "sends its vote for n%d in term %d, and stores it only afterwards (Driver.Save); a crash in between loses the vote", vote, term)
	case a.hasAck && d.disk.state.Term < term:
		d.accuse("DUR/term-not-on-disk", "acknowledges entries in term %d, and stores that term only afterwards (Driver.Save); a crash in between loses the term", term)
	}
}

// checkStore is called before a method of the driver stores an entry that is new, or a snapshot that ends with it.
func (d *Driver) checkStore(method string, index uint64) {
	if a := &d.asker; a.hasAck && index <= a.acknowledged {
		d.accuse("DUR/acknowledged-before-durable", "acknowledges entry %d, and stores it only afterwards (%s); a crash in between loses the entry", a.acknowledged, method)
	}
}

// checkKnown takes an entry that is written again.
func (d *Driver) checkKnown(e *raft.Entry) {
	if e.Index <= d.disk.offset {
		return
	}
	if stored := d.disk.entry(e.Index); e.Type != stored.Type || !bytes.Equal(e.Data, stored.Data) {
		d.accuse("LM/entry-differs", "stores entry %d/t%d again with another Type or other Data (Driver.Write); an entry never changes", e.Index, e.Term)
	}
}

// checkState takes the result of Flush, whose log is no longer than the stored one.
func (d *Driver) checkState(s *State) {
	// If the commit index has not risen, the log was cut, and the checkers see that.
	if s.Commit > max(d.live.Commit, d.disk.last()) {
		d.accuse("SMS/commit-beyond-log", "raises its commit index to %d (State.Commit), but its log ends with entry %d", s.Commit, d.disk.last())
	}
	// An empty log may have the LastIndex 0.
	if 0 < s.LastIndex && s.LastIndex < d.disk.offset {
		d.accuse("SMS/committed-truncated", "cuts its log back to entry %d (State.LastIndex), but its snapshot has the entries up to %d", s.LastIndex, d.disk.offset)
	}
}
