package world

import (
	"bytes"
	"slices"

	"raftsim/internal/run/kind"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/raft/vfs"
	"raftsim/sim"
)

// newCluster is the cluster that a drill has made. It has a clock of its own and no faults. Its messages
// and syncs take no time.
type newCluster struct {
	*drill
	done    *server.Recovered
	members []*newMember
	now     int64
	sent    [][]byte
	failed  bool
}

// newMember is a server of a new cluster, with its server.Host and server.Observer.
type newMember struct {
	cluster *newCluster
	id      uint64
	disk    *vfs.Mem
	server  *server.Server
	applies bool // it has entries to apply
}

// A new cluster must work within this many election timeouts, and this many rounds of events.
const (
	newClusterTimeouts = 20
	newClusterRounds   = 100_000
)

// startCluster runs the new cluster until all members have applied an entry of its first leader.
func (d *drill) startCluster(done *server.Recovered) {
	w, c := d.world, &newCluster{drill: d, done: done}
	c.members = []*newMember{{cluster: c, id: firstNewID, disk: &d.disk}}
	if d.Second {
		c.members = append(c.members, &newMember{cluster: c, id: firstNewID + 1, disk: new(vfs.Mem)})
	}
	for _, m := range c.members {
		if !m.start() {
			return
		}
	}
	w.stage.Code = sim.TestedCode
	end := newClusterTimeouts * int64(w.config.Raft.ElectionTimeout)
	for round := 0; !c.failed && !c.works(); round++ {
		if c.now > end || round == newClusterRounds {
			c.report("recovery-failed", "it has no leader whose entries all members have applied, after %d election timeouts", newClusterTimeouts)
		}
		c.step()
	}
	for _, m := range c.members {
		c.judgeMember(m)
		m.server.Close()
	}
	w.stage.Code = sim.HarnessCode
	if !c.failed {
		w.watch.Tell(kind.DrillPassed, "the new cluster elects a leader and applies that log; the old cluster goes on")
	}
}

// report reports the first violation of the cluster.
func (c *newCluster) report(rule, format string, args ...any) {
	if !c.failed {
		c.failed = true
		c.fail(rule, format, args...)
	}
}

func (m *newMember) start() bool {
	w := m.cluster.world
	machine, config := w.config.Application.NewMachine(), w.config.Server
	config.Raft = w.config.Raft
	config.Raft.ID = m.id
	w.stage.Code = sim.TestedCode
	var err error
	if m.id != firstNewID {
		err = server.Join(m.disk, m.id, 0)
		m.disk.Completions()
	}
	if err == nil {
		m.server, err = server.Restart(config, m.disk, m, m, machine)
	}
	w.stage.Code = sim.HarnessCode
	if err != nil {
		m.cluster.report("recovery-failed", "member %d does not start: %v", m.id, err)
	}
	return err == nil
}

// step delivers all events that wait. If no event waits, the time advances to the next deadline.
func (c *newCluster) step() {
	sent, idle, next := c.sent, len(c.sent) == 0, int64(sim.Never)
	c.sent = nil
	for _, encoded := range sent {
		var message raft.Message
		if err := raft.DecodeMessage(encoded, &message); err != nil {
			c.report("recovery-failed", "a message cannot be decoded: %v", err)
			return
		}
		if to := message.To - firstNewID; to < uint64(len(c.members)) { // old members are gone
			c.members[to].server.HandleMessage(c.now, &message)
		}
	}
	for _, m := range c.members {
		for _, done := range m.disk.Completions() {
			idle = false
			m.server.HandleSync(c.now, done.Ticket, done.Err)
		}
		if m.applies {
			idle, m.applies = false, false
			m.server.HandleApply(c.now, 0)
		}
		next = min(next, m.server.Deadline())
	}
	if idle {
		c.now = max(c.now, next)
		for _, m := range c.members {
			m.server.Tick(c.now)
		}
	}
}

// works reports whether there is a leader, and all members have applied its whole log.
func (c *newCluster) works() bool {
	for _, leader := range c.members {
		if !leader.server.Running() {
			return false
		}
		if st := leader.server.Status(); st.Role == raft.StateLeader {
			return !slices.ContainsFunc(c.members, func(m *newMember) bool {
				index, _ := m.server.Applied()
				return index < st.LastIndex
			})
		}
	}
	return false
}

// promised returns the last entry of the old cluster that the new one must have.
func (c *newCluster) promised() uint64 {
	if c.done.Complete {
		return uint64(len(c.world.applied))
	}
	return c.done.From.Commit
}

// judgeMember judges a member of a cluster that works.
func (c *newCluster) judgeMember(m *newMember) {
	if c.failed {
		return
	}
	index, hash := m.server.Applied()
	_, first := c.members[0].server.Applied()
	conf := m.server.ConfState()
	switch {
	case c.done.From.Last.Index < c.promised():
		c.report("recovery-lost-writes", "the operator is told that it has entry %d, but its log ends with entry %d", c.promised(), c.done.From.Last.Index)
	case hash != first:
		c.report("recovery-lost-writes", "its members have different states after entry %d", index)
	case !slices.Equal(conf.Voters, c.done.Voters) || len(conf.Voters) != len(c.members) || len(conf.Outgoing)+len(conf.Learners) > 0:
		c.report("recovery-failed", "member %d has the configuration %s, not the voters %d", m.id, raft.DescribeConfState(nil, &conf), c.done.Voters)
	}
}

// judgeState compares the state of a member after an entry with that of the old cluster.
func (m *newMember) judgeState(index, term, hash uint64) {
	c := m.cluster
	if old := c.world.applied; index > 0 && index <= uint64(len(old)) && (index <= c.promised() || old[index-1].term == term) && old[index-1] != (appliedEntry{term, hash}) {
		c.report("recovery-lost-writes", "member %d has another state after entry %d/t%d than the old cluster had after entry %d/t%d", m.id, index, term, index, old[index-1].term)
	}
}

// Recovered implements server.Observer.
func (m *newMember) Recovered(initial *raft.InitialState) {
	_, hash := m.server.Applied()
	m.judgeState(initial.Snapshot.Index, initial.Snapshot.Term, hash)
}

// Applied implements server.Observer. The entries are those of the copy, and then entries of terms that
// no old server has reached.
func (m *newMember) Applied(e *raft.Entry, _ []statemachine.Outcome, hash uint64) {
	c := m.cluster
	m.judgeState(e.Index, e.Term, hash)
	from := c.copyOf(c.done.From.ID)
	if e.Index > from.last.Index {
		if old := c.world.nodes[:c.world.slots()]; slices.ContainsFunc(old, func(n *node) bool { return n.led.term >= e.Term }) {
			c.report("recovery-failed", "its entry %d has term %d, which the old cluster has reached", e.Index, e.Term)
		}
		return
	}
	at := e.Index - from.state.Offset - 1
	if old := from.state.Entries; at >= uint64(len(old)) || old[at].Term != e.Term || old[at].Type != e.Type || !bytes.Equal(old[at].Data, e.Data) {
		c.report("recovery-lost-writes", "member %d applies an entry %d/t%d that n%d does not have", m.id, e.Index, e.Term, from.node.id)
	}
}

// SnapshotInstalled implements server.Observer.
func (m *newMember) SnapshotInstalled(meta raft.SnapshotMeta, hash uint64) {
	m.judgeState(meta.Index, meta.Term, hash)
}

// SendMessage implements server.Host.
func (m *newMember) SendMessage(message *raft.Message) {
	m.cluster.sent = append(m.cluster.sent, raft.AppendMessage(nil, message))
}

// ApplyLater implements server.Host.
func (m *newMember) ApplyLater() { m.applies = true }

// Halt implements server.Host.
func (m *newMember) Halt(err error) {
	m.cluster.report("recovery-failed", "member %d halts: %v", m.id, err)
}

// A new cluster has no clients and no faults, so the other calls do nothing.

func (*newMember) Moment(server.Moment, uint64) bool       { return true }
func (*newMember) SendForward(uint64, *client.Request)     {}
func (*newMember) SendReply(*client.Reply)                 {}
func (*newMember) SendBeacon(uint64, *client.Beacon)       {}
func (*newMember) Turn(*raft.Ready, *raft.Status)          {}
func (*newMember) Configured(uint64, raft.ConfState)       {}
func (*newMember) ReadConfirmed(_, _, _ uint64)            {}
func (*newMember) SnapshotTaken(raft.SnapshotMeta, uint64) {}
func (*newMember) SnapshotSaved(raft.SnapshotMeta)         {}
func (*newMember) Compacted(uint64)                        {}
