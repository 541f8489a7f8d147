package wasi

import "strings"

// Stacks returns the stacks of all goroutines of a process that waits, as the Go runtime writes them. The
// process cannot run afterwards, and its system notices nothing until Kill. Stacks returns "" for a process
// that follows a record or makes one.
//
// The program needs no code for this. Its wait fails, and the runtime takes that for a fatal error.
func (i *Instance) Stacks() string {
	if i.ended || !i.waits || i.line != nil {
		return ""
	}
	last := &lastOutput{fuller: i.system}
	i.system, i.failsPoll, i.waits = last, true, false
	i.rounds.Set(uint64(i.limit))
	_, _ = i.main.Call(i.context) // the error is its exit code
	return last.text.String()
}

// lastOutput is a system that keeps the output to itself.
type lastOutput struct {
	fuller
	text strings.Builder
}

// Output implements System.
func (l *lastOutput) Output(p []byte) { l.text.Write(p) }
