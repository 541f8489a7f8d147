// Package panicstack reads the first line of a stack, and describes where a panic began, in the same words in every run.
package panicstack

import (
	"runtime/debug"
	"strings"
)

// Lines returns the lines of the stack below the current panic, in the format of package runtime. Each
// function takes two lines. Call it from a deferred function.
func Lines() []string {
	lines := strings.Split(string(debug.Stack()), "\n")
	from := len(lines)
	for i, line := range lines {
		if strings.HasPrefix(line, "panic(") {
			from = i + 2 // the last panic comes first
		}
	}
	return lines[min(from, len(lines)):]
}

// Text returns the calls of Lines within the run, without arguments, addresses and folders.
func Text() string {
	var calls []string
	for lines := Lines(); len(lines) > 1; lines = lines[2:] {
		function := lines[0][:max(strings.LastIndexByte(lines[0], '('), 0)]
		if function == "raftsim/sim.(*Kernel).Run" || strings.HasPrefix(function, "raftsim/") && strings.Contains(function, ".(*World).Run") {
			break
		}
		if file, _, _ := strings.Cut(lines[1], " +0x"); function != "" && !strings.HasPrefix(function, "runtime.") {
			calls = append(calls, function+"()\n\t"+file[strings.LastIndexByte(file, '/')+1:])
		}
	}
	return strings.Join(calls, "\n")
}
