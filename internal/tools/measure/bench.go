package measure

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/run/contract"
	"raftsim/raft/client"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// bench makes the runs for a table.
type bench struct {
	runner    *scenarios.Runner
	catalogue *scenarios.Catalogue
	seed      uint64
	window    time.Duration // of the runs whose table does not set another
	sites     *Sites        // of the table wan
}

// The measurement begins when the cluster has a leader that the clients know. It ends with the
// fault window, in which only the faults of the table occur.
const (
	warm   = sim.Time(500 * time.Millisecond)
	window = 2500 * time.Millisecond
)

// options returns the world of the tables: three servers in one data centre, with n1 as leader.
func (b *bench) options() scenarios.Options {
	o := scenarios.Defaults()
	o.Cluster.InitialLeader = 1
	o.Cluster.SnapshotEntries = 0
	o.Cluster.SegmentBytes = 1 << 20
	o.Cluster.StepCost = 10 * time.Microsecond
	o.Cluster.ApplyCost = 10 * time.Microsecond
	o.Network.Delay, o.Network.Spread = 500*time.Microsecond, 0
	o.Network.Bandwidth = 12_500_000
	o.Disk.SyncLatency, o.Disk.SyncPerByte = 2*time.Millisecond, 10*time.Nanosecond
	o.Workload.Keys = 20
	o.Workload.Classes = []string{workload.ClassRegister}
	o.Workload.Pause = 0
	o.Run.Window = b.window
	o.Run.LivenessTimeouts = 16
	o.Run.DecodeDisks = false
	o.Run.MaxSteps = 20_000_000
	return o
}

// model describes the world of the tables.
func model(o *scenarios.Options) []string {
	return []string{
		fmt.Sprintf("%d servers; links of %v each way, %d kB/s; a sync takes %v and %v per byte;", o.Cluster.Nodes, o.Network.Delay,
			o.Network.Bandwidth/1000, o.Disk.SyncLatency, o.Disk.SyncPerByte),
		fmt.Sprintf("a server needs %v per event and %v per applied entry", o.Cluster.StepCost, o.Cluster.ApplyCost),
	}
}

// outcome is the result of one run for the selected operations.
type outcome struct {
	// times: durations of operations that began and ended during the measurement, sorted.
	times []time.Duration
	// all: the same operations and those that were given up, in the order of their ends.
	all      []contract.Metered
	length   time.Duration
	clients  client.Counters
	result   *scenarios.Result
	longest  time.Duration // longest time without the end of an operation
	finished int64
}

// collector is the meter of a run.
type collector struct {
	wanted  func(text string) bool
	from    sim.Time
	to      sim.Time
	texts   map[int64]bool
	out     outcome
	lastEnd sim.Time
}

// Operation implements contract.Meter.
func (c *collector) Operation(o contract.Metered) {
	if o.To < c.from || o.To > c.to {
		return
	}
	want, known := c.texts[o.Choice]
	if !known {
		want = c.wanted == nil || c.wanted(textOf(o.Choice))
		c.texts[o.Choice] = want
	}
	if !want {
		return
	}
	if o.Unknown {
		c.out.all = append(c.out.all, o)
		return
	}
	c.out.longest = max(c.out.longest, o.To.Sub(c.lastEnd))
	c.lastEnd = o.To
	c.out.finished++
	if o.From >= c.from {
		c.out.all = append(c.out.all, o)
		c.out.times = append(c.out.times, o.To.Sub(o.From))
	}
}

// Ended implements contract.Meter.
func (c *collector) Ended(clients client.Counters) { c.out.clients = clients }

// run runs a case and measures the operations for whose text wanted returns true. A nil wanted
// selects all operations.
func (b *bench) run(o scenarios.Options, wanted func(text string) bool, lines ...string) (*outcome, error) {
	c := &scenarios.Case{Scenario: "calm", Seed: b.seed, Options: o, Base: scenarios.Base{Noisy: true, Seed: b.seed}}
	m := &collector{wanted: wanted, from: warm, to: sim.Time(o.Run.Window), texts: make(map[int64]bool), lastEnd: warm}
	r, err := b.runCase(c, m, lines...)
	if err != nil {
		return nil, err
	}
	out := &m.out
	out.result = r
	out.length = m.to.Sub(m.from)
	out.longest = max(out.longest, m.to.Sub(m.lastEnd))
	out.sort()
	if len(out.times) == 0 {
		return nil, fmt.Errorf("no operation was measured")
	}
	return out, nil
}

// runCase adds the disturbances of the lines to a case and runs it. Each of them must strike.
func (b *bench) runCase(c *scenarios.Case, m contract.Meter, lines ...string) (*scenarios.Result, error) {
	v, err := b.catalogue.Vocabulary(c.Scenario)
	if err != nil {
		return nil, err
	}
	before := len(c.Overrides)
	for _, line := range lines {
		d, err := v.ParseLine(line)
		if err != nil {
			return nil, err
		}
		c.Overrides = append(c.Overrides, d)
	}
	r, err := b.runner.Run(c, scenarios.RunOptions{Meter: m})
	if err != nil {
		return nil, err
	}
	if r.Verdict == scenarios.Violation {
		return nil, fmt.Errorf("the run is a violation: %v", r.Violations[0])
	}
	for i, hits := range r.Hits[before:] {
		if hits == 0 {
			return nil, fmt.Errorf("%q found no subject", lines[i])
		}
	}
	return r, nil
}

func (o *outcome) sort() { slices.Sort(o.times) }

// percentile returns the time within which p percent of the operations ended.
func (o *outcome) percentile(p int) int64 { return percentile(o.times, p) }

func percentile(sorted []time.Duration, p int) int64 { return int64(sorted[(len(sorted)*p-1)/100]) }

// perSecond returns the number of operations that ended per second.
func (o *outcome) perSecond() int64 { return o.finished * int64(time.Second) / int64(o.length) }

// per returns n per completed operation of the whole run, in hundredths.
func (o *outcome) per(n uint64) int64 {
	return int64(n * 100 / max(1, o.clients.Completed))
}

// textOf returns a choice as in a seed file: "get-leader k1".
func textOf(choice int64) string { return string(workload.KV{}.AppendChoice(nil, choice)) }

// keyOf returns the key of a choice.
func keyOf(choice int64) string { return strings.Fields(textOf(choice))[1] }
