// Package bulkcost bounds the work of a run of real servers with bulk writes.
//
// A server can get slower with each write, so a number of writes does not bound the work of a run. Its cost does. From the first burst
// on, a run has three limits, unless its case has the key bulk_writes:
//
//  1. All bursts together have one allowance. When it is used up, the burst ends, and the run goes on. The evidence names that.
//  2. The final reads of the bulk writes have another one. The evidence names the reads that were left out.
//  3. If the servers still work far more than that, the run ends, and has no verdict.
package bulkcost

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

// Config describes a run.
type Config struct {
	Kernel *sim.Kernel
	// Kilobytes returns how much the servers have written so far.
	Kilobytes func() uint64
	IsLifted  bool // the case has the key bulk_writes
}

// Budget has the costs from which the limits count. Each is 0 until that point.
type Budget struct {
	config Config
	worked time.Duration // by all programs
	writes int64         // of the longest line, or clusterfile.UsualBulkWrites

	atFirstBurst, atFinalReads time.Duration
}

// New returns a budget that sets no limit before Open.
func New(c Config) *Budget { return &Budget{config: c} }

// AddWork takes the virtual time that a program has worked in its turn.
func (b *Budget) AddWork(worked time.Duration) { b.worked += worked }

func (b *Budget) cost() time.Duration {
	return costOfWork*b.worked + costOfStep*time.Duration(b.config.Kernel.Steps()) + costOfKilobyte*time.Duration(b.config.Kilobytes())
}

// Open takes a line "bulk".
func (b *Budget) Open(line sim.Value) {
	b.writes = max(b.writes, line.N, clusterfile.UsualBulkWrites)
	if line.For == 0 {
		b.atFirstBurst = cmp.Or(b.atFirstBurst, b.cost())
	}
}

// allowance returns what so many operations may cost. A slower server would not get a whole burst anyway, so it gets only a quarter.
func (b *Budget) allowance(operations uint64) time.Duration {
	return costOfOperation * time.Duration(min(max(int64(operations), b.writes/4), b.writes))
}

// WritesCostTooMuch is the first limit.
func (b *Budget) WritesCostTooMuch(made uint64) bool {
	return !b.config.IsLifted && b.cost()-b.atFirstBurst > b.allowance(made)
}

// ReadsCostTooMuch is the second limit.
func (b *Budget) ReadsCostTooMuch(made uint64) bool {
	b.atFinalReads = cmp.Or(b.atFinalReads, b.cost())
	return b.limitsRun() && b.cost()-b.atFinalReads > b.allowance(made)
}

func (b *Budget) limitsRun() bool {
	return b.atFirstBurst > 0 && !b.config.IsLifted
}

// Excess is the last limit. It says why the run must end now, or returns "".
func (b *Budget) Excess() string {
	const (
		bursts = 3  // one for the writes, one for the reads, and one for all else
		starts = 10 // each restart may cost as much as the run until its first burst
	)
	if !b.limitsRun() || b.cost() <= bursts*b.allowance(uint64(b.writes))+starts*b.atFirstBurst {
		return ""
	}
	const text = "the run ended at %v, because the servers work too much with the bulk writes. To lift this limit, set bulk_writes under " +
		"[snapshots], or add the line key-bulk-writes = %d to the seed file"
	return fmt.Sprintf(text, time.Duration(b.config.Kernel.Now()).Round(time.Millisecond), b.writes)
}
