//go:build linux && (amd64 || arm64)

package native

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/sim"
)

// workDevice has work after a number of pauses.
type workDevice struct {
	device
	kernel   *sim.Kernel
	pauses   int
	isHidden bool // the host does not learn of the pauses
	isLeft   bool // this pause, to the guest
	asked    []sim.Time
	pause    time.Duration
}

func (d *workDevice) Write(b []byte) (int, linux.Errno) {
	d.AskAgain()
	return len(b), 0
}

func (d *workDevice) Read(b []byte) (int, linux.Errno) {
	if d.pause == 0 {
		return copy(b, "work\n"), 0
	}
	return copy(b, fmt.Sprintf("%.6fms\n", d.pause.Seconds()*1000)), 0
}

func (d *workDevice) AskAgain() {
	d.asked, d.pause, d.isLeft = append(d.asked, d.kernel.Now()), 0, false
	if len(d.asked) <= d.pauses {
		d.pause = time.Millisecond + time.Duration(len(d.asked))*137 // so the guest rounds in both directions
	}
}

func (d *workDevice) Pause() time.Duration {
	if d.isHidden || d.isLeft {
		return 0
	}
	return d.pause
}

func (d *workDevice) SetPause(pause time.Duration) { d.pause, d.isLeft = pause, true }

// askForWork returns the output of a guest that uses the device, and the number of switches to it.
func askForWork(t *testing.T, d *workDevice, args ...string) (output string, switches int) {
	w := newWorld(t, 1)
	d.kernel = &w.run.Kernel
	w.n1.config.Phase = 313
	w.n1.config.Devices = func(string) linux.Description { return d }
	output = w.n1.start(append([]string{"ask"}, args...)...).finish(Exit{})
	return output, w.worker.pin.turns
}

func TestIdleClientCausesNoSwitches(t *testing.T) {
	_, few := askForWork(t, &workDevice{pauses: 1})
	_, many := askForWork(t, &workDevice{pauses: 200})
	_, polled := askForWork(t, &workDevice{pauses: 200, isHidden: true})
	if many != few || polled < few+200 {
		t.Errorf("%d switches with one pause, %d with 200, and %d if the guest sleeps them itself", few, many, polled)
	}
}

func TestHostKeepsTheTimesOfAnIdleClient(t *testing.T) {
	for _, args := range [][]string{nil, {"300us"}, {"20500us"}} {
		byHost, byGuest := &workDevice{pauses: 50}, &workDevice{pauses: 50, isHidden: true}
		got, _ := askForWork(t, byHost, args...)
		want, _ := askForWork(t, byGuest, args...)
		if got != want || !strings.HasSuffix(got, " work\n") || strings.Count(got, "lock") != len(args) {
			t.Errorf("%v: got %q, want %q", args, got, want)
		}
		if !slices.Equal(byHost.asked, byGuest.asked) {
			t.Errorf("%v: the host asks at %d, and the guest at %d", args, byHost.asked, byGuest.asked)
		}
	}
}
