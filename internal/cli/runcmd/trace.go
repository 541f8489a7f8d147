package runcmd

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/usage"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// listen prepares o so that the next run of c prints its trace or its story, and marks the steps
// that break rules. For the marks it makes the run once before, because some judges look at the
// whole history at the end. rule is the violation that a seed file records, or "".
func (a *app) listen(c *scenarios.Case, trace, story bool, stopAt, rule string, hang time.Duration, o *scenarios.RunOptions) (*lineTracer, error) {
	t := a.tracer()
	v, err := a.Catalogue().Vocabulary(c.Scenario)
	if err != nil {
		return nil, err
	}
	t.names = v.AppendProc
	if !trace && !story && stopAt == "" {
		return t, nil
	}
	if trace {
		t.captureLog()
	}
	if err = a.findBroken(t, c, hang); err == nil {
		err = t.stopBefore(stopAt, rule)
	}
	if err != nil {
		t.releaseLog()
		return nil, err
	}
	if a.Source() != nil && stopAt != "" {
		stopsProgram := a.Source().StopBefore(t.waitAt, t.waitIn)
		if stopsProgram {
			t.waitAt = 0
		}
	}
	switch {
	case trace:
		o.Tracer = t
		t.logged = true
	case story:
		o.Tracer = marker{t}
		t.tells, t.whole = true, a.Verbose()
	default:
		o.Tracer = waiter{t}
	}
	if story {
		o.Narrator = t
	}
	return t, nil
}

// findBroken runs a case to find out which steps break rules.
func (a *app) findBroken(t *lineTracer, c *scenarios.Case, hang time.Duration) error {
	defer a.Busy(console.FirstSilence, "making a first run, to find the steps that break rules")()
	res, err := campaign.Guarded(a.Catalogue(), c, scenarios.RunOptions{}, hang)
	if errors.As(err, new(*campaign.HangError)) {
		fmt.Fprintln(a.Err(), "the run did not end within --hang; running it again to write what happens before that")
		return nil
	} else if err != nil {
		return err
	}
	t.broken = byStep(res.Violations)
	return nil
}

// lineTracer writes one line per event. A run that does not end may still write while the command
// ends, so there is a lock.
type lineTracer struct {
	lock   sync.Mutex
	w      *bufio.Writer
	broken []checker.Violation // not marked yet, by step
	tells  bool                // a story alone: its lines come later than the events that they tell
	due    []checker.Violation // marked once the story has told all up to them
	marked map[string]bool     // rules
	whole  bool                // the story goes on when the run breaks no other rule any more
	over   bool                // it does not
	paint  func(console.Colour, string) string

	names  func(dst []byte, id sim.ProcID) []byte
	event  sim.Event // that is being delivered
	logged bool      // lines that the code under test logs are written
	unlog  func()    // gives the log package its output back; nil if it has it

	waitIn sim.ProcID // the server of the violation at waitAt, or 0
	waitAt uint64     // the step before which the run waits for a debugger; 0 for none
	input  io.Reader
	notes  io.Writer
}

// mark writes which violations belong to the steps up to this one.
func (t *lineTracer) mark(n uint64, at sim.Time) {
	for len(t.broken) > 0 && t.broken[0].Step <= n {
		v := t.broken[0]
		v.At = int64(at)
		t.broken = t.broken[1:]
		if t.tells {
			t.due = append(t.due, v)
		} else {
			t.writeMark(v)
		}
	}
}

func (t *lineTracer) writeMark(v checker.Violation) {
	if t.marked == nil {
		t.marked = make(map[string]bool)
	}
	t.marked[v.Signature()] = true
	fmt.Fprintf(t.w, "%s %s\n", t.paint(console.Red, "!!"), campaign.ViolationLine(v))
}

// end writes what is left, of the end of the run.
func (t *lineTracer) end() error {
	t.releaseLog()
	t.lock.Lock()
	defer t.lock.Unlock()
	for _, v := range append(t.due, t.broken...) {
		if !t.over {
			t.writeMark(v)
		}
	}
	return t.w.Flush()
}

// stop writes what there is of a run that has failed, and ignores the rest of it.
func (t *lineTracer) stop() {
	t.releaseLog()
	t.lock.Lock()
	defer t.lock.Unlock()
	for _, v := range t.due {
		t.writeMark(v)
	}
	t.w.Flush() // the failure of the run is the error that counts
	t.w = bufio.NewWriter(io.Discard)
}

// marker writes nothing of a run but the marks.
type marker struct{ *lineTracer }

// Step implements sim.Tracer.
func (m marker) Step(n uint64, ev sim.Event, _ []byte, _ uint64) {
	m.wait(n)
	m.lock.Lock()
	defer m.lock.Unlock()
	m.mark(n, ev.At)
}

// Disturbed implements sim.DisturbanceTracer.
func (marker) Disturbed(sim.Time, []byte) {}

// Step implements sim.Tracer.
func (t *lineTracer) Step(n uint64, ev sim.Event, line []byte, _ uint64) {
	t.wait(n)
	t.lock.Lock()
	defer t.lock.Unlock()
	t.event = ev
	t.w.WriteString(strconv.FormatUint(n, 10))
	t.w.WriteByte(' ')
	t.w.WriteString(ev.At.String())
	t.w.WriteByte(' ')
	t.w.Write(line)
	t.w.WriteByte('\n')
	t.mark(n, ev.At)
}

// Tell implements contract.Narrator.
func (t *lineTracer) Tell(line []byte) {
	t.lock.Lock()
	defer t.lock.Unlock()
	if t.over {
		return
	}
	for len(t.due) > 0 && begunAfter(line, t.due[0].At) {
		t.writeMark(t.due[0])
		t.due = t.due[1:]
		t.over = !t.whole && !slices.ContainsFunc(append(t.due, t.broken...), func(v checker.Violation) bool { return !t.marked[v.Signature()] })
		if t.over {
			fmt.Fprintln(t.w, "The run goes on, and breaks no other rule. -v tells the rest.")
			return
		}
	}
	t.w.Write(line)
	t.w.WriteByte('\n')
}

// begunAfter reports whether a line of a story begins with a later time, like "  2.788724", which
// is in seconds. Pictures and the rest of long lines begin with none.
func begunAfter(line []byte, at int64) bool {
	clock, _, _ := bytes.Cut(bytes.TrimLeft(line[:min(len(line), storyClock)], " "), []byte(" "))
	seconds, micros, ok := bytes.Cut(clock, []byte("."))
	s, err := strconv.ParseInt(string(seconds), 10, 64)
	us, e := strconv.ParseInt(string(micros), 10, 64)
	return ok && err == nil && e == nil && s*1_000_000+us > at/1000
}

// storyClock is the length of the longest time at the start of a line of a story.
const storyClock = 20

// Disturbed implements sim.DisturbanceTracer. The mark distinguishes disturbances from the actions
// of processes.
func (t *lineTracer) Disturbed(at sim.Time, line []byte) {
	t.lock.Lock()
	defer t.lock.Unlock()
	fmt.Fprintf(t.w, "! %s %s\n", at, line)
}

// tracer returns one to stdout, or to stderr where stdout is for a document.
func (a *app) tracer() *lineTracer {
	out := a.Out()
	if a.IsDocument() {
		out = a.Err()
	}
	return &lineTracer{paint: a.Paint, w: bufio.NewWriterSize(out, 1<<16), input: os.Stdin, notes: a.Err()}
}

// captureLog takes the output of package log, and so that of log/slog as it is set by default,
// which is where code of a user's own state machine writes. Nothing is written of the first run,
// which only finds out what breaks.
func (t *lineTracer) captureLog() {
	output, flags := log.Writer(), log.Flags()
	t.unlog = func() {
		log.SetOutput(output)
		log.SetFlags(flags)
	}
	log.SetOutput(t)
	log.SetFlags(flags &^ (log.Ldate | log.Ltime | log.Lmicroseconds)) // virtual time takes its place
}

func (t *lineTracer) releaseLog() {
	if t.unlog != nil {
		t.unlog()
		t.unlog = nil
	}
}

// Write implements io.Writer for package log: it writes lines with the virtual time and the process
// that logs them.
func (t *lineTracer) Write(text []byte) (int, error) {
	t.lock.Lock()
	defer t.lock.Unlock()
	for line := range bytes.Lines(text) {
		t.writeLog(t.event.To, string(bytes.TrimRight(line, "\n")))
	}
	return len(text), nil
}

// Logged takes a line of a real server or client.
func (t *lineTracer) Logged(who sim.ProcID, line string) {
	t.lock.Lock()
	defer t.lock.Unlock()
	t.writeLog(who, line)
}

func (t *lineTracer) writeLog(who sim.ProcID, line string) {
	if t.logged {
		fmt.Fprintf(t.w, "> %s %s %s\n", t.event.At, t.names(nil, who), sim.Printable(line))
	}
}

// waiter writes nothing of a run, and waits before a step.
type waiter struct{ *lineTracer }

// Step implements sim.Tracer.
func (w waiter) Step(n uint64, _ sim.Event, _ []byte, _ uint64) { w.wait(n) }

// Disturbed implements sim.DisturbanceTracer.
func (waiter) Disturbed(sim.Time, []byte) {}

// stopBefore sets the step before which the run waits: a number, or AtViolation. If the run breaks
// this rule, it waits for that, and otherwise for the first violation.
func (t *lineTracer) stopBefore(step, rule string) (err error) {
	switch {
	case step == "":
	case step != usage.AtViolation:
		if t.waitAt, err = strconv.ParseUint(step, 10, 64); err != nil || t.waitAt == 0 {
			return fmt.Errorf("--stop-at %q: must be the number of a step, as traces have it, or %s", step, usage.AtViolation)
		}
	case len(t.broken) == 0:
		return errors.New("--stop-at violation: the run breaks no rule")
	default:
		at := slices.IndexFunc(t.broken, func(v checker.Violation) bool { return v.Signature() == checker.CurrentSignature(rule) })
		v := t.broken[max(at, 0)]
		t.waitAt, t.waitIn = v.Step, sim.ProcID(v.Node)
	}
	return nil
}

// wait lets a user attach a debugger before a step.
func (t *lineTracer) wait(step uint64) {
	if step != t.waitAt {
		return
	}
	t.lock.Lock()
	t.w.Flush() // an error comes again at the end
	t.lock.Unlock()
	fmt.Fprintf(t.notes, "step %d is next. Attach a debugger (dlv attach %d), set breakpoints, and press Enter here\n", step, os.Getpid())
	_, _ = bufio.NewReader(t.input).ReadString('\n')
}

// State implements sim.StateTracer. The mark tells what became of a server from what happened to
// it.
func (t *lineTracer) State(s sim.State, line []byte) { fmt.Fprintf(t.w, "= %s %s\n", s.At, line) }

// State implements sim.StateTracer.
func (marker) State(sim.State, []byte) {}

// State implements sim.StateTracer.
func (waiter) State(sim.State, []byte) {}
