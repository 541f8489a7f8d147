package sdpaxos

import "raftsim/internal/paxos"

// assign gives a slot to each command that the sequencer knows of.
func (c *Core) assign() {
	from := c.length()
	for server, number := range c.placed() {
		for ; number < c.High[server]; number++ {
			c.slots = append(c.slots, byte(server))
			n := c.Noting(paxos.Assigned, c.Get(paxos.ID{Server: server, Number: number + 1}))
			n.Last = c.length()
			c.Env.Note(n)
		}
	}
	if c.length() > from {
		c.save(from)
		c.sendSlots()
	}
}

// withSlots returns a message that has the slots after start, or after the last pruned one.
func (c *Core) withSlots(k paxos.Kind, start uint32) *paxos.Message {
	m := c.Draft(k, nil, 0)
	m.Slots = c.Slots()
	m.Slots.Start = min(max(start, c.pruned), c.length())
	m.Bytes = c.after(m.Slots.Start)
	return m
}

// sendSlots sends each server all slots that it has not acknowledged. This is also the heartbeat.
func (c *Core) sendSlots() {
	c.acknowledge(0)
	for to := range c.Others().All() {
		m := c.withSlots(paxos.Order, c.holds[to])
		m.Flag = c.established
		c.Env.Send(to, m)
	}
}

// acknowledge tells some servers how far the log goes. The server itself learns in this way what is durable.
func (c *Core) acknowledge(to paxos.Set) {
	if c.accepted == c.View && (!c.follow.Has(c.Self) || c.holds[c.Self] < c.length()) {
		to = to.With(c.Self)
	}
	c.Send(to, c.withSlots(paxos.OrderOK, c.length()))
}

// acceptSlots handles the slots of the sequencer.
func (c *Core) acceptSlots(m *paxos.Message) {
	c.postpone()
	to, keeps := paxos.Set(0).With(m.From), c.length()
	if c.accepted != c.View {
		keeps = c.commit
	}
	// A server that is too far behind must catch up first, or its log would grow without a limit.
	if most := uint32(c.Retain + 2*c.Servers*c.Span()); m.Slots.Start > keeps || m.Slots.Length > c.Executed.Len()+most {
		c.acknowledge(to)
		return
	}
	if c.accepted != c.View {
		c.replace(m.Slots.Start, m.Bytes)
		c.Tell(paxos.Follows, nil)
		c.save(keeps)
	} else if m.Slots.Length > keeps {
		c.slots = append(c.slots, m.Bytes[keeps-m.Slots.Start:]...)
		c.save(keeps)
	}
	if c.Servers > 3 { // the coordinators count the answers themselves, which saves them half a round trip
		for _, server := range c.after(keeps) {
			to = to.With(int(server))
		}
	}
	c.acknowledge(to & c.Others())
	c.established = c.established || m.Flag
	c.count(m.From, m.Slots.Length)
	c.commitTo(m.Slots.Commit)
}

// replace puts the log of the current view in the place of the slots that are not committed. slots are those
// after start, which must not be above the last committed one.
func (c *Core) replace(start uint32, slots []byte) {
	slots = slots[min(int(c.commit-start), len(slots)):]
	own, same := c.after(c.commit), 0
	for same < min(len(own), len(slots)) && own[same] == slots[same] {
		same++
	}
	if same < len(own) {
		n := c.Noting(paxos.DroppedSlots, nil)
		n.First, n.Last = c.commit+uint32(same)+1, c.length()
		c.Env.Note(n)
	}
	c.accepted, c.slots = c.View, append(c.slots[:c.commit-c.pruned], slots...)
}

// collectSlots notes how far the log of a server goes.
func (c *Core) collectSlots(m *paxos.Message) {
	if m.Slots.Accepted == c.View {
		c.count(m.From, m.Slots.Length)
	} else if !c.follow.Has(m.From) {
		c.holds[m.From] = m.Slots.Commit
	}
	if c.Leads() && c.holds[m.From] < c.pruned {
		c.SendSnapshot(m.From)
	}
}

// count notes that a server durably holds slots of the current view, and commits those that a majority holds.
func (c *Core) count(server int, length uint32) {
	if !c.follow.Has(server) || length > c.holds[server] {
		c.follow, c.holds[server] = c.follow.With(server), length
	}
	c.established = c.established || c.follow.Len() >= c.Majority()
	for candidate := range c.follow.All() {
		holders := 0
		for other := range c.follow.All() {
			if c.holds[other] >= c.holds[candidate] {
				holders++
			}
		}
		if holders >= c.Majority() {
			c.commitTo(c.holds[candidate])
		}
	}
}

func (c *Core) commitTo(slot uint32) {
	for c.accepted == c.View && c.commit < min(slot, c.length()) {
		n := c.Noting(paxos.Ordered, nil)
		n.Peer, n.Last = int(c.after(c.commit)[0]), c.commit+1
		c.commit++
		c.Env.Note(n)
	}
}

// save stores the views, and the slots after start.
func (c *Core) save(start uint32) { c.Env.Save(c.withSlots(paxos.SavedSlots, start)) }

// AppendRecords implements paxos.Protocol.
func (c *Core) AppendRecords(dst []byte) []byte {
	return paxos.AppendMessage(dst, c.withSlots(paxos.SavedSlots, c.Executed.Len()))
}

// Restore implements paxos.Protocol.
//
// A snapshot takes the place of the slots that it has executed. The server keeps later slots, because it has
// acknowledged them. If they do not fit the snapshot, a majority has a newer log. Then the snapshot has brought
// the newer view, and this log counts for nothing.
func (c *Core) Restore(record *paxos.Message) {
	switch executed := c.Executed.Len(); {
	case record.Kind == paxos.SavedSlots:
		c.View, c.accepted = record.View, record.Slots.Accepted
		c.slots = append(c.slots[:record.Slots.Start-c.pruned], record.Bytes...)
		c.commit = max(c.commit, record.Slots.Commit)
	case record.Kind == paxos.Snapshot && executed > c.pruned:
		c.pruned, c.slots = executed, c.slots[:copy(c.slots, c.after(min(executed, c.length())))]
		c.commit = max(c.commit, executed)
	}
}
