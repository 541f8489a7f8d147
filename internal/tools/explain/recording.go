package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Recording is a run as a list of moments, for other tools.
type Recording struct {
	Result  *scenarios.Result
	Moments []Moment
	States  []State // of servers, by time
	// Accounts has the operations of clients, nil if the application does not keep them.
	Accounts []checker.Account
}

// Moment is a step of a process, something that happened to a process between two steps, or a
// disturbance.
type Moment struct {
	At   sim.Time
	Step uint64 // 0 between two steps
	Proc string // "n1", "c2"; "" for a disturbance and for what the simulator itself does
	// Strikes has the servers that a disturbance strikes.
	Strikes []string
	// Told says what happened, in words. It is "" for a step that changed nothing worth telling.
	Told string
	// Line is what the process received, as in a trace, or the disturbance as in a seed file.
	Line string
	// Sent is the step in which another process sent the message that arrives now; 0 for none.
	Sent   uint64
	Breaks []checker.Violation
	For    sim.Time // how long a disturbance lasts; 0 if it has no length of its own
}

// State is the state of a server from a time on: "leads term 3", "down".
type State struct {
	At   sim.Time
	Proc string
	Text string
}

// Record runs a case once. The recording has the whole run, however long it is.
func Record(cat *scenarios.Catalogue, c *scenarios.Case) (*Recording, error) {
	rec, res, err := scenarios.NewRunner(cat).Record(c, &record.Writer{Limit: math.MaxInt}, nil)
	if err != nil {
		return nil, err
	}
	r := RecordingOf(rec)
	r.Result = res
	return r, nil
}

// RecordingOf returns the moments of a record. The result has only the verdict, the violations, the
// digest and the length of the run. If the record leaves events out, the first moment says so.
func RecordingOf(rec *record.Record) *Recording {
	res := &scenarios.Result{Undecided: rec.Undecided, Digest: rec.Digest, Steps: rec.Steps, Virtual: rec.End, InOrder: true}
	res.Verdict, _ = scenarios.ParseVerdict(rec.Verdict)
	for i := range rec.Findings {
		res.Violations = append(res.Violations, rec.Findings[i].Violation)
	}
	if len(res.Violations) > 0 {
		res.Signature = res.Violations[0].Signature()
	}
	m := momentList{Recording: &Recording{Result: res, Accounts: rec.Accounts}, record: rec, last: make(map[string]uint64), sent: make(map[uint64]uint64), state: make(map[string]string)}
	if rec.Dropped > 0 {
		m.Moments = append(m.Moments, Moment{Told: fmt.Sprintf("the record leaves out %d events: it is whole from %v to %v", rec.Dropped, rec.WholeFrom, rec.WholeUntil)})
	}
	for i := range rec.Events {
		m.add(&rec.Events[i])
	}
	for _, v := range res.Violations {
		if v.Step > 0 && v.Step <= rec.Steps && !slices.ContainsFunc(m.Moments, func(at Moment) bool { return at.Step == v.Step }) {
			m.Moments = append(m.Moments, Moment{At: rec.End, Told: fmt.Sprintf("the record leaves out step %d", v.Step), Breaks: []checker.Violation{v}})
		}
	}
	m.Moments = append(m.Moments, Moment{At: rec.End, Told: "the end"})
	return m.Recording
}

// momentList turns events into moments.
type momentList struct {
	*Recording
	record *record.Record
	step   uint64            // the newest step
	stepAt int               // the position of its moment
	last   map[string]uint64 // by process: its newest step
	sent   map[uint64]uint64 // by the event of a message: the newest step of its sender by then
	state  map[string]string // by process
}

func (m *momentList) add(e *record.Event) {
	if e.Step > m.step {
		m.beginStep(e)
	}
	switch {
	case e.Kind == kind.Sent:
		m.sent[e.Number] = m.last[e.Proc]
	case e.Kind == kind.Step && e.Str("what") == "faults-end":
		m.Moments = append(m.Moments, Moment{At: e.At, Told: faultsEnd})
	case e.Kind == kind.Fault:
		fault := Moment{At: e.At, Strikes: e.Strs("strikes"), Told: e.Text, Line: e.Str("line")}
		if e.Int("timed") == 1 {
			fault.For = sim.Time(e.Int("for"))
		}
		m.Moments = append(m.Moments, fault)
	case e.Kind == kind.State:
		if m.state[e.Proc] != e.Text {
			m.state[e.Proc] = e.Text
			m.States = append(m.States, State{At: e.At, Proc: e.Proc, Text: e.Text})
		}
	case e.Kind == kind.Violation || e.Kind == kind.Situation || e.Text == "":
	case e.Step != 0 && e.Proc != "" && e.Proc == m.Moments[m.stepAt].Proc:
		told := &m.Moments[m.stepAt].Told
		*told = strings.TrimPrefix(*told+"; "+words(e), "; ")
	default:
		m.Moments = append(m.Moments, Moment{At: e.At, Proc: e.Proc, Told: words(e)})
	}
}

func words(e *record.Event) string {
	if e.Kind == kind.Log {
		return "writes: " + e.Text
	}
	return e.Text
}

func (m *momentList) beginStep(e *record.Event) {
	step := Moment{At: e.At, Step: e.Step, Proc: e.Proc, Line: e.Str("line")}
	if e.Kind == kind.Delivered && e.Str("from") != e.Proc {
		step.Sent = m.sent[e.Cause]
	}
	for _, v := range m.Result.Violations {
		if v.Step == e.Step {
			step.Breaks = append(step.Breaks, v)
		}
	}
	m.step, m.stepAt, m.last[e.Proc] = e.Step, len(m.Moments), e.Step
	m.Moments = append(m.Moments, step)
}
