package rules

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/raft"
)

// office is what the judge knows about a term in which this server leads.
type office struct {
	first, committedBefore uint64 // the first index of the term, and the commit index at its start
	configurations         []configuration
	open                   []request                // without an answer that says yes
	has                    map[raft.ServerID]uint64 // the highest index that each server has accepted
	heard                  map[raft.ServerID]uint64 // the clock of the latest request that each server has accepted
}

type configuration struct {
	raft.Configuration
	index uint64 // 0 for the one at the start of the term
}

// request is an append, a heartbeat or a snapshot of the leader.
type request struct {
	to          raft.ServerID
	clock, last uint64
	// accepted points into the answer. The pipeline fills that without a call of the judge. To look at it is safe,
	// because the simulator runs one goroutine at a time.
	accepted *bool
}

// leads takes each act of a leader. It checks the election at the first one. The caller has the mutex.
func (j *Judge) leads(term uint64) *office {
	if o := j.offices[term]; o != nil {
		return o
	}
	c, votes := j.configuration(), j.votes[term]
	won := majority(c, func(id raft.ServerID) bool { return id == j.id || votes[id] })
	j.assert(won, elected, "in term", term, "it has the votes of", slices.Sorted(maps.Keys(votes)), "among", c.Servers)
	if won {
		j.agree(oneLeader, fmt.Sprint("term ", term), string(j.id))
		j.voted(oneVote, term, string(j.address))
	}
	o := &office{
		first: j.node.LastIndex() + 1, committedBefore: j.node.CommitIndex(), configurations: []configuration{{Configuration: c}},
		has: map[raft.ServerID]uint64{}, heard: map[raft.ServerID]uint64{},
	}
	j.offices[term] = o
	return o
}

// sends takes a request of a leader before it leaves. last is its last index, or 0.
func (j *Judge) sends(term uint64, to raft.ServerID, last uint64, accepted *bool) {
	<-j.started
	j.locked(func() {
		o := j.leads(term)
		o.collect()
		j.clock++
		o.open = append(o.open, request{to, j.clock, last, accepted})
	})
}

// collect takes the answers that have arrived.
func (o *office) collect() {
	o.open = slices.DeleteFunc(o.open, func(r request) bool {
		if r.isAccepted() {
			o.has[r.to], o.heard[r.to] = max(o.has[r.to], r.last), max(o.heard[r.to], r.clock)
		}
		return r.isAccepted()
	})
}

// appends takes the new entries of a leader before it stores them. Call the result when they are stored.
func (j *Judge) appends(entries []*raft.Log) (stored func()) {
	<-j.started
	last, accepted := entries[len(entries)-1], false
	j.locked(func() {
		o := j.leads(last.Term)
		o.open = append(o.open, request{to: j.id, last: last.Index, accepted: &accepted})
		for _, e := range entries {
			if e.Type == raft.LogConfiguration {
				o.configurations = append(o.configurations, configuration{raft.DecodeConfiguration(e.Data), e.Index})
			}
		}
	})
	return func() { accepted = true }
}

// committed takes an index that is applied. If this server has committed it as the leader, a majority must have it,
// and an entry of this term. A configuration counts from its own entry on.
func (j *Judge) committed(index uint64) {
	<-j.started
	j.locked(func() {
		o := j.offices[j.node.CurrentTerm()]
		if o == nil || index <= o.committedBefore {
			return
		}
		o.collect()
		needed, valid := max(index, o.first), o.since(index)
		j.assert(slices.ContainsFunc(valid, func(c configuration) bool {
			return majority(c.Configuration, func(id raft.ServerID) bool { return o.has[id] >= needed })
		}), majorityHas, "index", index, o.commitWords(index), o.describe(valid[0]))
	})
}

// commitWords sets apart the entry that ends the time of a single voter, because v1.7.2 commits that one too early.
func (o *office) commitWords(index uint64) string {
	voters := func(c configuration) (n int) {
		for _, s := range c.Servers {
			if s.Suffrage == raft.Voter {
				n++
			}
		}
		return n
	}
	all := o.configurations
	if at := len(all) - len(o.since(index)); at > 0 && all[at].index == index && voters(all[at-1]) == 1 && voters(all[at]) == 2 {
		return "adds a second voter, and is committed;"
	}
	return "is committed;"
}

// since returns the configuration at an index, and all later ones.
func (o *office) since(index uint64) []configuration {
	all := o.configurations
	for len(all) > 1 && all[1].index <= index {
		all = all[1:]
	}
	return all
}

// describe returns the details of a commitment. It costs nothing until it is printed.
func (o *office) describe(c configuration) fmt.Stringer {
	return lazy(func() string {
		return fmt.Sprint("the configuration of index ", c.index, " is ", c.Servers, ", and the servers have accepted ", o.has)
	})
}

type lazy func() string

func (l lazy) String() string { return l() }

// VerifyLeader calls the method of the library. If that confirms the leader, a majority of the voters must have accepted
// requests that left after the call. An earlier request may be from before the election of the next leader.
func (j *Judge) VerifyLeader(r *raft.Raft) error {
	if j == nil {
		return r.VerifyLeader().Error()
	}
	return j.confirms(func() error { return r.VerifyLeader().Error() })
}

func (j *Judge) confirms(verify func() error) error {
	var began, term, commit uint64
	j.locked(func() { began, term, commit = j.clock, j.node.CurrentTerm(), j.node.CommitIndex() })
	err := verify()
	j.locked(func() {
		o := j.offices[term]
		if err != nil || o == nil || j.node.CurrentTerm() != term {
			return
		}
		o.collect()
		fresh := []raft.ServerID{j.id}
		for _, id := range slices.Sorted(maps.Keys(o.heard)) {
			if o.heard[id] > began {
				fresh = append(fresh, id)
			}
		}
		valid := o.since(commit)
		enough := slices.ContainsFunc(valid, func(c configuration) bool { return 2*len(fresh) > voters(c.Configuration) })
		confirmed := slices.ContainsFunc(valid, func(c configuration) bool {
			return majority(c.Configuration, func(id raft.ServerID) bool { return slices.Contains(fresh, id) })
		})
		details := []any{"VerifyLeader succeeds in term", term, "with the leader and answers to later requests from", fresh[1:], "among", valid[0].Servers}
		j.assert(enough, freshAnswers, details...)
		j.assert(confirmed || !enough, votersConfirm, details...)
	})
	return err
}

func voters(c raft.Configuration) (n int) {
	for _, s := range c.Servers {
		if s.Suffrage == raft.Voter {
			n++
		}
	}
	return n
}

// isAccepted hides its look at the answer from the race detector: see request.
//
//go:norace
func (r request) isAccepted() bool { return *r.accepted }
