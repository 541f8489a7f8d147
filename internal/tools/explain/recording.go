package explain

import (
	"fmt"
	"math"
	"slices"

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
	Times   StepTimes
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

// StepTimes has the time of each step by its number. A step without events has the time of the one before it.
type StepTimes []sim.Time

// Of returns the time of a step.
func (t StepTimes) Of(step uint64) sim.Time {
	if len(t) == 0 {
		return 0
	}
	return t[min(step, uint64(len(t)-1))]
}

// Note notes the time of an event's step. It is a record.Filter that keeps no event.
func (t *StepTimes) Note(e *record.Event) bool {
	for uint64(len(*t)) < e.Step {
		*t = append(*t, t.Of(e.Step))
	}
	if e.Step > 0 && uint64(len(*t)) == e.Step {
		*t = append(*t, e.At)
	}
	return false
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
	m := NewRecorder()
	for i := range rec.Events {
		m.Add(&rec.Events[i])
	}
	return m.Finish(rec)
}

// NotInMoments has the details that a Recorder does not read.
const NotInMoments = record.Messages | record.States

// Recorder turns events into moments while a run is made or read, so that the events need no memory.
type Recorder struct {
	recording Recording
	step      uint64            // the newest step
	stepAt    int               // the position of its moment
	last      map[string]uint64 // by process: its newest step
	sent      map[uint64]uint64 // by the event of a message: the newest step of its sender by then
	state     map[string]string // by process
	invoked   []invocation
}

// invocation is the place of the text of an operation, which record.Writer.Extend can make longer.
type invocation struct {
	number              uint64
	moment, end, length int
}

// NewRecorder returns a recorder for one run.
func NewRecorder() *Recorder {
	return &Recorder{last: make(map[string]uint64), sent: make(map[uint64]uint64), state: make(map[string]string)}
}

// Add adds the next event. It is a record.Filter that keeps the few events that Finish needs.
func (m *Recorder) Add(e *record.Event) bool {
	if e.Step > m.step {
		m.beginStep(e)
	}
	switch {
	case e.Kind == kind.Sent:
		m.sent[e.Number] = m.last[e.Proc]
	case e.Kind == kind.Step && e.Str("what") == "faults-end":
		m.begin(Moment{At: e.At, Told: faultsEnd})
	case e.Kind == kind.Fault:
		fault := Moment{At: e.At, Strikes: e.Strs("strikes"), Told: e.Text, Line: e.Str("line")}
		if e.Int("timed") == 1 {
			fault.For = sim.Time(e.Int("for"))
		}
		m.begin(fault)
	case e.Kind == kind.State:
		if m.state[e.Proc] != e.Text {
			m.state[e.Proc] = e.Text
			m.recording.States = append(m.recording.States, State{At: e.At, Proc: e.Proc, Text: e.Text})
		}
	case e.Kind != kind.Violation && e.Kind != kind.Situation && e.Text != "":
		m.tell(e)
	}
	return e.Kind == kind.Invoked
}

// begin adds a moment, and returns its position.
func (m *Recorder) begin(moment Moment) int {
	all := m.recording.Moments
	if len(all) == cap(all) { // append would copy a long list four times as often
		all = slices.Grow(all, len(all))
	}
	m.recording.Moments = append(all, moment)
	return len(all)
}

// tell adds the text of an event to its step, or as a moment of its own.
func (m *Recorder) tell(e *record.Event) {
	at := m.stepAt
	if e.Step == 0 || e.Proc == "" || e.Proc != m.recording.Moments[at].Proc {
		at = m.begin(Moment{At: e.At, Proc: e.Proc})
	}
	told := &m.recording.Moments[at].Told
	if *told != "" {
		*told += "; "
	}
	*told += words(e)
	if e.Kind == kind.Invoked {
		m.invoked = append(m.invoked, invocation{number: e.Number, moment: at, end: len(*told), length: len(e.Text)})
	}
}

// Finish is RecordingOf for the record whose events Add has got.
func (m *Recorder) Finish(rec *record.Record) *Recording {
	r := new(m.recording)
	for _, o := range slices.Backward(m.invoked) {
		told := &r.Moments[o.moment].Told
		if more := rec.Event(o.number).Text[o.length:]; more != "" {
			*told = (*told)[:o.end] + more + (*told)[o.end:]
		}
	}
	r.Result, r.Accounts = resultOf(rec), rec.Accounts
	if rec.Dropped > 0 {
		told := fmt.Sprintf("the record leaves out %d events: it is whole from %v to %v", rec.Dropped, rec.WholeFrom, rec.WholeUntil)
		r.Moments = slices.Insert(r.Moments, 0, Moment{Told: told})
	}
	for _, v := range r.Result.Violations {
		if v.Step == 0 || v.Step > rec.Steps {
			continue
		}
		if at := slices.IndexFunc(r.Moments, func(at Moment) bool { return at.Step == v.Step }); at >= 0 {
			r.Moments[at].Breaks = append(r.Moments[at].Breaks, v)
		} else {
			r.Moments = append(r.Moments, Moment{At: rec.End, Told: fmt.Sprintf("the record leaves out step %d", v.Step), Breaks: []checker.Violation{v}})
		}
	}
	r.Moments = append(r.Moments, Moment{At: rec.End, Told: "the end"})
	return r
}

func resultOf(rec *record.Record) *scenarios.Result {
	res := &scenarios.Result{Undecided: rec.Undecided, Digest: rec.Digest, Steps: rec.Steps, Virtual: rec.End, InOrder: true}
	res.Verdict, _ = scenarios.ParseVerdict(rec.Verdict)
	for i := range rec.Findings {
		res.Violations = append(res.Violations, rec.Findings[i].Violation)
	}
	if len(res.Violations) > 0 {
		res.Signature = res.Violations[0].Signature()
	}
	return res
}

func words(e *record.Event) string {
	if e.Kind == kind.Log {
		return "writes: " + e.Text
	}
	return e.Text
}

func (m *Recorder) beginStep(e *record.Event) {
	step := Moment{At: e.At, Step: e.Step, Proc: e.Proc, Line: e.Str("line")}
	if e.Kind == kind.Delivered && e.Str("from") != e.Proc {
		step.Sent = m.sent[e.Cause]
	}
	m.recording.Times.Note(e)
	m.step, m.last[e.Proc] = e.Step, e.Step
	m.stepAt = m.begin(step)
}
