package logs

// This file reads the report with which Node.js ends after an uncaught exception. It has a line of the source, the
// exception with its causes, and the version of Node.js.

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"
)

// NodeCrash returns the exception that has ended Node.js, or nil. age and timeout are those of CauseOf.
func NodeCrash(output string, age func(later int) time.Duration, timeout time.Duration) *Panic {
	lines := linesOf(output)
	for at, line := range slices.Backward(lines) {
		isFooter := strings.HasPrefix(line, "Node.js v") && strings.Count(line, " ") == 1 && lineAt(lines, at-1) == ""
		if isFooter && age(len(lines)-1-at) <= timeout {
			return nodeException(strings.TrimSpace(strings.Join(lines[startOfNodeException(lines[:at]):at], "\n")))
		}
	}
	return nil
}

// startOfNodeException returns the line after the last quoted source. Without one, it returns the head of the last
// stack, or else the number of lines.
func startOfNodeException(lines []string) int {
	for at, line := range slices.Backward(lines) {
		place := lineAt(lines, at-2)
		hasNumber := !strings.HasSuffix(place, ":") && strings.HasSuffix(strings.TrimRight(place, "0123456789"), ":")
		isUnderline := line != "" && strings.Trim(line, " \t^") == ""
		if hasNumber && isUnderline {
			return at + 1
		}
	}
	for at, line := range slices.Backward(lines) {
		isHead := !isIndented(line) && !strings.HasPrefix(line, "Emitted 'error' event")
		if isHead && isNodeFrame(lineAt(lines, at+1)) {
			return at
		}
	}
	return len(lines)
}

// nodeException names an exception by its root cause, and by the innermost frame outside Node.js.
func nodeException(report string) *Panic {
	if report == "" {
		return nil
	}
	root, place := "", ""
	for i, exception := range strings.Split(report, "  [cause]: ") {
		lines := strings.Split(exception, "\n")
		if i > 0 && !strings.Contains(lines[0], "Error") && !isNodeFrame(lineAt(lines, 1)) {
			continue // a cause can be any value
		}
		root, place = strings.TrimSuffix(lines[0], " {"), cmp.Or(nodePlace(lines), place)
	}
	class, message, _ := strings.Cut(root, ": ")
	words := cmp.Or(joined(Words(class), Words(message)), "an exception")
	ofRuntime := slices.Contains([]string{"TypeError", "ReferenceError", "RangeError"}, strings.Split(class, " ")[0])
	return &Panic{Text: root + "\n" + report, Mark: inPlace(words, place), Stack: report, ofRuntime: ofRuntime}
}

func isNodeFrame(line string) bool {
	return isIndented(line) && strings.HasPrefix(strings.TrimSpace(line), "at ")
}

// nodePlace returns the first function outside Node.js, or "". One without a name is known by its line.
func nodePlace(lines []string) string {
	for _, line := range lines {
		frame := strings.TrimPrefix(strings.TrimPrefix(strings.TrimSpace(line), "at "), "async ")
		function, source, isNamed := strings.Cut(frame, " (")
		if !isNamed {
			source = frame
		}
		file, position, hasLine := strings.Cut(path.Base(source), ":")
		if !isNodeFrame(line) || !hasLine || strings.HasPrefix(source, "node:") {
			continue
		}
		if isNamed && !strings.HasSuffix(function, "<anonymous>") {
			return function + " (" + file + ")"
		}
		number, _, _ := strings.Cut(position, ":")
		return file + ":" + number
	}
	return ""
}
