package enginecmd

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/gotest"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// testReport implements subject.Reporter. Its lines are like those of go test, or of go test -json.
type testReport struct {
	*testCommand
	packages map[string]*testedPackage // by scenario
	details  map[campaign.Run]string   // for Details
}

type testedPackage struct {
	*gotest.System
	leftOut   int // files
	begun     bool
	last      gotest.Counts
	left      string // about the first seed that has left tests, or has no verdict
	undecided uint64 // seeds whose tests ran, and that have no verdict
}

// testEvent is a line of go test -json.
type testEvent struct {
	Time    time.Time
	Action  string
	Package string  `json:",omitempty"`
	Test    string  `json:",omitempty"`
	Elapsed float64 `json:",omitempty"` // seconds of virtual time
	Output  string  `json:",omitempty"`
	// Key and Value are those of t.Attr.
	Key   string `json:",omitempty"`
	Value string `json:",omitempty"`
	// ImportPath takes the place of Package in the events of a build. FailedBuild repeats it at the end of the package.
	ImportPath  string `json:",omitempty"`
	FailedBuild string `json:",omitempty"`
	// These are in one event for each finding, before the end of its package.
	Finding string `json:",omitempty"`
	Class   string `json:",omitempty"`
}

func (r *testReport) event(w io.Writer, p *testedPackage, e testEvent) {
	e.Time, e.Package = time.Now(), p.Package.Name
	if r.json {
		_ = json.NewEncoder(w).Encode(e) // an error shows when the report is written
	} else {
		_, _ = io.WriteString(w, e.Output)
	}
}

func (r *testReport) print(w io.Writer, p *testedPackage, text string) {
	for line := range strings.Lines(text) {
		r.event(w, p, testEvent{Action: "output", Output: line})
	}
}

// IsBrief implements subject.Reporter.
func (r *testReport) IsBrief() bool {
	return !r.verbose && !r.json && r.cmd.Flag("format").Value.String() == "text"
}

// prose returns a sentence as lines. Only the brief form wraps it.
func (r *testReport) prose(indent, text string) string {
	if r.IsBrief() {
		return summary.Wrapped(indent, text)
	}
	return indent + text + "\n"
}

// HaltRunsAt lets package cli stop all runs after a signal.
func (r *testReport) HaltRunsAt(halt sim.Stopper) {
	for _, p := range r.packages {
		p.Halt = halt
	}
}

// Ran implements subject.Reporter.
func (r *testReport) Ran(w io.Writer, run campaign.Run, res *scenarios.Result) {
	p := r.packages[run.Scenario]
	if r.json { // w would hold all events of the run in memory, to keep them apart from a line of progress; -json has none
		direct := bufio.NewWriter(r.out)
		defer direct.Flush()
		w = direct
	}
	if !p.begun {
		p.begun = true
		r.event(w, p, testEvent{Action: "start"})
	}
	p.last = gotest.CountsOf(res.Own)
	undecided := res.Verdict == scenarios.Inconclusive && p.last.Passed+p.last.Failed > 0
	p.undecided += evidence.One(undecided)
	if p.left == "" && (undecided || res.Evidence.TestsLeft.Sum() > 0 || len(res.Evidence.NotBegun) > 0) {
		p.left = r.prose("    ", fmt.Sprintf("seed %d: %s", run.Seed, sim.Printable(res.Undecided)))
	}
	if p.Verbose {
		r.print(w, p, fmt.Sprintf("=== SEED  %d\n", run.Seed))
		r.output(w, p, run.Seed, res)
	}
}

// output passes on the output of a run. A test can run in several starts of the program; after a failure it cannot pass.
func (r *testReport) output(w io.Writer, p *testedPackage, seed uint64, res *scenarios.Result) {
	var open []string
	failed := make(map[string]bool)
	end := func(e testEvent) {
		open = slices.DeleteFunc(open, func(test string) bool { return test == e.Test })
		if e.Action == "fail" || failed[e.Test] { // tools show only the output of the test
			e.Action, failed[e.Test] = "fail", true
			r.event(w, p, testEvent{Action: "output", Test: e.Test, Output: "    repeat: " + r.repetition(p.Package, seed, r.flags) + "\n"})
		}
		r.event(w, p, e)
	}
	for _, v := range slices.Concat(res.Violations, res.Known) {
		for test := v.Test; test != ""; test = test[:max(0, strings.LastIndexByte(test, '/'))] {
			failed[test] = true
		}
	}
	gotest.ReadOutput(res.Output, func(l gotest.Line) {
		action := testEvent{Action: l.Action, Test: l.Test, Elapsed: l.Seconds, Key: l.Key, Value: l.Value}
		text := testEvent{Action: "output", Test: l.Test, Output: l.Text + "\n"}
		switch {
		case l.Hidden():
		case l.Action == gotest.ActionCut:
			if slices.Contains(open, l.Test) {
				end(testEvent{Action: "fail", Test: l.Test})
			}
		case l.Action == "run" && slices.Contains(open, l.Test): // it was cut off
			r.event(w, p, text)
		case l.Action == "run":
			open = append(open, l.Test)
			fallthrough
		case l.Action == "cont", l.Action == gotest.ActionAttr:
			r.event(w, p, action)
			r.event(w, p, text)
		case l.Action == "":
			if text.Test == "" && len(open) > 0 {
				text.Test = open[len(open)-1]
			}
			r.event(w, p, text)
		case l.Action == "pause":
			r.event(w, p, text)
			r.event(w, p, action)
		default:
			r.event(w, p, text)
			end(action)
		}
	})
	for len(open) > 0 { // the program has ended in them
		end(testEvent{Action: "fail", Test: open[len(open)-1]})
	}
}
