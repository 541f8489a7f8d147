package logs

// This file reads what the runtimes of Java, Python, Rust, C and C++ write about a failure.

import (
	"bytes"
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Trace is an exception, a panic of Rust, or a failed assertion. The first line of its text has the root cause.
type Trace struct {
	Panic
	Ends       Reach
	first, end int // its lines in the output
}

// Reach says what a failure ends.
type Reach uint8

const (
	EndsNothing Reach = iota // the program has caught it and logged it
	EndsUnknown              // Python writes the same whether or not the top level of a program catches an exception
	EndsThread               // and perhaps the program
)

// Traces returns the traces of an output, oldest first.
func Traces(output string) []Trace { return tracesIn(linesOf(output)) }

func tracesIn(lines []string) (all []Trace) {
	for at := 0; at < len(lines); at++ {
		if t := cmp.Or(jsonTrace(lines, at), javaTrace(lines, at), pythonTrace(lines, at), rustTrace(lines, at), cTrace(lines, at)); t != nil {
			t.first, t.Stack = at, cmp.Or(t.Stack, strings.Join(lines[at:t.end], "\n"))
			t.Text += "\n" + strings.Join(slices.DeleteFunc(slices.Clone(lines[at:t.end]), isIndented), "\n")
			all, at = append(all, *t), t.end-1
		}
	}
	return all
}

func isIndented(line string) bool { return strings.TrimLeft(line, " \t") != line }

// lineAt returns "" outside the lines.
func lineAt(lines []string, at int) string {
	if at < 0 || at >= len(lines) {
		return ""
	}
	return lines[at]
}

func inPlace(words, place string) string { return strings.TrimSuffix(words+", in "+place, ", in ") }

// uncaught matches the line before a trace with which a runtime or a handler announces the end of a thread or a task.
// A task can fail while its thread goes on, so the ends of threads do not replace these words.
var uncaught = regexp.MustCompile(`^Exception (ignored )?in thread |^future: <Task finished|\b[Uu]ncaught\b|\bThread .* died$`)

// MayHaveUncaught is a quick test for the first line of a trace that may end a thread, or for the line before it.
func MayHaveUncaught(output []byte) bool {
	parts := []string{"in thread ", "Task finished", "ncaught", " died", pythonHead, "panicked at "}
	return slices.ContainsFunc(parts, func(part string) bool { return bytes.Contains(output, []byte(part)) })
}

// jsonTrace reads an uncaught failure in the fields of a line of JSON.
func jsonTrace(lines []string, at int) *Trace {
	line := lines[at]
	if !strings.Contains(line, `{"`) || !MayHaveUncaught([]byte(line)) {
		return nil
	}
	_, fields := fieldsOf(line)
	values, announcement := slices.Sorted(maps.Values(fields)), ""
	for _, value := range values {
		if first, _, _ := strings.Cut(value, "\n"); uncaught.MatchString(first) {
			announcement = first
		}
	}
	for _, value := range values {
		for _, t := range Traces(value) {
			if announcement != "" {
				t.Ends = EndsThread
			}
			if t.Ends != EndsNothing {
				t.end = at + 1
				return &t
			}
		}
	}
	e := Entry{Line: line} // its stack may be a list, or be missing
	e.parse()
	if announcement == "" || e.level < failure && strings.TrimSpace(e.err) == "" {
		return nil
	}
	return &Trace{Panic: Panic{Text: announcement, Mark: joined(Words(announcement), Words(e.err))}, Ends: EndsThread, end: at + 1}
}

var (
	javaHead    = regexp.MustCompile(`^(Exception in thread ".*?" |Caused by: )?(((?:\w+\.)*[A-Z][\w$]*)(?:: ?(.*))?)$`)
	javaFrame   = regexp.MustCompile(`^\s+at (?:\S*/)?([^\s/(]+)\(`)
	javaLibrary = regexp.MustCompile(`^(javax?|jdk|sun|kotlin|scala)\.`)
	javaRuntime = regexp.MustCompile(`^java\.lang\.(NullPointer|\w*IndexOutOfBounds|ClassCast|Arithmetic|NegativeArraySize|StackOverflow)`)
)

// linesOfAMessage is how many lines the message of an exception of Java may have.
const linesOfAMessage = 10

// javaTrace reads an exception with its causes. Like the other readers, it returns nil unless one begins at that line.
func javaTrace(lines []string, at int) *Trace {
	isUncaught := strings.HasPrefix(lines[at], `Exception in thread "`)
	t := &Trace{Panic: Panic{Text: lines[at], Mark: "an exception"}, end: at} // another thread may have broken the line
	place := ""
	for t.end == at || strings.HasPrefix(lineAt(lines, t.end), "Caused by: ") {
		head := javaHead.FindStringSubmatch(lines[t.end])
		if head == nil {
			break
		}
		frames, end := javaFrames(lines, t.end)
		if head[1] == "" && (len(frames) == 0 || foreignLevel.MatchString(head[3])) {
			return nil
		}
		place = cmp.Or(cmp.Or(slices.DeleteFunc(frames, javaLibrary.MatchString)...), place)
		t.Text, t.Mark = head[2], inPlace(joined(head[3], Words(head[4])), place)
		t.ofRuntime, t.end = javaRuntime.MatchString(head[3]), end
	}
	if t.end == at && !isUncaught {
		return nil
	}
	if isUncaught || uncaught.MatchString(lineAt(lines, at-1)) {
		t.Ends = EndsThread
	}
	t.end = max(t.end, at+1)
	return t
}

// javaFrames returns the methods in the stack of the exception at a line, and the line after that stack.
func javaFrames(lines []string, at int) (methods []string, end int) {
	for end = at + 1; !isIndented(lineAt(lines, end)); end++ {
		if end > at+linesOfAMessage || javaHead.MatchString(lineAt(lines, end)) {
			return nil, at + 1
		}
	}
	for ; isIndented(lineAt(lines, end)); end++ {
		if frame := javaFrame.FindStringSubmatch(lines[end]); frame != nil {
			methods = append(methods, frame[1])
		}
	}
	return methods, end
}

const pythonHead = "Traceback (most recent call last):"

var (
	pythonFrame   = regexp.MustCompile(`(?m)^[ |]+File "(.*)", line \d+, in (.*)`)
	pythonLibrary = regexp.MustCompile(`^<|/lib(64)?/python[\d.]+/[^-]*$`) // not site-packages or dist-packages
	pythonRuntime = regexp.MustCompile(`^(Attribute|Type|Name|UnboundLocal|Index|ZeroDivision|Recursion)Error$`)
)

func pythonTrace(lines []string, at int) *Trace {
	if !strings.HasSuffix(lines[at], pythonHead) {
		return nil
	}
	last := at + 1
	for isIndented(lineAt(lines, last)) {
		last++
	}
	t, place := &Trace{end: min(last+1, len(lines))}, ""
	for i, frame := range pythonFrame.FindAllStringSubmatch(strings.Join(lines[at:last], "\n"), -1) {
		if i == 0 && (frame[2] == "<module>" || frame[2] == "_run_module_as_main") {
			t.Ends = EndsUnknown
		}
		if !pythonLibrary.MatchString(frame[1]) {
			place = strings.TrimSuffix(path.Base(frame[1]), ".py") + "." + frame[2]
		}
	}
	t.Text = cmp.Or(lineAt(lines, last), "an exception")
	class, message, _ := strings.Cut(t.Text, ": ")
	t.Mark, t.ofRuntime = inPlace(joined(Words(class), Words(message)), place), pythonRuntime.MatchString(class)
	t.followChain(lines)
	if uncaught.MatchString(lineAt(lines, at-1)) {
		t.Ends = EndsThread
	}
	return t
}

// followChain adds the next exception of Python, which follows a sentence between two empty lines. If that exception does not
// name this one as its cause, it is a new failure, and gives the name.
func (t *Trace) followChain(lines []string) {
	sentence, at := lineAt(lines, t.end+1), t.end+3
	if !strings.Contains(sentence, "he above exception") || lineAt(lines, at) != pythonHead {
		return
	}
	next := pythonTrace(lines, at)
	t.end, t.Ends = next.end, next.Ends
	if !strings.Contains(sentence, "direct cause") {
		t.Panic = next.Panic
	}
}

var (
	// rustHead has the message before Rust 1.73, and the file. Later, the message has the next line.
	rustHead    = regexp.MustCompile(`\bpanicked at (?:'(.*)', (\S+?:\d+):\d+|'(.*)|(\S+?:\d+):\d+:?(.*))`)
	rustTail    = regexp.MustCompile(`^(\s|stack backtrace:|note: )`)
	rustRuntime = regexp.MustCompile(`^(index out of bounds|range (start|end) index|attempt to .*(overflow|zero))`)
)

func rustTrace(lines []string, at int) *Trace {
	head := rustHead.FindStringSubmatch(lines[at])
	if head == nil {
		return nil
	}
	t, message := &Trace{Ends: EndsThread, end: at + 1}, head[1]+head[3]+head[5]
	if message == "" && t.end < len(lines) {
		message = lines[t.end]
		t.end++
	}
	for rustTail.MatchString(lineAt(lines, t.end)) {
		t.end++
	}
	_, file := path.Split(head[2] + head[4])
	words := Words(strings.NewReplacer("::", ".", "{", " ", "}", " ").Replace(message)) // errors are structures
	t.Panic = Panic{Text: "panic: " + message, Mark: inPlace(joined("panic", words), file), ofRuntime: rustRuntime.MatchString(message)}
	t.HasLine = file != ""
	return t
}

var (
	glibcAssertion = regexp.MustCompile(`(:\d+): (?:[^(]*[ *&])?([^\s(]+)(?:\(.*)?: Assertion .(.*)' failed\.$`)
	cppException   = regexp.MustCompile(`^terminate called after throwing an instance of '(.*)'$`)
)

func cTrace(lines []string, at int) *Trace {
	if found := glibcAssertion.FindStringSubmatch(lines[at]); found != nil {
		mark := inPlace("assertion failed: "+Shortened(found[3]), found[2]+found[1]) // source code has no values of a run
		return &Trace{Panic: Panic{Text: lines[at], Mark: mark, HasLine: true}, Ends: EndsThread, end: at + 1}
	}
	found := cppException.FindStringSubmatch(lines[at])
	if found == nil {
		return nil
	}
	_, message, _ := strings.Cut(lineAt(lines, at+1), "what():  ")
	return &Trace{Panic: Panic{Text: joined(found[1], message), Mark: joined(found[1], Words(message))}, Ends: EndsThread, end: at + 1}
}
