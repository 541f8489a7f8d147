package exits

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/logs"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/output"
)

// ending is how a program has ended by itself.
type ending struct {
	rule, text    string // of the violation, if nothing excuses it
	mark          string // of that violation
	bareMark      string // by the words of the log alone, if that differs; see checker.Violation.Bare
	renamed       renaming
	note          string // lines for checker.Violation.Limitations
	reason, stack string
	panic         *logs.Panic   // nil if no panic has led to it
	cause         *logs.Cause   // of an exit without a panic; may be nil
	bySignal      bool          // C code has crashed or aborted
	ender         int64         // see native.Process.Ender
	mayBeByLibc   bool          // an abort whose caller is unknown
	isForeign     bool          // the panic is not one of Go
	caught        []logs.Report // the traces of a binary that may have led to it
	lastLines     []string      // those that may have a part of may_exit
}

// renaming has a part of a mark, and the words that commit 2ea5a254 had in its place.
type renaming struct{ part, older string }

func renamingOf(p logs.Panic) renaming {
	return renaming{part: p.Mark, older: cmp.Or(p.OlderMark, p.Mark)}
}

// panicCode is the exit code of a Go program after a panic or a fatal error.
const panicCode = 2

// LinesOfAnExit is how many of the last lines can have a part of may_exit.
const LinesOfAnExit = 10

// ending says how the process has ended. A fault names that, whatever its handler has done.
func (w *Watch) ending(p *native.Process, exit native.Exit) ending {
	fault := p.HandledFault()
	e := w.endingByFault(p, exit, fault)
	e.ender = p.Ender()
	if message := w.output.BeforeAbort(); message != nil && !p.IsChild() && cmp.Or(fault.Signal, exit.Signal) == native.SIGABRT {
		e.addMessage(message)
	}
	return e
}

// addMessage keeps two aborts apart whose handler logs the same words. Those stay in the mark, because a handler can also flush the log.
func (e *ending) addMessage(beforeSignal *logs.Panic) {
	wordsOf := func(mark string) string { return strings.TrimLeft(strings.TrimPrefix(mark, "SIGABRT"), ":, ") }
	if strings.Contains(e.mark, wordsOf(beforeSignal.Mark)) {
		return
	}
	e.mark = beforeSignal.Mark + ", then " + wordsOf(e.mark)
	e.text += ". Before its handler ran: " + firstLineOf(*beforeSignal)
}

func (w *Watch) endingByFault(p *native.Process, exit native.Exit, fault native.Fault) ending {
	byOutput := w.endingByOutput(p, exit)
	crash := logs.FaultCrash(int(fault.Signal), fault.Stack)
	isNamedAbort := fault.Signal == native.SIGABRT && byOutput.bySignal // that name also has its message
	if crash == nil || isNamedAbort {
		return byOutput
	}
	e := foreignCrash(exit, crash.WithLog(w.output.Of(p), w.output.Age, w.config.Timeout))
	e.bySignal = true
	if fault.Signal == native.SIGABRT {
		e.addAbort(p.Abort())
	}
	if e.mark == byOutput.mark { // the output has the signal, or a failed assertion
		return byOutput
	}
	e.bareMark = byOutput.bareMark
	return e
}

func (w *Watch) endingByOutput(p *native.Process, exit native.Exit) ending {
	output, timeout := w.output.Of(p), w.config.Timeout
	if p.HasC() {
		if crash := logs.SignalCrash(int(exit.Signal), output, w.output.Age, timeout); crash != nil {
			e := foreignCrash(exit, crash)
			e.bySignal = true
			e.addAbort(p.Abort())
			return e
		}
	}
	if w.state().Binary {
		return endingOfBinary(exit, output, w.output.Age, timeout)
	}
	byWords := endingOf(exit, output, w.output.Age, timeout)
	if byWords.panic == nil || p.ExitStack() == nil || w.recovery.hasHappened {
		return byWords
	}
	e := plainExit(How(exit), output, w.output.Age, timeout) // it has called os.Exit, whatever its log says
	e.bareMark = byWords.mark
	return e
}

// addAbort adds who has called abort. A mark has no numbers of the message, so the call site keeps two aborts apart.
func (e *ending) addAbort(a native.Abort) {
	if a.IsByLibc() {
		e.panic.BlameRuntime()
		return // a corrupted heap can show at any call
	}
	e.mayBeByLibc = !a.HasCaller()
	if a.HasCaller() {
		e.panic.BlameProgram()
	}
	if a == nil || e.panic.HasLine {
		return
	}
	site := strings.Join(a.Site(), ", called by ")
	e.mark += fmt.Sprintf(", call site %08x", crc32.ChecksumIEEE(fmt.Append(nil, site, e.panic.IDs)))
	if site != "" {
		e.text += ". It aborted in " + site
	}
}

// endingOfBinary is endingOf for a binary that no signal has crashed.
func endingOfBinary(exit native.Exit, output string, age func(later int) time.Duration, timeout time.Duration) ending {
	byLog := endingByLog(exit, output, age, timeout)
	crash := logs.NodeCrash(output, age, timeout)
	if crash == nil || exit.Code == 0 {
		return byLog
	}
	e := foreignCrash(exit, crash)
	e.bareMark = byLog.mark
	return e
}

// endingByLog is endingOfBinary for a runtime that does not say which failure has ended it.
func endingByLog(exit native.Exit, output string, age func(later int) time.Duration, timeout time.Duration) ending {
	if crash := logs.Crash(output); exit.Code == panicCode && crash != nil && crash.Stack != "" {
		return endingOf(exit, output, age, timeout) // of the loader
	}
	entries := logs.ForeignEntries(output)
	cause := logs.ForeignCauseOf(entries, age, timeout)
	if crash := cause.Uncaught(); crash != nil && exit.Code != 0 && age(cause.Later) <= timeout {
		return foreignCrash(exit, crash)
	}
	e := exitWith(cause, entries, How(exit), strings.Split(strings.TrimSpace(output), "\n"), age, timeout)
	if cause != nil && cause.HasTrace() && age(cause.Later) > timeout { // threads.check adds the later ones
		e.caught = []logs.Report{cause.Report()}
	}
	return e
}

func foreignCrash(exit native.Exit, crash *logs.Panic) ending {
	text := "the program ended with " + How(exit) + ": " + firstLineOf(*crash)
	return ending{rule: "program-ended", text: text, mark: crash.Mark, reason: crash.Text, stack: crash.Stack, panic: crash, isForeign: true}
}

// nameSIGPIPE renames an end by that signal, which the kernel has sent, and no log explains.
func (e *ending) nameSIGPIPE(exit native.Exit) {
	const sigPipe = 13
	if exit.Signal == sigPipe {
		e.bareMark, e.mark = e.mark, "SIGPIPE"
		e.note += "the kernel sent SIGPIPE, because the server wrote to a closed connection or pipe. Most servers ignore that signal\n"
	}
}

// How returns "exit code 1" or "signal 6".
func How(exit native.Exit) string {
	if exit.Signal != 0 {
		return fmt.Sprintf("signal %d", exit.Signal)
	}
	return fmt.Sprintf("exit code %d", exit.Code)
}

// FailureOfCommand says how the command of a step has ended, and what it has printed last.
func FailureOfCommand(exit native.Exit, printed string) string {
	const lastLetters = 200
	signal, printed := logs.ReportedSignal(printed)
	how, letters := cmp.Or(signal, How(exit)), []rune(printed)
	return fmt.Sprintf("%s after: %s", how, string(letters[max(0, len(letters)-lastLetters):]))
}

// endingOf reads the output of a Go program that has ended. age and timeout are those of logs.CauseOf.
func endingOf(exit native.Exit, output string, age func(later int) time.Duration, timeout time.Duration) ending {
	how := How(exit)
	e := ending{rule: "program-ended"}
	if exit.Code == panicCode || exit.Signal != 0 {
		e.panic = logs.Crash(output)
	}
	if e.panic != nil {
		message, _, _ := dump.PanicOf(output)
		e.text, e.reason = "the program ended with "+how+": "+dump.LastWords(output), strings.TrimSpace(message)
		if e.mark = e.panic.Mark; e.panic.Stack != "" {
			e.stack = "goroutine " + e.panic.Stack
		}
		return e
	}
	return plainExit(how, output, age, timeout)
}

// plainExit is endingOf for a program that has not panicked.
func plainExit(how, output string, age func(later int) time.Duration, timeout time.Duration) ending {
	lines := strings.Split(strings.TrimSpace(output), "\n")
	entries := logs.Entries(output)
	if line := complaint(lines); line != lines[len(lines)-1] {
		entries = logs.Entries(line)
	}
	e := exitWith(logs.CauseOf(entries, age, timeout), entries, how, lines, age, timeout)
	if asText := logs.WithLabelsAsText(output); asText != output {
		e.renamed = renaming{part: e.mark, older: plainExit(how, asText, age, timeout).mark}
	}
	return e
}

// exitWith returns an ending without a panic. cause is one of the entries, or nil.
func exitWith(cause *logs.Cause, entries []logs.Entry, how string, lines []string, age func(later int) time.Duration, timeout time.Duration) ending {
	e := ending{rule: "program-ended", cause: cause}
	last := dump.LastWords(complaint(lines))
	e.lastLines = lines[max(0, len(lines)-LinesOfAnExit):]
	if cause == nil {
		e.mark, e.reason = how+" for an unknown reason", how+": "+briefly(last)
		e.text = "the program ended with " + e.reason + ". Its log does not say why, so an entry for this finding would be broad: it would hide each such exit"
		return e
	}
	e.mark, e.reason, e.stack = how+": "+cause.Mark, how+": "+briefly(cause.Line), cause.Stack
	e.text = "the program ended with " + e.reason
	if final := entries[len(entries)-1]; final.Later != cause.Later {
		e.text += ". Its last line is: " + briefly(final.Line)
	}
	if age(cause.Later) > timeout {
		e.text += ". That error is not recent. If it is not the cause, an entry for this finding would be broad"
	}
	// An earlier line is about something else, unless it came together with a cause that is only the last line.
	count := cause.Later + 1
	for !cause.Grave && count < LinesOfAnExit && age(count) == age(cause.Later) {
		count++
	}
	if cause.HasTrace() {
		e.lastLines = lines // its stack alone may have more than LinesOfAnExit
	}
	e.lastLines = e.lastLines[max(0, len(e.lastLines)-count):]
	return e
}

// GivesUpMark begins the mark of a server that has written a line of gives_up.
const GivesUpMark = "gave up: "

// gaveUpWith returns the ending of a program that has written a line with a part of gives_up.
func gaveUpWith(line string) ending {
	text := briefly(line)
	return ending{
		rule: "program-ended", text: "the program gave up: " + text, reason: "it gave up: " + text,
		mark: GivesUpMark + logs.WordsOfLine(line), lastLines: []string{line},
	}
}

// briefly returns a line of a log for the text of a violation, without its stack.
func briefly(line string) string {
	text, _ := output.Readable(line)
	for _, start := range []string{" stacktrace=", " stack=", "\ngoroutine ", `\ngoroutine `} {
		text, _, _ = strings.Cut(text, start)
	}
	return text
}

// complaint returns the line with which a program has refused its arguments before it wrote its usage, or else the last line.
func complaint(lines []string) string {
	last := lines[len(lines)-1]
	for _, line := range slices.Backward(lines[max(0, len(lines)-longestUsage):]) {
		if flagError.MatchString(line) {
			return line
		}
	}
	if strings.TrimLeft(last, " \t") != last { // as in a list of flags
		for i, line := range slices.Backward(lines) {
			if strings.HasPrefix(line, "Usage") {
				before := strings.TrimSpace(strings.Join(lines[:i], "\n"))
				return cmp.Or(before[strings.LastIndexByte(before, '\n')+1:], line)
			}
		}
	}
	return last
}

// longestUsage is in lines.
const longestUsage = 1000

// flagError matches the errors of the packages flag and pflag.
var flagError = regexp.MustCompile(`^(\S+: )?(flag provided but not defined: |flag needs an argument: |bad flag syntax: |unknown (shorthand )?flag: |invalid (boolean )?(value|argument) ".*" for (flag |")?-)`)

// calls returns the calls that have led to the end of a program. Those at a limit of real time differ from run to run.
func (e *ending) calls() string {
	if e.rule == "program-busy" || e.rule == "program-too-large" {
		return ""
	}
	return dump.Calls(e.stack)
}

func (e *ending) firstReason() string {
	first, _, _ := strings.Cut(e.reason, "\n")
	return first
}
