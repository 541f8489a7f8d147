package logs

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/servers/dump"
)

// Panic is a panic or a fatal error of Go.
type Panic struct {
	Text  string // its message, and the lines of the log that have that message
	Mark  string // the words of its message, and the first functions of its stack
	Stack string
}

// runtimeError matches the messages of the runtime and of package sync. Not all begin with "runtime error".
var runtimeError = regexp.MustCompile(`runtime error: |assignment to entry in nil map|(close of|send on) (closed|nil) channel|interface conversion: |` +
	`makechan: size out of range|called using nil \*|panic called with nil argument|sync: (negative WaitGroup|WaitGroup (is reused|misuse))`)

// OfRuntime reports whether Go has raised the panic, and not the program. No program plans to end in that way.
func (p *Panic) OfRuntime() bool {
	inDeferredCall := strings.Contains(p.Text, "\n\tfatal error: ")
	return strings.HasPrefix(p.Text, "fatal error: ") || inDeferredCall || runtimeError.MatchString(p.Text)
}

// Crash returns the panic that has ended a program, or nil if the output has none.
func Crash(output string) *Panic {
	message, stack, found := dump.PanicOf(output)
	if !found {
		return nil
	}
	first, _, _ := strings.Cut(message, "\n")
	first, _, _ = strings.Cut(first, " [recovered") // the runtime adds this if a deferred call has panicked again
	kind, first, _ := strings.Cut(first, ": ")
	p := &Panic{Text: strings.TrimSpace(message), Stack: stack}
	words := Words(first)

	// A logger writes the message with its error before it panics. Deferred calls may write much in between. The value
	// of logrus has no message.
	for _, e := range Entries(output[:strings.LastIndex(output, message)]) {
		if first != "" && (strings.Contains(e.Line, first) || strings.Contains(e.message, first)) || e.level == fatal && strings.Contains(first, "logrus.Entry") {
			p.Text += "\n" + e.Line
			if e.level == fatal {
				words = e.Words()
			}
		}
	}
	_, frames, _ := strings.Cut(stack, "\n")
	p.Mark = withPlace(kind+": "+words, frames)
	return p
}

func withPlace(words, frames string) string {
	return strings.TrimSuffix(strings.TrimSuffix(words, ": ")+", "+dump.Place(frames, "github.com/rs/zerolog", "(*Logger).Panic.func"), ", ")
}

// recovery matches what programs write about a panic that they have recovered.
var recovery = regexp.MustCompile(`(?i)\b(recovered|recovering|caught|observed)( from)?( an?)? panic|\bpanic(ked)?(:| in | serving| recover(ed)?\b| caught| while| during)`)

// inFormatting matches what fmt, zap and slog write if a method of a value panics.
var inFormatting = regexp.MustCompile(`\bPANIC=|!PANIC: `)

// MayHavePanic is a quick test: if it is false, Recovered finds nothing.
func MayHavePanic(output []byte) bool {
	return slices.ContainsFunc(panicParts, func(part []byte) bool { return bytes.Contains(output, part) })
}

var panicParts = bytes.Split([]byte("anic,ANIC,runtime error, nil , channel,interface conv,makechan,WaitGroup"), []byte(","))

// Recovered returns the panics that a program has logged. A panic may take several entries, and then its stack is the last.
func Recovered(output string) (all []Panic) {
	var texts, words []string
	add := func(stack string) {
		all = append(all, Panic{Text: strings.Join(texts, "\n"), Mark: withPlace(joined(words...), stack), Stack: stack})
		texts, words = nil, nil
	}
	for _, e := range Entries(output) {
		says := e.message + " " + e.err
		unwinds := strings.Contains(e.Stack, "\npanic(")
		if unwinds || recovery.MatchString(says) || runtimeError.MatchString(e.Line) || inFormatting.MatchString(e.Line) {
			texts, words = append(texts, e.Line), append(words, e.Words())
			if e.Stack != "" {
				add(e.Stack)
			}
		}
	}
	if texts != nil {
		add("")
	}
	return all
}
