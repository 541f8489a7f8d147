package cluster

// This file bounds the work of a run with bulk writes.
//
// A server can get slower with each write, so a number of writes does not bound the work of a run. Its cost does. From the first burst
// or large value on, a run has three limits, unless its case has the key bulk_writes or the line unlimited-bulk:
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

// bulkBudget has the costs from which the limits count. Each is 0 until that point.
type bulkBudget struct {
	isLifted bool          // the case has no limits
	worked   time.Duration // the virtual time that all programs have worked in their turns
	writes   int64         // of the longest line, or clusterfile.UsualBulkWrites

	atFirstBurst, atFinalReads time.Duration
	workedAtLarge              time.Duration
}

func (w *world) cost() time.Duration {
	var kilobytes uint64 // that the servers have written
	for _, n := range w.servers() {
		kilobytes += n.Disk.Stats().BytesWritten >> 10
		kilobytes += n.sockets.BytesSent >> 10
	}
	return costOfWork*w.bulk.budget.worked + costOfStep*time.Duration(w.stage.Kernel.Steps()) + costOfKilobyte*time.Duration(kilobytes)
}

// openBudget takes a line "bulk". The budget sets no limit before that.
func (w *world) openBudget(line sim.Value) {
	b := &w.bulk.budget
	b.writes = max(b.writes, line.N, clusterfile.UsualBulkWrites)
	if line.For == 0 || w.switches.LargeData > 0 {
		b.atFirstBurst = cmp.Or(b.atFirstBurst, w.cost())
	}
}

// allowance returns what so many operations may cost. A slower server would not get a whole burst anyway, so it gets only a quarter.
func (b *bulkBudget) allowance(operations uint64) time.Duration {
	return costOfOperation * time.Duration(min(max(int64(operations), b.writes/4), b.writes))
}

func (b *bulkBudget) limitsRun() bool { return b.atFirstBurst > 0 && !b.isLifted }

// writesCostTooMuch is the first limit.
func (w *world) writesCostTooMuch(made uint64) bool {
	b := &w.bulk.budget
	return !b.isLifted && w.cost()-b.atFirstBurst > b.allowance(made)
}

// largeCostsTooMuch is the first limit for large values. It also stops early at a program that makes a system call for each byte.
func (w *world) largeCostsTooMuch() bool {
	const workOfByte = 25 * time.Nanosecond
	b := &w.bulk.budget
	b.workedAtLarge = cmp.Or(b.workedAtLarge, b.worked)
	return b.worked-b.workedAtLarge > workOfByte*time.Duration(w.switches.LargeData) || w.writesCostTooMuch(0)
}

// mostWork returns the key work, with a system call for each byte of the line large-data.
func (w *world) mostWork() time.Duration {
	return w.file.Work + time.Duration(w.switches.LargeData)*time.Microsecond
}

// readsCostTooMuch is the second limit.
func (w *world) readsCostTooMuch(made uint64) bool {
	b := &w.bulk.budget
	b.atFinalReads = cmp.Or(b.atFinalReads, w.cost())
	return b.limitsRun() && w.cost()-b.atFinalReads > b.allowance(made)
}

// limitCost follows each turn of a process, and ends a run at the last limit.
func (w *world) limitCost() {
	const (
		bursts = 3  // one for the writes, one for the reads, and one for all else
		starts = 10 // each restart may cost as much as the run until its first burst
	)
	b := &w.bulk.budget
	if w.closing || !b.limitsRun() || w.cost() <= bursts*b.allowance(uint64(b.writes))+starts*b.atFirstBurst {
		return
	}
	const text = "the run ended at %v, because the servers work too much with the bulk writes. To lift this limit, set bulk_writes under " +
		"[snapshots], or add the line key-bulk-writes = %d to the seed file"
	w.cutOff = cmp.Or(w.cutOff, fmt.Sprintf(text, time.Duration(w.Now()).Round(time.Millisecond), b.writes))
	w.finish()
}
