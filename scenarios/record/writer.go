package record

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// Writer collects the events of one run. The zero value is ready. It needs no kernel: without a Clock,
// the time is that of the last call of Begin.
//
// A world has a nil writer unless a tool wants a record. Test that before a call, because the values
// of a call allocate memory.
type Writer struct {
	// Vocabulary names the processes. Without it, they are named by their ids.
	Vocabulary *sim.Vocabulary
	// Clock returns the virtual time. Package stage sets it.
	Clock func() sim.Time
	// Words says what a disturbance does, for package stage. It may be nil.
	Words func(sim.Disturbance) string
	// Limit bounds the memory of the events, in bytes; 0 is 256 MiB. At the limit, the writer drops the
	// oldest events. After KeepPast it drops new ones instead. Log lines get a sixteenth, and at least 16 MiB.
	Limit int
	// Stream is called with each new event, which is valid during the call. It may be nil.
	Stream func(*Event)
	// Filter gets the events of each step when that step ends. With it, the writer has no Limit. It may be nil.
	Filter Filter
	// Without has the details that the run may leave out.
	Without Details
	// Observer is for package stage. It may be nil.
	Observer Observer
	// NoBuild leaves Summary.Build empty. That hash can need programs that the case never starts.
	NoBuild bool

	record Record
	number uint64
	names  []any // by process: its name as the value of an event, or nil
	after  []func()
	// violations has the numbers of the events of that kind, which always stay.
	violations []uint64
	// What began last: a step, or something between two steps.
	at          sim.Time
	step, cause uint64
	unused      sim.ProcID // the process of a step that has no event yet, or 0

	sifted     int // the number of events that Filter has kept
	size       int
	logSize    int // the part of size that log lines have
	keepsPast  bool
	keepsAfter sim.Time
}

// Observer reads the state of a run at times of its choice. It must not change the run.
type Observer interface {
	Next() sim.Time // sim.Never if it wants no further call
	Observe()       // follows all events up to and including that time
}

// Name returns the name of a process: "n1". Process 0 is the run itself, and has the name "".
func (w *Writer) Name(id sim.ProcID) string { return w.nameValue(id).(string) }

// nameValue returns the name of a process as a value, which all events share.
func (w *Writer) nameValue(id sim.ProcID) any {
	if missing := int(id) + 1 - len(w.names); missing > 0 {
		w.names = append(w.names, make([]any, missing)...)
	}
	switch {
	case w.names[id] != nil:
	case id == 0:
		w.names[id] = ""
	case w.Vocabulary != nil:
		w.names[id] = string(w.Vocabulary.AppendProc(nil, id))
	default:
		w.names[id] = fmt.Sprint(id)
	}
	return w.names[id]
}

// AddProcess declares a process. Its role is server, client or other.
func (w *Writer) AddProcess(id sim.ProcID, role string) {
	w.record.Processes = append(w.record.Processes, Process{w.Name(id), role})
}

// Add adds what a process does in the current step, and returns the number of the event. values are
// pairs of a name and a value. A value is a whole number, a bool (1 or 0), a time or duration (in ns), a
// string, a sim.ProcID (its name), or a list of int64, uint64, string or sim.ProcID. Anything else
// becomes its text. Add copies lists, and quotes what is not printable in the text.
func (w *Writer) Add(proc sim.ProcID, kind, text string, values ...any) uint64 {
	w.use()
	return w.add(w.cause, proc, kind, text, values)
}

// AddEffect is Add for an event that another event has caused.
func (w *Writer) AddEffect(cause uint64, proc sim.ProcID, kind, text string, values ...any) uint64 {
	w.use()
	return w.add(cause, proc, kind, text, values)
}

// Begin ends the current step, and adds the event that begins the next one. That event is the cause of
// those that Add adds then. step is 0 for something between two steps, such as a fault.
func (w *Writer) Begin(step uint64, at sim.Time, cause uint64, proc sim.ProcID, kind, text string, values ...any) uint64 {
	w.endStep()
	w.step, w.at, w.unused = step, max(at, w.at), 0
	w.cause = w.add(cause, proc, kind, text, values)
	return w.cause
}

// BeginIfUsed is Begin for a step that gets its first event only when another event is added to it.
func (w *Writer) BeginIfUsed(step uint64, at sim.Time, proc sim.ProcID) {
	w.endStep()
	w.step, w.at, w.cause, w.unused = step, max(at, w.at), 0, proc
}

// use prepares the current step for a further event.
func (w *Writer) use() {
	w.passTime()
	if w.unused != 0 && w.step != 0 {
		w.cause = w.add(0, w.unused, kind.Step, "", []any{"what", "other", "line", ""})
	}
	w.unused = 0
}

// Extend appends words to the text of an earlier event, and to its string with a name. Stream does not hear of it.
func (w *Writer) Extend(number uint64, name, words string) {
	if e := w.record.Event(number); e != nil {
		e.Text += words
		if at := slices.IndexFunc(e.Values, func(v Value) bool { return v.Name == name }); at >= 0 {
			e.Values[at].Is = e.Str(name) + words
		}
		w.size += 2 * len(words)
	}
}

// AfterStep makes the writer call f when a step has ended, and at the end of the run. f can add what
// the step has changed, such as states. Its events belong to that step, although the clock may have gone on.
func (w *Writer) AfterStep(f func()) { w.after = append(w.after, f) }

// Current returns the event that began the current step, or nil.
func (w *Writer) Current() *Event { return w.record.Event(w.cause) }

func (w *Writer) endStep() {
	clock, after := w.Clock, w.after
	w.Clock, w.after = nil, nil
	for _, f := range after {
		f()
	}
	w.Clock, w.after = clock, after
	w.sift()
}

// passTime ends the current step if the clock has gone on.
func (w *Writer) passTime() {
	if w.Clock == nil {
		return
	}
	if now := w.Clock(); now > w.at {
		w.endStep()
		w.at, w.step, w.cause = now, 0, 0
	}
}

func (w *Writer) add(cause uint64, proc sim.ProcID, kind, text string, values []any) uint64 {
	w.number++
	e := Event{Number: w.number, Step: w.step, At: w.at, Proc: w.Name(proc), Kind: kind, Cause: cause, Text: sim.Printable(text)}
	if len(values) > 1 {
		e.Values = make([]Value, len(values)/2)
		for i := range e.Values {
			name, _ := values[2*i].(string)
			e.Values[i] = Value{name, w.plain(values[2*i+1])}
		}
	}
	if e.isViolation() {
		w.violations = append(w.violations, e.Number)
	}
	if w.keep(&e) && w.Stream != nil {
		w.Stream(&w.record.Events[len(w.record.Events)-1])
	}
	return e.Number
}

// plain returns a value in one of the four types that records have.
func (w *Writer) plain(value any) any {
	switch v := value.(type) {
	case int64, string:
		return value
	case int:
		return int64(v)
	case uint64:
		return int64(v)
	case uint32:
		return int64(v)
	case uint8:
		return int64(v)
	case sim.Time:
		return int64(v)
	case time.Duration:
		return int64(v)
	case bool:
		if v {
			return int64(1)
		}
		return int64(0)
	case sim.ProcID:
		return w.nameValue(v)
	case []int64:
		return slices.Clone(v)
	case []string:
		return slices.Clone(v)
	case []uint64:
		list := make([]int64, len(v))
		for i, n := range v {
			list[i] = int64(n)
		}
		return list
	case []sim.ProcID:
		list := make([]string, len(v))
		for i, id := range v {
			list[i] = w.Name(id)
		}
		return list
	}
	return fmt.Sprint(value)
}

// Step implements sim.Tracer, for a world without a stage. With a Clock it does nothing.
func (w *Writer) Step(n uint64, ev sim.Event, line []byte, _ uint64) {
	if w.Clock == nil {
		w.Begin(n, ev.At, 0, ev.To, kind.Step, "", "what", "other", "line", string(line))
	}
}

// Finish ends the last step, and returns the record. It takes the summary of the run, and adds the
// processes, the places of the findings, and what is left out. The writer cannot be used again.
func (w *Writer) Finish(s Summary) *Record {
	w.endStep()
	w.Clock, w.after, w.step, w.cause, w.at = nil, nil, 0, 0, max(w.at, s.End)
	r := &w.record
	s.Processes, s.Dropped, s.WholeFrom, s.WholeUntil = r.Processes, r.Dropped, r.WholeFrom, r.WholeUntil
	s.WholeUntil = cmp.Or(s.WholeUntil, w.at)
	r.Summary = s
	r.Findings = slices.Clone(s.Findings)
	if len(r.Findings) == 0 {
		return r
	}
	operations := r.operations()
	for i := range r.Findings {
		w.place(&r.Findings[i], operations)
	}
	return r
}
