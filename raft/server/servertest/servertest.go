// Package servertest checks that a consensus core, such as an adapter of another library,
// implements server.Adapter or server.Core correctly. A mistake of an adapter often looks like a
// mistake of Raft, such as a lost entry. This package names the wrong method and the mistake.
package servertest

import (
	"errors"
	"runtime/debug"
	"slices"
	"testing"

	"raftsim/raft"
	"raftsim/raft/server"
)

// CheckCore runs some cores in memory, with an election, commands and a restart. If can has the
// ability, it also tests reads, a transfer of leadership, snapshots, and changes of the membership:
// servers restart after a change and join, and the cluster shrinks to one voter. Writes
// complete after messages have left, so it finds a core that does not wait for its disk. Messages
// arrive in order, and none is lost unless a server is cut off. The scenarios test the rest.
func CheckCore(t testing.TB, newCore server.NewCore, can server.Abilities) {
	t.Helper()
	for _, mistake := range Mistakes(newCore, can) {
		t.Error(mistake)
	}
}

// Mistakes returns the reports of CheckCore. It ends at the first step that does not work.
func Mistakes(newCore server.NewCore, can server.Abilities) []string {
	for _, part := range []struct {
		applies bool
		where   string
		check   func(*cluster) bool
	}{
		{true, "", (*cluster).checkBasics},
		{true, "", (*cluster).checkReplacing},
		{true, "", (*cluster).checkOlderLog},
		{true, "", (*cluster).checkUncommitted},
		{true, "in a cluster of one server: ", (*cluster).checkAlone},
		{can.Snapshots, "", (*cluster).checkSnapshots},
		{can.ChangesMembers() && can.AppliedConfigurations && !can.EarlyChanges, "", (*cluster).checkEarlyChange},
		{can.ChangesMembers(), "", (*cluster).checkMembership},
	} {
		c := &cluster{newCore: newCore, can: can, where: part.where, proposed: map[raft.EntryID]string{}, written: map[raft.EntryID]raft.Entry{}}
		if part.applies {
			c.try(part.check)
		}
		if len(c.mistakes) > 0 {
			return c.mistakes
		}
	}
	return nil
}

// try runs one part of the check. A server.Driver panics if its adapter breaks the contract.
func (c *cluster) try(check func(*cluster) bool) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case server.Error:
			c.wrong("%v", p)
		default:
			c.wrong("the Raft or its adapter panics: %v\n%s", p, debug.Stack())
		}
	}()
	check(c)
}

func (c *cluster) checkBasics() bool {
	leaderReads := c.can.ReadIndex || c.can.LeaderReads
	if leaderReads {
		c.elected = (*member).askEarly
	}
	return c.start(1, 2, 3) && c.elect() && c.answeredEarly() && c.write(20) &&
		(!leaderReads || c.read()) && (!c.can.Transfer || c.transfer()) && c.members[c.leader().id%3].restart() && c.write(5)
}

func (c *cluster) checkReplacing() bool {
	c.tight, c.catchesUp = true, true
	return c.start(1, 2, 3) && c.elect() && c.replace()
}

func (c *cluster) checkAlone() bool { return c.start(1) && c.elect() && c.write(5) }

func (c *cluster) start(voters ...uint64) bool {
	c.first, c.voters = voters, voters
	for _, id := range voters {
		if !c.add(id, raft.ConfState{Voters: voters}) {
			return false
		}
	}
	return c.run()
}

// add starts a server with an empty log.
func (c *cluster) add(id uint64, conf raft.ConfState) bool {
	m := &member{cluster: c, id: id, conf: conf}
	c.members = append(c.members, m)
	if !m.start() {
		return false
	}
	if !c.driven {
		return true
	}
	if conf := m.inForce(); !conf.Equivalent(&raft.ConfState{Voters: c.first}) {
		return m.wrong("Flush: State.Members has the voters %v, but Start.Members had %v; a server that joins begins with these, too", conf.Voters, c.first)
	}
	return true
}

func (c *cluster) elect() bool {
	if !c.campaign(c.members[0]) || !c.pass(2) {
		return false
	}
	if c.leader() == nil {
		return c.wrong("Campaign: n1 stood for election and every message arrived, but %s", c.either("no core says in Status.Role that it leads",
			"no server leads; check State.Role, the fields Type, From, To, Term and Reject of messages, and that Driver.Save gets the term"))
	}
	return true
}

// campaign lets a server stand for election after an election timeout of silence, because the others may refuse
// their votes until then (thesis §4.2.3). Their own timeouts are longer.
func (c *cluster) campaign(m *member) bool {
	if !c.pass(int(electionTimeout / heartbeat)) {
		return false
	}
	m.core.Campaign(c.now)
	return c.run()
}

// write proposes commands and waits until all cores have handed them out to be applied.
func (c *cluster) write(count int) bool {
	leader := c.leader()
	if leader == nil {
		return c.wrong("Status: no core is a leader now, although every message arrived")
	}
	for _, m := range c.running() {
		if _, _, err := m.core.Propose(c.now, []byte("x")); m != leader && err == nil {
			return m.wrong("Propose: it returned no error, although this core does not lead")
		} else if m == leader && err != nil {
			return m.refused(err)
		}
	}
	if !c.run() {
		return false
	}
	var last raft.EntryID
	for i := range count {
		text := string(rune('a'+i%26)) + " command"
		data := []byte(text)
		index, term, err := leader.core.Propose(c.now, data)
		if err != nil {
			return leader.refused(err)
		}
		clear(data) // the data belongs to the caller
		last = raft.EntryID{Index: index, Term: term}
		c.proposed[last] = text
		if i%4 == 3 && !c.run() {
			return false
		}
	}
	return c.settle(last.Index)
}

func (m *member) refused(err error) bool {
	return m.wrong(m.cluster.either("Propose: it refused a command, although this core leads: %v",
		"Propose: this server leads, but Driver.Write and State.LastIndex showed no new entry with the command as its Data by the end of the next Flush (%v)"), err)
}

// settle waits until all servers have applied an entry.
func (c *cluster) settle(index uint64) bool {
	lags := func(m *member) bool { return m.applied < index }
	if !c.await(func() bool { return !slices.ContainsFunc(c.running(), lags) }) {
		return false
	}
	for _, m := range c.running() {
		if lags(m) {
			return m.wrong(c.either("Ready: entry %d was never handed out to be applied, although every message arrived; Committed ended at entry %d",
				"Flush: State.Commit never reached entry %d, although every message arrived, and stays at %d; check the fields Term, Index, LogTerm, Reject, Entries and Commit of messages, and Start.Members"), index, m.applied)
		}
		if c.driven && m.acknowledged < index && m != c.leader() && len(c.voters) > 1 {
			return m.wrong("Driver.Send: this follower has entry %d, but the highest Index of its MsgAppResp was %d; a response that accepts entries names the last one", index, m.acknowledged)
		}
	}
	return true
}

func (c *cluster) read() bool {
	leader := c.leader()
	follower := c.members[leader.id%3]
	if !c.readFrom(leader, "this core leads") {
		return false
	}
	if c.can.ReadIndex {
		return c.readFrom(follower, "this core can ask the leader for the index")
	}
	if err := follower.core.ReadIndex(c.now, earlyContext, false); !errors.Is(err, raft.ErrNotLeader) {
		return follower.wrong("ReadIndex: it returned %v; with Abilities.LeaderReads, a follower must return ErrNotLeader, so that its client asks the leader", err)
	}
	return true
}

// readFrom asks one member for a read index, and reports whether it gets a right one.
func (c *cluster) readFrom(m *member, can string) bool {
	const context = 7 << 16
	committed := c.leader().applied
	if err := m.core.ReadIndex(c.now, context, false); err != nil {
		return m.wrong("ReadIndex: it refused a read, although %s: %v%s", can, err, m.adviceOnReads())
	}
	if !c.pass(4) {
		return false
	}
	for _, answer := range m.reads {
		switch {
		case answer.Context != context:
			return m.wrong("Ready: Reads answers context %d; the only question had context %d", answer.Context, context)
		case !answer.Refused && answer.Index < committed:
			return m.wrong("Ready: Reads names index %d; entry %d was committed before the question", answer.Index, committed)
		}
	}
	if len(m.reads) == 0 {
		return m.wrong("ReadIndex: the question was taken, but Ready.Reads never answered it%s", m.adviceOnReads())
	}
	return true
}

// adviceOnReads ends the report on a server that has not answered a read.
func (m *member) adviceOnReads() string {
	if m.leads {
		return ""
	}
	return "; if only a leader answers reads, declare Abilities.LeaderReads in place of ReadIndex"
}

func (c *cluster) transfer() bool {
	from := c.leader()
	to := c.members[from.id%3]
	if err := from.core.TransferLeader(c.now, to.id); err != nil {
		return from.wrong("TransferLeader: it refused to hand over to n%d: %v", to.id, err)
	}
	if _, _, err := from.core.Propose(c.now, []byte("x")); errors.Is(err, raft.ErrProposalDropped) && from.core.Status().Transferee == raft.None {
		return from.wrong("Propose: it refused a command during a transfer with ErrProposalDropped, which means a full log; set Status.Transferee, or return ErrTransferring")
	}
	if !c.pass(4) {
		return false
	}
	if c.leader() != to {
		return from.wrong("TransferLeader: it returned no error and every message arrived, but n%d does not lead", to.id)
	}
	return true
}

// restart restarts a server from the durable state on its disk.
func (m *member) restart() bool {
	before := m.core.Status()
	if m.cluster.driven && m.durable.Term < before.Term {
		return m.wrong("Driver.Save: it has got only term %d, but State.Term is %d", m.durable.Term, before.Term)
	}
	m.applied, m.handedOut, m.leads = m.snapshot.Index, m.snapshot.Index, false
	if !m.start() {
		return false
	}
	switch st := m.core.Status(); {
	case st.Term < before.Term || st.Term == before.Term && st.Vote != before.Vote:
		return m.wrong(m.cluster.either("NewCore: it was given term %d and vote %d, and Status says term %d and vote %d",
			"Flush: Start had Term %d and Vote %d, and State has Term %d and Vote %d"), before.Term, before.Vote, st.Term, st.Vote)
	case st.LastIndex < before.LastIndex:
		return m.wrong(m.cluster.either("NewCore: it was given a log up to entry %d after the Offset %d, and Status.LastIndex is %d",
			"Flush: Start had Entries up to %d after the SnapshotIndex %d, and State.LastIndex is %d"), before.LastIndex, m.offset, st.LastIndex)
	}
	return m.turn() && m.checkMembers("after a restart")
}
