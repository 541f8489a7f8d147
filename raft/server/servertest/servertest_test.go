package servertest

import (
	"strings"
	"testing"

	"raftsim/raft"
	"raftsim/raft/server"
)

// The core of this project passes the check.
func TestOwnCore(t *testing.T) { CheckCore(t, server.NewRaft, server.AllAbilities()) }

// wrongCore is this project's core with a typical mistake of an adapter.
type wrongCore struct {
	*raft.Raft
	ready    func(*raft.Raft, *raft.Ready)
	propose  func(index uint64) uint64
	status   func(*raft.Status)
	always   bool
	silent   bool // when it begins to lead
	deadline bool
	kept     map[uint64][]byte // data that belongs to the caller
	refuses  bool              // answers no reads unless it leads
	forgets  bool              // loses reads before it has committed an entry of its term
	drifts   bool              // counts proposals as waiting that another leader has replaced
	waiting  map[raft.EntryID]int
}

func (c *wrongCore) Ready() *raft.Ready {
	rd := c.Raft.Ready()
	for i := range rd.Entries {
		if data, ok := c.kept[rd.Entries[i].Index]; ok {
			rd.Entries[i].Data = data
		}
	}
	if c.ready != nil {
		c.ready(c.Raft, rd)
	}
	return rd
}

func (c *wrongCore) ReadIndex(now int64, context uint64, lease bool) error {
	if st := c.Raft.Status(); c.forgets && st.Role == raft.StateLeader && c.LogTerm(st.Commit) != st.Term {
		return nil
	} else if c.refuses && st.Role != raft.StateLeader {
		return raft.ErrNotLeader
	}
	return c.Raft.ReadIndex(now, context, lease)
}

func (c *wrongCore) Applied(now int64, index uint64) {
	c.Raft.Applied(now, index)
	for id := range c.waiting {
		if id.Index <= index && c.LogTerm(id.Index) == id.Term {
			delete(c.waiting, id)
		}
	}
}

func (c *wrongCore) Propose(now int64, data []byte) (index, term uint64, err error) {
	sum := 0
	for _, size := range c.waiting {
		sum += size
	}
	if sum > 0 && sum+len(data) > tightBytes && c.Raft.Status().Role == raft.StateLeader {
		return 0, 0, raft.ErrProposalDropped
	}
	index, term, err = c.Raft.Propose(now, data)
	if c.drifts && err == nil {
		c.waiting[raft.EntryID{Index: index, Term: term}] = len(data)
	}
	if c.kept != nil {
		c.kept[index] = data
	}
	if c.propose != nil && err == nil {
		index = c.propose(index)
	}
	return index, term, err
}

func (c *wrongCore) Status() raft.Status {
	st := c.Raft.Status()
	if c.status != nil {
		c.status(&st)
	}
	return st
}

func (c *wrongCore) HasReady() bool {
	leads := c.Raft.Status().Role == raft.StateLeader
	return c.always || c.Raft.HasReady() && !(c.silent && leads)
}

func (c *wrongCore) Deadline() int64 {
	if c.deadline {
		return 0
	}
	return c.Raft.Deadline()
}

// requests returns a mistake of Ready in requests for votes.
func requests(change func(*raft.Message)) func(*raft.Raft, *raft.Ready) {
	return func(_ *raft.Raft, rd *raft.Ready) {
		for _, list := range [][]raft.Message{rd.Messages, rd.Dependent} {
			for i := range list {
				if list[i].Type == raft.MsgVote || list[i].Type == raft.MsgPreVote {
					change(&list[i])
				}
			}
		}
	}
}

// The report of each mistake names the method that makes it.
func TestMistakes(t *testing.T) {
	for _, tc := range []struct {
		name string
		core wrongCore
		want string
	}{
		{"messages do not wait for the disk", wrongCore{ready: func(_ *raft.Raft, rd *raft.Ready) {
			rd.Messages, rd.Dependent = append(rd.Messages, rd.Dependent...), nil
		}}, "Messages has a vote for n1 before the vote is durable"},
		{"a vote is not written", wrongCore{ready: func(_ *raft.Raft, rd *raft.Ready) { rd.HardState.Vote = 0 }},
			"sends a vote for n1 in term 1, but no HardState had this vote"},
		{"requests for votes without LogTerm", wrongCore{ready: requests(func(m *raft.Message) { m.LogTerm = 0 })},
			"a request for a vote has LogTerm 0, but the entry at its Index"},
		{"requests for votes without Index", wrongCore{ready: requests(func(m *raft.Message) { m.Index = 0 })},
			"a request for a vote has Index 0, but the log ends at entry"},
		{"entries are acknowledged early", wrongCore{ready: func(_ *raft.Raft, rd *raft.Ready) {
			for _, m := range rd.Dependent {
				if m.Type == raft.MsgAppResp {
					rd.Messages = append(rd.Messages, m)
				}
			}
		}}, "before Advance has said that it is durable; the message belongs in Dependent"},
		{"the core takes a write for done", wrongCore{ready: func(r *raft.Raft, rd *raft.Ready) {
			if r.Status().Role == raft.StateLeader {
				r.Advance(0, rd.Ticket)
			}
		}}, "before Advance has said that it is durable"},
		{"no ticket", wrongCore{ready: func(_ *raft.Raft, rd *raft.Ready) { rd.Ticket = 0 }}, "Ticket is 0"},
		{"an entry is left out", wrongCore{ready: func(_ *raft.Raft, rd *raft.Ready) {
			if len(rd.Committed) > 1 {
				rd.Committed = rd.Committed[1:]
			}
		}}, "Committed has entry"},
		{"wrong index", wrongCore{propose: func(index uint64) uint64 { return index - 1 }}, "Propose: it said that"},
		{"kept memory", wrongCore{kept: map[uint64][]byte{}}, "kept memory of its caller"},
		{"wrong Handed", wrongCore{status: func(st *raft.Status) { st.Handed = 0 }}, "Status: Handed is 0"},
		{"no answer to reads", wrongCore{ready: func(_ *raft.Raft, rd *raft.Ready) { rd.Reads = nil }}, "Ready.Reads never answered"},
		{"old answer to reads", wrongCore{ready: func(_ *raft.Raft, rd *raft.Ready) {
			for i := range rd.Reads {
				rd.Reads[i].Index = 1
			}
		}}, "Reads names index 1"},
		{"only the leader reads", wrongCore{refuses: true}, "ReadIndex: it refused a read, although this core can ask the leader"},
		{"early reads are lost", wrongCore{forgets: true}, "the question was taken when this core had just begun to lead"},
		{"replaced commands count as waiting", wrongCore{drifts: true}, "although this core leads and has applied its whole log"},
		{"always ready", wrongCore{always: true}, "HasReady: it is still true"},
		{"begins to lead silently", wrongCore{silent: true}, "HasReady: it is false, although the core has begun to lead"},
		{"a panic", wrongCore{propose: func(uint64) uint64 { panic("no such entry") }}, "the Raft or its adapter panics: no such entry"},
		{"no deadline", wrongCore{deadline: true}, "Deadline: after Tick"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			found := Mistakes(func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
				r, err := raft.New(cfg, now, initial)
				core := tc.core
				core.Raft, core.waiting = r, map[raft.EntryID]int{}
				return &core, err
			}, server.AllAbilities())
			if len(found) != 1 || !strings.Contains(found[0], tc.want) {
				t.Errorf("found %q, want one with %q", found, tc.want)
			}
		})
	}
}
