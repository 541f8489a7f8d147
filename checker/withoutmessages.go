package checker

// These methods are for a caller that sees the states of servers, and neither their messages nor the contents of their entries.

// MayHaveVoted records a vote that counts for the quorum of the candidate, and does not bind the voter. Expected O(1).
func (c *Cluster) MayHaveVoted(node, term, candidate uint64) {
	if _, known := c.unsure.find(term, node|candidate<<32); !known {
		c.unsure.put(term, node|candidate<<32, 1)
	}
}

// Uses takes the place of Configured if the entries of configurations are not known. Only the rules about quorums then use
// the configuration. Call it in each step of the node, before Elected and Committed. The node may have changed its configuration
// before or after it has decided, so that of its previous step also counts. Cost: O(servers).
func (c *Cluster) Uses(node uint64, conf Configuration) {
	n := c.node(node)
	n.former, n.configured, n.outsider = n.conf+1, false, false
	if !c.configurations.same(n.conf, conf) {
		n.conf = c.configurations.add(conf)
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
