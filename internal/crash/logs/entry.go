// Package logs reads what servers write: why one has exited, and which panics it has recovered. It knows the text and the
// JSON of log, slog, zap, zerolog, logrus, hclog and klog, and the traces of other languages.
// The result names a finding, so it has no times, addresses or ids.
package logs

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/crash/panicstack"
)

// level is how grave a program calls an entry.
type level uint8

const (
	noLevel level = iota
	information
	warning
	failure
	fatal
)

func levelOf(name string) level {
	switch strings.TrimRight(strings.ToUpper(name), "+-0123456789") { // slog has levels such as ERROR+4
	case "T", "D", "I", "N", "TRC", "DBG", "INF", "TRAC", "DEBU", "TRACE", "DEBUG", "INFO", "NOTICE":
		return information
	case "W", "WRN", "WARN", "WARNING":
		return warning
	case "E", "ERR", "ERRO", "ERROR", "DPANIC":
		return failure
	case "C", "F", "FTL", "PNC", "FATA", "PANI", "CRIT", "FATAL", "PANIC", "CRITICAL":
		return fatal
	}
	return noLevel
}

// Entry is one call of a logger, or one line that a program has printed.
type Entry struct {
	Line  string // as the program wrote it, with the indented lines that continue it, and without the labels of a stack
	Later int    // the number of lines that follow its first one
	Stack string // the stack that it has or that follows it, without the line "goroutine"

	foreign bool // see ForeignEntries
	trace   *Trace

	// The rest is set by parse.
	level    level
	message  string
	err      string // the fields with errors
	hasPanic bool   // a field has the value of a panic
}

// words returns the message and the error without their values: "server failed: the log has a gap".
func (e *Entry) words() string {
	if e.trace != nil {
		return e.trace.Mark
	}
	return joined(Words(e.message), Words(e.err))
}

// WordsOfLine returns the message and the error of a line without their values.
func WordsOfLine(line string) string {
	e := Entry{Line: WithoutColours(line)}
	e.parse()
	return e.words()
}

// IsWarning reports whether a line has the level of a warning or a higher one, or has no level and complains. A tab may have
// become four blanks. An indented line only continues an entry.
func IsWarning(line string) bool {
	if line == "" || isIndented(line) {
		return false
	}
	e := Entry{Line: strings.ReplaceAll(line, "    ", "\t")}
	e.parse()
	if e.level == noLevel {
		e.takeForeignLevel(line)
	}
	return e.level >= warning || e.level == noLevel && (e.err != "" || complains.MatchString(line))
}

// joined puts a colon between those parts that are not empty, and leaves out a repetition.
func joined(parts ...string) string {
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	return strings.Join(slices.Compact(parts), ": ")
}

// mostBytes bounds what a line, a stack or a field collects from further lines or elements.
const mostBytes = 8 << 10

// extend returns a text with a further part, unless it is long enough.
func extend(text, part string) string {
	if len(text) > mostBytes {
		return text
	}
	return text + part
}

var (
	colour    = regexp.MustCompile(`\x1b(\[[0-9;:?]*[A-Za-z]|\(B)`)
	placeLine = regexp.MustCompile(`^\s+\S+\.(go|s):\d+( |$)`)
)

// WithoutColours returns a text without the codes that colour it on a terminal.
func WithoutColours(text string) string { return colour.ReplaceAllString(text, "") }

func linesOf(output string) []string {
	return strings.Split(strings.TrimSuffix(WithoutColours(output), "\n"), "\n")
}

// Entries returns the entries of an output, oldest first.
func Entries(output string) []Entry {
	lines := linesOf(panicstack.WithoutLabels(output))
	var all []Entry
	for i, line := range lines {
		line = strings.TrimRight(line, "\r")
		isFunction := i+1 < len(lines) && placeLine.MatchString(lines[i+1]) && (!strings.Contains(line, " ") || strings.HasSuffix(line, ")") || strings.HasPrefix(line, "created by "))
		isStack := isFunction || placeLine.MatchString(line)
		switch {
		case strings.TrimSpace(line) == "", panicstack.IsHead(line), strings.HasSuffix(line, " frames elided..."):
		case len(all) == 0 && isStack:
			all = append(all, Entry{Later: len(lines) - 1 - i, Stack: line + "\n"})
		case isStack:
			all[len(all)-1].Stack = extend(all[len(all)-1].Stack, line+"\n")
		case len(all) > 0 && isIndented(line):
			all[len(all)-1].Line = extend(all[len(all)-1].Line, " "+strings.TrimSpace(line))
		default:
			all = append(all, Entry{Line: line, Later: len(lines) - 1 - i})
		}
	}
	return all
}

var (
	// pair matches key=value.
	pair = regexp.MustCompile(`(?:^|\s)([\w.@!-]+)=("(?:[^"\\]|\\.)*"|\S*)`)
	// tag matches a level near the beginning of a line of text: "F0101" of klog, "E |", "[ERROR]", "FATA[0001]", "error:", "fatal\t" or "ERR".
	tag = regexp.MustCompile(`^([IWEF])\d{4} |(?:^|\s)(?:([A-Z]) \||\[(\w+)\]|([A-Z]{4})\[\S*\]|(\w+)[:\t]|([A-Z]{3,})\b)`)
	// errorKey matches the names of fields that say what went wrong.
	errorKey  = regexp.MustCompile(`^(e|code|!badkey|extra_value_at_end|(.*[._-])?(\w*err(or)?s?|cause|reason|exception|details?|panic|recover(ed)?)(_?(msg|message|text)|\.\w+)?)$`)
	isSetting = regexp.MustCompile(`^(true|false|none|off|\d+|<nil>)$`)
)

// tagWithin is the number of bytes in which a line has its level, after a time, a process and a name.
const tagWithin = 64

// parse takes the level, the message and the errors from the line. It is slow, so call it only for lines of interest.
func (e *Entry) parse() {
	if e.trace != nil {
		e.err = e.Line
		return
	}
	text, fields := fieldsOf(e.Line)
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		switch value := fields[key]; {
		case key == "level", key == "lvl", key == "l", key == "log.level", key == "severity":
			e.level = levelOf(value)
		case key == "s" && e.foreign && levelOf(value) != noLevel: // zap has the stack there
			e.level = levelOf(value)
		case key == "msg", key == "message", key == "m":
			e.message = value
		case key == "stack", key == "stacktrace", key == "s":
			e.takeStack("\n" + value)
		case errorKey.MatchString(key):
			e.err += " " + e.takeStack(value)
			e.hasPanic = e.hasPanic || key == "panic" && value != "" && !isSetting.MatchString(value)
		}
	}
	if e.level == noLevel && e.foreign {
		text = e.takeForeignLevel(text)
	}
	if e.level == noLevel {
		text = e.takeTag(text)
	}
	if _, isVerbosity := fields["v"]; isVerbosity && text == "" { // the JSON of klog has no level
		e.level = cmp.Or(e.level, information)
	}
	e.message = strings.TrimSpace(text + " " + e.takeStack(e.message))
}

// takeTag sets the level, and returns the text without it.
func (e *Entry) takeTag(text string) string {
	for _, at := range tag.FindAllStringSubmatchIndex(text, -1) {
		name := string(tag.ExpandString(nil, "$1$2$3$4$5$6", text, at))
		inMessage := text[at[1]-1] == ':' && (name == "panic" || Words(text[:at[0]]) != "") // as in "runtime error: "
		if inMessage || at[0] > tagWithin {
			break
		}
		if e.level = levelOf(name); e.level != noLevel {
			return text[:at[0]] + " " + text[at[1]:]
		}
	}
	return text
}

// takeStack sets the stack if a value has one, and returns the text before it.
func (e *Entry) takeStack(value string) string {
	lines := strings.Split(panicstack.WithoutLabels(value), "\n")
	at := slices.IndexFunc(lines, placeLine.MatchString)
	if at < 1 {
		return value
	}
	e.Stack = cmp.Or(e.Stack, strings.Join(lines[at-1:], "\n"))
	return strings.Join(slices.DeleteFunc(lines[:at-1], panicstack.IsHead), " ")
}

// fieldsOf returns the text of a line without its fields, and those. They are a JSON object at its end, or pairs.
func fieldsOf(line string) (text string, fields map[string]string) {
	fields = make(map[string]string)
	var object map[string]any
	if at := strings.Index(line, `{"`); at >= 0 && json.Unmarshal([]byte(line[at:]), &object) == nil {
		addFields(fields, "", object)
		return line[:at], fields
	}
	if !strings.Contains(line, "=") {
		return line, fields
	}
	for _, match := range pair.FindAllStringSubmatch(line, -1) {
		value, err := strconv.Unquote(match[2])
		if err != nil {
			value = match[2]
		}
		fields[strings.ToLower(match[1])] = value
	}
	return pair.ReplaceAllString(line, ""), fields
}

// addFields adds the texts in a value of JSON. The key of an inner field is "outer.inner".
func addFields(fields map[string]string, key string, value any) {
	switch value := value.(type) {
	case map[string]any:
		if len(value) == 0 {
			fields[key] = "{}"
		}
		for _, inner := range slices.Sorted(maps.Keys(value)) {
			addFields(fields, strings.TrimLeft(key+"."+strings.ToLower(inner), ".@"), value[inner])
		}
	case []any:
		for _, element := range value {
			addFields(fields, key, element)
		}
	default:
		text, _ := value.(string)
		fields[key] = strings.TrimSpace(extend(fields[key], " "+text))
	}
}
