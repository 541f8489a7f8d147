package workload

// The engine can sleep and ask again in the place of an idle client (native/pauses.go). The goroutine of the client then stays
// in its read. Package simclient holds a lock during that read, which other goroutines need for their messages. They may still be at work
// just after an operation, so such a client sleeps its first pause itself.

import (
	"fmt"
	"time"

	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/messages"
)

// pause is what a device knows about the sleep of its client.
type pause struct {
	length     time.Duration // of the unread reply, if the engine may sleep it
	version    int           // of the last message
	hasSlept   bool          // the last message has followed a sleep
	onlySleeps bool          // see messages.Message
}

func (p *pause) take(m *messages.Message) {
	p.version, p.hasSlept = m.Version, m.Is == "next"
	p.onlySleeps = p.onlySleeps || m.OnlySleeps
}

// notePause takes a reply before the device has it. The bulk clients share a process, and close connections before they sleep.
func (d *device) notePause(r messages.Reply) {
	d.pause.length = 0
	isIdle := d.pause.hasSlept || d.pause.onlySleeps
	if isIdle && len(d.out) == 0 && d.workload.mistake == nil && !bulk.IsClient(d.proc) {
		d.pause.length = r.Wait
	}
}

// Pause returns the time of an unread reply that only says to sleep, or 0.
func (d *device) Pause() time.Duration { return d.pause.length }

// SetPause changes that time, and leaves the sleep to the client.
func (d *device) SetPause(length time.Duration) {
	d.pause.length = 0
	d.out = append(messages.Reply{Wait: length}.AppendTo(d.out[:0]), '\n')
}

// AskAgain drops that reply, and takes the message that the client would write after its sleep.
func (d *device) AskAgain() {
	d.out = d.out[:0]
	d.answer(fmt.Appendf(nil, `{"Version":%d,"Is":"next"}`, d.pause.version))
}
