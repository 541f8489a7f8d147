package exits

// This file finds the threads of a binary that die in a handler of the program, whatever its words are. A thread that
// catches an exception, logs it and returns makes the same calls. So the user must declare that. A thread that ends without a trace is not checked.

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/crash/logs"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/output"
	"raftsim/sim"
)

// threads is the native.ThreadWatcher of a process. Its times are those of Watch.Awake.
type threads struct {
	watch  *Watch
	living map[int64]*thread
	ended  []*thread // the oldest first
	bursts []*burst  // that are not yet checked, the oldest first
	// traceUntil is when a server that has given up must have written its trace, or 0.
	traceUntil int64
	errorUntil int64 // an error of the disk is recent until then
	aborter    *thread
	logged     []byte // in a Go program: by goroutines that have just got such an error
	pause      int64  // the longest one between an error and the abort that it explains
}

type thread struct {
	socketCalls int
	lastBursts  map[string]*burst // by their files
	hasEnded    bool
	end         int64
	errorUntil  int64  // for its own errors
	sinceError  []byte // its output while any error was recent

	// reactsUntil is when a pause has separated the thread from its last error of the disk. Other work than logging sets it to 0.
	reactsUntil   int64
	abortsAtError bool   // it has sent SIGABRT before that time
	goroutine     uint64 // that has got the error, in a Go program
}

// burst is what a thread has written to one file without a pause, and without using a socket in between.
type burst struct {
	writer      *thread
	file        string // "" for the standard output and error
	text        []byte // nil after its check
	first, last int64
	socketCalls int // of the writer, before it
}

// burstGap is the longest pause within a burst.
const burstGap = int64(50 * time.Millisecond)

func (w *Watch) watchThreads(c *native.Config) {
	w.threads = &threads{watch: w, living: map[int64]*thread{}, pause: burstGap}
	c.Threads, w.reactions = w.threads, w.threads
	c.Output = func(b []byte) {
		w.threads.written("", b)
		w.output.Written(b)
	}
	c.FileWritten = func(name string, b []byte) {
		w.threads.written(name, b)
		w.output.FileWritten(name, b)
	}
}

func (ts *threads) now() int64 { return ts.watch.Awake() }

func (ts *threads) current() *thread { return ts.withID(ts.watch.process().Caller()) }

func (ts *threads) withID(id int64) *thread {
	if ts.living[id] == nil {
		ts.living[id] = &thread{lastBursts: map[string]*burst{}}
	}
	return ts.living[id]
}

func (ts *threads) UsesSocket() {
	t := ts.current()
	t.socketCalls++
	ts.watch.takeRecovered()
	if ts.watch.recovery.isNew { // a handler may respond before it logs its panic
		return
	}
	t.sinceError, t.errorUntil, t.reactsUntil = nil, 0, 0 // it has gone on after the error
}

func (ts *threads) Ends() {
	t := ts.current()
	t.hasEnded, t.end = true, ts.now()
	ts.ended = append(ts.ended, t)
	delete(ts.living, ts.watch.process().Caller())
}

func (ts *threads) written(file string, text []byte) {
	if !ts.watch.isUp() || len(text) == 0 {
		return
	}
	ts.noteWrite(file, text)
	if bytes.IndexByte(text, 0) >= 0 {
		return
	}
	t, now := ts.current(), ts.now()
	b := t.lastBursts[file]
	if b == nil || !b.goesOnWith(text, now) {
		b = &burst{writer: t, file: file, first: now, socketCalls: t.socketCalls}
		t.lastBursts[file] = b
		ts.bursts = append(ts.bursts, b)
	}
	b.text, b.last = append(b.text, text...), now
	if now < ts.errorUntil && len(t.sinceError) < output.Kept && output.IsLog(file, b.text) {
		t.sinceError = append(t.sinceError, text...)
	}
}

func (b *burst) goesOnWith(text []byte, now int64) bool {
	if b.text == nil || len(b.text) > output.Kept {
		return false
	}
	isInEntry := b.text[len(b.text)-1] != '\n' || text[0] == ' ' || text[0] == '\t'
	return isInEntry || now-b.last <= burstGap && b.socketCalls == b.writer.socketCalls
}

// check checks the bursts that are a timeout old, or all if the process is over. end is that of judgeRecovered.
func (ts *threads) check(end *ending, isOver bool) {
	timeout, now := int64(ts.watch.config.Timeout), ts.now()
	for len(ts.bursts) > 0 && (isOver || now-ts.bursts[0].last > timeout) {
		ts.checkBurst(ts.bursts[0], end)
		if end != nil {
			end.caught = append(end.caught, ts.bursts[0].caught()...)
		}
		ts.bursts[0].text = nil
		ts.bursts = ts.bursts[1:]
	}
	oldest := now
	if len(ts.bursts) > 0 {
		oldest = ts.bursts[0].first
	}
	for len(ts.ended) > 0 && ts.ended[0].end < oldest-timeout {
		ts.ended = ts.ended[1:]
	}
}

func (ts *threads) checkBurst(b *burst, end *ending) {
	w, writer, timeout := ts.watch, b.writer, int64(ts.watch.config.Timeout)
	writerEnds := writer.hasEnded && writer.end-b.last <= timeout
	isForOther := slices.ContainsFunc(ts.ended, func(t *thread) bool { return b.mayBeFor(t, timeout) })
	if !writerEnds && !isForOther {
		return
	}
	isLastWork := writerEnds && b.socketCalls == writer.socketCalls
	for _, r := range b.caught() {
		switch {
		case end != nil && strings.HasSuffix(end.mark, r.Trace.Mark): // the exit has its own check
		case isLastWork && r.Trace.OfRuntime() && !w.config.Role.MayRecover.Covers(r.Text()):
			r.Trace.Ends, r.Trace.File = logs.EndsThread, b.file
			w.checkTrace(*r.Trace)
		default:
			w.doubtReport(r)
		}
	}
}

// MayWriteTrace reports whether a binary that has given up gets another turn. A fault may excuse its end, but not the
// trace that follows the line of gives_up. The next turn is due at a time.
func (w *Watch) MayWriteTrace(due sim.Time) bool {
	if w.threads == nil {
		return false
	}
	if w.threads.traceUntil == 0 {
		if _, excused := w.exemption(gaveUpWith(w.output.GaveUp())); !excused {
			return false
		}
		w.threads.traceUntil = w.Awake() + burstGap
		w.trouble.extend(burstGap)
	}
	left := w.threads.traceUntil - w.Awake()
	return int64(due-w.run.Kernel.Now()) < left
}

func (b *burst) caught() []logs.Report {
	return slices.DeleteFunc(logs.Reports(string(b.text)), func(r logs.Report) bool { return r.Trace.Ends != logs.EndsNothing })
}

// mayBeFor reports whether an asynchronous logger may have written a burst for a thread that has ended.
func (b *burst) mayBeFor(t *thread, timeout int64) bool {
	isNear := b.first-timeout <= t.end && t.end <= b.last+burstGap
	bothLogForThemselves := t.lastBursts[b.file] != nil && b.writer.socketCalls > 0
	return isNear && !bothLogForThemselves
}

// undeclared has what may_recover lacks in a run. One message has it all, so that one edit is enough.
type undeclared struct {
	first string // who wrote what
	parts []string
}

// doubtReport makes the run inconclusive, unless may_recover declares the report.
func (w *Watch) doubtReport(r logs.Report) {
	const mostParts = 20
	if w.config.Role.MayRecover.Covers(r.Text()) {
		w.run.Exempt(checker.ExemptExitAllowed)
		return
	}
	u, part := &w.config.Doubts.undeclared, strconv.Quote(r.Declaration())
	if u.first == "" {
		u.first = fmt.Sprintf("a thread of %s ended near %.300q", w.name(), strings.TrimSpace(r.Text()))
	}
	if len(u.parts) < mostParts && !slices.Contains(u.parts, part) {
		u.parts = append(u.parts, part)
	}
}

func (u undeclared) doubt() string {
	if u.first == "" {
		return ""
	}
	return fmt.Sprintf("%s, and may have failed. If the server expects each of these, add may_recover = [%s] to [[server]]",
		u.first, strings.Join(u.parts, ", "))
}
