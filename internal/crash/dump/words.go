// Package dump reads what the Go runtime writes when a program panics, or shows its goroutines.
package dump

import (
	"path"
	"strings"
)

// LastWords returns why a program ended, from what it wrote: the message and the place of a panic, or
// the last line.
func LastWords(output string) string {
	if message, stack, found := PanicOf(output); found {
		message, _, _ = strings.Cut(message, "\n")
		return message + placeOf(stack)
	}
	if output = strings.TrimSpace(output); output == "" {
		return "it wrote nothing"
	}
	return output[strings.LastIndex(output, "\n")+1:]
}

// PanicOf finds the last panic or fatal error in what a program wrote.
func PanicOf(output string) (message, stack string, found bool) {
	output = "\n" + strings.TrimSpace(output)
	at := max(strings.LastIndex(output, "\npanic: "), strings.LastIndex(output, "\nfatal error: "))
	if at < 0 {
		return "", "", false
	}
	message, stack, _ = strings.Cut(output[at+1:], "\ngoroutine ")
	return message, stack, true
}

// placeOf returns the first function and line in the stack of a panic that are not of the runtime or of a logger.
func placeOf(stack string) string {
	lines := strings.Split(stack, "\n")
	for i := 1; i+1 < len(lines) && lines[i] != ""; i += 2 {
		function, place := lines[i], strings.TrimSpace(lines[i+1])
		if strings.HasPrefix(function, "panic(") || strings.HasPrefix(function, "runtime.") || isLogger(function) {
			continue
		}
		if at := strings.LastIndex(function, "("); at > 0 {
			function = function[:at]
		}
		place, _, _ = strings.Cut(place, " ")
		return ", in " + strings.TrimPrefix(function, "created by ") + " (" + path.Base(place) + ")"
	}
	return ""
}

// isLogger reports whether a line of a stack names a function that panics for its caller.
func isLogger(function string) bool {
	return strings.HasPrefix(function, "go.uber.org/zap") || strings.HasPrefix(function, "github.com/sirupsen/logrus") ||
		strings.Contains(function, ".Panic(") || strings.Contains(function, ".Panicf(") || strings.Contains(function, ".Panicln(")
}
