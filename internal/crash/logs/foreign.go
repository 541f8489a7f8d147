package logs

// This file explains the end of a foreign program, which is one with code that is not Go.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"
)

var (
	// foreignLevel matches a level anywhere in a line, because the long name of a thread may come first.
	foreignLevel = regexp.MustCompile(`\b(TRACE|DEBUG|DBG|INFO|NOTICE|WARN|WARNING|ERR|ERROR|SEVERE|CRITICAL|FATAL|EMER)\b`)
	otherLevels  = map[string]level{"SEVERE": failure, "EMER": fatal}
	leaves       = regexp.MustCompile(`(?i)\b(exit|halt|terminat|abort|shutt)ing\b`)
)

// ForeignEntries is Entries for a foreign program. A trace belongs to the warning or error before it, or else is an entry.
func ForeignEntries(output string) (all []Entry) {
	lines, next := linesOf(output), 0
	addUntil := func(end int) {
		for _, e := range Entries(strings.Join(lines[next:end], "\n") + "\n") {
			e.Later, e.foreign = e.Later+len(lines)-end, true
			all = append(all, e)
		}
	}
	for _, t := range tracesIn(lines) {
		addUntil(t.first)
		root, _, _ := strings.Cut(t.Text, "\n")
		e := Entry{Line: root, Later: len(lines) - 1 - t.first, Stack: t.Stack, trace: &t}
		if last := len(all) - 1; last >= 0 && all[last].trace == nil && t.Ends == EndsNothing {
			before := all[last]
			before.parse()
			if before.level >= warning {
				e.Later, e.level, all = before.Later, before.level, all[:last]
			}
		}
		all, next = append(all, e), t.end
	}
	addUntil(len(lines))
	return all
}

// takeForeignLevel sets the level, and returns the text after it.
func (e *Entry) takeForeignLevel(text string) string {
	if at := foreignLevel.FindStringIndex(text); at != nil {
		name := text[at[0]:at[1]]
		e.level, text = cmp.Or(levelOf(name), otherLevels[name]), text[at[1]:]
	}
	return strings.NewReplacer("|", " ", ":", ": ").Replace(text)
}

// ForeignCauseOf is CauseOf for ForeignEntries. Many programs log an exception, and then the same last words for each
// failure. The exception is then the cause.
func ForeignCauseOf(entries []Entry, age func(later int) time.Duration, timeout time.Duration) *Cause {
	c := CauseOf(entries, age, timeout)
	if c == nil || c.trace != nil {
		return c
	}
	within := instant
	if leaves.MatchString(c.Mark) && !complains.MatchString(c.Mark) {
		within = timeout
	}
	for _, e := range slices.Backward(entries) {
		if e.trace != nil && !e.isRoutine() && age(e.Later) <= age(c.Later)+within {
			return &Cause{Entry: e, Mark: e.trace.Mark, Grave: true}
		}
	}
	return c
}

// Uncaught returns the trace of a cause, unless the program has caught it. The cause may be nil.
func (c *Cause) Uncaught() *Panic {
	if c == nil || c.trace == nil || c.trace.Ends == EndsNothing {
		return nil
	}
	return &c.trace.Panic
}

// HasTrace reports whether the entry has a trace of a foreign program.
func (e *Entry) HasTrace() bool { return e.trace != nil }

const abort = "SIGABRT"

// crashSignals are the signals with which a program crashes, by their numbers on Linux.
var crashSignals = map[int]string{4: "SIGILL", 5: "SIGTRAP", 6: abort, 7: "SIGBUS", 8: "SIGFPE", 11: "SIGSEGV"}

// signalReport matches how the Go runtime begins its report of a signal in C code.
var signalReport = regexp.MustCompile(`(?:fatal error: )?(SIG[A-Z]+): .*(\nPC=| in C code: addr=|C code has called abort)`)

// ReportedSignal returns the signal in C code that an output reports, or "", and the output before that report.
func ReportedSignal(output string) (name, before string) {
	if at := signalReport.FindStringSubmatchIndex(output); at != nil {
		return output[at[2]:at[3]], output[:at[0]]
	}
	return "", output
}

// FaultCrash returns the crash by a fault or an abort that had a handler, or nil for another signal. frames is the stack at the fault.
func FaultCrash(number int, frames string) *Panic {
	name := crashSignals[number]
	if name == "" {
		return nil
	}
	return &Panic{Text: name, Mark: withPlace(name, frames), Stack: "goroutine 0 [at the fault]:\n" + frames, ofRuntime: name != abort}
}

// SignalCrash returns the crash of a foreign program by a signal, or nil. number is the signal that has ended it, or 0.
// Only an abort is on purpose, so only then does the log explain it.
func SignalCrash(number int, output string, age func(later int) time.Duration, timeout time.Duration) *Panic {
	name, report := crashSignals[number], ""
	if reported, before := ReportedSignal(output); reported != "" {
		name, output, report = reported, before, output[len(before):]
	}
	if name == "" {
		return nil
	}
	_, stack, _ := strings.Cut(report, "\ngoroutine ")
	_, frames, _ := strings.Cut(stack, "\n")
	p := &Panic{Text: name, Mark: withPlace(name, frames), Stack: report, ofRuntime: name != abort}
	reported := strings.Count(report, "\n")
	return p.WithLog(output, func(later int) time.Duration { return age(later + reported) }, timeout)
}

// WithLog returns a crash by a signal with what the log says about it. It may change p.
func (p *Panic) WithLog(output string, age func(later int) time.Duration, timeout time.Duration) *Panic {
	if p.ofRuntime {
		return p
	}
	entries := ForeignEntries(output)
	p.soundsLikeRuntime = hasRuntimeFailure(entries, age, timeout)
	if trace := ForeignCauseOf(entries, age, timeout).Uncaught(); trace != nil {
		trace.soundsLikeRuntime = p.soundsLikeRuntime
		trace.Stack = cmp.Or(p.Stack, trace.Stack)
		return trace
	}
	p.explainAbort(output, age, timeout)
	return p
}
