package logs

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/crash/dump"
)

// Panic is a panic or a fatal error of Go, or a like failure in another language.
type Panic struct {
	Text  string // its message, and the lines of the log that have that message
	Mark  string // the words of its message, and the first functions of its stack
	Stack string
	File  string // that has it; "" for the standard output and error
	// IDs has the ids and source lines in the message of an abort.
	IDs []string
	// HasLine says that the mark has a line of the source.
	HasLine bool
	// OlderMark is the mark of a recovered panic after WithLabelsAsText, or "".
	OlderMark string

	ofRuntime         bool // of another language
	soundsLikeRuntime bool // the log before an abort has the words of another crash
	isDeliberate      bool // the stack shows that the program has called abort, so the words of its log do not count
}

// runtimeError matches the messages of the runtime and of package sync. Not all begin with "runtime error", and JSON can lose all text.
var runtimeError = regexp.MustCompile(`runtime error: |nil pointer dereference|integer divide by zero|"panic":\{\}|assignment to entry in nil map|(close of|send on) (closed|nil) channel|interface conversion: |` +
	`makechan: size out of range|called using nil \*|panic called with nil argument|sync: (negative WaitGroup|WaitGroup (is reused|misuse))`)

// OfRuntime reports whether the runtime has raised the panic, and not the program. No program plans to end in that way.
func (p *Panic) OfRuntime() bool {
	inDeferredCall := strings.Contains(p.Text, "\n\tfatal error: ")
	isOfGo := strings.HasPrefix(p.Text, "fatal error: ") || inDeferredCall || runtimeError.MatchString(p.Text)
	byWords := isOfGo || p.soundsLikeRuntime
	return p.ofRuntime || byWords && !p.isDeliberate
}

// BlameProgram makes OfRuntime false, unless a signal or an exception speaks for the runtime.
func (p *Panic) BlameProgram() { p.isDeliberate = true }

// BlameRuntime makes OfRuntime true.
func (p *Panic) BlameRuntime() { p.ofRuntime = true }

// Root returns the first line of the text. That of a trace is its root cause.
func (p *Panic) Root() string {
	root, _, _ := strings.Cut(p.Text, "\n")
	return root
}

// HasTextOfGo is OfRuntime for text that may be anything. The words "runtime error" alone are not enough.
func (p *Panic) HasTextOfGo() bool {
	return goErrors.MatchString(p.Text) || runtimeError.MatchString(strings.ReplaceAll(p.Text, anyRuntime, ""))
}

// Declaration returns a text for may_recover. Unlike SteadyPart, it prefers the words about the panic.
func (p *Panic) Declaration() string {
	parts := slices.DeleteFunc(unsteady.Split(p.Text, -1), func(part string) bool { return !MayHavePanic([]byte(part)) })
	return cmp.Or(longestOf(parts), SteadyPart(p.Text))
}

// IsIn reports whether a text quotes the message of a panic that Crash has returned.
func (p *Panic) IsIn(text string) bool {
	first, _, _ := strings.Cut(p.Text, "\n")
	first, _, _ = strings.Cut(first, " [recovered")
	_, message, _ := strings.Cut(first, ": ")
	return message != "" && strings.Contains(text, message)
}

// Crash returns the panic that has ended a program, or nil if the output has none.
func Crash(output string) *Panic {
	message, stack, found := dump.PanicOf(output)
	if !found {
		return nil
	}
	text, _, _ := strings.Cut(message, "\n[signal ")
	text, _, _ = strings.Cut(text, " [recovered") // the runtime adds this if a deferred call has panicked again
	kind, text, _ := strings.Cut(text, ": ")
	first, _, _ := strings.Cut(text, "\n")
	p := &Panic{Text: strings.TrimSpace(message), Stack: stack}
	words := Words(text)

	// A logger writes the message with its error before it panics. Deferred calls may write much in between. The value
	// of logrus has no message.
	key, ofLogrus := Words(first), strings.Contains(first, "logrus.Entry")
	if ofLogrus {
		words = ""
	}
	for _, e := range Entries(output[:strings.LastIndex(output, message)]) {
		if !ofLogrus && !strings.Contains(e.Line, first) && !strings.Contains(e.Line, `\`) {
			continue
		}
		e.parse()
		has := func(text string) bool { return key != "" && strings.Contains(" "+Words(text)+" ", " "+key+" ") }
		if e.level == fatal && (ofLogrus || has(e.message)) {
			words = e.words()
		}
		if e.level == fatal && ofLogrus || has(e.message) || has(e.err) {
			p.Text += "\n" + e.Line
		}
	}
	_, frames, _ := strings.Cut(stack, "\n")
	p.Mark = withPlace(kind+": "+words, frames)
	return p
}

func withPlace(words, frames string) string {
	return strings.TrimSuffix(strings.TrimSuffix(words, ": ")+", "+dump.Place(frames, "github.com/rs/zerolog", "(*Logger).Panic.func"), ", ")
}

// MayHavePanic is a quick test: if it is false, Recovered finds nothing.
func MayHavePanic(output []byte) bool {
	return slices.ContainsFunc(panicParts, func(part []byte) bool { return bytes.Contains(output, part) })
}

var panicParts = bytes.Split([]byte("anic,ANIC,runtime error,by zero, nil , channel,interface conv,makechan,WaitGroup"), []byte(","))

// Recovered returns the panics that a program has logged, and the lines that may or may not be about one.
func Recovered(output string) (all, unclear []Panic) {
	all, unclear = recoveredIn(output)
	if asText := WithLabelsAsText(output); asText != output {
		older, _ := recoveredIn(asText)
		for i := range min(len(all), len(older)) {
			all[i].OlderMark = older[i].Mark
		}
	}
	return all, unclear
}

func recoveredIn(output string) (all, unclear []Panic) {
	entries := Entries(output)
	for i := 0; i < len(entries); i++ {
		e := &entries[i]
		if !MayHavePanic([]byte(e.Line + e.Stack)) {
			continue
		}
		if !e.tellsOfPanic() {
			if e.mayTellOfPanic() {
				unclear = append(unclear, Panic{Text: e.Line})
			}
			continue
		}
		text, words, stack := e.Line, e.words(), e.Stack
		if i+1 < len(entries) && stack == "" { // the value or the stack can have a line of its own
			if next := &entries[i+1]; strings.HasSuffix(e.message, ":") || unwinds(next.Stack) && !recovery.MatchString(next.Line) {
				next.parse()
				text, words, stack = text+"\n"+next.Line, joined(words, next.words()), next.Stack
				i++
			}
		}
		if at := runtimeError.FindStringIndex(text); at != nil && !runtimeError.MatchString(e.message+e.err) { // it is in another field
			value, _, _ := strings.Cut(text[at[0]:], `"`)
			words = joined(words, Words(value))
		}
		all = append(all, Panic{Text: text, Mark: withPlace(words, stack), Stack: stack})
	}
	return all, unclear
}
