package cluster

// This file explains a server that does not start. Its last words are often the same for each reason.

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// startLog has the lines that a server has written while it started, to its output or to its log files.
type startLog struct {
	last       []byte // of its last start
	successful []byte // of the last start that did not fail
}

func (s *startLog) add(line []byte) {
	const startLogKept = 32 << 10
	if len(s.last) > 2*startLogKept {
		s.last = append(s.last[:0], s.last[len(s.last)-startLogKept:]...)
	}
	s.last = append(append(s.last, line...), '\n')
}

// isStarting reports whether a process has yet to show that it works. Many servers listen before they read their data.
func (n *node) isStarting(l *life) bool {
	return !n.isClient() && (!l.ready && !l.stopping || l.trouble.awake < l.settles || !n.world.window.formed())
}

func (n *node) entriesOf(log []byte) []logs.Entry {
	if n.isBinary() {
		return logs.ForeignEntries(string(log))
	}
	return logs.Entries(string(log))
}

// explainStart adds the last lines to the ending of a failed start, and names an exit by its error.
func (n *node) explainStart(e *ending, how string) {
	if !n.isStarting(n.life) || e.panic != nil && !e.isForeign {
		return
	}
	e.note += n.lastLines("\n") + "\n"
	stack := n.life.process.ExitStack()
	isByLogger := stack != nil && slices.ContainsFunc(stack.Functions(), func(name string) bool { return strings.Contains(name, ".Fatal") })
	if e.panic != nil || n.life.output.GaveUp() != "" || isByLogger {
		return
	}
	if reason := logs.ReasonOfStart(n.entriesOf(n.startLog.last), n.entriesOf(n.startLog.successful), e.cause); reason != nil {
		e.mark, e.reason, e.stack = how+": "+reason.Mark, how+": "+briefly(reason.Line), reason.Stack
		e.text = "the program ended with " + e.reason
	}
}

// lastLines quotes the end of the last start. Of lines with the same words, it has only the last.
func (n *node) lastLines(separator string) string {
	const linesShown = 6
	name, entries := stage.NameOf(n.Proc), n.entriesOf(n.startLog.last)
	if len(entries) == 0 {
		return name + " logged nothing at its start"
	}
	var lines, shown []string
	for i := len(entries) - 1; i >= 0 && len(lines) < linesShown; i-- {
		if words := logs.WordsOfLine(entries[i].Line); !slices.Contains(shown, words) {
			shown = append(shown, words)
			lines = slices.Insert(lines, 0, sim.Printable(fmt.Sprintf("%s logged: %.300s", name, briefly(entries[i].Line))))
		}
	}
	return strings.Join(lines, separator)
}

// noteLastLines adds them to the violations of a server that does not get ready, and of a cluster that has never formed.
func (w *world) noteLastLines(all []checker.Violation) {
	for i, v := range all {
		if v.Property == checker.Liveness && (v.Rule == "server-not-ready" || !w.window.formed()) {
			all[i].Limitations += w.node(max(sim.ProcID(v.Node), 1)).lastLines("\n") + "\n"
		}
	}
}
