package checker

import (
	"fmt"
	"slices"

	"raftsim/internal/run/kind"
)

// Configuration says which servers vote and which only receive the log. The order of ids does not
// matter.
type Configuration struct {
	Voters   []uint64
	Outgoing []uint64 // in a joint configuration, the voters of the old one, otherwise nil (§6)
	Learners []uint64 // receive the log and do not vote
	// LearnersNext are the servers of Outgoing that become learners when the joint configuration
	// ends.
	LearnersNext []uint64
	AutoLeave    bool // the leader ends the joint configuration by itself
}

// Configured records the configuration that the node uses. Call it after each change, and once
// after a restart. index is the entry that made the configuration, or 0 for the first
// configuration. If a snapshot replaced that entry, index may be any index from it up to the
// snapshot's end. For a node that does not know a configuration yet, the call is optional (see
// Joined): pass index 0 and no voters. Cost: O(servers²) for a new configuration, otherwise
// O(servers).
func (c *Cluster) Configured(node, index uint64, conf Configuration) {
	n := c.node(node)
	b := &c.configurations
	if index == 0 && len(conf.Voters)+len(conf.Outgoing)+len(conf.Learners) == 0 {
		b.none(n)
		return
	}
	id, ok := c.configurationEntry(n, index)
	if !ok {
		// Configuration safety: a server uses the latest configuration in its log (§6), so an entry
		// of that log must have made it.
		c.reportAgainst(Evidence{Kind: kind.Installed + " " + kind.Removed + " " + kind.Started, Node: node},
			ConfigurationSafety, "config-of-no-entry", node, "uses a configuration of entry %d, but no such entry is in its log, which ends at %d", index, n.log.last())
		n.use(b, node, b.add(conf), id)
		return
	}
	at, known := b.of.find(uint64(id), 0)
	if !known {
		at = b.add(conf)
		b.of.put(uint64(id), 0, at)
		c.judgeSuccession(node, id, at)
	} else if !b.same(at, conf) {
		// Configuration safety: entries determine configurations, so the same entries make the same
		// configuration (Figure 3, §6).
		source := "the first configuration"
		if id != 0 {
			source = fmt.Sprintf("the configuration of entry %d", c.entries.nodes[id].index)
		}
		c.reportAgainst(c.configurationOf(id),
			ConfigurationSafety, "config-differs", node, "uses the members %s in place of %s, which was %s before", b.text(b.add(conf)), source, b.text(at))
		at = b.add(conf)
	}
	n.use(b, node, at, id)
}

// configurationEntry returns the entry that made a configuration, for the index that the node
// reported.
func (c *Cluster) configurationEntry(n *nodePicture, index uint64) (id uint32, ok bool) {
	if index > n.log.last() {
		return 0, false
	}
	at := c.entries.entryAt(&n.log, index)
	id = c.entries.nodes[at].configuration()
	return id, id == at || index <= max(n.snapshot, n.log.offset)
}

// use sets the configuration that the node uses.
func (n *nodePicture) use(b *configurationBook, node uint64, at, id uint32) {
	n.conf, n.confEntry, n.configured = at, id, true
	n.outsider = !b.votes(at, node)
}

// judgeSuccession checks that a configuration and the next one in a log cannot decide
// independently: every majority of one must overlap every majority of the other (§6 for joint
// consensus, thesis §4.1 for single servers). Cost: see disjointQuorums.
func (c *Cluster) judgeSuccession(node uint64, id, at uint32) {
	if id == 0 {
		return
	}
	b := &c.configurations
	before, known := b.of.find(uint64(c.entries.nodes[c.entries.nodes[id].parent].configuration()), 0)
	switch {
	case !known:
	case b.disjointQuorums(before, at):
		c.reportAgainst(c.configurationOf(id),
			ConfigurationSafety, "no-common-quorum", node, "entry %d makes %s of %s: they have quorums without a common server",
			c.entries.nodes[id].index, b.text(at), b.text(before))
	case b.kept[before].outgoing.count > 0 && b.kept[at].outgoing.count == 0 && !b.leaves(before, at):
		// Configuration safety: a joint configuration C-old,new is followed by C-new and by no
		// other configuration (§6), because both halves have decided on C-new.
		c.reportAgainst(c.configurationOf(id),
			ConfigurationSafety, "left-otherwise", node, "entry %d makes %s of %s: a joint configuration must be followed by the new configuration that it contains",
			c.entries.nodes[id].index, b.text(at), b.text(before))
	}
}

// configurationBook has every configuration of the run. Position 0 is for nodes that reported none:
// all servers of Reset are voters. Position 1 is for nodes that do not know a configuration.
type configurationBook struct {
	kept    []membership
	members []uint64  // of all of them
	of      pairTable // (entry, 0) -> position of the configuration that it made

	name func(node uint64) string // nil for numbers; see WithoutMessages
}

// membership is one configuration. Its members are in ascending order.
type membership struct {
	voters, outgoing, learners, next span
	auto                             bool
}

const noConfiguration = 1

func (b *configurationBook) reset(servers int) {
	b.members, b.name = b.members[:0], nil
	b.of.reset()
	for id := range servers {
		b.members = append(b.members, uint64(id)+1)
	}
	b.kept = append(b.kept[:0], membership{voters: span{0, uint32(servers)}}, membership{})
}

// none marks the node as one that does not know a configuration.
func (b *configurationBook) none(n *nodePicture) {
	n.conf, n.confEntry, n.configured, n.outsider = noConfiguration, 0, true, true
}

func (b *configurationBook) ids(s span) []uint64 { return b.members[s.from : s.from+s.count] }

// add stores a configuration and returns its position.
func (b *configurationBook) add(conf Configuration) uint32 {
	b.kept = append(b.kept, membership{
		voters: b.put(conf.Voters), outgoing: b.put(conf.Outgoing), learners: b.put(conf.Learners), next: b.put(conf.LearnersNext), auto: conf.AutoLeave,
	})
	return uint32(len(b.kept) - 1)
}

func (b *configurationBook) put(ids []uint64) span {
	from := len(b.members)
	b.members = append(b.members, ids...)
	slices.Sort(b.members[from:])
	return span{from: uint32(from), count: uint32(len(ids))}
}

// same reports whether the configuration at a position equals conf.
func (b *configurationBook) same(at uint32, conf Configuration) bool {
	kept, members := len(b.kept), len(b.members)
	other := b.add(conf)
	m, o := b.kept[at], b.kept[other]
	equal := slices.Equal(b.ids(m.voters), b.ids(o.voters)) && slices.Equal(b.ids(m.outgoing), b.ids(o.outgoing)) &&
		slices.Equal(b.ids(m.learners), b.ids(o.learners)) && slices.Equal(b.ids(m.next), b.ids(o.next)) && m.auto == o.auto
	b.kept, b.members = b.kept[:kept], b.members[:members]
	return equal
}

// leaves reports whether the configuration after is the correct end of the joint configuration
// before: it has the incoming voters, the learners, and the servers that were to become learners.
func (b *configurationBook) leaves(before, after uint32) bool {
	m, o := b.kept[before], b.kept[after]
	learners := append(slices.Clone(b.ids(m.learners)), b.ids(m.next)...)
	slices.Sort(learners)
	return slices.Equal(b.ids(m.voters), b.ids(o.voters)) && slices.Equal(learners, b.ids(o.learners))
}

// single reports whether a configuration has one voter, and no server votes besides.
func (b *configurationBook) single(at uint32) bool {
	return b.kept[at].voters.count == 1 && b.kept[at].outgoing.count == 0
}

// votes reports whether the node is a voter of the configuration. In a joint one, voters of both
// halves count.
func (b *configurationBook) votes(at uint32, node uint64) bool {
	m := b.kept[at]
	return slices.Contains(b.ids(m.voters), node) || slices.Contains(b.ids(m.outgoing), node)
}

func (b *configurationBook) learns(at uint32, node uint64) bool {
	return slices.Contains(b.ids(b.kept[at].learners), node)
}
