package main

import "slices"

// Raft is a replicated log, after the Raft paper. It changes one member at a time (thesis §4.1). Its
// caller has the clock.
type Raft struct {
	id   uint64
	host Host

	term, vote uint64
	unsaved    bool    // the term or the vote must be saved
	log        []Entry // log[0] stands for the snapshot, and has its members
	config     Entry   // the newest entry with members

	role        Role
	commit      uint64
	votes       []uint64 // the servers that voted for this candidate
	next, match map[uint64]uint64
}

// Host is the disk and the network. Data are durable when a call returns.
type Host interface {
	SaveVote(term, vote uint64)
	SaveEntries(log []Entry)
	SaveSnapshot() // the one that has just arrived
	Send(m Message)
}

// Role is what a server is in its term.
type Role int

// The roles.
const (
	Follower Role = iota
	Candidate
	Leader
)

// Entry is a command in the log, or a change of the members.
type Entry struct {
	Index, Term uint64
	Command     []byte
	Members     []uint64
}

// Kind is the kind of a message.
type Kind int

// The three requests of the paper, and their answers. Appended also answers a snapshot.
const (
	AskVote Kind = iota
	GiveVote
	Append
	Appended
	Snapshot
)

// Message is a request or an answer.
type Message struct {
	Kind           Kind
	From, To, Term uint64
	Index, LogTerm uint64 // the last entry of a candidate or of a snapshot, or the entry before Entries
	Entries        []Entry
	Members        []uint64 // of a snapshot
	Commit         uint64
	Refused        bool
}

// NewRaft starts a server with what is on its disk.
func NewRaft(id uint64, host Host, term, vote uint64, snapshot Entry, log []Entry) *Raft {
	r := &Raft{id: id, host: host, term: term, vote: vote, log: append([]Entry{snapshot}, log...), commit: snapshot.Index}
	r.findConfig()
	return r
}

func (r *Raft) first() uint64         { return r.log[0].Index }
func (r *Raft) last() Entry           { return r.log[len(r.log)-1] }
func (r *Raft) at(index uint64) Entry { return r.log[index-r.first()] }

// has reports whether the log has an entry, or the snapshot replaces it.
func (r *Raft) has(index, term uint64) bool {
	return index <= r.first() || index <= r.last().Index && r.at(index).Term == term
}

func (r *Raft) findConfig() {
	for _, e := range r.log {
		if e.Members != nil {
			r.config = e
		}
	}
}

func (r *Raft) isMajority(ids []uint64) bool {
	isOutsider := func(id uint64) bool { return !slices.Contains(r.config.Members, id) }
	return len(slices.DeleteFunc(slices.Clone(ids), isOutsider)) > len(r.config.Members)/2
}

func (r *Raft) save() {
	if r.unsaved {
		r.host.SaveVote(r.term, r.vote)
		r.unsaved = false
	}
}

func (r *Raft) send(m Message) {
	r.save()
	m.From, m.Term = r.id, r.term
	if m.To != r.id {
		r.host.Send(m)
	}
}

// store puts entries into the log, in the place of all from their index on.
func (r *Raft) store(entries ...Entry) {
	for _, e := range entries {
		r.log = append(r.log[:e.Index-r.first()], e)
		if e.Members != nil {
			r.config = e
		}
	}
	r.save()
	r.host.SaveEntries(entries)
}

// Campaign starts an election.
func (r *Raft) Campaign() {
	r.role, r.votes = Candidate, nil
	r.term, r.vote, r.unsaved = r.term+1, r.id, true
	for _, id := range r.config.Members {
		r.send(Message{Kind: AskVote, To: id, Index: r.last().Index, LogTerm: r.last().Term})
	}
	r.voted(r.id)
}

// Propose appends a command to the log of the leader. The next heartbeat sends it.
func (r *Raft) Propose(command []byte) { r.add(Entry{Command: command}) }

// ChangeMembers appends a change, unless the last one is not committed yet.
func (r *Raft) ChangeMembers(members []uint64) {
	if r.config.Index <= r.commit {
		r.add(Entry{Members: members})
	}
}

func (r *Raft) add(e Entry) {
	e.Index, e.Term = r.last().Index+1, r.term
	r.store(e)
	r.appended(r.id, e.Index)
}

// Compact forgets the entries that a snapshot replaces.
func (r *Raft) Compact(snapshot Entry) {
	r.log = append([]Entry{snapshot}, r.log[snapshot.Index+1-r.first():]...)
}

// Heartbeat sends every follower the entries that it lacks, or the snapshot.
func (r *Raft) Heartbeat() {
	for _, id := range r.config.Members {
		if r.next[id] == 0 {
			r.next[id] = r.last().Index + 1
		}
		if next := r.next[id]; next > r.first() {
			r.send(Message{Kind: Append, To: id, Index: next - 1, LogTerm: r.at(next - 1).Term, Entries: r.log[next-r.first():], Commit: r.commit})
		} else {
			r.send(Message{Kind: Snapshot, To: id, Index: r.first(), LogTerm: r.log[0].Term, Members: r.log[0].Members})
		}
	}
}

// Step handles a message.
func (r *Raft) Step(m Message) {
	if m.Term > r.term {
		r.term, r.vote, r.unsaved, r.role = m.Term, 0, true, Follower
	}
	switch {
	case m.Kind == AskVote:
		r.answerVote(m)
	case (m.Kind == Append || m.Kind == Snapshot) && m.Term < r.term:
		r.send(Message{Kind: Appended, To: m.From, Refused: true})
	case m.Kind == Append:
		r.answerAppend(m)
	case m.Kind == Snapshot:
		r.answerSnapshot(m)
	case m.Kind == GiveVote && r.role == Candidate && !m.Refused:
		r.voted(m.From)
	case m.Kind == Appended && r.role == Leader && m.Refused:
		r.next[m.From] = min(max(r.match[m.From], m.Index), r.last().Index) + 1
	case m.Kind == Appended && r.role == Leader:
		r.appended(m.From, m.Index)
	}
}

func (r *Raft) answerVote(m Message) {
	upToDate := m.Index >= r.last().Index
	granted := m.Term == r.term && (r.vote == 0 || r.vote == m.From) && upToDate
	if granted {
		r.vote = m.From
	}
	r.send(Message{Kind: GiveVote, To: m.From, Refused: !granted})
}

func (r *Raft) voted(id uint64) {
	r.votes = append(r.votes, id)
	if !r.isMajority(r.votes) {
		return
	}
	r.role, r.next, r.match = Leader, map[uint64]uint64{}, map[uint64]uint64{}
	r.Heartbeat()
}

func (r *Raft) answerAppend(m Message) {
	r.role = Follower
	if m.Index < r.first() {
		r.send(Message{Kind: Appended, To: m.From, Index: r.first()})
		return
	}
	if !r.has(m.Index, m.LogTerm) {
		r.send(Message{Kind: Appended, To: m.From, Index: r.commit, Refused: true}) // up to there they are equal
		return
	}
	equal := m.Index + uint64(len(m.Entries))
	r.log = r.log[:m.Index+1-r.first()]
	r.store(m.Entries...)
	r.commit = max(r.commit, min(m.Commit, equal))
	r.send(Message{Kind: Appended, To: m.From, Index: equal})
}

func (r *Raft) answerSnapshot(m Message) {
	r.role = Follower
	r.install(Entry{Index: m.Index, Term: m.LogTerm, Members: m.Members})
	r.send(Message{Kind: Appended, To: m.From, Index: m.Index})
}

func (r *Raft) install(snapshot Entry) {
	r.log, r.config, r.commit = []Entry{snapshot}, snapshot, snapshot.Index
	r.save()
	r.host.SaveSnapshot()
}

// appended notes that a server has the log up to index, and commits what a majority has.
func (r *Raft) appended(id, index uint64) {
	r.match[id] = max(r.match[id], index)
	r.next[id] = r.match[id] + 1
	var sorted []uint64
	for _, member := range r.config.Members {
		sorted = append(sorted, r.match[member])
	}
	slices.Sort(sorted)
	if most := sorted[(len(sorted)-1)/2]; most > r.commit {
		r.commit = most
	}
}
