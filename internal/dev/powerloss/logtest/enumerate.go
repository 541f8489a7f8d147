package logtest

import (
	"errors"
	"fmt"
	"slices"

	"raftsim/raft/storage"
	"raftsim/raft/vfs"
)

// Options are the settings of an enumeration. The zero value tries all states.
type Options struct {
	Seed         uint64
	Operations   int   // of the workload; 0: 200
	Sector       int   // bytes; 0: 64
	SegmentBytes int64 // of the log; 0: 600
	// Random is the number of random subsets of sectors, and of random mixtures of old contents,
	// that are tried beside the systematic ones. 0 means 4, and -1 means none.
	Random int
	// PerPoint is the approximate maximum of the states that are tried for one power loss. They are
	// chosen at random. 0 means all.
	PerPoint int
	// Nested is the distance between states that are also tried with a second power loss, at every
	// operation of the recovery. 0 means 200, and -1 means never.
	Nested int
	// Wrap, if not nil, wraps the disk for the log. Tests use it to show that the checks find a bad
	// disk.
	Wrap func(vfs.FS) vfs.FS
}

// Report has the counts of an enumeration.
type Report struct {
	Operations int    // of the workload
	Kinds      [8]int // operations of each kind, see OpNames
	Points     int    // changes of the disk, each with a power loss after it
	Tried      int    // choices of old and new content
	States     int    // different states among these; the member was recovered from each
	Nested     int    // states after a second power loss, during the recovery from the first
	Torn       int    // states with an unfinished write that was cut off
	MaxSectors int    // largest number of unsynced sectors at one point
	MaxNames   int    // largest number of unsynced names at one point
}

// Enumerate runs a workload and tries all its power losses. The error names the power loss that the
// log did not survive, and the reason. The same options always give the same result.
func Enumerate(o Options) (Report, error) {
	o = o.withDefaults()
	if o.Sector < 1 || o.Operations < 0 || o.SegmentBytes < 1 {
		return Report{}, errors.New("logtest: sector and segment need a size above 0, operations at least 0")
	}
	e := &enumeration{o: o, r: random(o.Seed ^ 0x706f776572), seen: map[uint64]bool{}}
	err := e.run()
	return e.report, err
}

func (o Options) withDefaults() Options {
	for _, d := range []struct {
		value *int
		zero  int
	}{{&o.Operations, 200}, {&o.Sector, 64}, {&o.Random, 4}, {&o.Nested, 200}} {
		if *d.value == 0 {
			*d.value = d.zero
		}
	}
	if o.SegmentBytes == 0 {
		o.SegmentBytes = 600
	}
	o.Random, o.Nested = max(o.Random, 0), max(o.Nested, 0)
	return o
}

type enumeration struct {
	o      Options
	r      random
	report Report
	err    error // the first
	doing  string
	seen   map[uint64]bool // hashes of the states of this point

	afterFirst, afterSecond storage.Memory // of the members that recover from a power loss
}

func (e *enumeration) run() error {
	d := &disk{}
	w := newWorkload(d, e.o)
	if err := w.found(); err != nil {
		return err
	}
	d.wrap = e.o.Wrap
	d.after = func(what string) { e.point(d, w.member, what) }
	w.done = func(own bool) { d.did(syncDone(own), "") }
	err := w.run(e.o.Operations, func(n int) error {
		e.doing = fmt.Sprintf("operation %d of the workload", n)
		return e.err
	})
	e.report.Operations, e.report.Kinds = w.count, w.kinds
	if e.err != nil {
		return e.err
	}
	return err
}

func syncDone(own bool) string {
	if own {
		return "complete a sync"
	}
	return "complete a sync of a dead process"
}

// point tries all power losses after an operation on the disk.
func (e *enumeration) point(d *disk, m *member, what string) {
	if e.err != nil {
		return
	}
	e.report.Points++
	l := lossOf(d, e.o.Sector)
	e.report.MaxSectors = max(e.report.MaxSectors, len(l.sectors))
	e.report.MaxNames = max(e.report.MaxNames, len(l.names))
	clear(e.seen)
	e.err = l.each(&e.o, &e.r, func(s *state) error {
		e.report.Tried++
		left := l.build(s)
		sum := left.hash()
		if e.seen[sum] {
			return nil
		}
		e.seen[sum] = true
		e.report.States++
		nested := e.o.Nested > 0 && e.report.States%e.o.Nested == 0
		if err := e.recover(m, left, &e.afterFirst, nested); err != nil {
			return fmt.Errorf("logtest: seed %d, %s, power loss at point %d (%s), leaving: %s\n%w",
				e.o.Seed, e.doing, e.report.Points, what, l.describe(s), err)
		}
		return nil
	})
}

// recover restarts a member from one state of its disk.
func (e *enumeration) recover(m *member, left *disk, memory *storage.Memory, nested bool) error {
	again := &member{machine: left, segment: m.segment, memory: memory, model: m.model.clone()}
	left.wrap = e.o.Wrap
	left.after = func(what string) {
		if nested && e.err == nil {
			e.err = e.second(left, again, what)
		}
	}
	again.done = func(own bool) { left.did(syncDone(own), "") }
	err := again.goOn()
	if again.cut > 0 {
		e.report.Torn++
	}
	if e.err != nil {
		return e.err
	}
	return err
}

// second tries some power losses during a recovery.
func (e *enumeration) second(d *disk, m *member, what string) error {
	l := lossOf(d, e.o.Sector)
	try := func(s *state) error {
		e.report.Nested++
		if err := e.recover(m, l.build(s), &e.afterSecond, false); err != nil {
			return fmt.Errorf("second power loss (%s), leaving: %s\n%w", what, l.describe(s), err)
		}
		return nil
	}
	for range 2 {
		s := &state{sectors: e.r.mask(len(l.sectors)), sizes: e.r.mask(len(l.sizes)), names: e.r.mask(len(l.names))}
		if err := try(s); err != nil {
			return err
		}
	}
	none := &state{sectors: make([]bool, len(l.sectors)), sizes: make([]bool, len(l.sizes)), names: make([]bool, len(l.names))}
	if err := try(none); err != nil {
		return err
	}
	all := &state{
		sectors: slices.Repeat([]bool{true}, len(l.sectors)), sizes: slices.Repeat([]bool{true}, len(l.sizes)),
		names: slices.Repeat([]bool{true}, len(l.names)),
	}
	return try(all)
}
