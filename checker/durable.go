package checker

import "strings"

// These checks find a broken rule itself. The damage that it causes might need two more
// coincidences to become visible. Set Cluster.WatchDisks to switch them on. They need every vote
// and acknowledgement that leaves a node (Promised, Acked), and every completed write (Durable, or
// the methods of disk.go).

// Durable records that the node's log is on its disk up to index, according to its own storage
// code. It has no effect with DecodedDisks.
func (c *Cluster) Durable(node, index uint64) {
	n := c.node(node)
	n.durable = min(index, n.log.last())
}

// Recovered records that the log reported since Restarted, with the snapshot of Restored, is
// everything that the node has, and that it is on disk.
func (c *Cluster) Recovered(node uint64) {
	n := c.node(node)
	n.durable = n.log.last()
	if n.acked == 0 || c.entries.holds(&n.log, n.acked, n.ackedEntry) {
		return
	}
	// Durability: servers recover every entry that they acknowledged, because the log is persistent
	// state (§5.1, Figure 2).
	c.reportAgainst(copyOf(node, n.acked),
		Durability, "acknowledged-entry-lost", node, "entry %d %s before the restart; the recovered log ends at %d", n.acked, c.sentOrStored("was acknowledged"), n.log.last())
	n.acked, n.ackedEntry = 0, 0
}

// AckedIn records that an acknowledgement of the log up to index, for the leader of this term,
// leaves the node. The message may be late: another leader may have replaced the entry in the
// node's log since. Then the call has no effect. The late message does no harm, because the old
// leader has no quorum: a majority of votes and a majority of copies share a server (§5.4.3).
// Expected O(1).
func (c *Cluster) AckedIn(node, term, index uint64) {
	n := c.node(node)
	if !c.WatchDisks {
		return
	}
	if at, led := c.electionOf.find(term, 0); led && index <= n.log.last() {
		id := c.entries.ancestor(c.elections[at].tip, index)
		if uint64(c.entries.nodes[id].index) == index && c.entries.entryAt(&n.log, index) != id {
			return
		}
	} else if led && term < n.term {
		return
	}
	c.Acked(node, index)
}

// Acked records that an acknowledgement of the node's current log up to index leaves the node.
func (c *Cluster) Acked(node, index uint64) {
	n := c.node(node)
	if !c.WatchDisks {
		return
	}
	last := n.log.last()
	if index > last || !c.onDisk(n, index, c.entries.entryAt(&n.log, index)) {
		// Durability: persistent state is updated on stable storage before responding to RPCs
		// (Figure 2).
		c.reportAgainst(copyOf(node, index),
			Durability, "acknowledged-before-durable", node, "an acknowledgement of index %d leaves; the disk does not have that entry", index)
	}
	if index > n.acked && index <= last {
		n.acked, n.ackedEntry = index, c.entries.entryAt(&n.log, index)
	}
}

// forgetTail updates the record after the node removed the entries above last from its log.
func (n *nodePicture) forgetTail(last uint64) {
	n.durable = min(n.durable, last)
	if n.acked > last {
		n.acked, n.ackedEntry = last, n.log.tip()
	}
}

// judgeVotes checks the votes of a winner. A candidate wins if it receives votes from a majority of
// the servers for the same term (§5.2). The servers are the voters of the candidate's
// configuration. In a joint configuration it needs a majority of both halves (§6). Cost: O(voters).
func (c *Cluster) judgeVotes(n *nodePicture, node, term uint64) {
	if !c.WatchDisks {
		return
	}
	voted := func(voter uint64) bool { return c.votedFor(voter, term, node) }
	if all, without, lacks := c.lacksQuorum(n.conf, voted); lacks && !c.hadQuorum(n, voted) {
		c.reportAgainst(voteOf(node, term, node),
			ElectionSafety, "elected-without-quorum", node, "term %d: elected with the votes of %d of %d voters of %s, without those of %s",
			term, all-len(without), all, c.configurations.text(n.conf), strings.Join(without, ", "))
	}
}

// votedFor reports whether a vote of the voter for the candidate has left it. Votes of the voter's
// earlier memberships count, too.
func (c *Cluster) votedFor(voter, term, candidate uint64) bool {
	member := uint64(0)
	if voter < uint64(len(c.nodes)) {
		member = uint64(c.nodes[voter].member)
	}
	for {
		if vote, ok := c.votes.find(term, voter|member<<32); ok && uint64(vote) == candidate {
			return true
		}
		if member == 0 {
			_, mayHave := c.unsure.find(term, voter|candidate<<32)
			return mayHave
		}
		member--
	}
}

// judgeQuorum checks that a committed entry is on enough disks. An entry is committed once it is
// stored on a majority of the servers (§5.3), which means on their disks. The servers are the
// voters in the configuration of the node that commits the entry. In a joint configuration, a
// majority of both halves must have it (§6). If the entry is on a disk, all earlier ones are, too.
// Cost: O(voters).
func (c *Cluster) judgeQuorum(n *nodePicture, node, index uint64) {
	if !c.WatchDisks {
		return
	}
	id := c.entries.entryAt(&n.log, index)
	holds := func(voter uint64) bool {
		return voter < uint64(len(c.nodes)) && c.nodes[voter].known && c.stored(&c.nodes[voter], index, id)
	}
	if all, without, lacks := c.lacksQuorum(n.conf, holds); lacks && !c.hadQuorum(n, holds) && !c.wasDecidedEarlier(n, node, index, holds) {
		c.reportAgainst(entryOf(index, c.entries.nodes[id].term),
			LeaderCompleteness, "commit-without-quorum", node, "index %d is committed; it is on the disks of %d of %d voters of %s, not on those of %s",
			index, all-len(without), all, c.configurations.text(n.conf), strings.Join(without, ", "))
	}
}

// wasDecidedEarlier reports whether a configuration before that of a node has committed the entry at index. A node
// may apply a change in the call that commits it. And a single voter commits at once, so it can use later
// configurations before its disk shows that commitment.
func (c *Cluster) wasDecidedEarlier(n *nodePicture, node, index uint64, holds func(voter uint64) bool) bool {
	for id := n.confEntry; uint64(c.entries.nodes[id].index) > n.commit; {
		change, isInForce := uint64(c.entries.nodes[id].index), id == n.confEntry
		id = c.entries.nodes[c.entries.nodes[id].parent].configuration()
		conf, known := c.configurations.of.find(uint64(id), 0)
		if !known {
			return false
		}
		precedes := index < change || index == change && c.AppliedConfigurations
		_, _, lacks := c.lacksQuorum(conf, holds)
		if !lacks && (isInForce && c.AppliedConfigurations || precedes && c.commitsAtOnce(conf, node)) {
			return true
		}
	}
	return false
}

// commitsAtOnce reports whether a node is its own majority in a configuration, and its commitments are reported late.
func (c *Cluster) commitsAtOnce(conf uint32, node uint64) bool {
	if !c.LateCommits {
		return false
	}
	_, _, lacks := c.lacksQuorum(conf, func(voter uint64) bool { return voter == node })
	return !lacks
}

// lacksQuorum finds a half of a configuration in which no majority agrees. It returns its size, and the voters that do not agree.
func (c *Cluster) lacksQuorum(conf uint32, agrees func(voter uint64) bool) (all int, without []string, lacks bool) {
	b := &c.configurations
	m := b.kept[conf]
	for i, half := range [2]span{m.voters, m.outgoing} {
		if i == 1 && half.count == 0 {
			break
		}
		agreed := 0
		for _, voter := range b.ids(half) {
			if agrees(voter) {
				agreed++
			}
		}
		if all = int(half.count); 2*agreed <= all {
			for _, voter := range b.ids(half) {
				if !agrees(voter) {
					without = append(without, c.name(voter))
				}
			}
			return all, without, true
		}
	}
	return 0, nil, false
}

// stored reports whether a leader may count the node among the servers that have the entry id at
// index on disk. That is so if the entry is on its disk, or if the node acknowledged the entry and
// then lost it to damage. A leader that counted the node before the damage was right, and need not
// notice the damage. The node takes no part in elections until its log is up to date again, in the
// sense of §5.4.1. So every quorum that elects a leader meanwhile consists of other servers, and at
// least one of their disks has the committed entries. O(log of the log's length).
func (c *Cluster) stored(n *nodePicture, index uint64, id uint32) bool {
	if c.onDisk(n, index, id) {
		return true
	}
	if n.vouched == 0 || c.entries.ancestor(n.vouched, index) != id {
		return false
	}
	tip := n.disk.log.tip()
	if !c.DecodedDisks {
		tip = c.entries.entryAt(&n.log, n.durable)
	}
	return c.entries.older(tip, n.vouched)
}

// onDisk reports whether the node's disk is known to have the entry id at index, or a snapshot that
// replaces it. O(1), except for entries that a snapshot replaces.
func (c *Cluster) onDisk(n *nodePicture, index uint64, id uint32) bool {
	if c.DecodedDisks {
		return c.entries.holds(&n.disk.log, index, id)
	}
	return n.durable >= index && c.entries.holds(&n.log, index, id)
}
