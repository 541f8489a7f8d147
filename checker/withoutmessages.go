package checker

import "strconv"

// WithoutMessages is for raftsim's own check of reported states, which sees neither messages nor the contents of entries. Call
// it after Reset. The texts of violations then call the nodes by name.
func (c *Cluster) WithoutMessages(name func(node uint64) string) quorums {
	c.NoStates, c.configurations.name = true, name
	c.keptBack = true // a leader may send an entry before it reports
	return quorums{c}
}

func (c *Cluster) name(node uint64) string {
	if name := c.configurations.name; name != nil {
		return name(node)
	}
	return "n" + strconv.FormatUint(node, 10)
}

// sentOrStored takes the words for a promise that was sent. Without messages, only its write is known.
func (c *Cluster) sentOrStored(sent string) string {
	if c.configurations.name != nil {
		return "was stored"
	}
	return sent
}

// quorums has the methods that only such a check needs.
type quorums struct{ c *Cluster }

// MayHaveVoted records a vote that counts for the quorum of the candidate, and does not bind the voter. Expected O(1).
func (q quorums) MayHaveVoted(node, term, candidate uint64) {
	if _, known := q.c.unsure.find(term, node|candidate<<32); !known {
		q.c.unsure.put(term, node|candidate<<32, 1)
	}
}

// HasVotes reports whether a quorum may have voted for a candidate. Cost: O(servers).
func (q quorums) HasVotes(candidate, term uint64) bool {
	_, _, lacks := q.c.lacksQuorum(q.c.node(candidate).conf, func(voter uint64) bool { return q.c.votedFor(voter, term, candidate) })
	return !lacks
}

// Uses takes the place of Configured. Only the rules about quorums then use the configuration. Call it in each step of the node,
// before Elected and Committed. The node may have changed its configuration before or after it has decided, so that of its
// previous step also counts. It reports whether the configuration has changed. Cost: O(servers).
func (q quorums) Uses(node uint64, conf Configuration) (isNew bool) {
	n, b := q.c.node(node), &q.c.configurations
	n.former, n.configured, n.outsider = n.conf+1, false, false
	isNew = !b.same(n.conf, conf)
	if isNew {
		n.conf = b.add(conf)
	}
	return isNew
}

// ChangedEarly records that a leader has changed its configuration again, before it has committed its change of an earlier
// one. That does harm only if the earlier one and the newest can decide independently.
func (q quorums) ChangedEarly(node uint64, earlier Configuration) {
	n, b := q.c.node(node), &q.c.configurations
	if from := b.add(earlier); b.disjointQuorums(from, n.conf) {
		q.c.reportAgainst(winOf(node, n.leading), ConfigurationSafety, ruleTwoChanges, node,
			"leader of term %d changes the voters to %s before it has committed its change of %s; the two have quorums without a common server",
			n.leading, b.text(n.conf), b.text(from))
	}
}

// hadQuorum reports whether a quorum agrees in the configuration of the node's previous step.
func (c *Cluster) hadQuorum(n *nodePicture, agrees func(voter uint64) bool) bool {
	if n.former == 0 {
		return false
	}
	_, _, lacks := c.lacksQuorum(n.former-1, agrees)
	return !lacks
}
