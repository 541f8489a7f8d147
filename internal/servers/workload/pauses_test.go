package workload

import (
	"testing"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
)

func TestEngineSleepsOnlyForAnIdleClient(t *testing.T) {
	for _, onlySleeps := range []bool{false, true} {
		b := newBench(t, workplan.Settings{Model: "register"})
		d := b.Open(stage.ClientBase+1, clientPath).(*device)
		b.send(d, messages.Message{Is: "run", Operations: []string{"read", "write", "cas"}, OnlySleeps: onlySleeps})
		d.Write([]byte(`{"Version":2,"Is":"failed"}` + "\n"))
		if got := d.Pause(); (got > 0) != onlySleeps {
			t.Errorf("after an operation, with OnlySleeps %v: a pause of %v", onlySleeps, got)
		}
		if !onlySleeps { // its other threads may wait for the lock of the first device
			d.Read(make([]byte, 100))
			d.Write([]byte(`{"Version":2,"Is":"next"}` + "\n"))
			if d.Pause() != 0 {
				t.Error("the engine may hold back a reply of the shared device")
			}
			d = b.Open(stage.ClientBase+1, idlePath).(*device)
		}
		d.AskAgain()
		if got := d.Pause(); got != messages.RetryPause || b.Mistake() != nil {
			t.Errorf("after a sleep: a pause of %v (%v)", got, b.Mistake())
		}
		d.SetPause(7 * time.Nanosecond)
		reply := make([]byte, 100)
		if n, _ := d.Read(reply); string(reply[:n]) != `{"Wait":7}`+"\n" || d.Pause() != 0 {
			t.Errorf("the reply is %q, and leaves a pause of %v", reply[:n], d.Pause())
		}
	}
}

func TestOnlyARunningClientHasTheIdleDevice(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "register"})
	if b.Open(1, idlePath) != nil || b.Open(stage.ClientBase+1, idlePath) != nil {
		t.Error("a server, or a client before its first message, has the device")
	}
}
