package raft

// overtaking is an append that arrived before the previous one. A leader sends several appends
// before it gets answers, and some networks change their order. If the follower refused the append,
// the leader would send all of them again. So the follower keeps it, and answers both together when
// the missing one arrives.
//
// The follower assumes that the missing append is lost, and tells the leader, in three cases: it
// has not arrived within an eighth of the heartbeat interval, a second append shows the same gap,
// or the leader asks with an append without entries. Once reorderBuffer is in use, only the first
// case counts.
type overtaking struct {
	// Term is 0 if there is no append. Entries and their data are copies.
	message Message
	until   int64 // when the follower assumes that the missing append is lost
	entries []Entry
	data    []byte
}

// agreed is the last term whose leader has found the point where this log agrees with its own.
// epoch is this server's epoch at that time. If the server was removed and added again, the leader
// must search again.
type agreed struct{ term, epoch uint64 }

// keepOvertaking keeps an append that is too early, if the previous one may still arrive. Only a
// leader that knows where the logs agree sends several appends without waiting. A leader that is
// still searching for that point needs an answer.
func (r *Raft) keepOvertaking(m *Message) bool {
	k := &r.overtaking
	asks := len(m.Entries) == 0 && r.reorder.excess < keepAfter
	if asks || m.Index <= r.log.lastIndex() || r.agreed != (agreed{r.term, m.Epoch}) {
		return false
	}
	isBuffered := r.bufferEarly(m)
	if k.message.Term == r.term {
		// A copy of the kept append shows no new gap.
		return isBuffered || m.Index == k.message.Index && m.Round == k.message.Round
	}
	k.entries = append(k.entries[:0], m.Entries...)
	k.data = k.data[:0]
	for i := range m.Entries {
		k.data = append(k.data, m.Entries[i].Data...)
	}
	from := 0
	for i := range k.entries {
		to := from + len(k.entries[i].Data)
		k.entries[i].Data = k.data[from:to:to]
		from = to
	}
	k.message = *m
	k.message.Entries = k.entries
	k.until = after(r.now, int64(r.cfg.HeartbeatInterval)/8)
	return true
}

// overtakingDeadline returns the time until which a follower waits for the missing append, or
// NoDeadline.
func (r *Raft) overtakingDeadline() int64 {
	if k := &r.overtaking; k.message.Term == r.term && r.lead != None && r.term != 0 {
		return k.until
	}
	return NoDeadline
}

// missOvertaken tells the leader that an append is lost if it has not arrived in time.
func (r *Raft) missOvertaken() {
	if r.now >= r.overtakingDeadline() {
		m := &r.overtaking.message
		m.Term = 0
		r.refuseAppend(m, m.Index)
	}
}

// overtook returns the kept append if it now follows the log, and forgets it. The result is valid
// until the next append is kept.
func (r *Raft) overtook(epoch uint64) *Message {
	m := &r.overtaking.message
	if m.Term == 0 || m.Term == r.term && m.Index > r.log.lastIndex() {
		return nil
	}
	current := m.Term == r.term && m.Epoch == epoch
	m.Term = 0
	if !current {
		return nil
	}
	return m
}
