package checker

import "fmt"

// election is one winner. log is the identity of the last entry of its log at that time.
type election struct {
	term uint64
	node uint64
	log  uint32
	last uint64
	step uint64
	tip  uint32 // the last entry of its log so far
}

// Elected records that the node became leader of term. Its log is what Appended has reported. Cost:
// expected O(1), plus the number of terms from this one on in which entries were committed. In a
// correct run there are none, unless the election is reported late.
func (c *Cluster) Elected(node, term uint64) {
	n := c.node(node)
	c.judgeTerm(n, node, term, node)
	c.promise(n, node, term, node) // it requested votes, so its own vote has left it
	c.noteOutdatedWin(n, node, term)
	if at, ok := c.electionOf.find(term, 0); ok {
		first := &c.elections[at]
		if first.node != node {
			// Election safety: at most one leader can be elected in a given term (Figure 3, §5.2).
			c.reportAgainst(winOf(first.node, term),
				ElectionSafety, "two-leaders-in-term", node, "term %d: %s leads since step %d, now %s too%s", term, c.name(first.node), first.step, c.name(node), c.outdatedWin)
		} else {
			// Election safety: a candidate first increments its term (§5.2), so it cannot win the
			// same term twice.
			c.reportAgainst(winOf(node, term),
				ElectionSafety, "elected-again", node, "term %d: n%d won it at step %d and again now", term, node, first.step)
		}
	} else {
		c.electionOf.put(term, 0, uint32(len(c.elections)))
	}
	c.judgeInForce(n, node)
	c.judgeCandidate(n, node, term)
	c.judgeVotes(n, node, term)
	e := election{term: term, node: node, log: n.log.tip(), last: n.log.last(), step: c.step, tip: n.log.tip()}
	c.elections = append(c.elections, e)
	c.lastTerm = max(c.lastTerm, term)
	n.leading = term
	if index := c.lastCommittedBefore(term); index != 0 && !c.heldAtElection(&e, index) {
		// Leader completeness: if a log entry is committed in a given term, that entry will be
		// present in the logs of the leaders for all higher-numbered terms (Figure 3, §5.4). The
		// chain of the last entry covers all earlier ones.
		first, against, mistake := &c.ledger[index], c.commitmentOf(index), ""
		if voter := c.wrongVoter(node, term, index, first.entry); voter != 0 {
			against, mistake = voteOf(voter, term, node), fmt.Sprintf("; %s has that entry and voted for %s", c.name(voter), c.name(node))
		}
		c.reportAgainst(against,
			LeaderCompleteness, "missing-commitment", node,
			"leader of term %d with a log ending at %d (term %d) lacks index %d (term %d), committed in term %d by %s at step %d%s",
			term, e.last, c.entries.nodes[e.log].term, index, c.entries.nodes[first.entry].term, first.term, c.name(uint64(first.node)), first.step, mistake+c.outdatedWin)
	}
}

// wrongVoter returns a server that voted for the winner although it has the entry that the winner
// lacks: this vote is the mistake. Without one, the entry should not have been committed. Cost:
// O(servers), but only violations need it.
func (c *Cluster) wrongVoter(winner, term, index uint64, entry uint32) uint64 {
	for id := range c.nodes {
		n := &c.nodes[id]
		if voter := uint64(id); voter != winner && n.known && c.votedFor(voter, term, winner) && c.entries.holds(&n.log, index, entry) {
			return voter
		}
	}
	return 0
}

// heldAtElection reports whether the winner's log had the ledger's entry at index. Cost: O(log of
// the log's length).
func (c *Cluster) heldAtElection(e *election, index uint64) bool {
	if e.last < index {
		return false
	}
	return c.entries.nodes[c.entries.ancestor(e.log, index)].chain == c.entries.nodes[c.ledger[index].entry].chain
}

// SteppedDown records that the node no longer leads term.
func (c *Cluster) SteppedDown(node, term uint64) {
	if n := c.node(node); n.leading == term {
		n.leading = 0
	}
}

// HardState records the node's own view of its term and vote (0 without a vote). Call it after each
// change, and after a restart with the recovered values. Within an incarnation, the view is
// compared with the previous one. After a restart it is compared only with Promised, because a
// server may lose a view in a crash if no message told of it.
func (c *Cluster) HardState(node, term, vote uint64) {
	n := c.node(node)
	n.recordedTerm, n.recordedVote = term, vote
	c.judgeTerm(n, node, term, vote)
	if n.leading != 0 && n.leading < term {
		n.leading = 0
	}
	if term == n.promisedTerm && n.promisedVote != 0 && vote == 0 {
		// One vote per term: votedFor is the candidate that received the vote in the current term
		// (Figure 2). The record must not lose it.
		c.reportAgainst(voteOf(node, term, n.promisedVote),
			ElectionSafety, "vote-forgotten", node, "term %d: the vote for %s %s, now it records none", term, c.name(n.promisedVote), c.sentOrStored("had left the node"))
	}
}

// Promised records that a message left the node on which others may rely: a granted vote or a
// request for votes (vote is the candidate), or an acknowledgement of entries (vote 0). The term,
// and the vote within it, must survive every crash: servers update persistent state on stable
// storage before they respond to RPCs (§5, Figure 2).
func (c *Cluster) Promised(node, term, vote uint64) {
	c.promise(c.node(node), node, term, vote)
}

func (c *Cluster) promise(n *nodePicture, node, term, vote uint64) {
	if term == n.promisedTerm && vote == n.promisedVote {
		return // already recorded: a leader repeats this with every message
	}
	if c.DecodedDisks && c.WatchDisks {
		c.judgePromise(n, node, term, vote)
	}
	if vote != 0 {
		if earlier := c.noteVote(n, node, term, vote); earlier != vote && n.twiceIn != term {
			// One vote per term: each server votes for at most one candidate in a given term
			// (§5.2).
			n.twiceIn = term
			c.reportAgainst(voteOf(node, term, earlier),
				ElectionSafety, "two-votes-in-term", node, "term %d: a vote for %s %s, now one for %s", term, c.name(earlier), c.sentOrStored("left the node"), c.name(vote))
		}
	}
	switch {
	case term > n.promisedTerm:
		n.promisedTerm, n.promisedVote = term, vote
	case term == n.promisedTerm && n.promisedVote == 0:
		n.promisedVote = vote
	}
}

// noteVote records a vote that left a node, and returns the first vote of that node and term.
func (c *Cluster) noteVote(n *nodePicture, node, term, candidate uint64) (first uint64) {
	voter := node | uint64(n.member)<<32
	if earlier, ok := c.votes.find(term, voter); ok {
		return uint64(earlier)
	}
	c.votes.put(term, voter, uint32(candidate))
	return candidate
}

// judgeTerm compares a view of the node (vote 0: no vote, or unknown) with the earlier ones, and
// records it.
func (c *Cluster) judgeTerm(n *nodePicture, node, term, vote uint64) {
	if floor := max(n.term, n.promisedTerm); term < floor {
		// Terms act as a logical clock and increase monotonically (§5.1); the current term is
		// persistent (Figure 2).
		c.reportAgainst(termOf(node, floor),
			ElectionSafety, "term-went-back", node, "term %d after term %d", term, floor)
		return
	}
	before := uint64(0)
	if term == n.term {
		before = n.vote
	}
	if before == 0 && term == n.promisedTerm {
		before = n.promisedVote
	}
	if before != 0 && vote != 0 && vote != before && n.twiceIn != term {
		n.twiceIn = term
		// One vote per term: each server votes for at most one candidate in a given term (§5.2).
		c.reportAgainst(voteOf(node, term, before),
			ElectionSafety, "two-votes-in-term", node, "term %d: voted for %s, now for %s", term, c.name(before), c.name(vote))
	}
	n.term = term
	n.vote = before
	if vote != 0 {
		n.vote = vote
	}
}

// Elections returns the number of elections so far.
func (c *Cluster) Elections() int { return len(c.elections) }

// Leader returns the first leader that was seen in a term, or 0.
func (c *Cluster) Leader(term uint64) uint64 {
	if at, ok := c.electionOf.find(term, 0); ok {
		return c.elections[at].node
	}
	return 0
}
