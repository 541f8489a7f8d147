package export

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/sim"
)

// stepTime is how long a step takes in the trace. In virtual time it takes none, but a viewer ties an
// arrow to the slice that is there at the time of its end.
const stepTime = sim.Time(1000)

// Perfetto writes a trace for Perfetto and chrome://tracing. Each process of the run has its steps,
// servers also have their states, and clients their operations. Arrows are messages.
func Perfetto(w io.Writer, r *explain.Recording) error {
	t := trace{w: bufio.NewWriterSize(w, blockSize), end: r.Result.Virtual, pids: make(map[string]int), tids: make(map[[2]string]int)}
	t.w.WriteString(`{"displayTimeUnit":"ms","traceEvents":[`)
	t.thread(faults, faults) // first in the picture
	t.states(r.States)
	t.operations(r)
	t.steps(r)
	t.disturbances(r)
	t.w.WriteString("\n]}\n")
	return t.w.Flush()
}

// faults is the process with the disturbances and the violations.
const faults = "faults"

type trace struct {
	w      *bufio.Writer
	events int
	end    sim.Time
	pids   map[string]int    // by name; for lookups only
	tids   map[[2]string]int // by the names of the process and the row
}

func (t *trace) add(e traceEvent) {
	if t.events++; t.events > 1 {
		t.w.WriteByte(',')
	}
	t.w.WriteByte('\n')
	t.w.Write(e.appendTo(t.w.AvailableBuffer())) // an error comes again with Flush
}

// thread returns a row of a process. It names both when it sees them first.
func (t *trace) thread(process, row string) (pid, tid int) {
	if pid = t.pids[process]; pid == 0 {
		pid = len(t.pids) + 1
		t.pids[process] = pid
		t.add(traceEvent{Name: "process_name", Phase: phaseMetadata, Process: pid, Arguments: arguments{textual("name", process)}})
		t.add(traceEvent{Name: "process_sort_index", Phase: phaseMetadata, Process: pid, Arguments: arguments{numeric("sort_index", uint64(pid))}})
	}
	if tid = t.tids[[2]string{process, row}]; tid == 0 {
		tid = len(t.tids) + 1
		t.tids[[2]string{process, row}] = tid
		t.add(traceEvent{Name: "thread_name", Phase: phaseMetadata, Process: pid, Thread: tid, Arguments: arguments{textual("name", row)}})
		t.add(traceEvent{Name: "thread_sort_index", Phase: phaseMetadata, Process: pid, Thread: tid, Arguments: arguments{numeric("sort_index", uint64(tid))}})
	}
	return pid, tid
}

func (t *trace) slice(process, row, category, name string, from, to sim.Time, details arguments) {
	pid, tid := t.thread(process, row)
	t.add(traceEvent{Name: name, Category: category, Phase: phaseSlice, Time: from, Duration: to - from, Process: pid, Thread: tid, Arguments: details})
}

// states writes how long each server was in which state.
func (t *trace) states(list []explain.State) {
	var servers []string
	for _, s := range list {
		if !slices.Contains(servers, s.Proc) {
			servers = append(servers, s.Proc)
		}
	}
	for _, server := range servers {
		var last *explain.State
		for i := range list {
			if s := &list[i]; s.Proc == server {
				t.state(last, s.At)
				last = s
			}
		}
		t.state(last, t.end)
	}
}

func (t *trace) state(s *explain.State, until sim.Time) {
	if s != nil && until > s.At {
		t.slice(s.Proc, "state", "state", s.Text, s.At, until, nil)
	}
}

// operations writes the operations of clients. Those that overlap are in different rows. An operation
// without an answer ends when its client begins the next one.
func (t *trace) operations(r *explain.Recording) {
	ends := make(map[string]sim.Time) // of the last operation in a row; for lookups only
	for i := range r.Accounts {
		a := &r.Accounts[i]
		client, from, to := fmt.Sprintf("c%d", a.Client), r.Times.Of(a.Begun), t.end
		details := arguments{textual("operation", fmt.Sprintf("c%d#%d", a.Client, a.Seq))}
		if a.Return != 0 {
			to = r.Times.Of(a.Ended)
			details = append(details, textual("answer", answerText(a)))
		} else if next := slices.IndexFunc(r.Accounts[i+1:], func(b checker.Account) bool { return b.Client == a.Client }); next >= 0 {
			to = r.Times.Of(r.Accounts[i+1+next].Begun)
		}
		row := "operations"
		for n := 2; ends[client+row] > from; n++ {
			row = fmt.Sprintf("operations %d", n)
		}
		ends[client+row] = to
		t.slice(client, row, "operation", strings.TrimSpace(a.Verb+" "+text(a.Asked)), from, to, details)
	}
}

// text shows a value to people.
func text(value any) string {
	switch v := value.(type) {
	case nil:
		return ""
	case string:
		return sim.Printable(v)
	case []any:
		var words []string
		for _, item := range v {
			if item != nil {
				words = append(words, text(item))
			}
		}
		return strings.Join(words, " ")
	}
	return sim.Printable(fmt.Sprintf("%+v", value))
}

func answerText(a *checker.Account) string {
	switch {
	case a.Failed:
		return "an error, without effect"
	case a.Refused && a.Shown:
		return "refused, found " + text(a.Found)
	case a.Refused:
		return "refused"
	}
	return text(a.Answer)
}

// steps writes the steps of processes, and an arrow for each message. A step is drawn after the
// previous step of its process, and after the step that sent its message. So it can begin later than
// its virtual time, and no two steps of a process share a time. Arrows end in the middle of a step.
func (t *trace) steps(r *explain.Recording) {
	type drawn struct {
		process string
		from    sim.Time
	}
	free := make(map[string]sim.Time) // the end of the last step of a process; for lookups only
	byStep := make([]drawn, r.Result.Steps+1)
	var details arguments
	arrowEnd := func(e traceEvent, at drawn) {
		e.Name, e.Category, e.Time = "message", "message", at.from+stepTime/2
		e.Process, e.Thread = t.thread(at.process, "steps")
		t.add(e)
	}
	for i := range r.Moments {
		m := &r.Moments[i]
		if m.Proc == "" {
			continue
		}
		step, sender := drawn{m.Proc, max(m.At, free[m.Proc])}, byStep[m.Sent]
		if sender.process != "" {
			step.from = max(step.from, sender.from+stepTime)
		}
		free[m.Proc] = step.from + stepTime
		details = details[:0]
		if m.Step != 0 {
			byStep[m.Step] = step
			if m.Told != "" {
				details = append(details, textual("event", m.Line))
			}
			details = append(details, numeric("step", m.Step))
		}
		if step.from != m.At {
			details = append(details, argument{name: "virtual time in µs", number: string(appendMicros(nil, m.At))})
		}
		t.slice(m.Proc, "steps", "step", cmp.Or(m.Told, m.Line), step.from, step.from+stepTime, details)
		if sender.process != "" {
			id := strconv.FormatUint(m.Step, 10)
			arrowEnd(traceEvent{Phase: phaseSend, ID: id}, sender)
			arrowEnd(traceEvent{Phase: phaseReceive, Bind: "e", ID: id}, step)
		}
	}
}

// disturbances writes faults and violations.
func (t *trace) disturbances(r *explain.Recording) {
	pid, tid := t.thread(faults, faults)
	for i := range r.Moments {
		m := &r.Moments[i]
		if m.Step == 0 && m.Proc == "" {
			e := traceEvent{Name: m.Told, Category: "fault", Phase: phaseInstant, Scope: "t", Time: m.At, Process: pid, Thread: tid, Arguments: arguments{textual("line", m.Line)}}
			if m.Line == "" { // the faults end, or the run
				e.Category, e.Arguments = "run", nil
			}
			if m.For > 0 {
				e.Phase, e.Scope, e.ID = phaseBegin, "", fmt.Sprint(i)
				t.add(e)
				e.Phase, e.Time, e.Arguments = phaseEnd, m.At+m.For, nil
			}
			t.add(e)
		}
		for _, v := range m.Breaks {
			t.violation(&v, m.At)
		}
	}
	for i := range r.Result.Violations {
		if v := &r.Result.Violations[i]; v.Step == 0 || v.Step > r.Result.Steps {
			t.violation(v, t.end)
		}
	}
}

func (t *trace) violation(v *checker.Violation, at sim.Time) {
	pid, tid := t.thread(faults, faults)
	t.add(traceEvent{
		Name: v.Signature(), Category: "violation", Phase: phaseInstant, Scope: "g", Time: at, Process: pid, Thread: tid,
		Arguments: arguments{textual("violation", campaign.ViolationLine(*v))},
	})
}
