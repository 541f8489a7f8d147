package exits

// This file explains a server that does not start. Its last words are often the same for each reason.

import (
	"fmt"
	"slices"
	"strings"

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

// Logs takes each line of the output and of the log files.
func (w *Watch) Logs(line []byte) {
	if w.isStarting() {
		w.machine.startLog.add(line)
	}
}

// KeepStart comes at the end of a process that no violation accuses. If it has shown that it works, its start is the
// model for later ones.
func (w *Watch) KeepStart() {
	if log := &w.machine.startLog; !w.isStarting() {
		log.successful = append(log.successful[:0], log.last...)
	}
}

// isStarting reports whether a process has yet to show that it works. Many servers listen before they read their data.
func (w *Watch) isStarting() bool {
	s := w.state()
	return !w.isClient() && (!s.Ready && !s.Stopping || w.trouble.awake < w.settles || !s.Formed)
}

func (m *Machine) entriesOf(log []byte) []logs.Entry {
	if m.config.Host.State().Binary {
		return logs.ForeignEntries(string(log))
	}
	return logs.Entries(string(log))
}

// explainStart adds the last lines to the ending of a failed start, and names an exit by its error.
func (w *Watch) explainStart(e *ending, how string) {
	if !w.isStarting() || e.panic != nil && !e.isForeign {
		return
	}
	e.note += w.machine.LastLines("\n") + "\n"
	stack := w.process().ExitStack()
	isByLogger := stack != nil && slices.ContainsFunc(stack.Functions(), func(name string) bool { return strings.Contains(name, ".Fatal") })
	if e.panic != nil || w.output.GaveUp() != "" || isByLogger {
		return
	}
	m := w.machine
	if reason := logs.ReasonOfStart(m.entriesOf(m.startLog.last), m.entriesOf(m.startLog.successful), e.cause); reason != nil {
		e.mark, e.reason, e.stack = how+": "+reason.Mark, how+": "+briefly(reason.Line), reason.Stack
		e.text = "the program ended with " + e.reason
	}
}

// LastLines quotes the end of the last start. Of lines with the same words, it has only the last.
func (m *Machine) LastLines(separator string) string {
	const linesShown = 6
	name, entries := stage.NameOf(m.config.Machine.Proc), m.entriesOf(m.startLog.last)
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
