package goraft

import "slices"

// AppendRequest has the entries after the index Previous. Without entries, it is a heartbeat.
type AppendRequest struct {
	Term, Previous, PreviousTerm, Commit int
	Entries                              []Entry
}

// broadcast sends each peer the entries that it lacks. Its caller holds the lock.
func (rf *Raft) broadcast() {
	for peer, next := range rf.next {
		if peer != rf.id {
			go rf.replicate(peer, AppendRequest{
				Term: rf.term, Previous: next - 1, PreviousTerm: rf.log[next-1].Term, Commit: rf.commit,
				Entries: slices.Clone(rf.log[next:]),
			})
		}
	}
}

func (rf *Raft) replicate(peer int, request AppendRequest) {
	reply, ok := rf.host.AppendEntries(peer, request)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	switch {
	case !ok:
	case reply.Term > request.Term:
		rf.becomeFollower(reply.Term)
	case rf.term != request.Term || rf.role != leader:
	case reply.Success:
		rf.match[peer] = max(rf.match[peer], request.Previous+len(request.Entries))
		rf.next[peer] = rf.match[peer] + 1
		rf.advanceCommit()
	default:
		rf.next[peer] = max(request.Previous/2, rf.match[peer]) + 1
	}
}

func (rf *Raft) advanceCommit() {
	rf.match[rf.id] = len(rf.log) - 1
	index := slices.Sorted(slices.Values(rf.match))[(rf.servers-1)/2] // a majority has it
	if index > rf.commit && rf.log[index].Term == rf.term {
		rf.commit = index
	}
}

// AppendEntries serves the request of a leader.
func (rf *Raft) AppendEntries(request AppendRequest) Reply {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if request.Term > rf.term {
		rf.becomeFollower(request.Term)
	}
	if request.Term < rf.term {
		return Reply{Term: rf.term}
	}
	rf.role = follower
	rf.resetTimer()
	if request.Previous >= len(rf.log) || rf.log[request.Previous].Term != request.PreviousTerm {
		return Reply{Term: rf.term}
	}
	for i, e := range request.Entries {
		if index := request.Previous + 1 + i; index == len(rf.log) || rf.log[index].Term != e.Term {
			rf.log = append(rf.log[:index], request.Entries[i:]...)
			rf.persist()
			break
		}
	}
	rf.commit = max(rf.commit, min(request.Commit, request.Previous+len(request.Entries)))
	return Reply{Term: rf.term, Success: true}
}
