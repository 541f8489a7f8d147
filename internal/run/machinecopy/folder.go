package machinecopy

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Folder describes what Write has written for one moment.
type Folder struct {
	Path      string
	Machines  []Machine // empty for a saved record, and for a system without real processes
	HasLogs   bool
	HasNotes  bool
	HasReport bool
}

// Check returns an error unless dir is free for the folder of each moment.
func (c *Collector) Check(dir string) error {
	for _, s := range c.snapshots {
		name := filepath.Join(dir, s.Folder())
		if _, err := os.Lstat(name); err == nil {
			return fmt.Errorf("%s: it exists: remove it, or choose another folder", name)
		} else if !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("%s: it must be a folder: %w", dir, errors.Unwrap(err))
		}
	}
	return nil
}

// Write makes a new folder in dir for each moment. It replaces nothing.
func (c *Collector) Write(dir string, r *record.Record) (written []Folder, err error) {
	for _, s := range c.snapshots {
		if s.At > r.End && s.At != sim.Never {
			return nil, fmt.Errorf("the run ends at %s, before %s: choose an earlier time, or end", seconds(r.End), seconds(s.At))
		}
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	for _, s := range c.snapshots {
		f := Folder{Path: filepath.Join(dir, s.Folder()), Machines: c.masked(s.machines)}
		texts := c.linesUntil(s, r)
		if c.Report != nil {
			report := c.Report(r, s.Moment)
			f.HasReport = len(report) > 0
			maps.Copy(texts, report)
		}
		failure := f.write(root, texts)
		if failure != nil && err == nil {
			err = fmt.Errorf("%s is incomplete: %s", f.Path, sim.Printable(failure.Error()))
		}
		written = append(written, f)
	}
	return written, err
}

// write writes the machines, and texts by their paths.
func (f *Folder) write(parent *os.Root, texts map[string][]byte) error {
	root, err := makeRoot(parent, filepath.Base(f.Path))
	if err != nil {
		return err
	}
	defer root.Close()
	for _, m := range f.Machines {
		err = cmp.Or(err, root.Mkdir(m.Name, 0o777))
		notes, failure := writeFiles(root, m.Name+"/files", m.Files)
		err = cmp.Or(err, failure)
		if m.OpenLine != "" {
			notes = append(notes, "the log lacks a line that has no end yet: "+m.OpenLine)
		}
		for _, note := range notes {
			texts["notes"] = fmt.Appendf(texts["notes"], "%s: %s\n", m.Name, sim.Printable(note))
			f.HasNotes = true
		}
		texts[m.Name+"/goroutines"] = []byte(cmp.Or(m.Goroutines, m.Name+" "+m.Status+".\n"))
	}
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		f.HasLogs = f.HasLogs || path.Base(name) == "log"
		err = cmp.Or(err, root.MkdirAll(path.Dir(name), 0o777))
		err = cmp.Or(err, root.WriteFile(name, texts[name], 0o666))
	}
	return err
}

// linesUntil returns the events before a snapshot, by the path of their file. A line begins with the time and the number
// of its event. Both have a fixed width, so sort restores the order of the run, also within one microsecond.
func (c *Collector) linesUntil(s snapshot, r *record.Record) map[string][]byte {
	texts := map[string][]byte{"events": nil, "history": nil}
	for _, m := range s.machines {
		texts[m.Name+"/log"] = nil
	}
	if len(r.Events) == 0 {
		return texts
	}
	last := r.Events[len(r.Events)-1]
	timeWidth, numberWidth := len(seconds(max(last.At, c.last.At))), len(fmt.Sprint(max(last.Number, c.last.Number)))
	for i := range r.Events {
		e := &r.Events[i]
		text, name := cmp.Or(c.texts[e.Number], e.Text), fileOf(e)
		if e.Kind == kind.Violation {
			text = "breaks " + e.Str("rule") + ": " + text
		}
		hasHappened := e.At <= s.Last() || e.Number <= s.ended[e.Proc]
		if hasHappened && (text != "" || e.Kind == kind.Log) {
			line := printable(cmp.Or(e.Proc, "!") + " " + text)
			texts[name] = fmt.Appendf(texts[name], "%0*s %0*d %s\n", timeWidth, seconds(e.At), numberWidth, e.Number, line)
		}
	}
	return texts
}

// KindReceived is the kind of an event with a whole response to the built-in client. Only a run with a Collector has it.
const KindReceived = "received"

func fileOf(e *record.Event) string {
	switch e.Kind {
	case kind.Log:
		return cmp.Or(e.Proc, "run") + "/log"
	case kind.Invoked, kind.Completed, kind.Failed, kind.Abandoned, KindReceived:
		return "history"
	}
	return "events"
}

// printable is sim.Printable, but it keeps tabs.
func printable(line string) string {
	fields := strings.Split(line, "\t")
	for i, field := range fields {
		fields[i] = sim.Printable(field)
	}
	return strings.Join(fields, "\t")
}
