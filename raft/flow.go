package raft

// This file has the limits: how much a leader accepts, how much it sends before an answer, and how
// much a Ready contains. A limit in bytes never stops an item that is larger than the limit: such
// an item goes alone.

// maxWithheld bounds the messages that wait in the core, because the host may not yet get the data
// that they depend on. The core drops more messages, as the network might.
const maxWithheld = 1 << 12

// admit reports whether a leader may accept a proposal of this size, a command or a change of the
// membership. An early refusal keeps a leader alive whose followers or disk are too slow. The
// limits count the entries that the leader must keep in memory, because they are not committed, or
// not on its own disk. As in etcd-io/raft (increaseUncommittedSize), the limit in bytes refuses
// neither a proposal without data nor one that would be the only one.
func (r *Raft) admit(bytes int) error {
	switch {
	case bytes > MaxProposalBytes+EnvelopeBytes:
		return ErrProposalTooLarge
	case r.log.lastIndex()-r.log.settled >= uint64(r.cfg.MaxUncommitted):
		return ErrProposalDropped
	case bytes > 0 && r.log.unsettled > 0 && r.log.unsettled+uint64(bytes) > uint64(r.cfg.MaxUncommittedBytes):
		return ErrProposalDropped
	}
	return nil
}

// page returns the entries from index on that fit into one message, and the size of their data.
// inflight is the size of the data already under way. page stops at the first entry that does not
// fit. It never skips one (R12).
func (r *Raft) page(from, inflight uint64) (entries []Entry, bytes uint64) {
	last := r.sendable()
	if from > last {
		return nil, 0
	}
	entries = r.log.slice(from, min(last, from+uint64(r.cfg.MaxEntriesPerMessage)-1))
	perMessage, window := uint64(r.cfg.MaxBytesPerMessage), uint64(r.cfg.MaxInflightBytes)
	for i := range entries {
		with := bytes + uint64(len(entries[i].Data))
		if i > 0 && with > perMessage || (i > 0 || inflight > 0) && inflight+with > window {
			return entries[:i:i], bytes
		}
		bytes = with
	}
	return entries, bytes
}

// sendable returns the last entry that a leader may send. It may send entries before it has written
// them, because it counts its own copy only when that is durable (thesis §10.2.1).
func (r *Raft) sendable() uint64 {
	if r.cfg.DisableParallelAppend {
		return min(r.log.stable, r.log.lastIndex())
	}
	return r.log.lastIndex()
}

// writeEntry is the assumed size of an entry without its data, for the limit of one write.
const writeEntry = 32

// writable returns the last entry that the next Ready may contain for writing. The storage writes
// all entries of a Ready at once.
func (r *Raft) writable() uint64 {
	entries := r.log.slice(r.log.handed+1, r.log.lastIndex())
	bytes := 0
	for i := range entries {
		if bytes += writeEntry + len(entries[i].Data); i > 0 && bytes > r.cfg.MaxBytesPerWrite {
			return r.log.handed + uint64(i)
		}
	}
	return r.log.lastIndex()
}

// committable returns the last entry that the next Ready may contain for the state machine. It
// checks only the limits that count entries.
//
// Entries wait while the write of a new term does. Otherwise a snapshot could outlast that term in
// a crash, and the server would know a commitment of a later term than its own (see learnCommit).
func (r *Raft) committable() uint64 {
	if r.term != r.handedHS.Term {
		return r.log.applying
	}
	return min(r.log.appliable(), r.log.applying+uint64(r.cfg.MaxCommittedPerReady), r.log.applied+uint64(r.cfg.MaxApplying))
}

// committedPage returns the next entries for the state machine.
func (r *Raft) committedPage() []Entry {
	entries := r.log.slice(r.log.applying+1, r.committable())
	bytes := 0
	for i := range entries {
		if bytes += len(entries[i].Data); i > 0 && bytes > r.cfg.MaxCommittedBytes {
			return entries[:i:i]
		}
	}
	return entries
}
