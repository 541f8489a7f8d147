package record

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/sim"
)

// Record is one run. It needs neither the program nor the catalogue that made it.
type Record struct {
	Summary
	Events []Event // in the order of their numbers, which is that of time
}

// Summary says what ran, and how it ended.
type Summary struct {
	System   string // "raft", or the name of another protocol
	Build    string // of the program under test; "" if the system has no builds
	Scenario string
	Seed     uint64
	Case     string // the seed file of the run
	// Searched: the case is known to come from a search for a smaller case.
	Searched bool
	// CutShort: the case comes from a search for a smaller case that did not finish.
	CutShort bool
	// Command begins a command that can run the case; "" if every simrun can.
	Command string
	// Given has what the case has and a calm run does not have: its lines and its options.
	Given                    []Event
	Noisy                    bool // the seed draws faults, besides the lines of the case
	ListedOperations         bool // clients do only the operations in the lines
	Servers, Spares, Clients int
	Processes                []Process // in the order of their ids

	Verdict    string    // pass, inconclusive or violation
	Undecided  string    // why the run is inconclusive; may be empty
	Findings   []Finding // the first one names the run
	Exemptions []string  // the names of the exemptions that judges used
	Digest     uint64
	Steps      uint64
	FaultsEnd  sim.Time
	End        sim.Time
	Counters   []Value // those that are not zero
	// Accounts has the operations of clients for checkers of histories; nil if the system keeps none.
	Accounts []checker.Account

	// A long run does not fit: see Writer.Limit. Dropped is the number of events that are left out. The
	// record has all events from WholeFrom to WholeUntil.
	Dropped               uint64
	WholeFrom, WholeUntil sim.Time
}

// Process is a process of a run.
type Process struct {
	Name string // "n1"
	Role string // server, client, or other
}

// Finding is a violation, and its place in the record.
type Finding struct {
	checker.Violation
	Promise string // the sentence of the rule
	// Shows is the number of the event that shows the violation: the first wrong answer, or else the
	// event of the kind "violation". If the stage did not hear of it in time, it is the last event of its step.
	Shows uint64
	// Contradicts has the numbers of the events that Violation.Against names, ascending. An operation
	// has two: its beginning, and its end if it has one.
	Contradicts []uint64
}

// Event is one thing that happened.
type Event struct {
	Number uint64 // from 1; numbers are missing where a long record leaves events out
	Step   uint64 // of the kernel; 0 between two steps, or if it is not known
	At     sim.Time
	Proc   string // "n1", "c2"; "" for the run itself
	Kind   string
	// Cause is the number of the event that caused it; 0 if that is not known. What a process does in a
	// step has the first event of that step as its cause.
	Cause  uint64
	Values []Value
	Text   string // for people, without the process: "votes for n2 in term 3"; may be empty
}

// Value is a named value: an int64, a string, a []int64 or a []string.
type Value struct {
	Name string
	Is   any
}

// Value returns the value with a name, or nil.
func (e *Event) Value(name string) any {
	for i := range e.Values {
		if e.Values[i].Name == name {
			return e.Values[i].Is
		}
	}
	return nil
}

// Int returns the number with a name, or 0.
func (e *Event) Int(name string) int64 {
	n, _ := e.Value(name).(int64)
	return n
}

// Str returns the string with a name, or "".
func (e *Event) Str(name string) string {
	s, _ := e.Value(name).(string)
	return s
}

// Ints returns the list of numbers with a name, or nil.
func (e *Event) Ints(name string) []int64 {
	list, _ := e.Value(name).([]int64)
	return list
}

// Strs returns the list of strings with a name, or nil.
func (e *Event) Strs(name string) []string {
	list, _ := e.Value(name).([]string)
	return list
}

// append adds an event. The built-in function would copy a long list four times as often.
func (r *Record) append(e *Event) {
	if len(r.Events) == cap(r.Events) {
		r.Events = slices.Grow(r.Events, len(r.Events))
	}
	r.Events = append(r.Events, *e)
}

// Index returns the position in Events of the event with a number, or -1 if the record lacks it.
func (r *Record) Index(number uint64) int {
	if i := number - 1; i < uint64(len(r.Events)) && r.Events[i].Number == number {
		return int(i)
	}
	if all := uint64(len(r.Events)); all > 0 { // a long record lacks only old events
		if i := all - 1 - (r.Events[all-1].Number - number); i < all && r.Events[i].Number == number {
			return int(i)
		}
	}
	i, found := slices.BinarySearchFunc(r.Events, number, func(e Event, n uint64) int { return cmp.Compare(e.Number, n) })
	if !found {
		return -1
	}
	return i
}

// Event returns the event with a number, or nil if the record lacks it.
func (r *Record) Event(number uint64) *Event {
	if i := r.Index(number); i >= 0 {
		return &r.Events[i]
	}
	return nil
}

// Role returns the role of a process, or "" for an unknown name.
func (s *Summary) Role(proc string) string {
	for _, p := range s.Processes {
		if p.Name == proc {
			return p.Role
		}
	}
	return ""
}
