package watch

import (
	"errors"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/sim"
)

// mark returns what tells a violation at a server from others of its rule. See checker.Violation.Mark.
//
// Most rules have no mark. A rule about a consequence, such as a missed deadline or a state that differs, breaks
// at any server and after any message, so one bug would have many findings.
func (w *Watcher) mark(rule string, node uint64) string {
	n := w.server(sim.ProcID(node))
	if n == nil {
		return ""
	}
	switch rule {
	// The server breaks these in the step in which it makes the mistake.
	case "term-went-back", "later-term-ignored", "vote-against-leader", "vote-not-on-disk", "term-not-on-disk",
		"acknowledged-before-durable", "commit-went-back", "committed-truncated":
		if n.handles {
			return "on the message " + n.handled.String()
		}
	// Leaders and other servers have different code for these.
	case "read-behind-commit", "request-swallowed", "named-elsewhere":
		if n.status.Role == raft.StateLeader {
			return "on a leader"
		}
		return "on a server that does not lead"
	}
	return ""
}

// markOfError returns the mark that an error of a client has, or "".
func markOfError(err error) string {
	if marked := interface{ Mark() string }(nil); errors.As(err, &marked) {
		return marked.Mark()
	}
	return ""
}

// addMarked is addAgainst for a judge that knows the mark itself.
func (w *Watcher) addMarked(e checker.Evidence, p checker.Property, rule, mark string, node uint64, detail string) {
	w.findings.Add(checker.Violation{Property: p, Rule: rule, Step: w.run.Steps(), At: int64(w.run.Now()), Node: node, Detail: detail, Against: e, Mark: mark})
}
