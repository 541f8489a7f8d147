package rules

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/hashicorp/raft"
)

// receives takes a request of another server before the library gets it. Call the result with the library's answer.
// The library gets one request at a time, apart from heartbeats.
func (j *Judge) receives(command any) (answered func(answer any)) {
	j.locked(func() { j.serving = command })
	check := func(any) {}
	switch r := command.(type) {
	case *raft.RequestVoteRequest:
		check = j.vote(r)
	case *raft.AppendEntriesRequest:
		check = j.append(r)
	case *raft.InstallSnapshotRequest:
		check = j.install(r)
	}
	return func(answer any) {
		j.locked(func() { j.serving = nil })
		check(answer)
	}
}

func (j *Judge) vote(r *raft.RequestVoteRequest) func(any) {
	own, known := j.lastEntry()
	return func(answer any) {
		if a, _ := answer.(*raft.RequestVoteResponse); a == nil || !a.Granted {
			return
		}
		j.voted(oneVote, r.Term, string(r.Addr))
		theirs := position{r.LastLogIndex, r.LastLogTerm}
		behind := theirs.term < own.term || theirs.term == own.term && theirs.index < own.index
		// With entries of this term, the election is over, and the voter only repeats its vote.
		j.assert(!known || !behind || own.term == r.Term, upToDate, "in term", r.Term, "it votes for", string(r.ID), "whose log ends at", theirs, "but its own log ends at", own)
	}
}

// voted takes the vote of this server in a term. The simulator remembers it after a restart.
func (j *Judge) voted(rule string, term uint64, candidate string) {
	j.agree(rule, fmt.Sprint("the vote of ", j.id, " in term ", term), candidate)
}

func (j *Judge) append(r *raft.AppendEntriesRequest) func(any) {
	return func(answer any) {
		if a, _ := answer.(*raft.AppendEntriesResponse); a == nil || !a.Success {
			return
		}
		ends := []position{{r.PrevLogEntry, r.PrevLogTerm}}
		if n := len(r.Entries); n > 0 {
			ends = append(ends, position{r.Entries[n-1].Index, r.Entries[n-1].Term})
		}
		for _, p := range ends {
			// The snapshot comes second, because a compaction may take the entry at any time.
			has, known := j.has(p)
			j.assert(has || !known || p.index <= j.latestSnapshot().index, acceptsStored, "it accepts an append with", p)
		}
	}
}

// install checks what a snapshot does to the log. If the log has the last entry of the snapshot, the entries after it
// stay valid. Otherwise they belong to another history.
func (j *Judge) install(r *raft.InstallSnapshotRequest) func(any) {
	last := position{r.LastLogIndex, r.LastLogTerm}
	continues, known := j.has(last)
	covered := last.index <= j.latestSnapshot().index
	return func(answer any) {
		if a, _ := answer.(*raft.InstallSnapshotResponse); a == nil || !a.Success || !known {
			return
		}
		if end, err := j.logs.LastIndex(); err == nil && end >= last.index && j.node.CurrentTerm() == r.Term {
			j.assert(continues || covered, dropsConflict, "its log did not have", last, "and still reaches index", end)
			if continues || covered {
				j.usesLatestConfiguration(last.index, end, r.Term)
			}
		}
	}
}

// usesLatestConfiguration looks for a configuration in a part of the log. The last one must be in use.
func (j *Judge) usesLatestConfiguration(after, end, term uint64) {
	var e raft.Log
	for index := end; index > after && j.logs.GetLog(index, &e) == nil; index-- {
		if e.Type == raft.LogConfiguration {
			want, got := raft.DecodeConfiguration(e.Data), j.configuration()
			j.assert(reflect.DeepEqual(want, got) || j.node.CurrentTerm() != term, latestMembers, "its log has", want.Servers, "at index", index, "but it uses", got.Servers)
			return
		}
	}
}

// has reports whether the log has an entry. known is false after an error of the disk.
func (j *Judge) has(p position) (has, known bool) {
	var e raft.Log
	err := j.logs.GetLog(p.index, &e)
	return err == nil && e.Term == p.term, err == nil || errors.Is(err, raft.ErrLogNotFound)
}

// lastEntry returns the end of the server's history. That is the snapshot, unless the log continues it.
func (j *Judge) lastEntry() (p position, known bool) {
	var e raft.Log
	// The store can have more: entries whose write has reported an error. The server has not accepted those.
	index, snapshot := j.node.LastIndex(), j.latestSnapshot()
	if index <= snapshot.index {
		return snapshot, index == snapshot.index
	}
	if j.logs.GetLog(index, &e) != nil {
		return p, false
	}
	if e.Term < snapshot.term {
		return snapshot, true
	}
	return position{e.Index, e.Term}, true
}

func (j *Judge) latestSnapshot() (p position) {
	j.locked(func() { p = j.snapshot })
	return p
}
