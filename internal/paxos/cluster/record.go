package cluster

import (
	"cmp"
	"fmt"
	"strings"

	"raftsim/checker"
	"raftsim/internal/paxos"
	"raftsim/internal/paxos/sdpaxos"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// told reports whether the run has a narrator or a record. Without them, the story costs no time.
func (w *World) told() bool { return w.config.Narrator != nil || w.stage.Events != nil }

// tell tells an action of a process, and writes it into the record as an event of a kind, with values.
func (w *World) tell(who sim.ProcID, kind, text string, values ...any) {
	if w.stage.Events != nil {
		w.stage.Events.Add(who, kind, text, values...)
	}
	if w.config.Narrator != nil {
		w.narrate(stage.NameOf(who), text)
	}
}

func (w *World) narrate(who, text string) {
	micros := w.stage.Kernel.Now() / 1000
	w.line = fmt.Appendf(w.line[:0], "%3d.%06d  %-11s %s", micros/1_000_000, micros%1_000_000, who, text)
	w.config.Narrator.Tell(w.line)
}

// indexOf and slotIndex give each command and each slot a number of its own, for the value "index" of events.
func indexOf(id paxos.ID) uint64 { return uint64(id.Number)*10 + uint64(id.Server) }

func slotIndex(slot uint32) uint64 { return uint64(slot) * 10 }

// about names the newest event of a server about a command.
func about(kind string, server int, id paxos.ID) checker.Evidence {
	return checker.Evidence{Kind: kind, Node: uint64(server), Index: indexOf(id)}
}

// tellNote tells an event of the protocol. The steps of recoveries are milestones, and most others are routine.
func (n *node) tellNote(note *paxos.Note) {
	row := eventOf(note.Event)
	if row.text == "" {
		return
	}
	mark, values := 0, []any(nil)
	switch {
	case row.recovery || note.Event == paxos.Installed:
		mark = 1
	case note.Event == paxos.Executed || note.Event == paxos.Learned || note.Event == paxos.Ordered:
		mark = -1
	}
	if in := note.Instance; in != nil {
		values = append(values, "command", in.ID.String(), "index", indexOf(in.ID), "ballot", in.Promised)
		if in.Known() {
			values = append(values, "client", procOf(in.Command.Client), "number", in.Command.Seq)
		}
		if in.Promised > 0 && note.Event != paxos.Executed {
			mark = max(mark, 0)
		}
	} else if note.Event == paxos.Ordered {
		values = append(values, "index", slotIndex(note.Last))
	}
	var text strings.Builder
	for part := range strings.SplitSeq(row.text, "{") {
		if name, rest, ok := strings.Cut(part, "}"); ok {
			part = fmt.Sprint(n.word(name, note)) + rest
		}
		text.WriteString(part)
	}
	n.world.tell(n.Proc, cmp.Or(row.kind, row.name), strings.Join(strings.Fields(text.String()), " "), append(values, "mark", mark)...)
}

// word returns what a word in braces stands for.
func (n *node) word(name string, note *paxos.Note) any {
	switch name {
	case "view":
		return n.replica().View
	case "slots":
		return n.slotsText()
	case "peer":
		return stage.NameOf(sim.ProcID(note.Peer))
	case "servers":
		return note.Servers
	case "executed":
		return note.Value.Deps
	case "from":
		return note.First
	case "last":
		return note.Last
	case "report":
		return n.reportText(note.Report)
	case "other":
		if note.Other.Server == 0 {
			return "no obstacle"
		}
		return "the obstacle " + note.Other.String()
	}
	return n.wordOfCommand(name, note.Instance, note.Event)
}

func (n *node) wordOfCommand(name string, in *paxos.Instance, e paxos.Event) any {
	round := &in.Round
	switch name {
	case "id":
		return in.ID
	case "ballot":
		if e == paxos.Voted {
			return in.Voted
		}
		return round.Ballot
	case "promised":
		return in.Promised
	case "op":
		if in.Noop {
			return "a no-op"
		}
		return fmt.Sprintf("c%d#%d %v k%d", in.Command.Client, in.Command.Seq, in.Command.Op, in.Command.Key)
	case "value":
		return n.valueText(&in.Value)
	case "proposal":
		return n.valueText(&round.Value)
	case "quorum":
		return round.Quorum
	case "unchanged":
		return round.Unchanged
	case "voter":
		return stage.NameOf(sim.ProcID(round.Voter))
	case "voted":
		return round.Voted
	case "first":
		return round.First
	case "obstacles":
		return "the obstacles " + strings.ReplaceAll(strings.Trim(fmt.Sprint(round.Obstacles), "[]"), " ", ", ")
	}
	panic("cluster: the table of events has the unknown word " + name)
}

func (n *node) valueText(v *paxos.Value) string {
	switch {
	case v.Noop:
		return "as a no-op"
	case n.world.protocol == SDPaxos:
		return ""
	}
	return "with " + v.Deps.String()
}

func (n *node) reportText(in *paxos.State) string {
	switch {
	case in.Phase == paxos.Accepted:
		return fmt.Sprintf("its vote of ballot %d %s", in.Voted, n.valueText(&in.Value))
	case in.Phase == paxos.Unknown:
		return "nothing"
	case in.Deps == in.First:
		return fmt.Sprintf("that it has pre-accepted %v unchanged", in.First)
	}
	return fmt.Sprintf("that it has pre-accepted %v in place of %v", in.Deps, in.First)
}

func payloadText(noop bool, client, seq uint64) string {
	if noop {
		return "a no-op"
	}
	return fmt.Sprintf("c%d#%d", client, seq)
}

func (n *node) slotsText() string {
	s := n.core.(*sdpaxos.Core).Slots()
	return fmt.Sprintf("%d slots of view %d", s.Length, s.Accepted)
}

// startRecord makes a run with a record write the states of its servers after each step.
func (w *World) startRecord() {
	if w.stage.Events != nil {
		w.stage.Events.AfterStep(func() {
			for _, n := range w.nodes {
				n.recordState()
			}
		})
	}
}

// maxOpenShown is the number of uncommitted commands that a state names.
const maxOpenShown = 3

func (n *node) recordState() {
	status, text, values := "up", "", []any(nil)
	switch r := n.replica(); {
	case n.GivenUp():
		status, text = "gone", "lost for good"
	case !n.up:
		status, text = "down", "down"
	case n.Paused():
		status, text = "paused", "paused"
	case n.leads():
		text, values = fmt.Sprintf("sequencer of view %d; %s%s", r.View, n.slotsText(), n.openText()), []any{"role", "leader", "term", r.View}
	case n.world.protocol == SDPaxos:
		text = fmt.Sprintf("view %d; %s%s", r.View, n.slotsText(), n.openText())
	default:
		text = fmt.Sprintf("executed %v%s", r.Executed, n.openText())
	}
	if text != n.shown {
		n.shown = text
		n.Run.Events.Add(n.Proc, kind.State, text, append(values, "status", status)...)
	}
}

// openText describes the oldest commands that are not committed.
func (n *node) openText() (text string) {
	open := 0
	for in := range n.replica().Unexecuted() {
		if in.Phase == paxos.Committed {
			continue
		}
		if open++; open > maxOpenShown {
			return text + "; ..."
		}
		if text += fmt.Sprintf("; %v %v", in.ID, in.Phase); in.Promised > 0 {
			text += fmt.Sprintf(", promised %d", in.Promised)
		}
		if in.Round.Stage != paxos.Idle && in.Round.Ballot > 0 {
			text += ", recovers it"
		}
	}
	return text
}
