package register

import (
	"raftsim/faults"
	"raftsim/internal/register/abd"
	"raftsim/internal/run/disk"
	"raftsim/network"
)

// Counts counts the events of a run.
type Counts struct {
	Crashes, PowerLosses, Restarts, Panics, Halts uint64
	// Delayed: messages that arrived at a paused machine.
	Delayed uint64
	// Absences: servers that stayed down for half of the final phase.
	Absences uint64

	Invoked, Completed, Abandoned uint64 // operations
	Reads, Writes                 uint64 // completed operations by kind
	// ReadsAgreed: reads whose majority had the same version, so that no second phase was needed.
	ReadsAgreed            uint64
	ReadsWrittenBack       uint64
	WritesHelped           uint64 // reads that wrote back the version of an unfinished write
	Ties                   uint64 // stores of another version with the same counter
	Superseded             uint64 // stores of an older version
	Repeats, LateAnswers   uint64 // of clients
	Stores, Files, Refused uint64 // of replicas

	Sent    [8]uint64  // by abd.Kind
	Moments [16]uint64 // by abd.Moment
	Network network.Stats
	Faults  faults.Counts
	Disk    disk.Stats // summed over servers
}

// Number is one of the counters that only a register has. Its name never changes.
type Number struct {
	Group string
	Name  string
	Count uint64
	Doc   string // what is counted, in one short sentence
}

// Numbers returns the counters that only a register has, in the order of a report.
func (c *Counts) Numbers() []Number {
	all := []Number{
		{"register", "reads_completed", c.Reads, "reads that were answered"},
		{"register", "writes_completed", c.Writes, "writes that were answered"},
		{"register", "reads_agreed", c.ReadsAgreed, "reads whose majority had the same version, and which wrote nothing back"},
		{"register", "reads_written_back", c.ReadsWrittenBack, "reads that wrote the newest version back to a majority before they were answered"},
		{"register", "writes_helped", c.WritesHelped, "reads that wrote back the version of an unfinished write"},
		{"register", "ties_broken", c.Ties, "stores that met another version with the same counter"},
		{"register", "stores", c.Stores, "newer versions that replicas stored"},
		{"register", "stores_superseded", c.Superseded, "stores of a version older than the replica's"},
		{"register", "stores_refused", c.Refused, "messages that replicas did not answer because too many responses waited"},
		{"register", "messages_repeated", c.Repeats, "messages that clients sent again"},
		{"register", "answers_late", c.LateAnswers, "responses that arrived too late or twice"},
		{"register", "files_begun", c.Files, "files that replicas began"},
	}
	for m, name := range abd.MomentNames() {
		all = append(all, Number{"moments", "moment_" + name, c.Moments[m], abd.MomentDocs()[m]})
	}
	for k, name := range abd.KindNames() {
		all = append(all, Number{"sent", "sent_" + name, c.Sent[k], abd.KindDocs()[k]})
	}
	return all
}

// addReplica adds the counters of a replica's process.
func (c *Counts) addReplica(s abd.Stats) {
	c.Stores += s.Stores
	c.Superseded += s.Superseded
	c.Ties += s.Ties
	c.Files += s.Files
	c.Refused += s.Refused
}
