package workload

// The engine can sleep and ask again in the place of an idle client (native/pauses.go). It does so only for the built-in client.
// In a program with package simclient, other goroutines need the lock that the reader holds, and fewer sleeps can change their order.

import (
	"fmt"
	"time"

	"raftsim/internal/servers/messages"
)

// pause is what a device knows about the sleep of its client.
type pause struct {
	length     time.Duration // of the unread reply, if the engine may sleep it
	version    int           // of the last message
	onlySleeps bool          // see messages.Message
}

func (p *pause) take(m *messages.Message) {
	p.version = m.Version
	p.onlySleeps = p.onlySleeps || m.OnlySleeps
}

// notePause takes a reply before the device has it.
func (d *device) notePause(r messages.Reply) {
	d.pause.length = 0
	if d.pause.onlySleeps && len(d.out) == 0 && d.workload.mistake == nil {
		d.pause.length = r.Wait
	}
}

// Pause returns the time of an unread reply that only says to sleep, or 0.
func (d *device) Pause() time.Duration { return d.pause.length }

// SetPause changes that time.
func (d *device) SetPause(length time.Duration) {
	d.out = append(messages.Reply{Wait: length}.AppendTo(d.out[:0]), '\n')
}

// AskAgain drops that reply, and takes the message that the client would write after its sleep.
func (d *device) AskAgain() {
	d.out = d.out[:0]
	d.answer(fmt.Appendf(nil, `{"Version":%d,"Is":"next"}`, d.pause.version))
}
