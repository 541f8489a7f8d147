package register

import (
	"fmt"

	"raftsim/internal/register/abd"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// Narrator gets the run as a story, with one line for each event. It does not change the run.
type Narrator interface {
	// Tell gets a line without its line end. The buffer is reused after the call.
	Tell(line []byte)
}

// A line has the time in seconds, the process and its action: "0.302141  n1          keeps 5.2 of
// k0". The process "!" marks a disturbance. Operations are named by client and number, and versions
// by timestamp.

// told reports whether the run has a narrator or a record. Without them, the story costs no time.
func (w *World) told() bool { return w.config.Narrator != nil || w.events != nil }

// tell tells an action of a process, or writes it into the record as an event of a kind, with values.
func (w *World) tell(who sim.ProcID, kind, text string, values ...any) {
	if w.events != nil {
		w.events.Add(who, kind, text, values...)
		return
	}
	w.tellOf(string(w.stage.Vocabulary.AppendProc(nil, who)), text)
}

func (w *World) tellOf(who, text string) {
	micros := w.stage.Kernel.Now() / 1000
	w.line = fmt.Appendf(w.line[:0], "%3d.%06d  %-11s %s", micros/1_000_000, micros%1_000_000, who, text)
	w.config.Narrator.Tell(w.line)
}

// tellStrike tells a disturbance.
func (w *World) tellStrike(d sim.Disturbance) {
	if w.config.Narrator != nil {
		w.tellOf("!", w.stage.Vocabulary.Line(d))
	}
}

// tellKept tells the new version of a replica after a message about a key.
func (n *node) tellKept(key uint64, before abd.Version) {
	if n.up() {
		if now := n.replica.Version(key); now != before {
			n.world.tell(n.Proc, kind.Kept, fmt.Sprintf("keeps %s of k%d", now.Timestamp.AppendText(nil), key),
				append(versionValues(key, now.Timestamp), "client", stage.ClientBase+sim.ProcID(n.message.Client), "number", n.message.Operation)...)
		}
	}
}

// tellStart tells the versions of a replica at its start.
func (n *node) tellStart() {
	n.world.tell(n.Proc, kind.Started, "starts with "+n.versionsText(), "mark", n.Restarted())
}

// versionsText names the versions of a replica that is up.
func (n *node) versionsText() string {
	var has []byte
	for key := range n.world.config.Keys {
		if v := n.replica.Version(uint64(key)); v != (abd.Version{}) {
			has = fmt.Appendf(has, ", %s of k%d", v.Timestamp.AppendText(nil), key)
		}
	}
	if len(has) == 0 {
		has = []byte(", nothing")
	}
	return string(has[2:])
}

// tellReturn tells how an operation has ended.
func (c *client) tellReturn(operation, key uint64, write bool, v abd.Version, how abd.Course) {
	way := "all replicas that were asked had it"
	switch {
	case write:
		way = "a majority has it"
	case how.WroteBack:
		way = "a majority has it now, because not all replicas that were asked had it"
	}
	what := "nothing"
	if v != (abd.Version{}) {
		what = string(v.Timestamp.AppendText(nil))
	}
	c.world.tell(c.proc, kind.Completed, fmt.Sprintf("ends c%d#%d, %s k%d: %s; %s", c.id, operation, operationName(write), key, what, way),
		"number", operation, "answer", what)
}

// deathText returns the text for the end of a replica's process.
func deathText(d stage.DeathCause) string {
	return [...]string{stage.Crashed: "crashes", stage.PowerLost: "loses power", stage.Halted: "halts: its disk failed it", stage.Panicked: "panics"}[d]
}
