package checker

import "fmt"

const ruleTwoChanges = "two-changes-at-once"

// suspect is a change of the configuration that a leader appended too early, as far as the judge
// knows: entries that must be committed first were not committed. A commitment in the same step may
// clear the leader.
type suspect struct {
	node   uint64
	term   uint64 // of the leader
	index  uint64 // of the change
	before uint64 // index of the previous change if it was not known to be committed, otherwise 0
	entry  uint32 // of the previous change
	early  bool   // the leader was not known to have committed an entry of its term
}

// judgeChange checks a change of the configuration that a leader appends: the entry id, which
// follows parent.
func (c *Cluster) judgeChange(n *nodePicture, node uint64, id, parent uint32) {
	s := suspect{node: node, term: n.leading, index: uint64(c.entries.nodes[id].index)}
	s.entry = c.entries.nodes[parent].configuration()
	if before := uint64(c.entries.nodes[s.entry].index); before > n.commit {
		s.before = before
	}
	s.early = !c.EarlyChanges && !c.committedInTerm(n, n.leading)
	if (s.before != 0 || s.early) && !c.commitsAtOnce(n.conf, node) {
		c.suspects = append(c.suspects, s)
	}
}

// committedInTerm reports whether the node's commit index has reached an entry of term, which is
// the latest term in its log.
func (c *Cluster) committedInTerm(n *nodePicture, term uint64) bool {
	return c.entries.nodes[c.entries.entryAt(&n.log, min(n.commit, n.log.last()))].term == term
}

// clearSuspects removes the suspicions that the node's new commit index disproves.
func (c *Cluster) clearSuspects(n *nodePicture, node uint64) {
	left := c.suspects[:0]
	for _, s := range c.suspects {
		if s.node == node {
			if s.before <= n.commit {
				s.before = 0
			}
			s.early = s.early && !c.committedInTerm(n, s.term)
		}
		if s.before != 0 || s.early {
			left = append(left, s)
		}
	}
	c.suspects = left
}

// judgeSuspects reports the suspicions that remain at the end of their step.
func (c *Cluster) judgeSuspects() {
	for _, s := range c.suspects {
		if s.before != 0 {
			// Configuration safety: a leader must not append a change before the previous one is
			// committed (thesis §4.1). With two uncommitted changes, two majorities need not
			// overlap.
			c.reportAgainst(c.configurationOf(s.entry),
				ConfigurationSafety, ruleTwoChanges, s.node, "leader of term %d appended the change %d; the previous change, %d, is not committed",
				s.term, s.index, s.before)
		}
		if s.early {
			// Configuration safety: a leader must not append a change before it has committed an
			// entry of its own term (Ongaro 2015, a correction of thesis §4.1). Otherwise an
			// earlier leader's change that it does not know of might be committed.
			c.reportAgainst(winOf(s.node, s.term),
				ConfigurationSafety, "change-before-own-commit", s.node, "leader of term %d appended the change %d before it committed an entry of its term",
				s.term, s.index)
		}
	}
	c.suspects = c.suspects[:0]
}

// judgeInForce checks which configuration a server uses. It must be the latest one in its log,
// committed or not (§6), and not one that was removed from the log or that a snapshot replaced.
func (c *Cluster) judgeInForce(n *nodePicture, node uint64) {
	if !n.configured || c.AppliedConfigurations {
		return
	}
	if newest := c.entries.nodes[n.log.tip()].configuration(); newest != n.confEntry {
		c.reportAgainst(c.configurationOf(newest),
			ConfigurationSafety, "configuration-not-in-force", node, "uses the configuration of entry %d; the latest one in its log is that of entry %d",
			c.entries.nodes[n.confEntry].index, c.entries.nodes[newest].index)
		n.confEntry = newest // report it once
	}
}

// noteOutdatedWin remembers the first winner with two changes of the membership after its commit index. With
// AppliedConfigurations it uses neither, so its quorum need not overlap with that of the newest configuration.
func (c *Cluster) noteOutdatedWin(n *nodePicture, node, term uint64) {
	if !c.AppliedConfigurations || c.outdatedWin != "" {
		return
	}
	all := c.entries.nodes
	newest := all[n.log.tip()].configuration()
	before := all[all[newest].parent].configuration()
	if uint64(all[before].index) > n.commit {
		c.outdatedWin = fmt.Sprintf("; n%d won term %d with two changes of the membership after its commit index", node, term)
	}
}

// judgeOutsider checks that a leader steps down if its configuration has it no longer as a voter.
// The leader continues until that configuration is committed, and must not act as a leader
// afterwards (§6, thesis §4.2.2). Call it only for nodes that are not voters.
func (c *Cluster) judgeOutsider(n *nodePicture, node uint64) {
	made := uint64(c.entries.nodes[n.confEntry].index)
	if made > n.commit || n.outsiderTold == n.leading {
		return
	}
	n.outsiderTold = n.leading
	c.reportAgainst(c.commitmentOf(made),
		ConfigurationSafety, c.outsiderRule(n, node, "leads"), node, "leads term %d although it is not a voter of %s, committed as entry %d",
		n.leading, c.configurations.text(n.conf), made)
}

// judgeCandidate checks that only voters are elected. There is one exception: a server that its
// latest configuration removed as a voter may be elected while that configuration is uncommitted,
// because its vote may be needed to commit it (thesis §4.2.2).
func (c *Cluster) judgeCandidate(n *nodePicture, node, term uint64) {
	if !n.outsider {
		return
	}
	b := &c.configurations
	if made := &c.entries.nodes[n.confEntry]; uint64(made.index) > n.commit {
		before, known := b.of.find(uint64(c.entries.nodes[made.parent].configuration()), 0)
		if !known || b.votes(before, node) {
			return
		}
	}
	n.outsiderTold = term
	c.reportAgainst(c.configurationOf(n.confEntry),
		ConfigurationSafety, c.outsiderRule(n, node, "elected"), node, "elected in term %d although it is not a voter of %s",
		term, b.text(n.conf))
}

// outsiderRule returns the name of the rule for a node that is not a voter: it is a learner or an
// outsider.
func (c *Cluster) outsiderRule(n *nodePicture, node uint64, does string) (rule string) {
	if c.configurations.learns(n.conf, node) {
		return "learner-" + does
	}
	return "outsider-" + does
}
