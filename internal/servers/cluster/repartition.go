package cluster

import (
	"time"

	"raftsim/faults"
	"raftsim/sim"
)

// partition is the repartition that is in force.
type partition struct {
	side   faults.Side
	number uint32 // tells its timer from those of earlier ones
}

// repartition replaces the last repartition.
func (w *world) repartition(side faults.Side, length time.Duration) {
	w.cutOffSide(side)
	k := &w.stage.Kernel
	k.Schedule(sim.Event{At: k.Now().Add(length), To: max(side.First(), 1), Kind: eventPartitionOver, Payload: w.partition.number})
}

// endPartition takes the timer of a repartition.
func (w *world) endPartition(number uint32) {
	if number == w.partition.number {
		w.cutOffSide(0)
	}
}

// cutOffSide changes only the links that differ, so that the others keep the packets that they hold.
func (w *world) cutOffSide(side faults.Side) {
	old := w.partition.side
	w.partition = partition{side: side, number: w.partition.number + 1}
	for _, from := range w.stage.Servers {
		for _, to := range w.stage.Servers {
			wasCut, isCut := old.Has(from) != old.Has(to), side.Has(from) != side.Has(to)
			if isCut && !wasCut {
				w.Block(from, to)
			} else if wasCut && !isCut {
				w.Unblock(from, to)
			}
		}
	}
}
