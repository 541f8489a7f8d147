package explain

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/seedflags"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Explanation is why a run breaks a rule.
type Explanation struct {
	Violation checker.Violation
	// Shrunk is false for a case with random faults, or with so many disturbances that shrinking it
	// should help.
	Shrunk  bool
	Needs   []string // what the case has and a calm run does not have, in sentences
	Events  []Event  // the causal past of the violation, in order; the last one breaks the rule
	Promise string   // the sentence of the rule
	Servers []string // the state of each server at a standstill, or when a wrong answer arrives
	Past    []uint64 // the numbers of all steps in the causal past, ascending
	Broken  []string // sentences about the step that broke it and the earlier event that it contradicts
	// Key has the few events that show the cause, in order: those that the violation contradicts, the
	// deciding faults and milestones, and the violation.
	Key []Event

	// Operations are those of clients that contradict each other, or that got no answer, by their
	// beginnings. Why says why they cannot all be right; it is "" if the record does not show that.
	Operations []Operation
	Why        string
	// Votes says for two leaders, and for similar violations, which votes each winner had. The further lines of a text are items.
	Votes []string
	// Snapshots names the last snapshot that the real server with the wrong state has loaded. SnapshotSteps has the numbers of their events.
	Snapshots     []string
	SnapshotSteps []uint64
	// Stack has the frames of a program that failed by itself: its own first, then those of the runtime.
	// At a standstill, it says where the goroutines of programs wait.
	Stack []string
	// Losses says for a crash what the last power loss took from which file, and which write failed last.
	Losses []string
	// Waits has the open operations and connections of each process at a standstill. Errors counts the errors that clients got.
	Waits, Errors []string
	// Stopped is when the answers stopped at a standstill. It is 0 if the violation names no operation without an answer.
	Stopped sim.Time
	// Unanswered says which operations that is about, if others still get answers: "get of c1". Otherwise it is "".
	Unanswered string
	// LastLines has the last distinct log lines of a server that crashed, or of all servers at a standstill.
	LastLines []Event
	// Excerpts has the few events that a reader needs first, such as the last warnings of a process that has crashed.
	Excerpts []Excerpt
	// LeftOut says which events the record lacks; "" if it is whole.
	LeftOut string
	// Rare has the log lines that passing runs lack. It is nil without logs of real servers.
	Rare *Rare

	// Story has the events that the text shows for real servers, in order. Its main part begins at Since.
	Story []Event
	Since sim.Time
	// Names has the names in the violation that servers log, and the other names of the same things.
	Names []string
	// Followed has the events with the words that were passed to Following, and the ends of their processes.
	Followed []Event

	rows       []row    // of Story
	followed   []string // the words of Followed
	goroutines []goroutines
	drawsLogs  bool // Servers is a picture of logs
	real       bool // the servers are those of a cluster.toml
	odd        odd
	tenures    []tenure
	reports    *reports // nil unless a reported state breaks the rule
	wholeNeeds []string // Needs of a Go test for TextOptions.All
	channels   []string // of a Go test

	removals, refusals []string // of a core; see entries.go
}

// Event is an action of a process, or a disturbance, at one point in virtual time.
type Event struct {
	Number uint64 // of its event in the record; of the first one, if it tells all that a step did
	At     sim.Time
	Procs  []string // "n1", "c2"; none for the run itself
	From   string   // the process whose message caused it; "" for none
	Sent   sim.Time // when that message was sent, if it took unusually long; else 0
	Text   string
	Times  int // how often the process did the same again soon after
	// Disturbance: the event is a fault, and Procs are those that it strikes.
	Disturbance bool
	// Contradicted: the violation contradicts this event.
	Contradicted bool
	// Log: Text is a line that the program wrote.
	Log bool
	// Breaks: the event breaks the rule. Text has the values that the judge compared.
	Breaks bool
	On     string // with Breaks: the message that the server handled, "an append"; "" for none

	until sim.Time // the last of Times
	name  bool     // a power loss takes a whole file, or brings one back
	files int      // further files that the same power loss changes
	tie   bool     // with Breaks: the event contradicts another one, and either may be the wrong one
	traits
}

// traits is what the kind and the values of an event say about its weight.
type traits struct {
	same       string // equal for events that repeat each other
	fault      string // the name of a disturbance
	server     bool   // Procs are servers
	fromServer bool
	mark       int64       // 1 for a milestone, -1 for routine
	life       bool        // a process starts or ends, or its disk loses data
	of         operationID // the operation that the violation names and the event belongs to
	failed     bool        // an attempt of a client fails
	end        bool        // a process ends
	loss       bool        // a power loss changes a file
	torn       bool        // a file has other bytes, and not just its previous contents
	power      bool        // a machine loses power
	resumes    bool        // a pause ends
	wipe       bool        // a server gets an empty disk
	leads      bool        // a server becomes the leader
	effect     string      // of a fault that ends a process: "is killed"
	major      bool        // a fault of servers or links, and not of one message or file
	matters    bool        // a lost file that findDamages has found, or a wipe or log line with a name from the violation
	foreign    bool        // a log line with only other names
	continues  bool        // an indented log line without a kind of its own, such as a frame of a stack
	operation  bool        // it belongs to an operation of a client
	subject    bool        // it is about the entry or an operation that the violation names
}

// ErrPasses says that a run breaks no rule, or not the one that was asked for.
var ErrPasses = errors.New("the run breaks no rule: there is nothing to explain")

// Explain runs a case and explains the first violation with this signature or identity; "" is the
// rule that names the run.
func Explain(cat *scenarios.Catalogue, c *scenarios.Case, signature string) (*Explanation, error) {
	r, _, err := scenarios.NewRunner(cat).Record(c, &record.Writer{Without: Unread}, nil)
	if err != nil {
		return nil, err
	}
	return FromRecord(r, signature)
}

// FromRecord is Explain for the record of a run.
func FromRecord(r *record.Record, signature string) (*Explanation, error) {
	return Following(r, signature, nil)
}

// Following is FromRecord, and also collects the events that have one of some words, in upper or lower case.
func Following(r *record.Record, signature string, words []string) (*Explanation, error) {
	at := slices.IndexFunc(r.Findings, func(f record.Finding) bool {
		return signature == "" || f.Signature() == signature || f.HasIdentity(signature)
	})
	if at < 0 {
		return nil, ErrPasses
	}
	f := &r.Findings[at]
	if r.Index(f.Shows) < 0 {
		return nil, fmt.Errorf("the record lacks event %d, which shows the violation", f.Shows)
	}
	e := &Explanation{
		Violation: f.Violation, Shrunk: shrunk(&r.Summary), LeftOut: leftOut(&r.Summary),
		Promise: cmp.Or(f.Promise, "This rule is the scenario's own, and has no description."),
	}
	if f.Promise == "" && isAssertion(&f.Violation) {
		e.Promise = "Each assertion in the code of the programs holds."
	}
	h := newHistory(r, f)
	e.Operations, e.Why = h.operations()
	h.findPast()
	h.leaveOutSkippedFaults()
	h.findNumbers(e.Operations)
	h.findNames(e.Operations)
	e.odd, e.real, e.Names = h.findOdd(e.Operations, e.Shrunk), r.System == realServers, h.names
	h.beginAtHarm(&e.odd, e.Shrunk)
	if e.real {
		h.findDamages(&e.odd, e.Operations)
	}
	e.Past, e.Events, e.Needs = h.steps(), h.events(), h.needs(e.Shrunk)
	last := h.breaking()
	e.Events, e.Broken = append(e.Events, last), h.broken(&last)
	if e.Why != "" {
		e.Broken = append(e.Broken, strings.Split(e.Why, "\n")...)
	}
	repeatsLast := func(k Event) bool { return k.At == last.At && strings.Join(k.Procs, ",")+" "+k.Text == last.Text }
	e.Key = append(slices.DeleteFunc(h.key(), repeatsLast), last)
	e.tenures, e.Votes = h.tenures(last), h.votes()
	e.addDetails(h, last)
	e.addReports(h)
	e.addExcerpts(h)
	e.removals, e.refusals = h.removals(), h.refusals()
	if e.real {
		e.Snapshots = h.snapshots(e.Operations)
		e.SnapshotSteps = h.snapshotSteps
		e.tellStory()
	}
	if len(words) > 0 {
		e.Followed, e.followed = h.follow(words)
	}
	return e, nil
}

// addDetails adds the parts that only some kinds of violations have.
func (e *Explanation) addDetails(h *history, last Event) {
	f := h.finding
	switch {
	case h.System == seedflags.GoTest:
		e.Needs, e.Stack, e.LastLines = h.testNeeds(false), h.testStacks(), h.testLog(e.Shrunk)
		e.wholeNeeds = h.testNeeds(true)
		e.channels = h.testChannels()
	case h.shows.Kind == kind.Completed && len(e.Operations) > 0:
		e.Servers, e.drawsLogs = h.states()
	case f.Property == checker.Crash:
		e.Stack, e.Losses, e.LastLines = h.stack(), h.losses(), h.lastLines(last.Procs, linesBeforeCrash, anyLine)
	case f.Property == checker.Liveness, f.Property == checker.Bound && e.real:
		e.Servers, e.drawsLogs = h.states()
		e.goroutines, e.Stopped, e.Unanswered = h.goroutines(), h.stopped(), h.unanswered()
		for _, g := range e.goroutines {
			e.Stack = append(e.Stack, g.String())
		}
		e.Waits, e.Errors, e.LastLines = h.waits(), h.errors(), h.lastLines(h.servers(), linesAtStandstill, anyLine)
	}
	e.Rare = h.rare(e)
}

func leftOut(s *record.Summary) string {
	if s.Dropped == 0 {
		return ""
	}
	return fmt.Sprintf("The run is too long for its record, which leaves out %s. It has all events from %s to %s. The cause may lie outside of that time.",
		sentences.Counted(int(s.Dropped), "event"), seconds(s.WholeFrom), seconds(s.WholeUntil))
}
