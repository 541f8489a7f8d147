package logs

// This file finds the message of an abort. Unlike a panic, it has that only in the log, where a handler of the signal
// may add more fatal lines and a backtrace.

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

var (
	// backtraceLine matches a frame with its address, and the heading of such frames.
	backtraceLine = regexp.MustCompile(`(?im)^[ \t]*(#\d+|\d+[#:]|@)[ \t]+0x[0-9a-f]+\b.*|^\S+ ?\[0x[0-9a-f]+\]$|` +
		`^[-*= ]*(\w+ ){0,2}(back|stack ?)trace[-*=: ]*$`)
	// withoutReason matches a message that says only that the program ends.
	withoutReason = regexp.MustCompile(`(?i)^\W*((fatal|error|assertion|panic|abort(ed|ing)?|exiting|now)\b\W*)+$`)
	// idOfAbort matches a line of the source, and the id of an assertion or a message. It does not match "assertion 5 < 7".
	idOfAbort = regexp.MustCompile(`(?i)\w\.(c|cc|cpp|cxx|h|hpp|rs)(:|\W+line\W+)\d+|\b(msg|message|assert(ion)?)[ _]?id\W+\d+|` +
		`\bassert(ion)? #?\d+($|[:"]| [a-z])`)
	// runtimeFailure matches what precedes an abort by the C library, or by the handler of another crash.
	runtimeFailure = regexp.MustCompile(`(?i)\b(SIG(SEGV|BUS|ILL|FPE)|signal:? (4|7|8|11)|seg(mentation )?fault|bus error|` +
		`illegal instruction|floating.point exception|double free|(smashing|overflow) detected)\b|` +
		`^(free|malloc\w*|realloc|munmap_chunk)\(\): |^corrupted (size|double-linked)`)
)

// explainAbort adds the message of an abort to its text and its mark.
func (p *Panic) explainAbort(output string, age func(later int) time.Duration, timeout time.Duration) {
	entries := ForeignEntries(backtraceLine.ReplaceAllString(output, ""))
	entries = entries[max(0, len(entries)-mostEntries):]
	cause := ForeignCauseOf(entries, age, timeout)
	if cause == nil || cause.isRoutine() {
		return
	}
	entries = slices.DeleteFunc(entries, func(e Entry) bool { return age(e.Later) > age(cause.Later)+instant })
	for i := range entries {
		entries[i].parse()
	}
	at := fatalEntry(entries, cause)
	e := entries[at]
	p.Mark = joined(abort, e.wordsWithDetails())
	if e.level != fatal && age(e.Later) > instant { // the program has survived that error, so it excuses nothing
		p.Text = abort + ", some time after its last error"
		return
	}
	p.Text, p.IDs = joined(abort, e.Line), idOfAbort.FindAllString(e.Line, -1)
	if reasons := reasonsOf(e, entries[:at]); len(reasons) > 0 {
		p.Mark = joined(p.Mark, reasons[0].wordsWithDetails())
		for _, reason := range reasons {
			p.Text += "\n" + reason.Line
		}
	}
	_, file := path.Split(e.field("file"))
	file, _, _ = strings.Cut(file, ":")
	p.Mark = inPlace(p.Mark, Words(file))
}

// hasRuntimeFailure reports whether the recent entries show that an abort was not on purpose.
func hasRuntimeFailure(entries []Entry, age func(later int) time.Duration, timeout time.Duration) bool {
	return slices.ContainsFunc(entries, func(e Entry) bool { return age(e.Later) <= timeout && runtimeFailure.MatchString(e.Line) })
}

// fatalEntry returns the index of the first fatal entry, or of a last line that bypasses the logger, or of the cause.
func fatalEntry(entries []Entry, cause *Cause) int {
	if !cause.HasTrace() {
		if at := slices.IndexFunc(entries, func(e Entry) bool { return e.level == fatal }); at >= 0 {
			return at
		}
		if last := len(entries) - 1; entries[last].level == noLevel && entries[last].words() != "" {
			return last
		}
	}
	return slices.IndexFunc(entries, func(e Entry) bool { return e.Later == cause.Later })
}

// reasonsOf returns the errors that the thread of an entry has logged right before it, unless it has its own reason.
func reasonsOf(e Entry, before []Entry) (reasons []Entry) {
	if !withoutReason.MatchString(e.message) || e.wordsWithDetails() != Words(e.message) {
		return nil
	}
	thread := e.thread()
	for _, other := range before {
		switch {
		case other.thread() != thread:
		case other.level == failure, other.level == noLevel && complains.MatchString(other.message):
			reasons = append(reasons, other)
		default:
			reasons = nil
		}
	}
	return reasons
}

func (e *Entry) thread() string { return cmp.Or(e.field("ctx"), e.field("thread", "thread_name")) }

// wordsWithDetails adds the condition of an assertion, and the message and error of a library that the entry wraps.
func (e *Entry) wordsWithDetails() string {
	words, inner := e.words(), Words(strings.ReplaceAll(e.field("msg", "message"), ":", " "))
	if strings.Contains(words, inner) {
		inner = ""
	}
	return joined(words, inner, Words(e.field("error_str", "strerror")), Shortened(e.field("expr", "expression", "condition")))
}

// field returns the value of the first field with one of these names, at any depth.
func (e *Entry) field(names ...string) string {
	_, fields := fieldsOf(e.Line)
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if slices.Contains(names, key[strings.LastIndexByte(key, '.')+1:]) {
			return fields[key]
		}
	}
	return ""
}
