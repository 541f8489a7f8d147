package evidence

import (
	"fmt"
	"slices"
	"strings"
)

// These are the uses of snapshots that a known Raft library reports. The key unused has the same words.
const (
	Take    = "take"
	Restore = "restore" // from the server's own disk
	Install = "install" // from another server
)

// Uses returns them in the order of reports.
func Uses() []string { return []string{Take, Restore, Install} }

// Snapshots says how far runs have tested the snapshots of real servers.
type Snapshots struct {
	// Done counts each use. It is empty unless a library reports them.
	Done ByName `json:"done,omitempty"`
	// Possible counts the runs with faults that could have had each use.
	Possible ByName `json:"possible,omitempty"`
	// Frequent counts the runs in which the library was changed to take many snapshots.
	Frequent uint64 `json:"runs_with_frequent,omitempty"`
	// WithCode counts the runs in which snapshot code has run: see Unreached.Snapshot.
	WithCode uint64 `json:"runs_with_snapshot_code,omitempty"`
	// BulkWrites counts the acknowledged ones, and LongHistories the runs with a burst of them.
	BulkWrites    uint64 `json:"bulk_writes,omitempty"`
	BulkRead      uint64 `json:"bulk_writes_read,omitempty"`
	LongHistories uint64 `json:"long_histories,omitempty"`
	TimeJumps     uint64 `json:"time_jumps,omitempty"`
	// FirstLongSeed is the first seed with a long history. It is 0 if the runs had no faults, or no seed can have one.
	FirstLongSeed uint64 `json:"first_long_history_seed,omitempty"`
	// LargestValue and LargestState are the bytes of the large values that clients have written and read back: of one, and of all in one run.
	// FirstLargeSeed is like FirstLongSeed.
	LargestValue   uint64 `json:"largest_value,omitempty"`
	LargestState   uint64 `json:"largest_state,omitempty"`
	FirstLargeSeed uint64 `json:"first_large_data_seed,omitempty"`
	// Crashes has the hardest permitted crash, "power loss" or "kill", if a server has begun a snapshot in a run with faults.
	// It counts those that came in a snapshot or just after it.
	Crashes ByName `json:"crashes,omitempty"`
	// Misfits has the releases that raftsim cannot change: the library, and the reason in brackets.
	Misfits ByName `json:"misfits,omitempty"`
	// Unused has the uses and functions that the user has declared as unused.
	Unused ByName `json:"unused,omitempty"`
}

func (s *Snapshots) add(other *Snapshots) {
	s.Done.merge(other.Done)
	s.Possible.merge(other.Possible)
	s.Frequent += other.Frequent
	s.WithCode += other.WithCode
	s.BulkWrites += other.BulkWrites
	s.LongHistories += other.LongHistories
	s.FirstLongSeed = max(s.FirstLongSeed, other.FirstLongSeed)
	s.LargestValue, s.LargestState = max(s.LargestValue, other.LargestValue), max(s.LargestState, other.LargestState)
	s.FirstLargeSeed = max(s.FirstLargeSeed, other.FirstLargeSeed)
	s.BulkRead += other.BulkRead
	s.TimeJumps += other.TimeJumps
	s.Crashes.merge(other.Crashes)
	s.Misfits.merge(other.Misfits)
	s.Unused.merge(other.Unused)
}

// Items returns the counts for people.
func (s *Snapshots) Items() (items []string) {
	if len(s.Done) > 0 {
		taken := Counted(s.Done.Of(Take), "snapshot")
		items = append(items, fmt.Sprintf("%s taken, %d restored, %d installed", taken, s.Done.Of(Restore), s.Done.Of(Install)))
	}
	if s.BulkWrites > 0 {
		items = append(items, fmt.Sprintf("%s, %d of them read back", Counted(s.BulkWrites, "bulk write"), s.BulkRead))
	}
	if s.LargestValue > 0 {
		items = append(items, fmt.Sprintf("largest value %d KiB, largest state %d KiB", s.LargestValue>>10, s.LargestState>>10))
	}
	if s.Frequent > 0 {
		items = append(items, "Raft library changed for frequent snapshots in "+Counted(s.Frequent, "run"))
	}
	return items
}

// hasLargeState reports whether a state was above the highest usual limit of a message.
func (s *Snapshots) hasLargeState() bool { return s.LargestState > 4<<20 }

// NoSnapshot is the name of the gap for snapshot code that never ran.
const NoSnapshot = "no-snapshot"

func (v *Verdict) judgeSnapshots(c *Counts) {
	if _, misfits := c.Snapshots.Misfits.names(); len(misfits) > 0 {
		v.Off = append(v.Off, Gap{Name: "library-release", Text: "raftsim's changes for snapshots do not fit " + list(misfits)})
	}
	if never, _ := c.Snapshots.Crashes.names(); len(never) > 0 {
		const help = "run more seeds, and permit the fault aimed"
		v.thin(Gap{
			Name: "no-crash-in-snapshot", Text: "no " + list(never) + " came in a snapshot or just after it", Help: help,
			Short: "a " + list(never) + " in a snapshot or just after it, as none came (" + help + ")",
		})
	}
	s, idle := &c.Snapshots, c.idleSnapshotCode()
	if s.FirstLargeSeed > 0 && !s.hasLargeState() {
		help := fmt.Sprint("run seed ", s.FirstLargeSeed)
		if s.LargestState > 0 {
			help = "the programs refuse large values, or work too much on them"
		}
		v.Off = append(v.Off, Gap{Name: "no-large-data", Text: "a state above 4 MiB", Help: help})
	}
	lacksLongHistory := s.LongHistories == 0 && s.FirstLongSeed > 0
	if len(idle) == 0 && lacksLongHistory { // raftsim does not know all snapshot code
		v.Off = append(v.Off, Gap{Name: "no-long-history", Text: "a long history", Help: fmt.Sprint("run seed ", s.FirstLongSeed)})
	}
	if len(idle) == 0 {
		return
	}
	const mostNames = 3
	text := "snapshot code that never ran to its end: " + list(idle[:min(len(idle), mostNames)])
	if more := len(idle) - mostNames; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	help := "run more seeds, set bulk_writes under [snapshots], or lower the server's thresholds"
	switch {
	case lacksLongHistory:
		help = fmt.Sprintf("no run had a long history: run seed %d", s.FirstLongSeed)
	case s.LongHistories > 0:
		help = "raise bulk_writes, bulk_bytes or time_jump under [snapshots] above the server's thresholds"
	}
	v.thin(Gap{Name: NoSnapshot, Text: text, Help: help + "; " + c.UnusedAdvice(), Short: text + " (" + help + ")"})
}

// idleSnapshotCode returns the uses and functions that runs with faults should have reached, and have not.
func (c *Counts) idleSnapshotCode() (idle []string) {
	s := &c.Snapshots
	for _, use := range Uses() {
		if s.Possible.Of(use) > 0 && s.Done.Of(use) == 0 {
			idle = append(idle, use)
		}
	}
	for _, u := range c.Unreached {
		if u.Snapshot {
			idle = append(idle, u.Function)
		}
	}
	return slices.DeleteFunc(idle, func(name string) bool { return s.Unused.Of(name) > 0 })
}

// UnusedAdvice ends with the line of cluster.toml that closes the gap NoSnapshot. It is "" without that gap.
func (c *Counts) UnusedAdvice() string {
	idle := c.idleSnapshotCode()
	if len(idle) == 0 {
		return ""
	}
	_, declared := c.Snapshots.Unused.names()
	entries := strings.Join(append(declared, idle...), `", "`)
	return `if production never runs that snapshot code, write under [snapshots]: unused = ["` + entries + `"]`
}
