package scenarios

import (
	"fmt"
	"math"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/internal/cores/world"
	"raftsim/network"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Options are all options of a case. Together with base, masks and overrides they determine a run.
// Their TOML names are those in the case file and in --set ("cluster.nodes=5"). The doc tag of a
// field is its documentation, here, in simrun list --options and in error messages.
type Options struct {
	Cluster  Cluster      `toml:"cluster"`
	Workload Workload     `toml:"workload"`
	Network  Network      `toml:"network"`
	Disk     Disk         `toml:"disk"`
	Routing  Routing      `toml:"routing"`
	Faults   faults.Knobs `toml:"faults"`
	Run      RunLimits    `toml:"run"`
}

// Defaults returns the options that every scenario starts from: three servers in a calm world, with
// the timing that the etcd documentation recommends (heartbeat 100 ms, election timeout 1 s). Seed files
// leave them out, so they never change within a FileVersion.
func Defaults() Options {
	return Options{
		Cluster: Cluster{
			Nodes: 3, ElectionTimeout: time.Second, HeartbeatInterval: 100 * time.Millisecond, KeepAlive: time.Second,
			PreVote: true, CheckQuorum: true, Forward: true, Jitter: true, MaxEntriesPerMessage: 64, MaxInflight: 256, MaxUncommitted: 1024,
			MaxInflightBytes: 16 << 20, MaxUncommittedBytes: 64 << 20, MaxBytesPerMessage: 1 << 20, MaxCommitted: 1024,
			MaxBytesPerWrite: 16 << 20, MaxCommittedBytes: 4 << 20,
			MaxSnapshotBytes: math.MaxInt32, MaxWaiting: 1024, MaxReads: 1024, MaxCommand: 1 << 20,
			ParallelAppend: true, Pipeline: true, ApplyDelay: time.Millisecond, ApplyBatch: 64,
			Memberships: []string{}, Transition: world.TransitionNames()[world.TransitionSteps],
			SnapshotEntries: 1000, RetainEntries: 100, ChunkBytes: 64 << 10, SegmentBytes: 64 << 10, ClockDrift: 500,
		},
		Workload: Workload{
			Application: "kv", Clients: 3, Keys: 2, Classes: []string{workload.ClassRegister, workload.ClassMixed},
			Pause: 20 * time.Millisecond, AttemptTimeout: time.Second, OperationTimeout: 4 * time.Second,
			Window: 1, ReadLog: 1, LockTTL: time.Second,
		},
		Routing: Routing{Strategy: world.StrategyNames()[world.StrategyDirect], Fronts: 1, Queue: 256},
		Network: Network{Delay: time.Millisecond, Spread: 2 * time.Millisecond, RoundTrips: noSites, LateShape: network.Exponential, LostKinds: allKinds, DoubledKinds: allKinds, LateKinds: allKinds, QueuePolicy: network.PolicyNames()[network.PolicyFIFO]},
		Disk:    Disk{SyncLatency: time.Millisecond, SectorSize: 512, FullBytes: 4096, FullMin: 100 * time.Millisecond, FullMax: time.Second},
		Run: RunLimits{
			Window: 3 * time.Second, LivenessTimeouts: 20, MaxSteps: 2_000_000, MaxInstantSteps: 100_000, SearchSteps: 30_000, DecodeDisks: true, SteerPast: []string{},
		},
	}
}

// OptionError is an error in an option. Key is the option's name in files and in --set.
type OptionError struct{ Key, Problem string }

func (e *OptionError) Error() string { return e.Key + ": " + e.Problem }

func bad(key, format string, args ...any) error {
	return &OptionError{key, fmt.Sprintf(format, args...)}
}

// limit is the allowed range of a number, including both ends.
type limit struct {
	key         string
	value       int64
	unit        string // for the error text; may be empty
	least, most int64
}

// unbounded is the value of most if there is no upper limit.
const unbounded = math.MaxInt64

// check returns an error if the value is outside the range.
func (l limit) check() error {
	if l.least <= l.value && l.value <= l.most {
		return nil
	}
	value := strings.TrimSpace(fmt.Sprint(l.value, " ", l.unit))
	if l.most == unbounded {
		return bad(l.key, "%s: must be at least %d", value, l.least)
	}
	return bad(l.key, "%s: must be %d to %d", value, l.least, l.most)
}

// checkAll returns the first error of the limits.
func checkAll(limits []limit) error {
	for _, l := range limits {
		if err := l.check(); err != nil {
			return err
		}
	}
	return nil
}

// Validate returns an error of one sentence if o is invalid.
func (o *Options) Validate() error {
	for _, check := range [...]func() error{
		o.validateCluster, o.validateSites, o.validateTiming, o.validateCosts, o.validateRun, o.validateWorkload, o.validateNetwork, o.validateDisk,
		o.validateRouting, o.validateFaults,
	} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// validateTiming checks the times of elections against each other, the network and the disks.
func (o *Options) validateTiming() error {
	c, n, d := &o.Cluster, &o.Network, &o.Disk
	roundTrip := o.roundTrip()
	// The register has no heartbeats, and refuses their option. So they must not limit its sites.
	registerAtSites := n.hasSites() && o.Workload.Application == registerProtocol{}.Name()
	switch {
	case c.HeartbeatInterval <= 0 || c.HeartbeatInterval >= c.ElectionTimeout:
		return bad("cluster.heartbeat_interval", "%v: must be above 0 and below election_timeout (%v)", c.HeartbeatInterval, c.ElectionTimeout)
	case c.HeartbeatInterval >= c.KeepAlive:
		return bad("cluster.heartbeat_interval", "%v: must be below keep_alive (%v)", c.HeartbeatInterval, c.KeepAlive)
	case n.Delay <= 0 || n.Spread < 0:
		return bad("network.delay", "the delay must be above 0 and the spread at least 0, not %v and %v", n.Delay, n.Spread)
	case o.hasRealServers():
		return o.validateRealTimes()
	case registerAtSites && 2*roundTrip > c.ElectionTimeout:
		return bad("network.round_trips", "the longest calm round trip (%v) must be at most half of cluster.election_timeout (%v)", roundTrip, c.ElectionTimeout)
	case !registerAtSites && c.HeartbeatInterval <= roundTrip:
		return bad("cluster.heartbeat_interval", "the heartbeat interval (%v) must be below the keep-alive (%v) and above the calm round trip (%v)", c.HeartbeatInterval, c.KeepAlive, roundTrip)
	case c.ElectionTimeout > time.Hour:
		return bad("cluster.election_timeout", "%v: must be at most 1h", c.ElectionTimeout)
	case d.SyncLatency < 0:
		return bad("disk.sync_latency", "%v: must be at least 0", d.SyncLatency)
	case d.SyncLatency > c.ElectionTimeout || d.SyncLatency > 0 && 2*(2*d.SyncLatency+roundTrip) > c.ElectionTimeout:
		return bad("disk.sync_latency", "%v: two syncs and a round trip (%v) must take at most half of the election timeout (%v)", d.SyncLatency, roundTrip, c.ElectionTimeout)
	}
	return nil
}

// validateRealTimes only keeps sums of times from overflowing.
func (o *Options) validateRealTimes() error {
	switch n, d := &o.Network, &o.Disk; {
	case max(n.Delay, n.Spread) > time.Hour:
		return bad("network.delay", "the delay and the spread must be at most 1h, not %v and %v", n.Delay, n.Spread)
	case d.SyncLatency < 0 || d.SyncLatency > time.Hour:
		return bad("disk.sync_latency", "%v: must be 0s to 1h", d.SyncLatency)
	case d.SyncPerByte < 0 || d.SyncPerByte > time.Second:
		return bad("disk.sync_per_byte", "%v: must be 0s to 1s", d.SyncPerByte)
	}
	return nil
}

// roundTrip returns the longest time from a message to its answer in a calm network. Delays above
// an hour count as an hour, so that the sum cannot overflow. Election timeouts are not longer
// either.
func (o *Options) roundTrip() time.Duration {
	return 2*(min(o.Network.Delay, time.Hour)+min(o.Network.Spread, time.Hour)) + o.longestTrip()
}

// smallMessage is the approximate size of a message or record without entries, in bytes.
const smallMessage = 100

// validateCosts refuses costs that would delay heartbeats or elections too much.
func (o *Options) validateCosts() error {
	c, n, d := &o.Cluster, &o.Network, &o.Disk
	if err := (limit{"network.bandwidth", n.Bandwidth, "bytes per second", 0, 1 << 40}).check(); err != nil || o.hasRealServers() {
		return err
	}
	switch {
	case n.Bandwidth > 0 && c.HeartbeatInterval <= o.roundTrip()+2*smallMessage*time.Second/time.Duration(n.Bandwidth):
		return bad("network.bandwidth", "%d bytes per second: a heartbeat of %d bytes and its response must fit the heartbeat interval (%v)", n.Bandwidth, smallMessage, c.HeartbeatInterval)
	case c.StepCost < 0 || c.StepCost > c.HeartbeatInterval/time.Duration(2*(c.Nodes+c.Spares)):
		return bad("cluster.step_cost", "%v: must be 0s to %v, so that two steps per server fit the heartbeat interval (%v)",
			c.StepCost, c.HeartbeatInterval/time.Duration(2*(c.Nodes+c.Spares)), c.HeartbeatInterval)
	case c.ApplyCost < 0 || c.ApplyCost > c.HeartbeatInterval:
		return bad("cluster.apply_cost", "%v: must be 0 to the heartbeat interval (%v)", c.ApplyCost, c.HeartbeatInterval)
	case d.SyncPerByte < 0 || d.SyncPerByte > c.ElectionTimeout/(4*smallMessage):
		return bad("disk.sync_per_byte", "%v: must be at least 0; the sync of an election, %d bytes, must take at most half of the election timeout (%v)", d.SyncPerByte, 2*smallMessage, c.ElectionTimeout)
	}
	return nil
}

// validateFaults refuses faults that contradict each other or do not fit the size of the cluster.
func (o *Options) validateFaults() error {
	if err := o.Faults.Validate(); err != nil {
		return bad("faults", "%s", strings.TrimPrefix(err.Error(), "faults: "))
	}
	var first faults.Side
	for i := range o.Cluster.Nodes {
		first |= faults.SideOf(sim.ProcID(i + 1))
	}
	if d := o.Faults.Damageable; d&^first != 0 || 2*d.Len() >= o.Cluster.Nodes && d != 0 {
		return bad("faults.damageable", "%v: must be less than half of n1..n%d", d, o.Cluster.Nodes)
	}
	return nil
}
