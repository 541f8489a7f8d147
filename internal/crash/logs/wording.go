package logs

// This file decides whether an entry is about a recovered panic. Facts come first: a stack that unwinds, a field for the
// value, and the texts of Go itself. They count at each level. Only then does the wording of the program count.
// Wording that denies a panic only makes the entry unclear: "on panic: restart" may be a setting, or a report.

import (
	"regexp"
	"strings"
)

// anyRuntime also begins the errors of scripts, for example.
const anyRuntime = "runtime error: "

var (
	// inFormatting matches what fmt, zap and slog write if a method of a value panics.
	inFormatting = regexp.MustCompile(`\bPANIC=|!PANIC: `)
	// goErrors matches the errors of Go that begin with anyRuntime.
	goErrors = regexp.MustCompile(`runtime error: (index out of range|slice bounds out of range|invalid memory address|integer (divide|overflow)|floating point error|` +
		`negative shift amount|hash of unhashable type|comparing uncomparable type|(make|grow)slice: |cannot convert slice|unsafe\.|range function )`)
	// avoided matches the name of an error that has not happened: "to avoid a send on closed channel".
	avoided = regexp.MustCompile(`(?i)\b(avoid|prevent|(guard|protect)\w* against|would( cause| be)?)(s|ed|ing)? (an? |the )?(send on|close of|nil pointer|integer divide|assignment to|panic)`)

	// denied matches a count of zero, and a negation. In "worker 0 panicked", the number is a name.
	denied = regexp.MustCompile(`(?i)(^|[,;:(]\s*|\d\s+|\s\d+ \pL+ |\b(and|with) )0 (\pL+ )?panicked($|[^:])|` +
		`(\b(not|never|none|nothing|(no|zero)( \pL+)?|without)|n't)( (an?|any|has|have|yet))? panic\w*|` +
		`\bpanic\w*( recovered| caught| count| total)?[:= ]+(0|false|none|off)(\s*$|[,;)]|\s+\pL+[:= ]+\d)`)
	// recovery matches what programs write only about a panic that they have recovered.
	recovery = regexp.MustCompile(`(?i)\b(recovered|recovering|caught|observed)( from)?( an?)? panic(\b|s\W+[1-9])|\b[1-9]\d* (recovered|caught) panics|` +
		`\bpanic (serving|recovered|recover\]|caught|occurred)|\bpanicked\b`)
	// namesPanic matches a panic with its value or its place, and endsWithPanic one that has those in fields, if at all.
	namesPanic    = regexp.MustCompile(`(?i)(^|\s)panic(: \D| (in|while|during|handling) )`)
	endsWithPanic = regexp.MustCompile(`(?i)(^|\s)panic$`)
	// planned matches what a program says about panics in general, or about a setting.
	planned = regexp.MustCompile(`(?i)\b(on|will|may|might|can|could|if)( an?)? panic|\bpanic: (true|on|enabled|disabled)\b|: panic$`)
)

// tellsOfPanic parses an entry, and reports whether it is about a recovered panic.
func (e *Entry) tellsOfPanic() bool {
	e.parse()
	// zap adds its stack to each error, also to those of deferred calls that recover nothing.
	inRecovery := strings.Contains(e.Stack, "runtime.gopanic") && strings.Contains(strings.ToLower(e.message), "recover")
	return unwinds(e.Stack) || inRecovery || e.hasPanic || inFormatting.MatchString(e.Line) ||
		e.quotesRuntime(avoided.ReplaceAllString(e.Line, "")) || e.saysPanic()
}

// mayTellOfPanic reports whether a parsed entry has the words of a panic, whatever stands around them.
func (e *Entry) mayTellOfPanic() bool {
	return e.quotesRuntime(e.Line) || recovery.MatchString(e.message) || e.namesPanicIn(e.message)
}

func unwinds(stack string) bool { return strings.Contains("\n"+stack, "\npanic(") }

// quotesRuntime reports whether a text of an entry has an error of the runtime. In an error, each "runtime error: " counts.
func (e *Entry) quotesRuntime(text string) bool {
	if e.isRoutine() && !goErrors.MatchString(text) {
		text = strings.ReplaceAll(text, anyRuntime, "")
	}
	return runtimeError.MatchString(text)
}

func (e *Entry) isRoutine() bool { return e.level == information || e.level == warning }

// saysPanic reports whether the wording of an entry is that of a recovered panic.
func (e *Entry) saysPanic() bool {
	message := denied.ReplaceAllString(avoided.ReplaceAllString(e.message, " "), " ")
	if recovery.MatchString(message + e.err) {
		return true
	}
	if e.isRoutine() {
		message = planned.ReplaceAllString(message, " ")
	}
	return e.namesPanicIn(message)
}

func (e *Entry) namesPanicIn(message string) bool {
	hasValue := e.level != information || e.err != ""
	return e.level != fatal && (namesPanic.MatchString(message) || hasValue && endsWithPanic.MatchString(message)) // a fatal entry comes before its panic
}
