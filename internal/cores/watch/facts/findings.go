package facts

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft"
)

// mark returns what tells a violation at a server from others of its rule. See checker.Violation.Mark.
//
// Most rules have no mark. A rule about a consequence, such as a missed deadline or a state that differs, breaks
// at any server and after any message, so one bug would have many findings.
func (c *Cluster) mark(rule string, node uint64) string {
	if node < 1 || node > uint64(len(c.Nodes)) {
		return ""
	}
	n := c.Nodes[node-1]
	switch rule {
	// The server breaks these in the step in which it makes the mistake.
	case "term-went-back", "later-term-ignored", "vote-against-leader", "vote-not-on-disk", "term-not-on-disk",
		"acknowledged-before-durable", "commit-went-back", "committed-truncated":
		if n.Handles {
			return "on the message " + n.Handled.String()
		}
	// Leaders and other servers have different code for these.
	case "read-behind-commit", "request-swallowed", "named-elsewhere":
		if n.Status.Role == raft.StateLeader {
			return "on a leader"
		}
		return "on a server that does not lead"
	}
	return ""
}

// AddMarked is AddAgainst for a judge that knows the mark itself.
func (c *Cluster) AddMarked(e checker.Evidence, p checker.Property, rule, mark string, node uint64, detail string) {
	c.Config.Findings.Add(checker.Violation{Property: p, Rule: rule, Step: c.Run.Steps(), At: int64(c.Run.Now()), Node: node, Detail: detail, Against: e, Mark: mark})
}

// Violated reports a violation of this server. The text follows its name.
func (n *Node) Violated(p checker.Property, rule, format string, values ...any) {
	n.Cluster.AddFinding(p, rule, n.ID, fmt.Sprintf("n%d ", n.ID)+fmt.Sprintf(format, values...))
}

// Exempt notes an exemption if its condition holds, and returns the condition.
func (c *Cluster) Exempt(e checker.Exemption, holds bool) bool {
	if holds {
		c.exemptions.Add(e)
	}
	return holds
}

// AddFinding reports a violation of a rule of checker/rules.go. node is 0 for the whole cluster.
func (c *Cluster) AddFinding(p checker.Property, rule string, node uint64, detail string) {
	c.AddAgainst(checker.Evidence{}, p, rule, node, detail)
}

// AddAgainst is AddFinding for a violation that contradicts an earlier event or an operation.
func (c *Cluster) AddAgainst(e checker.Evidence, p checker.Property, rule string, node uint64, detail string) {
	c.AddMarked(e, p, rule, c.mark(rule, node), node, detail)
}

// Exemptions returns the exemptions that the run has used.
func (c *Cluster) Exemptions() checker.Exemptions { return c.exemptions }
