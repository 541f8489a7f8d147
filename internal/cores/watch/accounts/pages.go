package accounts

import (
	"errors"
	"fmt"

	"raftsim/internal/cores/watch/facts"
	"raftsim/raft"
	"raftsim/raft/statemachine"
)

// This file judges the limits of what a server accepts, writes and applies at a time, in both directions.
// The limits of raft.Config are promises of package raft. The batches are those of the server, with any core.

// pages is the account of entries for the state machine.
type pages struct {
	handed uint64 // the last entry that the core has handed out to be applied
	waited uint64 // the same before this event
	batch  int    // entries that were applied in this event
}

// entryOverhead is what raft.Config.MaxBytesPerWrite counts for an entry besides its data.
const entryOverhead = 32

// judgePages checks the write and the committed entries of a Ready.
func (n *Server) judgePages(rd *raft.Ready, st *raft.Status) {
	c := &n.accounts.options.Raft
	if rd.Ticket != 0 && len(n.Writes) >= c.MaxPendingAppends {
		n.limitExceeded("MaxPendingAppends", c.MaxPendingAppends, fmt.Sprintf("begins a write while %d are under way", len(n.Writes)))
	}
	if count := len(rd.Entries); count > 1 || count == 1 && st.Handed < st.LastIndex {
		size := dataSize(rd.Entries) + count*entryOverhead
		if size > c.MaxBytesPerWrite && count > 1 {
			n.limitExceeded("MaxBytesPerWrite", c.MaxBytesPerWrite, fmt.Sprintf("writes %d entries with %d bytes at once", count, size))
		}
		if next, held := n.sizeOf(st.Handed + 1); held && size+next+entryOverhead <= c.MaxBytesPerWrite {
			n.stoppedBelowLimit("the size of a write", fmt.Sprintf("ends a write with entry %d of %d", st.Handed, st.LastIndex))
		}
	}
	if len(rd.Committed) > 0 {
		n.judgeCommittedPage(rd.Committed, st)
	}
}

func (n *Server) judgeCommittedPage(entries []raft.Entry, st *raft.Status) {
	c := &n.accounts.options.Raft
	count, size, last := len(entries), dataSize(entries), entries[len(entries)-1].Index
	switch applying := int(last - min(last, n.accounts.applied)); {
	case count > c.MaxCommittedPerReady:
		n.limitExceeded("MaxCommittedPerReady", c.MaxCommittedPerReady, fmt.Sprintf("hands out %d committed entries at once", count))
	case size > c.MaxCommittedBytes && count > 1:
		n.limitExceeded("MaxCommittedBytes", c.MaxCommittedBytes, fmt.Sprintf("hands out %d committed entries with %d bytes at once", count, size))
	case applying > c.MaxApplying:
		n.limitExceeded("MaxApplying", c.MaxApplying, fmt.Sprintf("has handed out %d entries that are not applied", applying))
	case last < st.Commit && count < c.MaxCommittedPerReady && applying < c.MaxApplying:
		if next, ok := n.nextToApply(last); ok && size+next <= c.MaxCommittedBytes {
			n.stoppedBelowLimit("the number of committed entries", fmt.Sprintf("hands out the committed entries up to %d of %d", last, st.Commit))
		}
	}
}

// nextToApply returns the size of the committed entry after last, if it is on the disk of the server.
func (n *Server) nextToApply(last uint64) (size int, ok bool) {
	if stable, _ := n.Host.Stable(); last >= stable {
		return 0, false
	}
	return n.sizeOf(last + 1)
}

// judgeIdlePages checks after each event that the core has handed out all that its limits allow. Nothing is
// handed out while a snapshot replaces the log.
func (n *Server) judgeIdlePages() {
	a, st := &n.accounts, &n.Status
	c, handed := &a.options.Raft, a.pages.handed
	if a.installing {
		return
	}
	if st.Handed < st.LastIndex && len(n.Writes) < c.MaxPendingAppends {
		if st := n.FreshStatus(); st.Handed < st.LastIndex && !st.Replacing {
			n.stoppedBelowLimit("the number of writes", fmt.Sprintf("does not write entry %d while %d writes are under way", st.Handed+1, len(n.Writes)))
		}
	}
	waitsForTerm := len(n.Writes) >= c.MaxPendingAppends && handed < st.Commit && n.FreshStatus().Term != n.others.WrittenTerm()
	if handed < st.Commit && !waitsForTerm && int(handed-min(handed, a.applied)) < c.MaxApplying {
		if _, ok := n.nextToApply(handed); ok && !n.FreshStatus().Replacing {
			n.stoppedBelowLimit("the entries to apply", fmt.Sprintf("does not hand out entry %d, which is committed and on its disk", handed+1))
		}
	}
}

// judgeBatch checks the number of entries that a server has applied in an event. Further entries may have
// been handed out after the batch, so the ones that waited for it are those of the event before.
func (n *Server) judgeBatch() {
	a := &n.accounts
	p, o := &a.pages, &a.options
	switch {
	case !o.AsyncApply:
		if p.handed > a.applied {
			n.stoppedBelowLimit("a batch", fmt.Sprintf("applies the entries up to %d of %d", a.applied, p.handed))
		}
	case p.batch > o.ApplyBatch:
		n.limitExceeded("ApplyBatch", o.ApplyBatch, fmt.Sprintf("applies %d entries at once", p.batch))
	case p.batch > 0 && p.batch < o.ApplyBatch && a.applied < p.waited:
		n.stoppedBelowLimit("a batch", fmt.Sprintf("applies the entries up to %d of %d", a.applied, p.waited))
	}
	p.batch, p.waited = 0, p.handed
}

// judgeAdmission checks a core that has accepted a proposal as the entry at index, or has refused it. The
// limits count the entries that are not both committed and on the disk of the leader.
func (n *Server) judgeAdmission(index uint64, err error) {
	a := &n.accounts
	c := &a.options.Raft
	countsBytes := c.MaxUncommittedBytes < facts.RoomyLog
	if err == nil && !countsBytes && index <= a.applied+uint64(c.MaxUncommitted) || err != nil && !errors.Is(err, raft.ErrProposalDropped) {
		return
	}
	st := n.FreshStatus()
	stable, _ := n.Host.Stable()
	settled := min(st.Commit, stable)
	count, size, newest := int(st.LastIndex-settled), 0, 0
	for i := settled + 1; i <= st.LastIndex && count <= c.MaxUncommitted && (countsBytes || err != nil); i++ {
		newest, _ = n.sizeOf(i)
		size += newest
	}
	switch {
	case err != nil:
		// The size of a refused proposal is not known. It has an envelope, and a command that has arrived.
		if count < c.MaxUncommitted && (size == 0 || size+a.commands.largest+statemachine.EnvelopeOverhead <= c.MaxUncommittedBytes) {
			n.stoppedBelowLimit("a proposal", fmt.Sprintf("refuses a proposal while %d entries with %d bytes wait", count, size))
		}
	case count > c.MaxUncommitted:
		n.limitExceeded("MaxUncommitted", c.MaxUncommitted, fmt.Sprintf("accepts a proposal while %d entries wait", count-1))
	case size > c.MaxUncommittedBytes && size > newest:
		n.limitExceeded("MaxUncommittedBytes", c.MaxUncommittedBytes, fmt.Sprintf("accepts a proposal of %d bytes while %d bytes wait", newest, size-newest))
	}
}
