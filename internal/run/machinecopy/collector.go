// Package machinecopy writes a run as folders for ordinary tools: logs, files, goroutines and the history at chosen times.
//
// A Collector copies the machines between two steps of one run, and changes nothing in that run. It writes only after the
// run, so a failed run or a wrong time leaves no folder. Holes take no memory, and equal blocks share it.
package machinecopy

import (
	"cmp"
	"slices"

	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Machine is the state of a server, or of the machine of Go tests.
type Machine struct {
	Name       string
	Status     string // for people: "is down"
	Goroutines string // "" without a process
	OpenLine   string // output that has no line end yet
	Files      []File
}

// Collector implements record.Observer. A system may call Watch, ProcessEnds and ProgramEnds on nil.
type Collector struct {
	Events *record.Writer // for the run
	// Report returns further files for the folder of a moment, by their paths. It may be nil.
	Report func(*record.Record, Moment) map[string][]byte
	Mask   Mask // may be nil

	snapshots []snapshot // in the order of time
	taken     int
	machines  func() []Machine
	lastEvent uint64
	texts     map[uint64]string // by the number of an event; see SetText
	states    map[string]string // by process: the text of its last state

	last                     record.Event // the number and the time of the newest event that keeps has seen
	hasCommands, hasMessages bool
}

type snapshot struct {
	Moment
	machines []Machine
	ended    map[string]uint64 // by process: the last event before its end; see ProcessEnds
}

// NewCollector returns a collector for one run.
func NewCollector(moments ...Moment) *Collector {
	c := &Collector{texts: map[uint64]string{}, states: map[string]string{}}
	c.Events = &record.Writer{Filter: c.keeps, Observer: c, NoBuild: true, Stream: func(e *record.Event) { c.lastEvent = e.Number }}
	byTime := func(a, b Moment) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Last(), b.Last())) }
	for _, m := range slices.Compact(slices.SortedFunc(slices.Values(moments), byTime)) {
		c.snapshots = append(c.snapshots, snapshot{Moment: m, ended: map[string]uint64{}})
	}
	return c
}

// keeps is the filter of the events. A folder needs only their texts, but a bug report needs them all. Only a run with
// command lines gets a report, and a program starts before it sends a message.
func (c *Collector) keeps(e *record.Event) bool {
	c.last = record.Event{Number: e.Number, At: e.At}
	c.hasCommands = c.hasCommands || e.Kind == kind.Command
	c.hasMessages = c.hasMessages || e.Kind == kind.Sent
	isFinding := e.Kind == kind.Violation // the writer finds it by its values, and the folder names its rule
	if c.hasCommands || !c.hasMessages || isFinding {
		return true
	}
	e.Values, c.Events.Without = nil, record.Lines|record.Messages|record.States
	if e.Kind == kind.State { // most new states of a core differ only in their values
		isNew := c.states[e.Proc] != e.Text
		c.states[e.Proc] = e.Text
		return isNew
	}
	return e.Text != "" || e.Kind == kind.Log || c.texts[e.Number] != ""
}

// Of returns the collector of a run, or nil. events may be nil.
func Of(events *record.Writer) *Collector {
	if events == nil {
		return nil
	}
	c, _ := events.Observer.(*Collector)
	return c
}

// Watch sets the function that copies the machines. Call it before they start.
func (c *Collector) Watch(machines func() []Machine) {
	if c == nil {
		return
	}
	c.machines = machines
	if c.Next() < 0 {
		c.Observe()
	}
}

// Next implements record.Observer.
func (c *Collector) Next() sim.Time {
	if c.machines == nil || c.taken == len(c.snapshots) {
		return sim.Never
	}
	return c.snapshots[c.taken].Last()
}

// Observe implements record.Observer.
func (c *Collector) Observe() {
	c.snapshots[c.taken].machines = c.machines()
	c.taken++
}

// ProcessEnds is called before the disk of a process can lose anything. A process can write and lose power within one
// microsecond, so the snapshot before that time gets these last writes and log lines, too.
func (c *Collector) ProcessEnds(proc sim.ProcID, files func() []File) {
	if c == nil {
		return
	}
	name, now := c.Events.Name(proc), Moment{At: c.Events.Clock() / precision * precision, Before: true}
	for _, s := range c.snapshots {
		at := slices.IndexFunc(s.machines, func(m Machine) bool { return m.Name == name })
		if s.Moment == now && at >= 0 && s.ended[name] == 0 {
			s.machines[at].Files, s.ended[name] = files(), c.lastEvent
		}
	}
}

// ProgramEnds is called at the end of the run, and before Go tests start again on an empty disk.
func (c *Collector) ProgramEnds() {
	if c == nil {
		return
	}
	for c.taken < len(c.snapshots) && c.snapshots[c.taken].At <= c.Events.Clock() {
		c.Observe()
	}
	if last := &c.snapshots[len(c.snapshots)-1]; last.At == sim.Never {
		last.machines = c.machines()
	}
}

// SetText gives the whole text of the newest event, of which the record has a short form.
func (c *Collector) SetText(text string) { c.texts[c.lastEvent] = text }
