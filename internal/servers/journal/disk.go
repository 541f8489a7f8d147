package journal

import (
	"bytes"
	"fmt"
	"strings"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// lossEvent is the event of a disk.Loss.
type lossEvent struct {
	clauses []string
	values  []any // see record.Writer.Add
}

func (e *lossEvent) add(clause string, values ...any) {
	e.clauses = append(e.clauses, clause)
	e.values = append(e.values, values...)
}

// These are the texts of the errors that a disk injects.
const TextOfENOSPC, TextOfEIO = "no space left on device", "input/output error"

// NoteLoss puts a loss of the disk into the story and the record. keys and values are the writes that only the lost bytes held.
func (m *Machine) NoteLoss(l disk.Loss, keys, values []string) {
	var e lossEvent
	if l.Cause == disk.ByWipe {
		e.add(l.Text, "files", l.Files, "bytes", l.Had, "mark", 1)
	} else {
		e.add(l.Text, "file", l.File, "had", l.Had, "has", l.Has)
	}
	if l.Reverted {
		e.add("nothing is torn: the file has exactly its previous contents again", "reverted", true)
	}
	if l.Undone != nil {
		e.values = append(e.values, "undone", l.Undone)
	}
	if l.WrittenAs != "" {
		e.values = append(e.values, "written-as", l.WrittenAs)
	}
	if l.Damaged > 0 {
		e.values = append(e.values, "damaged", l.Damaged)
	}
	if l.Lost.From < l.Lost.To {
		e.values = append(e.values, "from", l.Lost.From, "to", l.Lost.To)
		e.addTimes(l.Times)
		if len(bytes.TrimLeft(l.Before, "\x00")) == 0 { // it was preallocated
			e.add("it had only zeros")
		}
	}
	e.addWrites(keys, values)
	text := strings.Join(e.clauses, "; ")
	switch l.Cause {
	case disk.ByWipe:
		m.Note(kind.DiskWiped, text, e.values...)
	case disk.ByCorruption:
		m.Note(kind.DiskCorrupted, text, e.values...)
	default:
		m.journal.Tell(m.machine.Proc, "%s", text)
		if events := m.journal.run.Events; events != nil {
			events.AddEffect(m.machine.LastEnd, m.machine.Proc, kind.DiskLoss, text, e.values...)
		}
	}
}

// NoteFailedSync follows the fault, which only has the number of the sync.
func (m *Machine) NoteFailedSync(file string) {
	m.Note(kind.Told, "fails to sync "+file, "unsynced", file, "mark", -1)
}

// NoteDiskError is native.Config.DiskError.
func (m *Machine) NoteDiskError(call, path string, errno linux.Errno) {
	text, meaning := call, TextOfEIO
	if path != "" {
		text += " of " + sim.Printable(path)
	}
	if errno == linux.ENOSPC {
		meaning = TextOfENOSPC
	}
	m.Note(kind.Told, fmt.Sprintf("gets an injected disk error from %s: %s", text, meaning), "call", call, "path", path, "error", meaning, "mark", 1)
}

func (e *lossEvent) addTimes(t disk.Times) {
	if t.FirstWrite != disk.Never {
		when := "at " + storyTime(t.FirstWrite)
		if storyTime(t.LastWrite) != storyTime(t.FirstWrite) {
			when = "from " + storyTime(t.FirstWrite) + " to " + storyTime(t.LastWrite)
		}
		e.add("the lost bytes were written "+when, "written", t.FirstWrite, "last-written", t.LastWrite)
	}
	if t.Mapped {
		e.add("it loses stores to mapped pages", "mapped", true)
	}
	if t.SyncFailed != disk.Never {
		e.add("a sync failed at "+storyTime(t.SyncFailed), "sync-failed", t.SyncFailed)
	}
	if t.Synced != disk.Never {
		e.add("the file was last synced at "+storyTime(t.Synced), "synced", t.Synced)
	} else {
		e.add("the file was never synced")
	}
	if t.Syncing {
		e.add("a sync was under way", "syncing", true)
	}
}

// addWrites names the newest values in the text, and all in the event's values.
func (e *lossEvent) addWrites(keys, values []string) {
	const mostNamed = 4
	if len(values) == 0 {
		return
	}
	earlier := max(0, len(values)-mostNamed)
	var named []string
	for i := earlier; i < len(values); i++ {
		named = append(named, keys[i]+"="+values[i])
	}
	text := "the lost bytes held " + strings.Join(named, ", ")
	if earlier > 0 {
		text += fmt.Sprintf(" and %d more", earlier)
	}
	e.add(text, "holds", values, "keys", keys)
}
