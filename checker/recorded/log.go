package recorded

import (
	"regexp"
	"strings"
)

// logEvent is an event as Jepsen logs it: process, type, operation, value and error, between tabs.
type logEvent struct {
	before, process, kind, verb, rest string
}

var (
	colour       = regexp.MustCompile("\x1b\\[[0-9;]*[A-Za-z]")
	damagedEvent = regexp.MustCompile(`\t:(` + eventWords + `)\b|(^|\s)\d+ +(:\S+ +)?:(` + eventWords + `)\b[^,]*$`)
)

const eventWords = "invoke|ok|fail|info|read|write|cas|get|put|delete|append|acquire|release|txn"

// eventIn finds the event in a line of a log. The maps that Jepsen prints with the options and the
// analysis of a test have the same words, but in brackets or after a keyword.
func eventIn(line string) (e logEvent, ok bool) {
	if strings.Contains(line, "\x1b[") {
		line = colour.ReplaceAllString(line, "")
	}
	if strings.HasPrefix(strings.TrimSpace(line), ";") {
		return e, false
	}
	for rest := line; ; {
		word, after := firstWord(rest)
		switch word {
		case "":
			return e, false
		case ":invoke", ":ok", ":fail", ":info":
			e.kind = word[1:]
			e.verb, e.rest = firstWord(after)
			if e.isEvent(strings.HasPrefix(rest, "\t")) {
				return e, true
			}
		}
		e.before, e.process, rest = line[:len(line)-len(rest)], word, after
	}
}

func firstWord(text string) (word, rest string) {
	text = strings.TrimLeft(text, " \t\r\n")
	end := strings.IndexAny(text, " \t\r\n")
	if end < 0 {
		end = len(text)
	}
	return text[:end], text[end:]
}

func (e *logEvent) isEvent(tab bool) bool {
	if e.process == "" || e.verb == "" || strings.HasSuffix(e.process, ":type") {
		return false
	}
	if tab || e.process == ":nemesis" {
		return true
	}
	around := e.before + e.process // tabs have become spaces, or this is another message
	if strings.Count(around, "{") != strings.Count(around, "}") || strings.Count(around, `"`)%2 != 0 {
		return false
	}
	known := modelOf(strings.ToLower(strings.Trim(e.verb, ":"))) != "" || e.verb == ":txn"
	return known || isPlainInteger(e.process) && e.kind == "invoke" && e.verb[0] == ':'
}

// isLog reports whether the text has events as Jepsen logs them.
func isLog(text string) bool {
	for line := range strings.Lines(text) {
		if _, ok := eventIn(line); ok {
			return true
		}
	}
	return false
}

// beginsAnalysis reports whether events after this line only repeat earlier ones. Old versions of
// Jepsen print the history again if it is not linearizable, and then orders that they tried. A file
// may have only that report: then its first part is the history.
func beginsAnalysis(line string, events bool) bool {
	for _, words := range [...]string{"possible interpretations of the", "Last consistent worlds", "World with fixed history"} {
		if strings.Contains(line, words) {
			return true
		}
	}
	return events && (strings.Contains(line, "Linearizable prefix was") || strings.Contains(line, "jepsen.core") && strings.Contains(line, "Analyzing"))
}

// addLog adds the events of a text log. It may have the output of several tests.
func (b *builder) addLog(text string, add func(*entry) error) error {
	number, events, analysis := 0, false, false
	for line := range strings.Lines(text) {
		number++
		e, ok := eventIn(line)
		logged := strings.Contains(e.before, "jepsen.util") || strings.Contains(e.before, "jepsen.print")
		if events && (ok && analysis && logged || strings.Contains(line, "jepsen.core") && strings.Contains(line, "Running test")) {
			b.remark(number, "another test begins. Each test is checked by itself.")
			b.test, events, analysis = b.test+1, false, false
			clear(b.pending)
		}
		switch {
		case !ok:
			analysis = analysis || beginsAnalysis(line, events)
			if !analysis && damagedEvent.MatchString(line) {
				b.remark(number, "the line looks like an event, but lacks a process, a type or an operation. It is left out.")
			}
		case analysis && !logged:
			b.remark(number, "the analysis of Jepsen repeats an event. It is left out.")
		default:
			events, analysis = true, false
			if err := addLogged(number, &e, add); err != nil {
				return err
			}
		}
	}
	return nil
}

// continuesColumn reports whether more than an error stands between a value and the next tab. Then the
// column is a text without quotes, like hello world.
func continuesColumn(after string) bool {
	after = strings.TrimLeft(after, " ")
	return after != "" && strings.IndexByte("\t:[{", after[0]) < 0
}

func addLogged(line int, logged *logEvent, add func(*entry) error) error {
	e := entry{line: line, kind: logged.kind, client: strings.Trim(logged.process, ":"), verb: strings.ToLower(strings.Trim(logged.verb, `:"`))}
	r := reader{text: strings.TrimSpace(logged.rest), line: line}
	if r.space() && !isNemesis(e.client, e.verb) {
		v, err := r.read()
		switch {
		case err == nil && (e.kind == "invoke" || e.kind == "ok") && strings.HasPrefix(logged.rest, "\t") && continuesColumn(r.text[r.at:]):
			end := r.at + strings.IndexByte(r.text[r.at:]+"\t", '\t')
			e.value, e.reason = &value{kind: kindText, text: strings.TrimSpace(r.text[:end])}, strings.TrimSpace(r.text[end:])
		case err == nil:
			e.value, e.reason = &v, strings.TrimSpace(r.text[r.at:])
		case e.kind == "fail" || e.kind == "info": // an error in place of the value
			e.reason = r.text
		default:
			return problemAt(line, "the value %s is not complete EDN: complete or delete the line", shortened(r.text))
		}
	}
	return add(&e)
}
