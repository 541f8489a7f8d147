//go:build linux && amd64

package cluster

import (
	"errors"
	"testing"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// impatient stops a run in the middle of a step that takes long.
type impatient struct{ lastStep time.Time }

func (i *impatient) Step(uint64, sim.Event, []byte, uint64) { i.lastStep = time.Now() }
func (i *impatient) Stopped() bool {
	return !i.lastStep.IsZero() && time.Since(i.lastStep) > time.Second/2
}

func TestARunStopsWhileAServerSpins(t *testing.T) {
	s := systemOf(t, "spin")
	cat, stop := catalogueOf(t, s), new(impatient)
	file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, 1500*time.Millisecond, restart)))
	if err != nil {
		t.Fatal(err)
	}
	res, err := scenarios.NewRunner(cat).Run(file.Case, scenarios.RunOptions{Tracer: stop, Stop: stop})
	if !errors.As(err, new(*sim.StoppedError)) {
		t.Errorf("error %v, result %+v", err, res)
	}
}
