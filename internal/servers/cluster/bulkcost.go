package cluster

// A server can get slower with each write, so a number of writes does not bound the work of a run. Its cost does. From the first burst
// on, a run has three limits, unless its case has the key bulk_writes:
//
//  1. All bursts together have one allowance. When it is used up, the burst ends, and the run goes on. The evidence names that.
//  2. The final reads of the bulk writes have another one. The evidence names the reads that were left out.
//  3. If the servers still work far more than that, the run ends, and has no verdict.

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

// The cost of a run is a measure of its work that does not depend on the real machine. It is roughly the CPU time on a quick one.
const (
	costOfStep      = 25 * time.Microsecond
	costOfKilobyte  = 4 * time.Microsecond
	costOfWork      = 8
	costOfOperation = 1500 * time.Microsecond // of a bulk client, on the slowest server that gets a whole burst
)

// budget has the costs from which the limits count. Each is 0 until that point.
type budget struct {
	isLifted bool
	worked   time.Duration // by all programs
	writes   int64         // of the longest line, or clusterfile.UsualBulkWrites

	atFirstBurst, atLastLine, atFinalReads time.Duration
}

func (w *world) cost() time.Duration {
	var kilobytes uint64
	for _, n := range w.servers() {
		kilobytes += n.Disk.Stats().BytesWritten >> 10
		if w.switches.RareHistories {
			kilobytes += n.sockets.BytesSent >> 10
		}
	}
	return costOfWork*w.bulk.budget.worked + costOfStep*time.Duration(w.stage.Kernel.Steps()) + costOfKilobyte*time.Duration(kilobytes)
}

// openBudget takes a line "bulk".
func (w *world) openBudget(line sim.Value) {
	b := &w.bulk.budget
	b.writes, b.atLastLine = max(b.writes, line.N, clusterfile.UsualBulkWrites), w.cost()
	if line.For == 0 {
		b.atFirstBurst = cmp.Or(b.atFirstBurst, b.atLastLine)
	}
}

// allowance returns what so many operations may cost. A slower server would not get a whole burst anyway, so it gets only a quarter.
func (b *budget) allowance(operations uint64) time.Duration {
	return costOfOperation * time.Duration(min(max(int64(operations), b.writes/4), b.writes))
}

// writesCostTooMuch is a workload.BulkConfig.IsTooCostly.
func (w *world) writesCostTooMuch(made uint64) bool {
	switch b := &w.bulk.budget; {
	case b.isLifted:
		return false
	case w.switches.RareHistories:
		return w.cost()-b.atFirstBurst > b.allowance(made)
	default:
		return w.cost()-b.atLastLine > b.allowance(uint64(b.writes))
	}
}

// readsCostTooMuch is a workload.BulkConfig.ReadsCostTooMuch.
func (w *world) readsCostTooMuch(made uint64) bool {
	b := &w.bulk.budget
	b.atFinalReads = cmp.Or(b.atFinalReads, w.cost())
	return w.limitsCost() && w.cost()-b.atFinalReads > b.allowance(made)
}

func (w *world) limitsCost() bool {
	return w.switches.RareHistories && w.bulk.budget.atFirstBurst > 0 && !w.bulk.budget.isLifted
}

// limitCost follows each turn of a process, and ends a run at its last limit.
func (w *world) limitCost() {
	const (
		bursts = 3  // one for the writes, one for the reads, and one for all else
		starts = 10 // each restart may cost as much as the run until its first burst
	)
	b := &w.bulk.budget
	if !w.limitsCost() || w.closing || w.cost() <= bursts*b.allowance(uint64(b.writes))+starts*b.atFirstBurst {
		return
	}
	const text = "the run ended at %v, because the servers work too much with the bulk writes. To lift this limit, set bulk_writes under " +
		"[snapshots], or add the line key-bulk-writes = %d to the seed file"
	w.cutOff = cmp.Or(w.cutOff, fmt.Sprintf(text, time.Duration(w.stage.Kernel.Now()).Round(time.Millisecond), b.writes))
	w.finish()
}
