package goraft

import "slices"

// VoteRequest asks for a vote.
type VoteRequest struct{ Term, Candidate, LastIndex, LastTerm int }

// campaign begins an election. Its caller holds the lock.
func (rf *Raft) campaign() {
	rf.term, rf.vote, rf.role = rf.term+1, rf.id, candidate
	rf.persist()
	rf.resetTimer()
	request, votes := VoteRequest{Term: rf.term, Candidate: rf.id}, 1
	request.LastIndex, request.LastTerm = rf.last()
	for peer := range rf.servers {
		if peer != rf.id {
			go rf.askForVote(peer, request, &votes)
		}
	}
}

func (rf *Raft) askForVote(peer int, request VoteRequest, votes *int) {
	reply, ok := rf.host.RequestVote(peer, request)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	switch {
	case !ok:
	case reply.Term > rf.term:
		rf.becomeFollower(reply.Term)
	case reply.Success && rf.term == request.Term && rf.role == candidate:
		*votes++
		if *votes > rf.servers/2 {
			rf.role = leader
			rf.next, rf.match = slices.Repeat([]int{len(rf.log)}, rf.servers), make([]int, rf.servers)
			rf.broadcast()
		}
	}
}

// RequestVote serves the request of a candidate.
func (rf *Raft) RequestVote(request VoteRequest) Reply {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if request.Term > rf.term {
		rf.becomeFollower(request.Term)
	}
	index, term := rf.last()
	isUpToDate := request.LastTerm > term || request.LastTerm == term && request.LastIndex >= index
	isFree := rf.vote == noVote || rf.vote == request.Candidate
	if request.Term < rf.term || !isUpToDate || !isFree {
		return Reply{Term: rf.term}
	}
	rf.vote = request.Candidate
	rf.persist()
	rf.resetTimer()
	return Reply{Term: rf.term, Success: true}
}
