package workload

// The engine can sleep and ask again in the place of an idle client (native/pauses.go). The thread of the client then stays in its read.
// So this is only for a thread that would do nothing but sleep, and that holds no lock which other threads need for their messages.
// The built-in client says so in its first message. The libraries simclient ask for work through a device of their own, idlePath.

import (
	"fmt"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/servers/messages"
	"raftsim/sim"
)

const idlePath = "/dev/raftsim-idle"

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

// openIdle returns the device for the messages "next" of a client that runs, or nil for any other process.
func (w *Workload) openIdle(proc sim.ProcID) linux.Description {
	c := w.clientOf(proc)
	if c == nil || c.device == nil {
		return nil
	}
	d := &device{workload: w, proc: proc, main: c.device, pause: pause{version: version, onlySleeps: true}}
	d.take = d.answer
	return d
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
