package console

import (
	"fmt"
	"io"
	"sync"
	"time"

	"raftsim/internal/report/status"
)

// FirstSilence is how long work may take before a line on stderr says what it is.
const FirstSilence = status.FirstSilence

// busyWriter is stderr during work that may be silent for minutes.
type busyWriter struct {
	mu      sync.Mutex
	to      io.Writer
	written bool // since the last look
}

func (b *busyWriter) Write(text []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.written = true
	return b.to.Write(text)
}

// breakSilence writes a line, unless there was output since the last call.
func (b *busyWriter) breakSilence(line string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.written {
		fmt.Fprintln(b.to, line)
	}
	b.written = false
}

// Busy says now and then on stderr what the command does, until done is called. The pauses begin with silence, and
// grow to half a minute.
func (c *Console) Busy(silence time.Duration, doing string) (done func()) {
	return c.BusyWith(silence, func() string { return doing })
}

// BusyWith is busy for work that can say how far it is. Another goroutine calls doing.
func (c *Console) BusyWith(silence time.Duration, doing func() string) (done func()) {
	if c.quiet {
		return func() {}
	}
	b := &busyWriter{to: c.err}
	c.err = b
	stop := status.Remind(silence, func(passed time.Duration) { b.breakSilence(fmt.Sprintf("%s, for %s now", doing(), passed)) })
	return func() {
		stop()
		c.err = b.to
	}
}
