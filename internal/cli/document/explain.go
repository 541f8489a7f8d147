package document

import (
	"raftsim/internal/tools/explain"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// ExplainReport is why a run breaks a rule. The violation is in Report.Violations.
type ExplainReport struct {
	Shrunk  bool          `json:"shrunk"` // false: look for a smaller case first
	Needs   []string      `json:"needs"`  // what the failure needs, in sentences
	Events  []EventReport `json:"events"` // all that can have had a part in the violation, in order
	Promise string        `json:"promise"`
	Broken  []string      `json:"broken"`            // sentences about the step that broke the promise
	Servers []string      `json:"servers,omitempty"` // their states at a standstill, or when a wrong answer arrives

	Key        []EventReport     `json:"key"`                  // the few events that show the cause
	Operations []operationReport `json:"operations,omitempty"` // that contradict each other, or that got no answer
	Why        string            `json:"why,omitempty"`        // they cannot all be right
	Stack      []string          `json:"stack,omitempty"`      // of a crash; the frames of the program come first
	Losses     []string          `json:"losses,omitempty"`     // what the last power loss before a crash took
	Waits      []string          `json:"waits,omitempty"`      // which process waits for which one at a standstill
	Errors     []string          `json:"errors,omitempty"`     // that clients got at a standstill, counted
	LastLines  []EventReport     `json:"last_lines,omitempty"` // of the logs, at a crash or a standstill
	LeftOut    string            `json:"left_out,omitempty"`   // which events the record of a long run lacks

	Rare     *rareReport   `json:"rare,omitempty"`     // the log lines that passing runs lack
	Story    []EventReport `json:"story,omitempty"`    // the events that the text shows for real servers
	SinceNS  int64         `json:"since_ns,omitempty"` // where the main part of the story begins
	Names    []string      `json:"names,omitempty"`    // that the story follows through the logs
	Followed []EventReport `json:"followed,omitempty"` // the events with a word of --follow
}

// EventReport is an action of a process, or a disturbance.
type EventReport struct {
	AtNS        int64    `json:"at_ns"`          // -1 for the end of the run
	Processes   []string `json:"processes"`      // "n1", "c2"; none for the run itself
	From        string   `json:"from,omitempty"` // the process whose message caused it
	Text        string   `json:"text"`
	Repeated    int      `json:"repeated,omitempty"` // how often the process did the same again soon after
	Disturbance bool     `json:"disturbance,omitempty"`
	Breaks      bool     `json:"breaks,omitempty"` // the event breaks the rule

	Number       uint64 `json:"number"`                 // of the event in the record of the run
	Contradicted bool   `json:"contradicted,omitempty"` // the violation contradicts the event
	Log          bool   `json:"log,omitempty"`          // the text is a log line of the program
}

// operationReport is an operation as its client saw it.
type operationReport struct {
	Name    string   `json:"name"` // "c2#4"
	What    string   `json:"what"`
	Answer  string   `json:"answer"`
	BeganNS int64    `json:"began_ns"`
	EndedNS int64    `json:"ended_ns"` // -1 without an answer
	Servers []string `json:"servers"`  // that handled it; the one that answered is the last
	Wrong   bool     `json:"wrong,omitempty"`
}

// OfExplanation reports why a run breaks a rule.
func OfExplanation(s *record.Summary, e *explain.Explanation) *Report {
	r := &ExplainReport{
		Shrunk: e.Shrunk, Needs: append([]string{}, e.Needs...), Events: eventReports(e.Events), Promise: e.Promise,
		Broken: append([]string{}, e.Broken...), Servers: e.Servers, Key: eventReports(e.Key), Why: e.Why, Stack: e.Stack,
		Losses: e.Losses, Waits: e.Waits, Errors: e.Errors, LastLines: eventReports(e.LastLines), LeftOut: e.LeftOut,
		Story: eventReports(e.Story), SinceNS: int64(e.Since), Names: e.Names, Followed: eventReports(e.Followed),
	}
	r.Rare = rareReportOf(e.Rare)
	for _, o := range e.Operations {
		r.Operations = append(r.Operations, operationReport{
			Name: o.Name, What: o.What, Answer: o.Answer, BeganNS: int64(o.Began), EndedNS: timeOrNever(o.Ended),
			Servers: append([]string{}, o.Servers...), Wrong: o.Wrong,
		})
	}
	return &Report{
		Verdict: scenarios.Violation.String(), Signature: e.Violation.Signature(), Scenario: s.Scenario, Seed: scenarios.FormatSeed(s.Seed),
		Digest: scenarios.FormatDigest(s.Digest), Violations: []Violation{ViolationOf(e.Violation)}, Explain: r,
	}
}

func eventReports(events []explain.Event) []EventReport {
	all := []EventReport{}
	for _, e := range events {
		all = append(all, EventReport{
			AtNS: timeOrNever(e.At), Processes: append([]string{}, e.Procs...), From: e.From, Text: e.Text, Repeated: e.Times,
			Disturbance: e.Disturbance, Breaks: e.Breaks, Number: e.Number, Contradicted: e.Contradicted, Log: e.Log,
		})
	}
	return all
}

func timeOrNever(at sim.Time) int64 {
	if at == sim.Never {
		return -1
	}
	return int64(at)
}

// rareReport is an explain.Rare.
type rareReport struct {
	Runs       uint64           `json:"passing_runs"`
	OtherBuild bool             `json:"other_build,omitempty"`
	Lines      []rareLineReport `json:"lines"`
	Lost       string           `json:"lost,omitempty"`
}

type rareLineReport struct {
	EventReport
	Runs uint64 `json:"passing_runs"`
}

func rareReportOf(r *explain.Rare) *rareReport {
	if r == nil {
		return nil
	}
	report := &rareReport{Runs: r.Runs, OtherBuild: r.OtherBuild, Lines: []rareLineReport{}, Lost: r.Lost}
	for _, l := range r.Lines {
		report.Lines = append(report.Lines, rareLineReport{EventReport: eventReports([]explain.Event{l.Event})[0], Runs: l.Runs})
	}
	return report
}
