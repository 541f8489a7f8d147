package hosted

import (
	"cmp"
	"fmt"
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/dump"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/scenarios/hosted/wasi"
	"raftsim/sim"
)

// These are the kinds of events that hosted runs have besides those of package kind.
const (
	kindLed       = "led"        // guest.Elected. Values: term.
	kindApplied   = "applied"    // guest.Applied. Values: index, term.
	kindRestored  = "restored"   // guest.Restored. Values: index.
	kindAsked     = "asked"      // the operator asks a server. Values: request (as on the console).
	kindInForce   = "in-force"   // a server tells the operator that a membership is in force. Values: membership.
	kindSetting   = "setting"    // guest.Setting. Values: name, value.
	kindDiskHangs = "disk-hangs" // from now on
	kindDiskFull  = "disk-full"  // the disk refuses a write. Values: file.
)

// emptyAnswer stands for an answer without bytes.
const emptyAnswer = "(empty)"

// answerText returns an answer or an error as it came, if it is printable.
func answerText(result []byte) string { return cmp.Or(sim.Printable(string(result)), emptyAnswer) }

// find adds a violation that contradicts an earlier event.
func (w *World) find(p checker.Property, rule string, node uint64, detail string, against checker.Evidence) {
	w.findMarked(p, rule, "", node, detail, against)
}

// findMarked is find for a violation with a mark.
func (w *World) findMarked(p checker.Property, rule, mark string, node uint64, detail string, against checker.Evidence) {
	k := &w.stage.Kernel
	w.stage.Findings.Add(checker.Violation{Property: p, Rule: rule, Step: k.Steps(), At: int64(k.Now()), Node: node, Detail: detail, Against: against, Mark: mark})
}

// state is what is known about a server. A program reports only that it begins to lead, and what it
// applies. So a server counts as the leader until a server reports a later term.
type state struct {
	status  string
	led     uint64 // the term that this life has led last; 0 after it has applied an entry of a later one
	leads   bool
	applied uint64
}

// noteStates writes the states that have changed.
func (w *World) noteStates() {
	if w.stopped {
		return
	}
	for _, n := range w.nodes {
		s := state{status: "up", led: n.led, leads: n.led != 0 && n.led == w.judge.newest, applied: n.applied}
		switch {
		case !n.up() && n.GivenUp():
			s = state{status: "gone"}
		case !n.up():
			s = state{status: "down"}
		case n.Paused():
			s.status = "paused"
		}
		if s != n.noted {
			n.noted = s
			text, values := s.describe()
			w.stage.Events.Add(n.Proc, kind.State, text, values...)
		}
	}
}

func (s state) describe() (text string, values []any) {
	var words []string
	if values = []any{"status", s.status}; s.status != "up" {
		words = append(words, s.status)
	}
	if s.leads {
		words, values = append(words, fmt.Sprintf("leads term %d", s.led)), append(values, "role", "leader", "term", s.led)
	} else if s.led != 0 {
		words, values = append(words, fmt.Sprintf("has led term %d", s.led)), append(values, "term", s.led)
	}
	if s.applied != 0 {
		words, values = append(words, fmt.Sprintf("has applied %d", s.applied)), append(values, "applied", s.applied)
	}
	return cmp.Or(strings.Join(words, ", "), "runs"), values
}

// notePanic writes why a program has ended by itself.
func (n *node) notePanic(err error) {
	e := n.world.stage.Events
	if e == nil {
		return
	}
	n.process.endLine()
	reason, stack := err.Error(), ""
	if code, exited := err.(wasi.Exited); exited {
		output := n.process.output.String()
		message, rest, panicked := dump.PanicOf(output)
		if reason = strings.TrimSpace(message); !panicked {
			reason = fmt.Sprintf("exit code %d: %s", code, dump.LastWords(output))
		} else if rest != "" {
			stack = "goroutine " + rest
		}
	}
	first, _, _ := strings.Cut(reason, "\n")
	e.Add(n.Proc, kind.Panicked, "ends by itself: "+first, "reason", reason, "stack", stack, "mark", 1)
}

// noteRequest writes that a request has reached a program.
func (n *node) noteRequest(frame []byte) {
	if e := n.world.stage.Events; e != nil {
		client, number := operationIn(frame)
		e.Add(n.Proc, kind.Handled, fmt.Sprintf("gets c%d#%d: %s", client, number, frame[frameHead:]),
			"client", stage.ClientBase+sim.ProcID(client), "number", number, "does", "gets", "mark", -1)
	}
}

// noteReply writes that a program sends a reply.
func (n *node) noteReply(frame []byte) {
	e := n.world.stage.Events
	if e == nil {
		return
	}
	client, number := operationIn(frame)
	does, text := "answers", fmt.Sprintf("answers c%d#%d: %s", client, number, answerText(frame[frameHead+1:]))
	switch status(frame[frameHead]) {
	case statusRefused:
		does, text = "refuses", fmt.Sprintf("refuses c%d#%d", client, number)
	case statusUnknown:
		does, text = "fails", fmt.Sprintf("answers c%d#%d with an error: %s", client, number, answerText(frame[frameHead+1:]))
	}
	e.Add(n.Proc, kind.Handled, text, "client", stage.ClientBase+sim.ProcID(client), "number", number, "does", does, "mark", -1)
}

// noteFailure writes that the last request of a client has failed. how is refused, error or timeout.
func (c *client) noteFailure(how string, reply []byte) {
	e := c.world.stage.Events
	if e == nil {
		return
	}
	server := sim.ProcID(c.server + 1)
	text, reason := fmt.Sprintf("is refused by n%d for c%d#%d", server, c.id, c.seq), "refused"
	switch how {
	case "error":
		reason = answerText(reply)
		text = fmt.Sprintf("gets an error from n%d for c%d#%d: %s", server, c.id, c.seq, reason)
	case "timeout":
		reason = "no reply in time"
		text = fmt.Sprintf("has no reply from n%d to c%d#%d in time", server, c.id, c.seq)
	}
	e.Add(c.proc, kind.Failed, text, "number", c.seq, "error", reason, "server", server, "how", how)
}

// evidence names the operation of a client that began last.
func (c *client) evidence() checker.Evidence { return checker.Evidence{}.With(c.id, c.seq) }

// requestWords returns a request on the console in words.
func requestWords(request string) string {
	switch words := strings.Fields(request); words[0] {
	case "transfer":
		return "to hand over to n" + words[1]
	case "members":
		text := fmt.Sprintf("for membership %s: voters n%s", words[1], strings.ReplaceAll(words[2], ",", ",n"))
		if words[3] != "-" {
			text += ", learners n" + strings.ReplaceAll(words[3], ",", ",n")
		}
		return text
	}
	return "for a " + request
}
