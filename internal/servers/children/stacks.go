package children

import (
	"fmt"
	"slices"

	"raftsim/internal/crash/dump"
	"raftsim/internal/engine/native"
)

// Stacks returns those of the first process in which a thread waits for a lock, or else those of the first process.
func Stacks(server *native.Process) string {
	if server.HasForked() {
		for p := range server.All {
			if text := p.Stacks(); slices.ContainsFunc(dump.ReadGoroutines(text), (*dump.Goroutine).WaitsForLock) {
				return text
			}
		}
	}
	return server.Stacks()
}

// CopyStacks returns the stacks of all processes.
func CopyStacks(server *native.Process) string {
	text := server.CopyStacks()
	for _, child := range server.Children() {
		text += fmt.Sprintf("\nprocess %s %s\n\n%s", child.Name(), child.Title(), child.CopyStacks())
	}
	return text
}
